package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;
import java.util.Optional;

/** Tidies up what file changes have retained for a rollback, once they can no longer be rolled back. */
final class RetainedPathArchiver {
    private RetainedPathArchiver() {}

    /**
     * Archives the paths that the given steps retained, and reports any that remain. The caller must hold the host
     * locks.
     *
     * @param steps consecutive steps of the plan, which can no longer be rolled back
     */
    static void archive(List<RunPlan.Step> steps, NodeSet fleet, NodeLockRequest claim, RunEventRecorder log) {
        var state = log.state();
        var hosts = fleet.nodes().keySet().stream()
                .filter(host ->
                        StepRollbackActions.findArchiveAction(steps, host).isPresent()
                                && !hasUnfinishedWrite(state, host))
                .toList();
        // The run is over, so it cannot be resumed after a brief failure here. The action is therefore tried twice.
        NodeSet.runInParallel(
                        hosts,
                        host -> archiveOnHost(steps, fleet, claim, host)
                                .flatMap(_ -> archiveOnHost(steps, fleet, claim, host)))
                .forEach((host, failure) -> failure.ifPresent(cause -> log.observer()
                        .onNotice("The files that this run replaced or removed on " + host + " could not be tidied up: "
                                + cause.summary() + ". To delete them after the run has ended, run "
                                + SuggestedCommand.of("runs", "clean", claim.run())
                                        .inBackticks() + ".")));
    }

    /** The resume of a stopped run continues such a write from its upload and its record, which must stay in place. */
    private static boolean hasUnfinishedWrite(RunState state, String host) {
        if (RunDecision.findStepMode(state) != RunDecision.StepMode.CLEANUP
                || !state.plan().orElseThrow().hasLastStage()) {
            return false;
        }
        for (var entry : state.steps().entrySet()) {
            var step = entry.getValue();
            if (!state.finished().contains(entry.getKey())
                    && step.hasAction(host, (_, status) -> status.isUnresolved() || status == ActionStatus.NOT_STARTED)
                    && step.hasAction(
                            host,
                            (action, status) ->
                                    status.hasBegun() && (action.isTransfer() || action.changesOnlyPaths()))) {
                return true;
            }
        }
        return false;
    }

    private static Optional<OperationFailure> archiveOnHost(
            List<RunPlan.Step> steps, NodeSet fleet, NodeLockRequest claim, String host) {
        // The action is numbered as part of the last step, because a takeover would treat a higher number as evidence
        // that a later step has started.
        var lastActions = steps.getLast().actionsOn(host);
        long number = ActionSequenceNumbers.computeActionSequenceNumber(
                steps.getLast().index(), lastActions, lastActions.size());
        var archive = StepRollbackActions.findArchiveAction(steps, host).orElseThrow();
        return fleet
                .node(host)
                .execute(new ActionBatch(claim.run(), claim.epoch(), number, List.of(archive)), (_, _) -> {})
                .results()
                .stream()
                .flatMap(result -> result.findFailure().stream())
                .findFirst();
    }
}
