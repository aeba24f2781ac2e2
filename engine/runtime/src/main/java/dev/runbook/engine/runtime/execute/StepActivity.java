package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.SystemdUnitAction.ReloadUnits;
import dev.runbook.api.action.SystemdUnitAction.RestartUnit;
import dev.runbook.api.action.SystemdUnitAction.SetUnitState;
import dev.runbook.api.action.UnitActivation;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.StepRollbackActions.UndoAction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the actions of one step do to the services of one host, and how a rollback repeats that. Everything here follows
 * from the actions alone, so the controller and the journal of the host agree on the numbers of a restart.
 *
 * @param unitChange the action of a {@code service} step
 * @param isManaged whether a plugin's health checks depend on when the service runs
 */
record StepActivity(List<Action> actions, Kind kind, Optional<SetUnitState> unitChange, boolean isManaged) {
    /** The steps with these roles restart units only as a means, so they are undone in their turn. */
    private static final Set<StepExecutionRole> OUTAGE_ROLES = Set.of(
            StepExecutionRole.DECLARES_OUTAGE,
            StepExecutionRole.BEGINS_OUTAGE,
            StepExecutionRole.STOPS_MEMBERS,
            StepExecutionRole.STARTS_MEMBERS,
            StepExecutionRole.ENDS_OUTAGE);

    enum Kind {
        /** A rollback has nothing to repeat. */
        NONE,
        /** The step restarts or reloads a service, or runs a command that is ordered like a restart. */
        RESTART,
        START,
        STOP,
        /** The step only makes systemd read the unit files. */
        UNIT_FILES
    }

    static StepActivity of(List<Action> actions, Set<StepExecutionRole> roles) {
        boolean isGuarded = actions.stream().anyMatch(StepRollbackActions::isPrecondition);
        var serviceEffects = new ArrayList<Effect>();
        boolean hasCommand = false;
        boolean isRestart = false;
        boolean readsUnitFiles = false;
        for (var action : actions) {
            if (action instanceof SetUnitState change) {
                var kind = switch (change.state()) {
                    case STARTED -> Kind.START;
                    case STOPPED -> Kind.STOP;
                    case RESTARTED, RELOADED -> Kind.RESTART;
                };
                return new StepActivity(actions, kind, Optional.of(change), change.isManaged());
            } else if (action instanceof RunCommandAction command && command.hasUndoOfAuthor()) {
                hasCommand = true;
                isRestart |= isGuarded || command.isOwnUndo() || command.hasEffect(Effect.RestartsService.class);
            } else if (actsOnlyOnServices(action) && action.direction().appliesToNormalRun()) {
                serviceEffects.addAll(action.effects());
            }
            isRestart |= action.hasEffect(Effect.MayRestartServices.class);
            readsUnitFiles |= action instanceof ReloadUnits || action.hasEffect(Effect.ReloadsUnitFiles.class);
        }
        var kind = Kind.NONE;
        if ((isRestart || restartsUnit(serviceEffects)) && Collections.disjoint(roles, OUTAGE_ROLES)) {
            kind = Kind.RESTART;
        } else if (readsUnitFiles && !actions.contains(new ReloadUnits(ActionExecutionPhase.BACKWARD))) {
            kind = Kind.UNIT_FILES;
        }
        boolean isManaged = (hasCommand && isGuarded) || actions.stream().anyMatch(StepActivity::actsOnlyOnServices);
        return new StepActivity(actions, kind, Optional.empty(), isManaged);
    }

    /** Returns whether the effects restart a unit, or stop and then start it. */
    private static boolean restartsUnit(List<Effect> effects) {
        for (var effect : effects) {
            if (effect instanceof Effect.RestartsService
                    || (effect instanceof Effect.StopsService(var unit)
                            && effects.lastIndexOf(new Effect.StartsService(unit)) > effects.indexOf(effect))) {
                return true;
            }
        }
        return false;
    }

    private static boolean actsOnlyOnServices(Action action) {
        var effects = action.effects();
        return !effects.isEmpty() && effects.stream().allMatch(Effect.ServiceEffect.class::isInstance);
    }

    /** Returns whether the step runs an author's command whose undo a rollback runs. */
    boolean hasUndoCommand() {
        return actions.stream().anyMatch(StepActivity::hasUndoCommand);
    }

