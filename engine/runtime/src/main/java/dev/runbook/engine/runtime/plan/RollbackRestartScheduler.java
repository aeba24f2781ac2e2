package dev.runbook.engine.runtime.plan;

import static dev.runbook.api.action.ActionExecutionPhase.FORWARD;
import static dev.runbook.engine.runtime.plan.StepAddition.Kind.DIRECTORY;
import static dev.runbook.engine.runtime.plan.StepAddition.Kind.FILE;
import static dev.runbook.engine.runtime.plan.StepAddition.Kind.RUNNING_UNIT;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.DeferredRestartAction;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction.DesiredState;
import dev.runbook.api.action.SystemdUnitAction.RecordUnitState;
import dev.runbook.api.action.SystemdUnitAction.ReloadUnits;
import dev.runbook.api.action.SystemdUnitAction.RestartUnit;
import dev.runbook.api.action.SystemdUnitAction.RestoreUnitState;
import dev.runbook.api.action.SystemdUnitAction.SetUnitState;
import dev.runbook.api.action.UnitActivation;
import dev.runbook.api.action.UnitActivation.Kind;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepExecutionRole;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Makes a rollback restart each service after it has restored the service's files.
 *
 * <p>A runbook typically changes files in one step and restarts a service in a later step. A rollback in reverse order
 * would restart the service while the new files are still in place. The first step that changed the host therefore gets
 * a copy of the restart and its health checks, as a sequence of {@link DeferredRestartAction}. A restart is a step
 * whose effects restart a unit, a {@code service} step, or a command whose undo reloads a service.
 *
 * <p>The steps of earlier stages cannot be edited. If the first change is among them, the restart step keeps the copy, as a duty that names that change.
 *
 * <p>A managed service is one that a plugin has facts about, or starts and stops with its own steps. The plugin's health
 * checks depend on when such a service runs, so a rollback keeps its starts and stops in order.
 */
public final class RollbackRestartScheduler {
    /** The roles of the steps that begin or end an outage. Such steps restart units only as a means. */
    private static final Set<StepExecutionRole> OUTAGE_ROLES = Set.of(
            StepExecutionRole.DECLARES_OUTAGE,
            StepExecutionRole.BEGINS_OUTAGE,
            StepExecutionRole.STOPS_MEMBERS,
            StepExecutionRole.STARTS_MEMBERS,
            StepExecutionRole.ENDS_OUTAGE);

    private final List<PlannedStep> planned;

    private final Facts facts;
    private final RunIdentity run;
    private final Consumer<Problem> warnings;

    private final int firstStep;
    private final Set<StepAddition> earlierAdditions;

    /** The actions that follow the undo of earlier stages, by host, in the order in which they were scheduled. */
    private final Map<String, List<DeferredRestartAction>> duties = new HashMap<>();

    /** The predicted states of each host, by the index of the first step before which each state applies. */
    private final Map<String, NavigableMap<Integer, PredictedHostState>> states = new HashMap<>();

    /** The changed plans, by step index and host. */
    private final Map<Integer, Map<String, HostPlan>> edits = new HashMap<>();

    private final Map<String, NavigableMap<Integer, PlannedStep>> stepsByHost = new HashMap<>();

    /** The results of {@link #streamChangedPaths} by host and step index. Every restart looks at all earlier steps. */
    private final Map<String, Map<Integer, List<String>>> changedPaths = new HashMap<>();

    private final BitSet checkpoints = new BitSet();
    private final BitSet rollbackStops = new BitSet();

    /** Creates a scheduler for the first or only stage of a run. */
    public RollbackRestartScheduler(
            List<PlannedStep> planned, Facts facts, RunIdentity run, Consumer<Problem> warnings) {
        this(planned, 0, Set.of(), facts, run, warnings);
    }

