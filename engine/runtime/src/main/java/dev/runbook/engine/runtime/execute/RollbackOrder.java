package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SystemdUnitAction.RestoreUnitState.Baseline;
import dev.runbook.api.action.UnitActivation;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.StepActivity.Kind;
import dev.runbook.engine.runtime.execute.StepRollbackActions.UndoAction;
import dev.runbook.engine.runtime.execute.UndoWork.Phase;
import dev.runbook.engine.runtime.execute.UndoWork.Position;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Orders the undo actions and the restarts of a rollback or a revert.
 *
 * <ol>
 *   <li>Steps are undone in reverse order.
 *   <li>A step that acted on a service is repeated after the first earlier change on its host has been undone.
 *   <li>That restart never passes a step that starts or stops a managed service, if its own service is managed too.
 *   <li>Before an undo command, the rollback also tries to activate the other services, which the command may need.
 *   <li>A service that a batch of {@code serial} stopped starts again before the rollback leaves that batch.
 *   <li>A member whose restart failed goes before the other members, which could not stop safely without it.
 * </ol>
 *
 * <p>The order depends only on which actions have ever begun, and an undo does not change that. A resumed rollback thus
 * gets the rest of the same list. The work of a host depends only on the actions of that host, so a takeover does too.
 */
final class RollbackOrder {
    /**
     * A step as one host has executed it.
     *
     * @param batch a number that the steps of one batch share, or 0 outside {@code serial}
     * @param changes the actions that have ever begun, and that a rollback undoes
     */
    private record Step(
            int number, int batch, StepState state, StepActivity activity, List<Action> changes, boolean changesFiles) {
        Kind kind() {
            return activity.kind();
        }
    }

    private final String host;

    /** Whether the work of {@code always} stays. It does not if the run has been resumed since. */
    private final boolean keepsCleanup;

    private final List<Step> steps = new ArrayList<>();
    private final List<UndoWork> work = new ArrayList<>();
    private final Set<Integer> stepsWithWork = new HashSet<>();
    private final Set<String> unitsStoppedByAlways = new HashSet<>();
    private int batchCount = 1;

    private RollbackOrder(String host, NavigableMap<Integer, StepState> all) {
        this.host = host;
        this.keepsCleanup = !all.isEmpty() && all.lastEntry().getValue().isCleanup();
    }

    /** Returns what remains to be done to roll back a run, in order. */
    static List<UndoWork> listWork(RunState state) {
        var hosts = new TreeMap<String, RollbackOrder>();
        var steps = state.undoableSteps();
        steps.forEach((number, step) -> {
            for (var host : step.actions().keySet()) {
                hosts.computeIfAbsent(host, _ -> new RollbackOrder(host, steps)).addStep(number, step);
            }
        });
        var all = new ArrayList<UndoWork>();
        hosts.values().forEach(order -> all.addAll(order.schedule()));
        all.sort(Comparator.comparing(UndoWork::position, Position.ORDER));
        return repairFailedMembersFirst(all);
    }

    /** Returns what remains to be done to undo the given steps on one host, in order. */
    static List<UndoWork> listWork(NavigableMap<Integer, StepState> steps, String host) {
        var order = new RollbackOrder(host, steps);
        steps.forEach(order::addStep);
        return order.schedule();
    }

    private static List<UndoWork> repairFailedMembersFirst(List<UndoWork> all) {
        var failedHosts = new HashSet<String>();
        int afterRepairs = 0;
        for (int index = 0; index < all.size(); index++) {
            var work = all.get(index);
            if (work.isGuardedRestart() && hasFailed(work.step(), work.host())) {
                failedHosts.add(work.host());
                afterRepairs = index + 1;
            }
        }
        var order = new ArrayList<UndoWork>();
        var postponed = new ArrayList<UndoWork>();
        var waitingHosts = new HashSet<String>();
        for (var work : all.subList(0, afterRepairs)) {
            if (work.isGuardedRestart() && !failedHosts.contains(work.host())) {
                waitingHosts.add(work.host());
            }
            (waitingHosts.contains(work.host()) ? postponed : order).add(work);
        }
        order.addAll(postponed);
        order.addAll(all.subList(afterRepairs, all.size()));
        return order;
    }

    /** An undo replaces the status of a failed action, but the actions that never followed still show the failure. */
    private static boolean hasFailed(StepState step, String host) {
        return step.hasAction(
                host,
                (action, status) -> action.direction().appliesToNormalRun()
                        && (status.isUnresolved() || status == ActionStatus.NOT_STARTED));
    }

