package dev.runbook.etcd.cluster.lifecycle;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.components.ControlPlaneStepConditions;
import dev.runbook.etcd.cluster.components.MemberStopGrace;
import dev.runbook.etcd.cluster.components.ServiceHold;
import dev.runbook.etcd.cluster.components.ServiceRestartChecks;
import dev.runbook.etcd.cluster.components.StaticPodManifestMover;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.containers.KillLeaderlessMember;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.probes.PeerPortClosedProbe;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Stops an etcd member and keeps it stopped across a reboot. Confirms the stop through bbolt's file lock. */
public final class StopEtcdStep extends ControlPlaneStep<StopEtcdStep.Parameters> {
    public record Parameters() {}

    public StopEtcdStep() {
        super(
                "stop-etcd",
                Parameters.class,
                "Stops the etcd member, checks that no process still locks its database, and prevents the member from"
                        + " restarting. Members stop one at a time, with the leader last, so that leadership is never"
                        + " transferred to a member that is also stopping. If a later step replaces the member's data,"
                        + " a member that has not stopped after 10 s is killed, and a static pod whose member has no leader is killed at once. Neither applies before"
                        + " `switch-manifests`, or to etcd before 3.4.21 and from 3.5.0 to 3.5.5.",
                StepExecutionRole.DECLARES_OUTAGE,
                StepExecutionRole.STOPS_MEMBERS);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return ControlPlaneStepConditions.forStepThatStopsMembers();
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return List.of(new ClusterFactRequest.ExcludedMembersRequest());
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return new StepPlan.PlanningFailure(MemberDiagnostics.explainMissingMember(
                    context,
                    "no etcd member is configured on this host: found neither a static pod manifest nor"
                            + " etcd.service",
                    "run " + SuggestedCommand.of("runs").inBackticks()
                            + " to check whether an earlier run moved the etcd manifest out of the manifest directory;"
                            + " if so, roll back that run. If the host never had a member, remove it from the hosts of"
                            + " this step"));
        }
        if (context.site().host(context.host()).isPresent()
                && !context.predictedHostState().isUnitRunning(ControlPlaneComponent.KUBELET_UNIT)
                && !context.predictedHostState().exists(KubeadmFiles.MANIFESTS + "/etcd.yaml")) {
            return StepPlan.PlannedActions.noOp(
                    "there is no etcd member to stop, because this new host has no etcd manifest yet and its kubelet"
                            + " is stopped");
        }
        var deadline = context.timeoutOrDefault(Duration.ofMinutes(2));
        var actions = new ActionListBuilder(context.predictedHostState());
        ServiceRestartChecks.checkPrerequisites(context, actions, List.of(ControlPlaneComponent.ETCD, "kubelet"));
        var grace = MemberStopGrace.findBeforeSwitch(context);
        ServiceHold.Service held = switch (member.get().source()) {
            case MemberConfigSource.StaticPodSource _ -> stopEtcdPod(context, member.get(), actions, deadline, grace);
            case MemberConfigSource.SystemdUnitSource unit -> {
                var control = new SystemdUnitManager(context, unit.unit(), deadline, grace);
                control.installStartConditionDropIn(actions);
                ServiceRestartChecks.awaitMemberInRollback(context, actions, member.get());
                createWaitForPreviousMember(context, deadline).ifPresent(actions::add);
                control.stop(actions);
                yield control.describeHold();
            }
        };
        actions.addWaitForProbe(new Probe.FileUnlockedProbe(member.get().databasePath()), deadline);
        actions.add(ServiceHold.declare(held, Optional.of(member.get().data().path() + "/member")));
        return StepPlan.PlannedActions.builder()
                .actions(actions.toList())
                .routineNote(describeStop(context, actions.toList(), grace))
                .notes(
                        MemberDiagnostics.isMemberHanging(context.facts())
                                ? List.of(describeExpectedKill(grace))
                                : List.of())
                .build();
    }

    private static String describeExpectedKill(Optional<Duration> grace) {
        var time = grace.map(period -> "after " + period.toSeconds() + " s")
                .orElse("either after 30 s (the pod grace period) or after the TimeoutStopSec of the unit (90 s by"
                        + " default)");
        return "the etcd member is hung and will probably have to be killed " + time;
    }

    private static ServiceHold.HeldPods stopEtcdPod(
            ControlPlaneContext context,
            MemberFacts member,
            ActionListBuilder actions,
            Duration deadline,
            Optional<Duration> grace) {
        var mover =
                new StaticPodManifestMover(context, context.facts().manifests().orElseThrow(), deadline, grace);
        mover.explainHold(actions);
        if (actions.isKubeletRunning()) {
            // If an earlier step has already stopped the kubelet, the wait for the etcd member belongs to the rollback
            // of that earlier step.
            ServiceRestartChecks.awaitMemberInRollback(context, actions, member);
        }
        mover.moveManifestOut(actions, ControlPlaneComponent.ETCD);
        if (!actions.isKubeletRunning()) {
            // etcd members can be stopped in a specific order only while the kubelet is stopped, because a running
            // kubelet stops the container at an unpredictable time.
            createWaitForPreviousMember(context, deadline).ifPresent(actions::add);
            // A grace period is set only if a kill is safe.
            if (grace.isPresent()
                    && context.facts()
                            .memberStatus()
                            .filter(status -> status.leaderId().isEmpty())
                            .isPresent()) {
                actions.add(new KillLeaderlessMember(member.access()));
            }
        }
        mover.awaitContainerTermination(actions, List.of(ControlPlaneComponent.ETCD));
        return mover.describeHold(List.of(ControlPlaneComponent.ETCD));
    }

    /**
     * Returns an action that waits until the preceding etcd member in the stop order has stopped. Returns empty if this
     * host's member stops first or has no leader.
     */
    private static Optional<Action> createWaitForPreviousMember(ControlPlaneContext context, Duration deadline) {
        var order = computeStopOrder(context);
        int ownIndex = order.indexOf(context.host());
        if (ownIndex < 1) {
            return Optional.empty();
        }
        var facts = context.cluster().of(order.get(ownIndex - 1)).member().orElseThrow();
        // Multiply the timeout, because each member that stops before this member may take the full timeout.
        return facts.peerUrls().stream()
                .findFirst()
                .map(PeerUrl::new)
                .map(url -> new WaitForProbeAction(
                        new PeerPortClosedProbe(url.host(), url.port()),
                        deadline.multipliedBy(ownIndex),
                        ActionExecutionPhase.FORWARD));
    }

    /**
     * Returns the hosts whose members have a leader, in the order in which they stop: the leader is last.
     *
     * <p>A stopping leader transfers leadership to a connected peer, and waits up to 7 s if that peer is stopping too.
     * A follower, or a leader without peers, stops immediately (etcd: server/etcdserver/server.go,
     * {@code TryTransferLeadershipOnShutdown}). When members stop one at a time, leadership is never transferred to a
     * stopping member, even if the leader has changed since planning.
     */
    private static List<String> computeStopOrder(ControlPlaneContext context) {
        var hosts = new ArrayList<>(context.streamTargetHostFacts()
                .filter(host -> host.findMemberStatusIfLeaderKnown().isPresent())
                .map(HostFacts::host)
                .toList());
        var leader = context.streamTargetHostFacts().filter(HostFacts::isLeader).findFirst();
        leader.ifPresent(last -> {
            hosts.remove(last.host());
            hosts.add(last.host());
        });
        return hosts;
    }

    private static Optional<String> describeStop(
            ControlPlaneContext context, List<Action> actions, Optional<Duration> grace) {
        var parts = new ArrayList<String>();
        describeOrder(context, actions).ifPresent(parts::add);
        // The action that stops a container names its grace period itself.
        if (grace.isPresent() && actions.stream().anyMatch(SystemdUnitAction.StopUnit.class::isInstance)) {
            parts.add("systemd kills a member that has not stopped after "
                    + grace.get().toSeconds() + " s");
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
    }

    private static Optional<String> describeOrder(ControlPlaneContext context, List<Action> actions) {
        boolean waits = actions.stream()
                .anyMatch(action ->
                        action instanceof WaitForProbeAction await && await.probe() instanceof PeerPortClosedProbe);
        return waits
                ? Optional.of("members stop one at a time, with the leader ("
                        + computeStopOrder(context).getLast()
                        + ") last, because a stopping leader transfers leadership and waits up to 7 s for a"
                        + " peer that is also stopping")
                : Optional.empty();
    }
}