    /**
     * Creates a scheduler for the stage that begins at {@code firstStep}.
     *
     * @param planned all steps of the run so far
     * @param earlierAdditions the results of {@link #findAdditions} for the earlier stages
     * @param facts the facts before the stage
     */
    RollbackRestartScheduler(
            List<PlannedStep> planned,
            int firstStep,
            Set<StepAddition> earlierAdditions,
            Facts facts,
            RunIdentity run,
            Consumer<Problem> warnings) {
        this.firstStep = firstStep;
        this.earlierAdditions = earlierAdditions;
        this.planned = planned;
        this.facts = facts;
        this.run = run;
        this.warnings = warnings;
        for (var step : planned) {
            checkpoints.set(step.index(), step.isCheckpoint());
            rollbackStops.set(step.index(), step.canStopRollback());
            for (var host : step.hosts().keySet()) {
                stepsByHost.computeIfAbsent(host, _ -> new TreeMap<>()).put(step.index(), step);
            }
        }
    }

    /** Returns whether the actions of a restart step change nothing but the state of a service. */
    public static boolean hasOnlyRestartChanges(List<Action> actions) {
        return actions.stream()
                .noneMatch(action -> action.hasEffect(Effect.PathEffect.class)
                        || (isCommandWithEffect(action) && !isReloadCommand(action)));
    }

    /** Returns whether the action activates a unit only because the undo command of an earlier step may need the unit. */
    public static boolean isIntermediateRestart(Action action) {
        return action instanceof DeferredRestartAction(var _, RestoreUnitState restore, var _)
                && !restore.activation().required();
    }

    /** Returns the steps of the stage with the deferred restarts added. */
    public List<PlannedStep> deferRollbackRestarts() {
        var undoable = planned.stream()
                .takeWhile(each -> !each.commits())
                .skip(firstStep)
                .toList();
        // A rollback repeats restarts in the order of the runbook, and then starts stopped units in reverse order.
        for (var step : undoable) {
            step.hosts().keySet().stream()
                    .filter(host -> !stopsUnit(step, host))
                    .forEach(host -> schedule(step, host));
        }
        for (var step : undoable.reversed()) {
            step.hosts().keySet().stream().filter(host -> stopsUnit(step, host)).forEach(host -> schedule(step, host));
        }
        undoable.forEach(step -> step.hosts().keySet().forEach(host -> scheduleUnitFileReload(step, host)));
        duties.forEach((host, actions) -> actions.forEach(
                duty -> editActions(planned.get(duty.restartStep()), host, own -> prepend(List.of(duty), own))));
        var scheduled = new ArrayList<>(planned);
        edits.forEach((index, plans) -> scheduled.set(index, planned.get(index).mapHosts(plans::getOrDefault)));
        return scheduled.subList(firstStep, scheduled.size());
    }

    /** Returns what the steps of the stage add to their hosts. */
    Set<StepAddition> findAdditions() {
        var additions = new HashSet<StepAddition>();
        for (var step : planned.subList(firstStep, planned.size())) {
            for (var host : step.hosts().keySet()) {
                for (var path : streamChangedPaths(step, host).toList()) {
                    additions.add(new StepAddition(step.index(), host, FILE, path));
                    additions.add(new StepAddition(step.index(), host, DIRECTORY, path));
                }
                findUnitChange(step, host)
                        .ifPresent(change ->
                                additions.add(new StepAddition(step.index(), host, RUNNING_UNIT, change.unit())));
            }
        }
        additions.removeIf(each -> !adds(planned.get(each.step()), each.host(), each.kind(), each.name()));
        return additions;
    }

    private boolean adds(PlannedStep step, String host, StepAddition.Kind kind, String name) {
        if (isInEarlierStage(step)) {
            return earlierAdditions.contains(new StepAddition(step.index(), host, kind, name));
        }
        if (kind == RUNNING_UNIT) {
            return !stopsUnit(step, host) && !isKnownToRun(step, host, name);
        }
        var after = getStateBefore(step.index() + 1, host);
        boolean isDirectory = after.findPathState(name).orElse(null) instanceof PathState.Directory;
        return !getStateBefore(step.index(), host).exists(name)
                && after.exists(name)
                && isDirectory == (kind == DIRECTORY);
    }

