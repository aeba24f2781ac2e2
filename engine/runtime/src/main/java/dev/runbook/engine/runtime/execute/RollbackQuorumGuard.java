package dev.runbook.engine.runtime.execute;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.Set;

/**
 * Prevents a rollback from starting a cluster's old members while the restored members may still have quorum. A minority
 * of restored members cannot serve requests, so one unreachable host does not block the rollback. If the restored
 * members run on a majority of the hosts, the old members could not reach quorum anyway.
 */
final class RollbackQuorumGuard {
    private RollbackQuorumGuard() {}

    /** Returns whether a plan stops a cluster of which some members are reachable, but too few for a quorum. */
    static boolean isOnlyMinorityReachable(RunPlan plan, Set<String> unreachable) {
        for (var step : plan.steps()) {
            if (step.roles().contains(StepExecutionRole.STOPS_MEMBERS)) {
                var members = step.actions().keySet().stream()
                        .filter(host -> !step.actionsOn(host).isEmpty())
                        .toList();
                long lost = members.stream().filter(unreachable::contains).count();
                if (lost < members.size() && 2 * lost >= members.size()) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns whether the restored members may still have quorum. This is assumed if half or more of the members
     * that the step started could not be stopped.
     */
    static boolean canRestoredMembersFormQuorum(StepState step, Set<String> stuck) {
        if (!step.roles().contains(StepExecutionRole.STARTS_MEMBERS)) {
            return false;
        }
        var started = step.actions().keySet().stream()
                .filter(host -> !step.actionsOn(host).isEmpty())
                .toList();
        long running = started.stream()
                .filter(host -> stuck.contains(host)
                        && StepRollbackActions.of(step, host).hasAnythingToUndo())
                .count();
        return running > 0 && 2 * running >= started.size();
    }
}
