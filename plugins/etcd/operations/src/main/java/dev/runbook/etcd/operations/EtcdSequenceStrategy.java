package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.planning.PlanResult.PreparedPlan;
import dev.runbook.engine.controller.sequence.RunSequence;
import dev.runbook.engine.controller.sequence.SequenceStrategy;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.operations.members.Rejoin;
import dev.runbook.etcd.operations.restore.CopyDatabase;
import dev.runbook.etcd.operations.restore.CopyMemberData;
import dev.runbook.etcd.operations.restore.FailedLogReplay;
import dev.runbook.etcd.operations.restore.LostQuorumGuard;
import dev.runbook.etcd.operations.restore.SnapshotOnHostManager;
import dev.runbook.etcd.operations.restore.TemporaryClusterAction;
import dev.runbook.etcd.operations.restore.VerifyReplayAction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Orders the runs of a rejoin, and guards the runs that create a snapshot for a restore. */
public final class EtcdSequenceStrategy implements SequenceStrategy {
    @Override
    public Optional<PreparedSequence> prepare(
            Engine engine, RunbookLoadRequest request, RunIdentity run, PlanListener listener) throws UsageException {
        return Rejoin.prepare(engine, request, run, listener);
    }

    @Override
    public boolean hasReachedGoal(RunSequence runs, RunbookLoadRequest request) throws UsageException {
        return Rejoin.haveAllJoined(runs, request);
    }

    /** A temporary cluster works on a copy of the data. */
    @Override
    public boolean canStartEarly(PreparedPlan prerequisite) {
        return isOneStepWith(prerequisite, TemporaryClusterAction.class);
    }

    /** Neither a replay nor a salvage modifies the cluster. */
    @Override
    public boolean canSkipConfirmation(PreparedPlan prerequisite) {
        return Stream.of(VerifyReplayAction.class, CopyMemberData.class, CopyDatabase.class)
                .anyMatch(action -> isOneStepWith(prerequisite, action));
    }

    private static boolean isOneStepWith(PreparedPlan ready, Class<? extends Action> action) {
        var plan = ready.plan();
        return plan.steps().size() == 1
                && ready.call().supplementaryPlanDataOrEmpty().finalActions().isEmpty()
                && plan.steps().getFirst().streamForwardActions().anyMatch(action::isInstance);
    }

    @Override
    public Optional<Problem> findStaleInput(Plan prerequisite, Plan next) {
        return LostQuorumGuard.checkBetween(prerequisite, next);
    }

    @Override
    public void releaseInput(Engine engine, RunbookLoadRequest request, PlanListener listener, Path file) {
        new SnapshotOnHostManager(engine, request, listener).remove(file);
    }

    @Override
    public void releaseAbandonedInputs(Engine engine, RunbookLoadRequest request, PlanListener listener)
            throws UsageException, IOException {
        new SnapshotOnHostManager(engine, request, listener).removeAbandoned();
    }

    @Override
    public boolean fetchInput(RunSequence runs, RunbookLoadRequest request, Path file, PlanResult planned)
            throws UsageException {
        return new SnapshotOnHostManager(runs.engine(), request, runs.listener()).downloadIfNeeded(file, planned);
    }

    @Override
    public Optional<Retries> findRetries(PreparedPlan failed, RunStore store) throws UsageException {
        return FailedLogReplay.findRetries(failed, store);
    }
}