    private boolean isInEarlierStage(PlannedStep step) {
        return step.index() < firstStep;
    }

    private void addDuty(PlannedStep restart, PlannedStep change, String host, Action undo) {
        duties.computeIfAbsent(host, _ -> new ArrayList<>())
                .add(new DeferredRestartAction(restart.index(), undo, Optional.of(change.index())));
    }

    /** If a step makes systemd read the unit files, makes a rollback reload them after each one that it restores. */
    private void scheduleUnitFileReload(PlannedStep step, String host) {
        if (step.actionsOn(host).stream()
                .noneMatch(action ->
                        action.equals(new ReloadUnits(FORWARD)) || action.hasEffect(Effect.ReloadsUnitFiles.class))) {
            return;
        }
        var reload = new ReloadUnits(ActionExecutionPhase.BACKWARD);
        for (var earlier : listUndoneSteps(step, host)) {
            if (streamChangedPaths(earlier, host).noneMatch(path -> path.contains("/systemd/"))) {
                continue;
            }
            if (isInEarlierStage(earlier)) {
                addDuty(step, earlier, host, new ReloadUnits(FORWARD));
            } else {
                editActions(
                        earlier,
                        host,
                        actions -> actions.contains(reload) ? actions : prepend(List.of(reload), actions));
            }
        }
    }

    private static boolean changesOnlyPaths(PlannedStep step, String host) {
        return step.actionsOn(host).stream().allMatch(Action::changesOnlyPaths);
    }

    private void schedule(PlannedStep step, String host) {
        if (changesOnlyPaths(step, host)) {
            return;
        }
        var unitChange = findUnitChange(step, host);
        var undo = findUndoCommand(step, host);
        if (unitChange.isPresent()) {
            scheduleUnitChange(step, host, unitChange.get());
        } else if (undo.filter(UndoCommand::isReload).isPresent()) {
            scheduleReloadCommand(step, host, undo.get());
        } else if (isRestart(step, host)) {
            if (wereUnitsActive(step, host)) {
                var changes = listChanges(step, host, earlier -> controlsManagedService(earlier, host));
                listRestartPositions(step, changes).forEach(position -> deferRestart(step, position, host));
            }
        } else if (undo.filter(UndoCommand::mentionsReload).isPresent()) {
            warnAboutFilesRestoredLater(host, undo.get(), step, "the command does more than reload a service");
        }
    }

