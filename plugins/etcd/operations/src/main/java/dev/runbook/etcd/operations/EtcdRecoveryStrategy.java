package dev.runbook.etcd.operations;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RecoveryStrategy;
import dev.runbook.engine.controller.runs.RevertPlan;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.ServiceHolds;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.operations.restore.EtcdRevertPlanner;
import dev.runbook.etcd.operations.restore.NewWritesFinder;
import dev.runbook.etcd.operations.restore.RestoreReversal;
import java.util.List;
import java.util.Optional;

/** Reverts the runs that restored a snapshot or changed the etcd version. */
public final class EtcdRecoveryStrategy implements RecoveryStrategy {
    @Override
    public boolean isResponsibleFor(PreviousRun run) {
        return hasRole(run, ControlPlaneRoles.RESTORES_DATA) || hasRole(run, ControlPlaneRoles.CHANGES_ETCD_VERSION);
    }

    @Override
    public String explainWhyNotRevertible(PreviousRun run) {
        return hasRole(run, ControlPlaneRoles.RESTORES_DATA)
                ? "no member had data before the restore. To restore other data, run "
                        + SuggestedCommand.apply("restore")
                                .withInputs("snapshot=FILE")
                                .inBackticks()
                : "the run did not restore a snapshot or change the etcd version. To undo a membership change, use "
                        + SuggestedCommand.apply("remove-member")
                                .withInputs("member=HOST")
                                .inBackticks() + " or "
                        + SuggestedCommand.apply("rejoin")
                                .withInputs("member=HOST")
                                .inBackticks();
    }

    @Override
    public List<String> describeNewData(ServiceHolds.Inspection inspection, NodeSet fleet) {
        return new NewWritesFinder(inspection, fleet).describe();
    }

    @Override
    public Optional<RevertPlan.Method> planRevert(
            EngineContext engine, PreviousRun run, RunbookLoadRequest given, PlanListener listener)
            throws UsageException {
        for (var capability : EtcdPlugin.CAPABILITIES) {
            var method = capability.planLosslessRevert(run);
            if (method.isPresent()) {
                return method;
            }
        }
        return new EtcdRevertPlanner(engine, run, given, listener).plan();
    }

    @Override
    public String describeManualRevert(PreviousRun run, RunbookLoadRequest given) {
        for (var capability : EtcdPlugin.CAPABILITIES) {
            var description = capability.describeLosslessRevert(run);
            if (description.isPresent()) {
                return description.get();
            }
        }
        return RestoreReversal.describeAlternative(run, given);
    }

    @Override
    public Optional<String> findBackupKind(PreviousRun run) {
        return hasRole(run, ControlPlaneRoles.SAVES_SNAPSHOT) ? Optional.of("snapshot") : Optional.empty();
    }

    private static boolean hasRole(PreviousRun run, StepExecutionRole role) {
        return run.createCommandSuggester().hasStepWithExecutionRole(role);
    }
}
