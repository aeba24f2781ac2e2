package dev.runbook.steps.shared.rolling;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.MemberSource;
import dev.runbook.model.ExpectedMember;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.ContainerAction;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ApiServerAddress;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.EtcdVersion;
import dev.runbook.steps.shared.MemberSilence;
import dev.runbook.steps.shared.ServerProgram;
import dev.runbook.steps.shared.UnitControl;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A member that is down, still has its data, and is configured one minor version behind all healthy members. etcd exits at
 * startup when its version is lower than the cluster version. The rollback of a failed {@code kubeadm upgrade} can leave a
 * member in this state.
 *
 * @param configured version that the host tries to start
 * @param cluster lowest version among the healthy members
 */
public record OutdatedMember(HostFacts host, MemberFacts member, EtcdVersion configured, EtcdVersion cluster) {
    /** Neither the member nor an API server without etcd has requests to finish. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** Returns the member of a host if it is in this state. */
    public static Optional<OutdatedMember> on(ClusterFacts facts, String name) {
        var host = facts.of(name);
        var configured = ServerProgram.configuredVersion(host);
        var others = lowestHealthyVersion(facts, name);
        if (host.answer().isPresent()
                || MemberSilence.cannotBeAsked(host).isPresent()
                || configured.isEmpty()
                || others.filter(configured.get()::isMinorBefore).isEmpty()) {
            return Optional.empty();
        }
        return host.member()
                .filter(member -> member.data().memberPresent()
                        && member.walDir().orElse(member.data()).walBytes() > 0)
                .filter(member -> facts.answers()
                        .anyMatch(answer -> member.entryIn(answer.members()).isPresent()))
                .map(member -> new OutdatedMember(host, member, configured.get(), others.orElseThrow()));
    }

    /** Returns the lowest version among the members of other hosts that have a leader. */
    public static Optional<EtcdVersion> lowestHealthyVersion(ClusterFacts facts, String except) {
        return facts.hosts().values().stream()
                .filter(host -> !host.host().equals(except))
                .flatMap(host -> host.answer().stream())
                .filter(answer -> answer.leaderId().isPresent())
                .map(LiveMember.Answers::version)
                .flatMap(version -> EtcdVersion.find(version).stream())
                .reduce((one, other) -> other.isBefore(one) ? other : one);
    }

    /** Returns whether the member can be upgraded directly to this version. */
    public boolean canRun(EtcdVersion version) {
        return version.sameMinor(cluster);
    }

    /** Returns the error for a step that needs the member, with the command that repairs the member. */
    public Problem problem() {
        return Problem.on(
                host.host(),
                "member-version",
                "the member is down: it is configured with etcd " + configured + ", and the other members run "
                        + cluster,
                "upgrade the member: runbook apply upgrade-etcd -i INVENTORY -e version=" + cluster
                        + (member.image().isPresent() ? "" : " -e programs=DIRECTORY"));
    }

    /**
     * Plans the restart of the member with the new version. If the member does not start, a rollback restores its
     * configuration and does not wait for it. Once the member runs, a rollback is refused.
     */
    public StepPlan planRestart(StepContext context, NextRelease next) {
        var deadline = context.membersTimeoutOr(Duration.ofMinutes(3));
        var kubelet = ControlPlaneComponent.KUBELET_UNIT;
        boolean pod = member.source() instanceof MemberSource.StaticPod;
        var api = ApiServerAddress.of(host).filter(_ -> pod && MemberRestart.usesSingleMember(host));
        var containers = api.isPresent()
                ? List.of(ControlPlaneComponent.API_SERVER, ControlPlaneComponent.ETCD)
                : List.of(ControlPlaneComponent.ETCD);
        return MemberChange.to(next, context, member).plan((actions, edit) -> {
            actions.add(new Await(
                    new Probe.CanRollBack(member.access(), List.of(), configured.ofCluster()),
                    deadline,
                    Direction.BACKWARD));
            switch (member.source()) {
                case MemberSource.StaticPod _ -> {
                    // Restarting the kubelet also resets the back-off of the crashing containers.
                    actions.add(new ServiceAction.StopUnit(kubelet));
                    actions.add(new ContainerAction.StopContainers(kubelet, containers, GRACE, Direction.BACKWARD));
                    edit.add();
                    actions.add(new ContainerAction.StopContainers(kubelet, containers, GRACE, Direction.FORWARD));
                    actions.add(new ServiceAction.StartUnit(kubelet));
                    await(actions, new Probe.ContainerRunning(ControlPlaneComponent.ETCD), deadline);
                }
                case MemberSource.Unit unit ->
                    new UnitControl(context, unit.unit(), deadline).restartFailed(actions, edit);
            }
            await(
                    actions,
                    new Probe.MemberRuns(member.access(), next.version().toString(), Optional.empty()),
                    deadline);
            await(actions, new Probe.MemberIs(member.access(), ExpectedMember.anyone()), deadline);
            api.ifPresent(server -> await(actions, server.ready(), context.membersTimeoutOr(Duration.ofMinutes(5))));
        });
    }

    private static void await(Actions actions, Probe probe, Duration deadline) {
        actions.add(new Await(probe, deadline, Direction.FORWARD));
    }
}