    /**
     * Splits the undo of a {@code service} step. A unit that the step started stops immediately, while its files still
     * exist. A unit that was running is activated after the first change has been undone.
     *
     * <p>An undo command in between may need the unit, so the rollback also tries to activate the unit before each such
     * command. Only the last activation must succeed. A managed service is activated only once.
     */
    private void scheduleUnitChange(PlannedStep step, String host, SetUnitState action) {
        boolean isManaged = affectsManagedService(step, host);
        boolean stops = action.state() == DesiredState.STOPPED;
        var changes = listChanges(step, host, earlier -> {
            if (action.state() == DesiredState.STARTED && isInEarlierStage(earlier)) {
                // The copy of a start only returns the unit to a recorded state, and an earlier stage has recorded
                // none.
                return true;
            }
            if (!stops) {
                return isManaged && controlsManagedService(earlier, host);
            }
            // The undo of these steps may wait for the stopped unit.
            return affectsManagedService(earlier, host)
                    || (isManaged && findUndoCommand(earlier, host).isPresent());
        });
        if (changes.isEmpty()) {
            return;
        }
        // The files of earlier steps may be on a file system that the stop unmounts.
        boolean unmounts = stops
                && !isManaged
                && Stream.concat(Stream.of(action.unit()), action.impact().stops().stream())
                        .anyMatch(RollbackRestartScheduler::isMount);
        boolean startsEarly = unmounts
                || (!isManaged
                        && listSteps(host, changes.getLast().index(), step.index()).stream()
                                .anyMatch(earlier ->
                                        findUndoCommand(earlier, host).isPresent()));
        boolean startsWithNewFiles =
                unmounts && (!isMount(action.unit()) || changesUnitFiles(changes.getFirst(), step, host));
        boolean hasCommands = listSteps(host, changes.getFirst().index(), step.index()).stream()
                .anyMatch(earlier -> findUndoCommand(earlier, host).isPresent());
        var kind = switch (action.state()) {
            case STARTED -> Kind.NONE;
            case STOPPED -> hasCommands || startsWithNewFiles ? Kind.RESTART : Kind.START;
            case RESTARTED -> Kind.RESTART;
            case RELOADED -> Kind.RELOAD;
        };
        var positions = listRestartPositions(step, changes);
        for (int index = changes.size() - 1; index > 0 && !isManaged && kind != Kind.NONE; index--) {
            var change = changes.get(index);
            if (changesFiles(change, host)
                    && findUndoCommand(changes.get(index - 1), host).isPresent()) {
                deferUnitActivation(step, change, host, action.toUndo(new UnitActivation(kind, false)));
                positions.remove(change);
            }
        }
        for (var position : positions) {
            deferUnitActivation(step, position, host, action.toUndo(new UnitActivation(kind, true)));
        }
        var early =
                action.withUndoActivation(startsEarly ? new UnitActivation(Kind.START, false) : UnitActivation.NONE);
        editActions(
                step,
                host,
                actions -> actions.stream()
                        .map(each -> each.equals(action) ? early : each)
                        .toList());
    }

    /**
     * Returns the steps that get a copy of a restart, in the order of the runbook. The first change always gets a copy. A command without an undo may keep a rollback from reaching that change, so the first change after each such command gets a copy too, or else the restart step itself. A rollback uses the earliest copy that it reaches.
     */
    private List<PlannedStep> listRestartPositions(PlannedStep restart, List<PlannedStep> changes) {
        var positions = new ArrayList<PlannedStep>();
        if (!changes.isEmpty() && isInEarlierStage(changes.getFirst())) {
            // One duty is enough, because a rollback that ends earlier performs the duty at its end.
            positions.add(changes.getFirst());
            return positions;
        }
        for (int index = 0; index < changes.size(); index++) {
            var change = changes.get(index);
            var next = index + 1 < changes.size() ? changes.get(index + 1) : restart;
            if (index == 0) {
                positions.add(change);
            }
            if (!rollbackStops.get(change.index(), next.index()).isEmpty()) {
                positions.add(next);
            }
        }
        return positions;
    }

    private static boolean isMount(String unit) {
        return unit.endsWith(".mount") || unit.endsWith(".automount");
    }

    private void deferUnitActivation(PlannedStep step, PlannedStep change, String host, RestoreUnitState restore) {
        // The unit must return to its state before the change, because a command may install or start the unit.
        var record = new RecordUnitState(restore.unit());
        if (change.index() != step.index() && !isInEarlierStage(change)) {
            editActions(
                    change, host, actions -> actions.contains(record) ? actions : prepend(List.of(record), actions));
        }
        deferRestart(step, change, host, action -> action instanceof SetUnitState ? Stream.of(restore) : Stream.of());
    }

