package dev.runbook.etcd.cluster.availability;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.TargetEtcdVersion;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.probes.MemberRollbackSafetyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An etcd member that is down, still has its data, and is configured one minor version behind all healthy members. etcd
 * exits at startup when its version is lower than the cluster version. The rollback of a failed {@code kubeadm upgrade}
 * can leave a member in this state.
 *
 * @param configured the version that the host tries to start
 * @param cluster the lowest version among the healthy members
 */
public record MemberWithOutdatedVersion(
        HostFacts host, MemberFacts member, EtcdVersion configured, EtcdVersion cluster) {
    /** The grace period is short, because a failed member and an API server without etcd have nothing to finish. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** Returns the host's member if that member is down because of an outdated version. */
    public static Optional<MemberWithOutdatedVersion> findOnHost(ClusterFacts facts, String name) {
        var host = facts.of(name);
        var configured = EtcdServerBinary.findConfiguredVersion(host);
        var others = findLowestHealthyVersion(facts, name);
        if (host.memberStatus().isPresent()
                || MemberDiagnostics.checkForPermanentlyUnreachableMember(host).isPresent()
                || configured.isEmpty()
                || others.filter(configured.get()::isOneMinorVersionBefore).isEmpty()) {
            return Optional.empty();
        }
        return host.member()
                .filter(member -> member.data().memberPresent()
                        && member.walDir().orElse(member.data()).walBytes() > 0)
                .filter(member -> facts.memberStatuses()
                        .anyMatch(status ->
                                member.findInMemberList(status.members()).isPresent()))
                .map(member -> new MemberWithOutdatedVersion(host, member, configured.get(), others.orElseThrow()));
    }

    public static Optional<EtcdVersion> findLowestHealthyVersion(ClusterFacts facts, String except) {
        return facts.hosts().values().stream()
                .filter(host -> !host.host().equals(except))
                .flatMap(host -> host.findMemberStatusIfLeaderKnown().stream())
                .map(MemberStatusResult.ReachableMemberStatus::version)
                .flatMap(version -> EtcdVersion.find(version).stream())
                .reduce((one, other) -> other.isBefore(one) ? other : one);
    }

    public boolean matchesClusterMinorVersion(EtcdVersion version) {
        return version.hasSameMinorVersion(cluster);
    }

    /** Returns an error that reports the outdated etcd member and suggests the command to upgrade it. */
    public Problem toProblem() {
        return Problem.onHost(
                host.host(),
                "member-version",
                "the member is down: it is configured with etcd " + configured + ", but the other members run "
                        + cluster,
                "upgrade the member with "
                        + SuggestedCommand.apply("upgrade-etcd")
                                .withInputs("version=" + cluster)
                                .withInputs(member.image().isPresent() ? List.of() : List.of("binaries=DIRECTORY"))
                                .inBackticks());
    }

    /**
     * Plans the restart of the member with the new version. If the member does not start, a rollback restores its
     * configuration and does not wait for it. Once the member runs, a rollback is refused.
     */
    public StepPlan planRestart(ControlPlaneContext context, TargetEtcdVersion next) {
        var deadline = context.computeTimeoutForDatabaseSize(Duration.ofMinutes(3));
        var kubelet = ControlPlaneComponent.KUBELET_UNIT;
        boolean pod = member.source() instanceof MemberConfigSource.StaticPodSource;
        boolean restartsApiServer = pod && ApiServerFacts.hasSingleEtcdEndpoint(host);
        Optional<ApiServerAddress> api = restartsApiServer ? ApiServerAddress.of(host) : Optional.empty();
        var containers = api.isPresent() ? List.of(ControlPlaneComponent.API_SERVER, ETCD) : List.of(ETCD);
        return MemberConfigChange.withTargetVersion(next, context, member).buildStepPlan((actions, edit) -> {
            actions.waitForProbeDuringRollback(
                    new MemberRollbackSafetyProbe(member.access(), List.of(), configured.toClusterVersion()), deadline);
            switch (member.source()) {
                case MemberConfigSource.StaticPodSource _ -> {
                    // Restarting the kubelet also resets the back-off of the crashing containers.
                    actions.add(new SystemdUnitAction.StopUnit(kubelet));
                    actions.add(new StopContainers(kubelet, containers, GRACE, ActionExecutionPhase.BACKWARD));
                    edit.add();
                    actions.add(new StopContainers(kubelet, containers, GRACE, ActionExecutionPhase.FORWARD));
                    actions.add(new SystemdUnitAction.StartUnit(kubelet));
                    actions.addWaitForProbe(new ContainerRunningProbe(ETCD), deadline);
                }
                case MemberConfigSource.SystemdUnitSource unit ->
                    new SystemdUnitManager(context, unit.unit(), deadline).restartFailedUnit(actions, edit);
            }
            actions.addWaitForProbe(
                    new MemberVersionProbe(member.access(), next.version().toString(), Optional.empty()), deadline);
            actions.addWaitForProbe(
                    new MemberStateProbe(member.access(), ExpectedMemberState.anyHealthyMember()), deadline);
            api.ifPresent(server -> actions.addWaitForProbe(
                    server.createReadinessProbe(), context.computeTimeoutForDatabaseSize(Duration.ofMinutes(5))));
        });
    }
}
