package dev.runbook.etcd.cluster.lifecycle;

import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.engine.runtime.plan.PlannerFlag;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.components.LeaderLeases;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.etcdctl.PutAndDeleteKeys;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Deletes the leader Leases of the stopped controller manager and scheduler.
 *
 * <p>Both components get a new identity at every start. A candidate ignores the timestamps in a Lease that another
 * identity holds, and waits until it has seen no renewal for the lease duration of 15 s (client-go:
 * tools/leaderelection, {@code tryAcquireOrRenew}). If the Lease does not exist, the first candidate creates it at once.
 */
public final class ReleaseLeaderLeasesStep extends ControlPlaneStep<ReleaseLeaderLeasesStep.Parameters> {
    public record Parameters() {}

    public ReleaseLeaderLeasesStep() {
        super(
                "release-leader-leases",
                Parameters.class,
                "Deletes the leader Leases of kube-controller-manager and kube-scheduler while both are stopped, so"
                        + " that they do not wait 15 s for the Leases to expire when they start. If the run excludes hosts, the step deletes the Leases only if each controller uses only the API server of its own host, and that server only the member of its own host, as kubeadm configures them. It then also deletes the endpoint leases of the excluded API servers. If etcd rejects the"
                        + " deletion, the run continues with a warning.",
                StepExecutionRole.CONTINUES_AFTER_FAILURE);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withPreconditions(
                        Precondition.of(ControlPlaneFlag.API_STOPPED),
                        Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED))
                .withStateFlagsToSet(PlannerFlag.OTHER_STEP_IN_CHANGE);
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return LeaderLeases.listQueries(host).stream()
                .<FactRequest>map(FactRequest.QueryRequest::new)
                .toList();
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var components = LeaderLeases.findComponents(context.cluster());
        if (components.isEmpty()) {
            return PlannedActions.routineNoOp("no controller manager or scheduler with leader election was found");
        }
        var excluded = UnreachableMemberCheck.listExcludedPeerUrls(
                context.cluster(), context.snapshots().listSnapshots());
        if (!context.cluster().unreachable().isEmpty() || !excluded.isEmpty()) {
            // A leader on another host would keep working next to the new leader until its next renewal fails.
            var route = context.isStateFlagSetByEarlierStep(ControlPlaneFlag.SWITCHED)
                    ? LeaderLeases.findRouteFromExcludedHosts(context)
                    : Optional.of("its member still belongs to the cluster");
            if (route.isPresent()) {
                return PlannedActions.noOp(
                        "the controllers wait about 15 s for the Leases to expire, because a leader on an excluded host may reach this cluster: "
                                + route.get());
            }
        }
        var members = context.listEtcdMemberHosts();
        if (members.isEmpty() || !members.getFirst().equals(context.host())) {
            return members.isEmpty()
                    ? PlannedActions.noOp("no etcd member is configured on this host")
                    : PlannedActions.routineNoOp("runs once, on " + members.getFirst());
        }
        var member = context.facts().member().orElseThrow();
        var keys = new ArrayList<String>();
        components.forEach(component -> keys.add(LeaderLeases.getKey(context.cluster(), component)));
        // Until these leases expire, the Service "kubernetes" routes requests to the API servers of the excluded hosts.
        PeerUrls.listRemoteHosts(excluded)
                .forEach(address -> keys.add(LeaderLeases.getApiServerKey(context.cluster(), address)));
        return EtcdctlLocator.find(context.facts(), member)
                .<StepPlan>map(etcdctl ->
                        PlannedActions.of(List.of(new PutAndDeleteKeys(etcdctl, member.access(), Map.of(), keys))))
                .orElseGet(() -> PlannedActions.noOp(
                        "the Leases are left to expire, because etcdctl is not available on this host"));
    }
}