    private boolean isKept(StepState step) {
        return keepsCleanup && step.isCleanup();
    }

    private void addStep(int number, StepState state) {
        if (state.roles().contains(StepExecutionRole.BEGINS_BATCH)) {
            batchCount++;
        }
        var actions = state.actionsOn(host);
        var changes = new ArrayList<Action>();
        for (var action : state.listActions(host, ActionStatus::hasEverBegun)) {
            unitsStoppedByAlways.removeAll(StepActivity.listStartedUnits(action));
            if (isKept(state)) {
                action.streamEffects(Effect.StopsService.class).forEach(stop -> unitsStoppedByAlways.add(stop.unit()));
            } else if (action.hasEffectToUndo()
                    && !action.isTransfer()
                    && action.rollbackStrategy() instanceof RollbackStrategy.CompensatingActions) {
                changes.add(action);
            }
        }
        if (!actions.isEmpty()) {
            boolean changesFiles = changes.stream().anyMatch(StepActivity::changesFiles);
            int batch = state.roles().contains(StepExecutionRole.SERIAL) ? batchCount : 0;
            steps.add(new Step(number, batch, state, StepActivity.of(actions, state.roles()), changes, changesFiles));
        }
    }

    private List<UndoWork> schedule() {
        for (int index = 0; index < steps.size(); index++) {
            var step = steps.get(index);
            var earlier = listStepsBeforeRestart(index);
            boolean staysStopped = step.activity().activatesAnyOf(unitsStoppedByAlways);
            boolean isDeferred = staysStopped || !earlier.isEmpty();
            add(
                    step,
                    step.number(),
                    Phase.UNDO,
                    isDeferred ? listUndosBeforeRestart(step, staysStopped) : undo(step),
                    List.of());
            if (!earlier.isEmpty()) {
                addRestart(step, earlier, staysStopped);
            }
        }
        work.sort(Comparator.comparing(UndoWork::position, Position.ORDER));
        return work;
    }

    private StepRollbackActions undo(Step step) {
        return StepRollbackActions.of(step.state(), host);
    }

    /** Returns the steps that are undone between a step and its restart. The list is empty if there is no restart. */
    private List<Step> listStepsBeforeRestart(int index) {
        var restart = steps.get(index);
        if (restart.kind() == Kind.NONE || !hasActed(restart)) {
            return List.of();
        }
        int first = index;
        for (int earlier = index - 1; earlier >= 0 && !mustPrecede(restart, steps.get(earlier)); earlier--) {
            if (mayHaveActivated(restart, steps.get(earlier))) {
                first = earlier;
            }
        }
        return steps.subList(first, index);
    }

    private boolean hasActed(Step step) {
        return step.state()
                .hasAction(
                        host,
                        (action, status) -> status.hasEverBegun()
                                && action.changesHostState()
                                && action.direction().appliesToNormalRun());
    }

    /** Returns whether the undo of an earlier step depends on the state in which the restart leaves its service. */
    private static boolean mustPrecede(Step restart, Step earlier) {
        if (earlier.changes().isEmpty()) {
            return false;
        }
        boolean isManaged = restart.activity().isManaged();
        if (restart.kind() == Kind.STOP) {
            return earlier.activity().isManaged()
                    || (isManaged && earlier.activity().hasUndoCommand());
        }
        return isManaged && earlier.activity().isManaged() && earlier.kind() != Kind.RESTART;
    }

    /** Returns whether the restart may have made its service read what an earlier step changed. */
    private static boolean mayHaveActivated(Step restart, Step earlier) {
        if (earlier.changes().isEmpty() || earlier.activity().isManaged()) {
            return false;
        }
        if (earlier.changesFiles()) {
            return true;
        }
        // Nobody knows what a command or another plugin changes.
        return earlier.kind() == Kind.NONE
                && !restart.activity().hasOwnChange()
                && (earlier.activity().hasUndoCommand()
                        || (!restart.activity().isManaged()
                                && earlier.changes().stream().anyMatch(PluginAction.class::isInstance)));
    }