    /** Runs the undo command after the first change has been undone, unless the command needs something that it undoes. */
    private void scheduleReloadCommand(PlannedStep step, String host, UndoCommand undo) {
        boolean isDeclared = isRestart(step, host);
        Predicate<PlannedStep> startsItsUnit = earlier -> findUnitChange(earlier, host)
                .filter(change -> undo.namesUnit(change.unit()) && adds(earlier, host, RUNNING_UNIT, change.unit()))
                .isPresent();
        Predicate<PlannedStep> installsItsUnit = earlier -> findNeededPath(earlier, host, undo)
                .filter(path -> path.contains("/systemd/system/"))
                .isPresent();
        var changes = listChanges(
                step,
                host,
                startsItsUnit.or(earlier -> findNeededPath(earlier, host, undo).isPresent()
                        || hasUntrackedPluginChange(earlier, host)
                        || (isDeclared && controlsManagedService(earlier, host))
                        || findUndoCommand(earlier, host)
                                .filter(UndoCommand::mayRemoveService)
                                .isPresent()));
        var position = changes.isEmpty() ? step : changes.getFirst();
        if (!changes.isEmpty()) {
            listRestartPositions(step, changes).forEach(each -> deferRestart(step, each, host));
            editPlan(
                    step,
                    host,
                    plan -> plan.withNote(
                            "a rollback runs the undo command after it has undone step " + (position.index() + 1)));
        }
        // A unit that the rollback stops keeps no configuration.
        if (listUndoneSteps(position, host).stream().noneMatch(startsItsUnit.or(installsItsUnit))) {
            warnAboutFilesRestoredLater(host, undo, position, "the command needs something that the run added");
        }
    }

    /** Returns a path that the step creates, and that the undo command needs. */
    private Optional<String> findNeededPath(PlannedStep step, String host, UndoCommand undo) {
        return streamChangedPaths(step, host)
                .filter(path ->
                        (adds(step, host, FILE, path) || adds(step, host, DIRECTORY, path)) && undo.refersTo(path))
                .findFirst();
    }

    private boolean isKnownToRun(PlannedStep step, String host, String unit) {
        boolean wasActive =
                facts.listUnits(host).stream().anyMatch(found -> found.id().equals(unit) && found.isActive());
        return getStateBefore(step.index(), host).units().getOrDefault(unit, wasActive);
    }

    /** Warns if a rollback restores a file after the position at which it runs an undo command that reloads. */
    private void warnAboutFilesRestoredLater(String host, UndoCommand undo, PlannedStep position, String reason) {
        listUndoneSteps(position, host).stream()
                .flatMap(earlier -> streamChangedFiles(earlier, host))
                .findFirst()
                .ifPresent(path -> warnings.accept(Problem.onHost(
                                host,
                                "undo-order",
                                "a rollback runs the undo command " + undo.describe() + " before it restores " + path
                                        + ", because " + reason + ". A service may keep the new configuration",
                                "reload the service with a `service` step, or with a separate `command` step that has"
                                        + " the same `argv` and `undo` and does not name a file that the run creates")
                        .asWarning()));
    }

    private void deferRestart(PlannedStep restart, PlannedStep change, String host) {
        deferRestart(restart, change, host, RollbackRestartScheduler::repeatInRollback);
    }

    private void deferRestart(
            PlannedStep restart, PlannedStep change, String host, Function<Action, Stream<Action>> repeat) {
        var actions = restart.actionsOn(host);
        var undos = buildRestart(actions, changesUnitFiles(change, restart, host), repeat);
        if (hasOnlyRestartChanges(actions)) {
            editActions(restart, host, RollbackRestartScheduler::excludeFromRollback);
        }
        // A rollback executes the actions of a step in reverse order.
        for (var undo : undos) {
            if (isInEarlierStage(change)) {
                addDuty(restart, change, host, undo);
            } else {
                editActions(
                        change, host, own -> prepend(List.of(new DeferredRestartAction(restart.index(), undo)), own));
            }
        }
    }

    private void editActions(PlannedStep step, String host, UnaryOperator<List<Action>> edit) {
        editPlan(
                step,
                host,
                plan -> new HostPlan(edit.apply(plan.actions()), plan.notes(), plan.diffs(), plan.triggers()));
    }

    private void editPlan(PlannedStep step, String host, UnaryOperator<HostPlan> edit) {
        var plans = edits.computeIfAbsent(
                step.index(), index -> new HashMap<>(planned.get(index).hosts()));
        plans.computeIfPresent(host, (_, plan) -> edit.apply(plan));
    }

    private static List<Action> prepend(List<Action> first, List<Action> rest) {
        return Stream.concat(first.stream(), rest.stream()).toList();
    }

