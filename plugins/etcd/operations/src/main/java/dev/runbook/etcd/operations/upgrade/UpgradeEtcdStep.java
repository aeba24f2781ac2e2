package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.availability.MemberConfigChange;
import dev.runbook.etcd.cluster.availability.MemberOperationPlanner;
import dev.runbook.etcd.cluster.availability.MemberRestart;
import dev.runbook.etcd.cluster.availability.MemberWithOutdatedVersion;
import dev.runbook.etcd.cluster.binaries.TargetEtcdVersion;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.util.Optional;

/** Restarts the members one at a time with another etcd version. */
public final class UpgradeEtcdStep extends ControlPlaneStep<UpgradeEtcdStep.Parameters> {
    public record Parameters(
            @Doc("The etcd version. Must match the preceding stage-etcd step.")
            String version,

            @Doc("The etcd image, for static pods only. Must match the preceding stage-etcd step.")
            Optional<String> image,

            @Doc("Set to true if a stop-etcd step has stopped the members. The start-etcd step then starts the new"
                    + " version.")
            @Default("false")
            boolean stopped) {
        public Parameters {
            TargetEtcdVersion.of(version, image);
        }
    }

    public UpgradeEtcdStep() {
        super(
                "upgrade-etcd",
                Parameters.class,
                "Restarts the members with the newer or older etcd version that the stage-etcd step prepared. Members"
                        + " restart one at a time, with the leader last. Each restart waits until all members are"
                        + " healthy and have the same data. Flags that have a different name in the target version are"
                        + " renamed.",
                StepExecutionRole.ROLLING,
                ControlPlaneRoles.CHANGES_ETCD_VERSION);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.CHANGES)
                .withStateFlagsToSet(ControlPlaneFlag.VERSION_CHANGED)
                .withPreconditions(
                        parameters.field("stopped").hasValue(true)
                                ? StepConditions.Precondition.requireOnTargetHosts(ControlPlaneFlag.MEMBER_STOPPED)
                                : StepConditions.Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var next = TargetEtcdVersion.of(parameters.version(), parameters.image());
        var member = context.facts().member();
        boolean active = next.isRunningAndConfiguredOn(context.facts());
        // Always set the etcd image of a stopped static pod, because an earlier step may have replaced its manifest.
        if (parameters.stopped()
                && member.isPresent()
                && (!active || member.get().image().isPresent())) {
            return MemberConfigChange.withTargetVersion(next, context, member.get())
                    .buildStepPlan((_, change) -> change.add());
        }
        if (active) {
            return StepPlan.PlannedActions.noOp("the member already runs " + next.version());
        }
        var outdated = MemberWithOutdatedVersion.findOnHost(context.cluster(), context.host())
                .filter(found -> found.matchesClusterMinorVersion(next.version()));
        if (outdated.isPresent()) {
            return outdated.get().planRestart(context, next);
        }
        return MemberOperationPlanner.planUpgradeStep(
                context,
                next.version(),
                serving -> new MemberRestart(serving)
                        .planRestart(MemberConfigChange.withTargetVersion(next, context, serving.member())));
    }
}
