package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.etcdctl.DisarmNoSpaceAlarm;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.probes.MemberWritableProbe;
import java.time.Duration;
import java.util.List;

/** Clears the NOSPACE alarm so that the cluster accepts writes again. */
public final class DisarmAlarmStep extends ControlPlaneStep<DisarmAlarmStep.Parameters> {
    public record Parameters(
            @Doc("Problem codes to report as warnings instead of errors. Use `member-unavailable` to skip members"
                    + " that are down, as long as the cluster has quorum.")
            List<String> allow) {}

    public DisarmAlarmStep() {
        super(
                "disarm",
                Parameters.class,
                "Disarms the NOSPACE alarm and verifies that every member accepts a write. Other alarms are not"
                        + " affected.");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withStateFlagsToClear(ControlPlaneFlag.ALARMS_ACCEPTED)
                .withStateFlagsToSet(ControlPlaneFlag.WRITES_VERIFIED);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var first = context.stepHosts().stream()
                .filter(host -> context.cluster()
                        .of(host)
                        .findMemberStatusIfLeaderKnown()
                        .isPresent())
                .findFirst()
                .orElse(context.host());
        if (!first.equals(context.host())) {
            return StepPlan.PlannedActions.routineNoOp("runs once, on " + first);
        }
        return MaintenancePlanner.planMaintenanceStep(
                context,
                parameters.allow(),
                serving -> serving.planStepUsingEtcdctl(localEndpoint -> {
                    var actions = new ActionListBuilder(context.predictedHostState());
                    if (serving.isDatabaseFull()) {
                        actions.add(new DisarmNoSpaceAlarm(localEndpoint));
                    }
                    // Test a write on every member, because each member compares its own database size with the quota.
                    for (var member : serving.cluster()
                            .buildConnection(serving.member(), localEndpoint.etcdctl())
                            .members()) {
                        actions.addWaitForProbe(
                                new MemberWritableProbe(member, List.of()),
                                context.timeoutOrDefault(Duration.ofMinutes(1)));
                    }
                    return StepPlan.PlannedActions.of(actions.toList());
                }));
    }
}