    /** Returns whether a step restarts a managed service, or a command declares that it does. */
    private static boolean isRestart(PlannedStep step, String host) {
        var actions = listForwardActions(step.actionsOn(host));
        boolean isDeclared = actions.stream().anyMatch(RollbackRestartScheduler::isPrecondition);
        return Collections.disjoint(step.roles(), OUTAGE_ROLES)
                && (restartsUnit(actions)
                        || (isDeclared
                                && actions.stream()
                                        .anyMatch(action ->
                                                findUndoCommand(action).isPresent())));
    }

    /** Returns whether the actions restart a unit, or stop and then start it. A {@code service} step is scheduled separately. */
    private static boolean restartsUnit(List<Action> actions) {
        var effects = actions.stream()
                .filter(action -> startsOrStopsService(action) && !(action instanceof SetUnitState))
                .flatMap(action -> action.effects().stream())
                .toList();
        return effects.stream()
                .anyMatch(effect -> effect instanceof Effect.RestartsService
                        || (effect instanceof Effect.StopsService(var unit)
                                && effects.lastIndexOf(new Effect.StartsService(unit)) > effects.indexOf(effect)));
    }

    private static Optional<SetUnitState> findUnitChange(PlannedStep step, String host) {
        for (var action : step.actionsOn(host)) {
            if (action instanceof SetUnitState change) {
                return Optional.of(change);
            }
        }
        return Optional.empty();
    }

    private static boolean stopsUnit(PlannedStep step, String host) {
        return stopsUnit(step.actionsOn(host));
    }

    /** Returns whether the actions are those of a {@code service} step that stops its unit. */
    public static boolean stopsUnit(List<Action> actions) {
        return actions.stream()
                .anyMatch(action -> action instanceof SetUnitState change && change.state() == DesiredState.STOPPED);
    }

    /** Returns the undo of a command that the runbook's author wrote, or empty for any other action. */
    private static Optional<UndoCommand> findUndoCommand(Action action) {
        return action instanceof RunCommandAction command
                        && command.options().isPresent()
                        && command.effect() instanceof RunCommandAction.CommandSideEffect.ReversibleSideEffect(var undo)
                        && !undo.equals(RunCommandAction.NO_UNDO_COMMAND)
                ? Optional.of(new UndoCommand(command.argv(), command.workingDirectory(), undo, command.isConcealed()))
                : Optional.empty();
    }

    private static Optional<UndoCommand> findUndoCommand(PlannedStep step, String host) {
        for (var action : step.actionsOn(host)) {
            var undo = findUndoCommand(action);
            if (undo.isPresent()) {
                return undo;
            }
        }
        return Optional.empty();
    }

    /** Returns whether the step starts, stops or restarts a managed service on the host. */
    private boolean affectsManagedService(PlannedStep step, String host) {
        var units = Stream.concat(facts.listKnownUnits(host).keySet().stream(), facts.listCriticalUnits(host).stream())
                .toList();
        return findUnitChange(step, host)
                .map(change -> Stream.of(
                                List.of(change.unit()),
                                change.impact().stops(),
                                change.impact().restarts())
                        .flatMap(List::stream)
                        .anyMatch(units::contains))
                .orElseGet(
                        () -> step.actionsOn(host).stream().anyMatch(RollbackRestartScheduler::startsOrStopsService));
    }

    /** Returns whether the step starts or stops a managed service without restarting it. */
    private boolean controlsManagedService(PlannedStep step, String host) {
        return affectsManagedService(step, host)
                && findUnitChange(step, host)
                        .map(change -> change.state() == DesiredState.STARTED || change.state() == DesiredState.STOPPED)
                        .orElseGet(() -> !isRestart(step, host));
    }