    private static boolean hasUndoCommand(Action action) {
        return action instanceof RunCommandAction command && command.hasUndoOfAuthor();
    }

    /** Returns whether the step also changes files, so that its own undo needs a restart too. */
    boolean hasOwnChange() {
        return actions.stream().anyMatch(action -> action.hasEffect(Effect.PathEffect.class));
    }

    boolean unmounts() {
        return kind == Kind.STOP
                && !isManaged
                && unitChange
                        .orElseThrow()
                        .streamStoppedUnits()
                        .anyMatch(unit -> unit.endsWith(".mount") || unit.endsWith(".automount"));
    }

    /** Returns whether the restart of this step could start one of the units. */
    boolean activatesAnyOf(Set<String> units) {
        if (unitChange.isPresent()) {
            return units.contains(unitChange.get().unit());
        }
        return kind == Kind.RESTART
                && actions.stream().anyMatch(action -> !Collections.disjoint(units, listStartedUnits(action)));
    }

    static List<String> listStartedUnits(Action action) {
        var units = new ArrayList<String>();
        action.streamEffects(Effect.StartsService.class).forEach(start -> units.add(start.unit()));
        action.streamEffects(Effect.RestartsService.class).forEach(restart -> units.add(restart.unit()));
        return units;
    }

    /**
     * Returns what the unit of a {@code service} step needs to run with the restored files.
     *
     * @param mayRunAlready whether a unit that the step started or stopped may be running with newer files
     */
    UnitActivation.Kind chooseActivation(boolean mayRunAlready) {
        if (unitChange.isPresent() && unitChange.get().state() == SystemdUnitAction.DesiredState.RELOADED) {
            return UnitActivation.Kind.RELOAD;
        }
        if (kind == Kind.RESTART || mayRunAlready) {
            return UnitActivation.Kind.RESTART;
        }
        return kind == Kind.STOP ? UnitActivation.Kind.START : UnitActivation.Kind.NONE;
    }

    /** Returns whether the undo of the action restores paths that a service may read. */
    static boolean changesFiles(Action action) {
        return action.streamAffectedPaths().anyMatch(path -> !RunIdentity.isInRunDirectory(path))
                || (action instanceof PluginAction
                        && action.predictState(PredictedHostState.withUnknownState())
                                .hasUntrackedChanges());
    }

    /**
     * Returns the actions that repeat the step for a service whose files are back, with their health checks. Their
     * indexes follow those of the step's actions, and their numbers follow those of the step's undo actions.
     */
    List<UndoAction> listRestartActions() {
        var restart = new ArrayList<Action>();
        if (kind == Kind.UNIT_FILES) {
            restart.add(new ReloadUnits(ActionExecutionPhase.FORWARD));
        } else if (kind != Kind.NONE) {
            var waits = new ArrayList<Action>();
            for (var action : actions.reversed()) {
                if (action.hasEffect(Effect.WaitsFor.class)) {
                    (StepRollbackActions.isPrecondition(action) ? restart : waits).addAll(action.listUndoActions());
                }
            }
            // systemd does not notice a restored unit file, because the file has its old modification time.
            if (actions.stream().anyMatch(SystemdUnitAction.class::isInstance)) {
                restart.add(new ReloadUnits(ActionExecutionPhase.FORWARD));
            }
            for (var action : unitChange.isPresent() ? List.<Action>of(unitChange.get()) : actions) {
                if (action instanceof SetUnitState || hasUndoCommand(action)) {
                    restart.addAll(action.listUndoActions());
                } else if (actsOnlyOnServices(action) && action.direction().appliesToNormalRun()) {
                    restart.add(action instanceof RestartUnit unit ? new RestartUnit(unit.unit()) : action);
                }
                action.streamEffects(Effect.MayRestartServices.class)
                        .forEach(effect -> restart.add(effect.repetition()));
            }
            restart.addAll(waits);
        }
        var numbered = new ArrayList<UndoAction>();
        int firstNumber = restart.isEmpty()
                ? 0
                : StepRollbackActions.listAllPossibleUndoActions(actions).size();
        for (var action : restart) {
            numbered.add(new UndoAction(actions.size() + numbered.size(), firstNumber + numbered.size(), action, true));
        }
        return numbered;
    }
}
