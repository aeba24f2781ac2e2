package dev.runbook.etcd.cluster.lifecycle;

import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.availability.MemberConfigChange;
import dev.runbook.etcd.cluster.availability.MemberOperationPlanner;
import dev.runbook.etcd.cluster.availability.MemberRestart;
import dev.runbook.etcd.cluster.availability.RestartReadinessRule;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.core.config.startup.EtcdFlagChanges;
import java.util.Map;
import java.util.Optional;

/** Restarts the etcd members one at a time, optionally with changed flags. */
public final class RestartEtcdStep extends ControlPlaneStep<RestartEtcdStep.Parameters> {
    public record Parameters(
            @Doc("Map of flag names, without leading dashes, to values. A member that already has these values is"
                    + " not restarted.")
            Map<String, String> flags)
            implements RestartReadinessRule.SetsEtcdFlags {}

    public RestartEtcdStep() {
        super(
                "restart-etcd",
                Parameters.class,
                "Restarts the members one at a time, and waits until all members are healthy before each restart. The"
                        + " leader is restarted last, after it transfers leadership.",
                StepExecutionRole.ROLLING);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withPreconditions(StepConditions.Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var flags = parameters.flags();
        return MemberOperationPlanner.planStepIfClusterIsHealthy(
                context,
                serving ->
                        !flags.isEmpty() && serving.member().flags().entrySet().containsAll(flags.entrySet())
                                ? StepPlan.PlannedActions.noOp(
                                        "the etcd member's configuration already has the requested values")
                                : new MemberRestart(serving)
                                        .planRestart(new MemberConfigChange(
                                                context,
                                                serving.member(),
                                                EtcdFlagChanges.forSettingFlags(flags),
                                                Optional.empty())));
    }
}
