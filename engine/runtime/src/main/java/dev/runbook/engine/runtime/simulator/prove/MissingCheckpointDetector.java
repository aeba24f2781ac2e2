package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.api.action.RebootHost;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.Violation;
import java.util.Optional;
import java.util.TreeSet;

/** Finds a rollback that would undo the changes of an earlier batch, although a reboot has put them into effect. */
final class MissingCheckpointDetector {
    private MissingCheckpointDetector() {}

    /** Returns the mistake in the runbook, if a rollback from the given state shows one. */
    static Optional<Violation> findViolation(Plan plan, RunState state) {
        var steps = state.stepsAfterLastCheckpoint();
        int currentBatch = -1;
        for (var entry : steps.entrySet()) {
            if (entry.getValue().roles().contains(StepExecutionRole.BEGINS_BATCH)) {
                currentBatch = entry.getKey();
            }
        }
        for (var entry : steps.entrySet()) {
            var step = entry.getValue();
            if (entry.getKey() >= currentBatch || !step.roles().contains(StepExecutionRole.SERIAL)) {
                continue;
            }
            for (var host : new TreeSet<>(step.actions().keySet())) {
                if (step.hasAction(host, (action, status) -> status.hasBegun() && action instanceof RebootHost)) {
                    return Optional.of(new Violation(
                            "missing checkpoint: " + Violation.formatStep(plan, entry.getKey())
                                    + " cannot be undone on "
                                    + host
                                    + ". Without a checkpoint, a failure in a later batch would try to roll back that host",
                            "add `- checkpoint:` as the last step of the serial block, so that finished hosts keep"
                                    + " their changes"));
                }
            }
        }
        return Optional.empty();
    }
}