    /**
     * Returns the part of a step's undo that its restart does not replace. A unit that the step started stops now,
     * while its files still exist. A mount returns now, because the files of earlier steps may be on its file system.
     */
    private StepRollbackActions listUndosBeforeRestart(Step step, boolean staysStopped) {
        if (step.kind() == Kind.UNIT_FILES || (step.kind() == Kind.START && !staysStopped)) {
            return undo(step);
        }
        // The restart has the health checks. A service that has failed may not start until the earlier files are back.
        var withoutWaits = step.state();
        for (int index = 0; index < step.activity().actions().size(); index++) {
            if (step.activity().actions().get(index).hasEffect(Effect.WaitsFor.class)) {
                withoutWaits = withoutWaits.withStatus(host, index, ActionStatus.NOT_STARTED);
            }
        }
        if (step.activity().hasOwnChange()) {
            return StepRollbackActions.of(hasFailed(step.state(), host) ? withoutWaits : step.state(), host);
        }
        return StepRollbackActions.of(withoutWaits, host)
                .retain(undo -> !undo.isWait() && !undo.interruptsServiceOrRunsCommand())
                .withActivation(
                        step.activity().unmounts() && !staysStopped
                                ? new UnitActivation(UnitActivation.Kind.START, false)
                                : UnitActivation.NONE,
                        Optional.empty());
    }

    private void addRestart(Step step, List<Step> earlier, boolean staysStopped) {
        var all = new StepRollbackActions(step.activity().listRestartActions(), Optional.empty());
        var restart = staysStopped ? all.retain(UndoAction::reloadsUnitFiles) : all;
        var pending = restart.selectUnfinished(step.state(), host);
        if (pending.undos().isEmpty()) {
            return;
        }
        boolean triesEarly = !step.activity().isManaged()
                && !step.activity().hasUndoCommand()
                && step.kind() != Kind.START
                && !staysStopped;
        boolean mayRunAlready = step.activity().unmounts();
        if (!mayRunAlready && !staysStopped && stopsServiceBeyondItsBatch(step, earlier)) {
            addStartWithinBatch(step, earlier, restart);
            mayRunAlready = true;
        }
        boolean hasOlderFiles = false;
        var undone = new ArrayList<Action>();
        for (var other : earlier.reversed()) {
            boolean needsService = !other.changes().isEmpty()
                    && (other.activity().hasUndoCommand()
                            || (step.kind() == Kind.UNIT_FILES
                                    && other.activity().isManaged()));
            if (triesEarly && needsService && (hasOlderFiles || !mayRunAlready)) {
                var kind = hasOlderFiles
                        ? step.activity().chooseActivation(mayRunAlready || isKept(step.state()))
                        : UnitActivation.Kind.START;
                var baseline = new Baseline(other.number() + 1, isKept(step.state()));
                if (stepsWithWork.contains(other.number())) {
                    var attempt = restart.withActivation(new UnitActivation(kind, false), Optional.of(baseline));
                    add(step, other.number(), Phase.ATTEMPT, attempt.toAttempt(), List.of());
                }
                mayRunAlready = true;
                hasOlderFiles = false;
            }
            hasOlderFiles |= other.changesFiles();
            undone.addAll(other.changes());
        }
        var activation =
                new UnitActivation(step.activity().chooseActivation(mayRunAlready || isKept(step.state())), true);
        var baseline = new Baseline(earlier.getFirst().number(), isKept(step.state()));
        add(
                step,
                earlier.getFirst().number(),
                Phase.RESTART,
                pending.withActivation(activation, Optional.of(baseline)),
                undone);
    }

    private static boolean stopsServiceBeyondItsBatch(Step step, List<Step> earlier) {
        return step.kind() == Kind.STOP
                && step.batch() != 0
                && step.batch() != earlier.getFirst().batch();
    }

    /**
     * Starts a service directly after the undo of its stop, because the hosts of all batches would otherwise be down
     * together. There is no health check, because the service may be unable to run until the earlier files are back.
     */
    private void addStartWithinBatch(Step step, List<Step> earlier, StepRollbackActions restart) {
        if (earlier.stream().anyMatch(other -> stepsWithWork.contains(other.number()))) {
            var attempt = restart.withActivation(new UnitActivation(UnitActivation.Kind.START, false), Optional.empty())
                    .toAttempt()
                    .retain(undo -> !undo.isWait());
            add(step, step.number() - 1, Phase.ATTEMPT, attempt, List.of());
        }
    }

    private void add(Step source, int place, Phase phase, StepRollbackActions actions, List<Action> undoneBefore) {
        if (actions.hasAnythingToUndo()) {
            // Restarts keep the order of the runbook. Starts and stops are then taken back in reverse order.
            boolean isReversed = phase != Phase.UNDO && (source.kind() == Kind.START || source.kind() == Kind.STOP);
            int rank = isReversed ? Integer.MAX_VALUE - source.number() : source.number();
            var position = new Position(place, phase, rank, source.number());
            work.add(new UndoWork(position, source.state(), host, actions, undoneBefore));
            stepsWithWork.add(source.number());
        }
    }
}
