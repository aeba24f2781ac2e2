package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.availability.MemberOperationPlanner;
import dev.runbook.etcd.cluster.binaries.TargetEtcdVersion;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Starts etcd's built-in downgrade procedure, which lowers the cluster version by one minor version. */
public final class EnableDowngradeStep extends ControlPlaneStep<EnableDowngradeStep.Parameters> {
    public record Parameters(
            @Doc("The target etcd version. It must match the version in the preceding `stage-etcd` step.")
            String version) {
        public Parameters {
            TargetEtcdVersion.of(version, Optional.empty());
        }
    }

    public EnableDowngradeStep() {
        super(
                "enable-downgrade",
                Parameters.class,
                "Lowers the cluster version by one minor version, so that members of the target version can start with"
                        + " the existing data. Requires etcd 3.6 or later.");
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var targetVersion = EtcdVersion.find(parameters.version()).orElseThrow();
        if (context.cluster()
                .memberStatuses()
                .flatMap(status -> EtcdVersion.find(status.version()).stream())
                .anyMatch(targetVersion::hasSameMinorVersion)) {
            return StepPlan.PlannedActions.noOp("the cluster version is already " + targetVersion.toClusterVersion());
        }
        return MemberOperationPlanner.planStepOnFirstMemberHost(
                context,
                serving -> serving.planStepUsingEtcdctl(localEndpoint -> {
                    var originalVersionProbe = new MemberVersionProbe(
                            serving.member().access(),
                            serving.status().version(),
                            Optional.of(serving.runningEtcdVersion().toClusterVersion()));
                    var all = serving.cluster().buildConnection(serving.member(), localEndpoint.etcdctl());
                    return StepPlan.PlannedActions.of(List.of(
                            new WaitForProbeAction(
                                    originalVersionProbe, Duration.ofMinutes(2), ActionExecutionPhase.BACKWARD),
                            new EnableDowngrade(all, targetVersion.toClusterVersion())));
                }));
    }
}