    /** Returns false if the step restarts a unit that was not active before the run, and may not start again. */
    private boolean wereUnitsActive(PlannedStep step, String host) {
        var before = facts.listKnownUnits(host);
        return step.actionsOn(host).stream()
                .flatMap(RollbackRestartScheduler::streamStartedUnits)
                .flatMap(unit -> Stream.ofNullable(before.get(unit)))
                .allMatch(SystemdUnitFacts::isActive);
    }

    private static Stream<String> streamStartedUnits(Action action) {
        return Stream.concat(
                action.streamEffects(Effect.StartsService.class).map(Effect.StartsService::unit),
                action.streamEffects(Effect.RestartsService.class).map(Effect.RestartsService::unit));
    }

    /** Returns the steps that a rollback undoes on a host after the given step, in that order. */
    private List<PlannedStep> listUndoneSteps(PlannedStep step, String host) {
        return listSteps(host, checkpoints.previousSetBit(step.index() - 1) + 1, step.index())
                .reversed();
    }

    /** Returns the steps of a host whose index is at least {@code from} and less than {@code to}. */
    private List<PlannedStep> listSteps(String host, int from, int to) {
        return List.copyOf(
                Objects.requireNonNull(stepsByHost.get(host)).subMap(from, to).values());
    }

    /**
     * Returns the steps whose changes the restart may have activated, in the order of the runbook. Searches backward as
     * far as a checkpoint or a step that matches {@code isLimit}.
     *
     * <p>The effect of a command is unknown. A command counts as a change only if the restart has no change of its own.
     */
    private List<PlannedStep> listChanges(PlannedStep restart, String host, Predicate<PlannedStep> isLimit) {
        boolean countsCommands = hasOnlyRestartChanges(restart.actionsOn(host));
        return listUndoneSteps(restart, host).stream()
                .takeWhile(isLimit.negate())
                .filter(step ->
                        changesOnlyPaths(step, host) || (!isRestart(step, host) && !affectsManagedService(step, host)))
                .filter(step -> changesFiles(step, host)
                        || hasUntrackedPluginChange(step, host)
                        || notifies(step, restart, host)
                        || findUndoCommand(step, host)
                                .filter(undo -> countsCommands && !undo.isReload())
                                .isPresent())
                .toList()
                .reversed();
    }

    /** Returns whether the step makes a reversible change to files that the plan cannot list, as a package does. */
    private boolean hasUntrackedPluginChange(PlannedStep step, String host) {
        var state = getStateBefore(Math.max(step.index(), firstStep), host);
        var tracked = new PredictedHostState(state.paths(), state.units(), false, state.files());
        return step.actionsOn(host).stream()
                .anyMatch(action -> action instanceof PluginAction
                        && action.rollbackStrategy() instanceof RollbackStrategy.CompensatingActions
                        && action.predictState(tracked).hasUntrackedChanges());
    }

    /** Returns whether a step notifies the handler of a change that is neither a restart nor a reload. */
    private static boolean notifies(PlannedStep step, PlannedStep handler, String host) {
        return findUnitChange(step, host).isEmpty()
                && findUndoCommand(step, host).isEmpty()
                && Optional.ofNullable(handler.hosts().get(host))
                        .flatMap(HostPlan::triggers)
                        .orElse(List.of())
                        .contains(new HandlerTrigger(step.index(), host));
    }

    private boolean changesFiles(PlannedStep step, String host) {
        return streamChangedFiles(step, host).findAny().isPresent();
    }

    /** Returns the changed paths without new directories, which are empty and so mean nothing to a service. */
    private Stream<String> streamChangedFiles(PlannedStep step, String host) {
        return streamChangedPaths(step, host).filter(path -> !adds(step, host, DIRECTORY, path));
    }

    /** Returns the paths outside the run's own directories that the step changes, and that a rollback restores. */
    private Stream<String> streamChangedPaths(PlannedStep step, String host) {
        return changedPaths
                .computeIfAbsent(host, _ -> new HashMap<>())
                .computeIfAbsent(step.index(), _ -> listChangedPaths(step, host))
                .stream();
    }

