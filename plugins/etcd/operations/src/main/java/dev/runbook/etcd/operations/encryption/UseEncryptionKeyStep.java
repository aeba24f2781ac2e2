package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;

/** Makes every API server encrypt with the run's new key. From then on, no rollback may remove that key. */
public final class UseEncryptionKeyStep extends ControlPlaneStep<UseEncryptionKeyStep.Parameters> {
    public record Parameters() {}

    public UseEncryptionKeyStep() {
        super(
                "use-encryption-key",
                Parameters.class,
                "Makes every API server encrypt with the key from add-encryption-key, and restarts the API servers one"
                        + " at a time. A checkpoint must separate the two steps, so that a rollback keeps the key.",
                StepExecutionRole.ROLLING);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHANGES).withStateFlagsToSet(ControlPlaneFlag.KEY_IN_USE);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return EncryptingApiServer.plan(context, server -> {
            if (!context.isStateFlagSetByEarlierStep(ControlPlaneFlag.KEY_ADDED)
                    || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.KEY_REMOVABLE)
                    || server.isCommitted()) {
                return server.refuseOrder(
                        "use-encryption-key must follow add-encryption-key and a checkpoint, so that a"
                                + " rollback cannot remove a key that is in use");
            }
            return StepPlan.PlannedActions.of(
                    server.changeAndRestart(server.newActionList(), StageEncryptionConfig.KeyChange.USE));
        });
    }
}
