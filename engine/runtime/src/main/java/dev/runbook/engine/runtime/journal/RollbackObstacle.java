package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first change without an undo that has begun since the last checkpoint. A run that has one does not roll back,
 * because undoing the steps around that change would end in a state that has never existed.
 *
 * @param step the index of the step
 * @param hosts the hosts on which the change has begun, sorted by name
 * @param isLoginCheck whether there is no such change, but a rollback would not reopen a failed login. The step
 *     is then the last one before that check.
 */
public record RollbackObstacle(int step, List<String> hosts, boolean isLoginCheck) {
    public RollbackObstacle {
        hosts = List.copyOf(hosts);
    }

    /** Returns the obstacle, or empty if the run can roll back to its last checkpoint. */
    public static Optional<RollbackObstacle> find(RunState state) {
        return find(state, List.of());
    }

    /** Like {@link #find(RunState)}, with further verdicts that the journal does not have yet. */
    public static Optional<RollbackObstacle> find(RunState state, List<StepVerdict> newVerdicts) {
        var steps = state.stepsAfterLastCheckpoint();
        // A stop has tidied up what a rollback needs, so nothing that the operator says afterwards can change it.
        var lastStop = state.failures().lastStop();
        if (lastStop.isPresent() && steps.containsKey(lastStop.get().step())) {
            return lastStop;
        }
        var verdicts = state.collectVerdicts(newVerdicts);
        int firstCleanupStep = state.plan().map(RunPlan::countForwardSteps).orElse(0);
        for (var entry : steps.headMap(firstCleanupStep).entrySet()) {
            var hosts = listChangedHosts(entry.getValue(), verdicts.getOrDefault(entry.getKey(), Map.of()));
            if (!hosts.isEmpty()) {
                return Optional.of(new RollbackObstacle(entry.getKey(), hosts, false));
            }
        }
        if (state.cause().orElse(null) instanceof RunEvent.StopCause.LoginFailed(var reasons, var obstacle)
                && obstacle.isPresent()) {
            return Optional.of(
                    new RollbackObstacle(Collections.max(state.steps().keySet()), List.copyOf(reasons.keySet()), true));
        }
        return Optional.empty();
    }

    /** Returns whether a change without an undo has begun on a host, even before a checkpoint. */
    public static boolean hasChangeWithoutUndo(RunState state, String host) {
        var verdicts = state.collectVerdicts();
        for (var entry : state.steps().entrySet()) {
            var step = entry.getValue();
            var verdict = verdicts.getOrDefault(entry.getKey(), Map.of()).get(host);
            if (!step.isCleanup() && hasChangeWithoutUndo(step, host, verdict)) {
                return true;
            }
        }
        return false;
    }

    private static List<String> listChangedHosts(StepState step, Map<String, StepVerdict> verdicts) {
        var hosts = new TreeSet<String>();
        for (var host : step.actions().keySet()) {
            if (hasChangeWithoutUndo(step, host, verdicts.get(host))) {
                hosts.add(host);
            }
        }
        return List.copyOf(hosts);
    }

    /** Applies the table in docs/reference/failures.md. */
    public static boolean hasChangeWithoutUndo(StepState step, String host, @Nullable StepVerdict verdict) {
        if (step.hasFailedToStart(host)) {
            return false;
        }
        if (step.hasAction(host, (action, status) -> status.hasBegun() && action.canPreventRollback())) {
            // A condition in `changed_when` was written for a command that succeeds.
            return verdict == null || verdict.changed() || verdict.status() != StepVerdict.Status.OK;
        }
        boolean isReportedAsChanged = verdict == null ? step.roles().contains(RunPlan.JUDGED) : verdict.changed();
        return isReportedAsChanged
                && step.hasAction(host, (action, status) -> status.hasBegun() && changesOtherSystem(action));
    }

    /** Returns whether the action is a request, such as a POST, that may change a server but not its own host. */
    public static boolean changesOtherSystem(Action action) {
        return action.hasEffect(Effect.RunsCommand.class) && !action.changesHostState() && !action.isObservation();
    }
}