    private List<String> listChangedPaths(PlannedStep step, String host) {
        return step.actionsOn(host).stream()
                .filter(action -> action.rollbackStrategy() instanceof RollbackStrategy.CompensatingActions)
                .flatMap(Action::streamAffectedPaths)
                .filter(path -> !path.contains(run.id()))
                .toList();
    }

    private PredictedHostState getStateBefore(int step, String host) {
        var predicted = states.computeIfAbsent(host, this::predictStates);
        return Objects.requireNonNull(predicted.floorEntry(step)).getValue();
    }

    private NavigableMap<Integer, PredictedHostState> predictStates(String host) {
        var state = facts.createInitialState(host);
        var predicted = new TreeMap<>(Map.of(firstStep, state));
        for (var step : listSteps(host, firstStep, planned.size())) {
            for (var action : step.actionsOn(host)) {
                state = action.predictState(state);
            }
            predicted.put(step.index() + 1, state);
        }
        return predicted;
    }

    private boolean changesUnitFiles(PlannedStep change, PlannedStep restart, String host) {
        return listSteps(host, change.index(), restart.index()).stream()
                .flatMap(step -> streamChangedPaths(step, host))
                .anyMatch(path -> path.contains("/systemd/"));
    }

    /** Returns the actions that repeat a restart in a rollback, with its health checks and without its file changes. */
    private static List<Action> buildRestart(
            List<Action> actions, boolean reloadsUnits, Function<Action, Stream<Action>> repeat) {
        var waits = actions.reversed().stream()
                .filter(WaitForProbeAction.class::isInstance)
                .flatMap(RollbackRestartScheduler::streamUndoActions)
                .toList();
        var restart = new ArrayList<Action>();
        waits.stream().filter(RollbackRestartScheduler::isPrecondition).forEach(restart::add);
        if (reloadsUnits) {
            restart.add(new ReloadUnits(FORWARD));
        }
        listForwardActions(actions).stream().flatMap(repeat).forEach(restart::add);
        waits.stream().filter(wait -> !isPrecondition(wait)).forEach(restart::add);
        return restart;
    }

    private static Stream<Action> repeatInRollback(Action action) {
        if (startsOrStopsService(action)) {
            return Stream.of(restrictToNormalExecution(action));
        }
        return findUndoCommand(action).isPresent() ? streamUndoActions(action) : Stream.empty();
    }

    /** Removes the restart and the health checks that a rollback of the actions would perform. */
    private static List<Action> excludeFromRollback(List<Action> actions) {
        return listForwardActions(actions).stream()
                .map(RollbackRestartScheduler::restrictToNormalExecution)
                .toList();
    }

    private static Action restrictToNormalExecution(Action action) {
        if (action instanceof WaitForProbeAction wait) {
            return new WaitForProbeAction(wait.probe(), wait.deadline(), FORWARD);
        }
        return action instanceof RestartUnit restart ? new RestartUnit(restart.unit()) : action;
    }

    private static List<Action> listForwardActions(List<Action> actions) {
        return actions.stream()
                .filter(action -> action.direction().appliesToNormalRun())
                .toList();
    }

    private static Stream<Action> streamUndoActions(Action action) {
        return action.rollbackStrategy() instanceof RollbackStrategy.CompensatingActions(var undos)
                ? undos.stream()
                : Stream.empty();
    }

    private static boolean isPrecondition(Action action) {
        return action instanceof WaitForProbeAction wait && wait.probe().isRollbackPrecondition();
    }

    private static boolean isCommandWithEffect(Action action) {
        return action.hasEffect(Effect.RunsCommand.class) && action.changesHostState();
    }

    private static boolean isReloadCommand(Action action) {
        return findUndoCommand(action).filter(UndoCommand::isReload).isPresent();
    }

    /** Returns whether the action acts on services and on nothing else, so that a rollback can repeat it. */
    private static boolean startsOrStopsService(Action action) {
        return !action.effects().isEmpty()
                && action.effects().stream().allMatch(Effect.ServiceEffect.class::isInstance);
    }
}
