package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import java.util.Optional;

/**
 * The state of each layer of a host in a few words. A value is empty if the host has no such layer or is unreachable.
 *
 * @param role the member's role in its cluster, such as {@code leader}
 * @param freeBytes the free space on the file system of the data directory
 */
public record HostSummary(
        String host,
        String ssh,
        Optional<String> runtime,
        Optional<String> kubelet,
        Optional<String> etcd,
        Optional<String> apiServer,
        Optional<String> version,
        Optional<String> role,
        Optional<Long> databaseBytes,
        Optional<Long> freeBytes) {
    public static final String OK = "ok";
    public static final String FAILED = "failed";

    /** Returns the summary of a host of which only the state of the connection is known. */
    public static HostSummary ofSshState(String name, String ssh) {
        var none = Optional.<String>empty();
        var unknown = Optional.<Long>empty();
        return new HostSummary(name, ssh, none, none, none, none, none, none, unknown, unknown);
    }

    static HostSummary of(ClusterView cluster, String name) {
        var host = cluster.facts().hosts().get(name);
        if (host == null) {
            return ofSshState(name, cluster.hostsWithOutputLog().contains(name) ? OK : FAILED);
        }
        var evidence = cluster.evidenceOf(host);
        Optional<String> runtime = Optional.empty();
        Optional<String> kubelet = Optional.empty();
        if (ComponentState.hasStaticPods(host)) {
            runtime = Optional.of(evidence.runtimeFailure().isPresent() ? "down" : OK);
            kubelet = describeComponentState(ComponentState.of(host, KUBELET), OK);
        }
        return new HostSummary(
                name,
                OK,
                runtime,
                kubelet,
                describeComponentState(ComponentState.of(host, ETCD), describeRunningMember(host)),
                ApiServerAddress.of(host).map(_ -> evidence.apiServerFailure().isPresent() ? "not ready" : OK),
                host.member()
                        .flatMap(MemberFacts::liveVersion)
                        .flatMap(EtcdVersion::find)
                        .or(() -> EtcdServerBinary.findConfiguredVersion(host))
                        .map(EtcdVersion::toString),
                MemberDiagnostics.isLearner(host)
                        ? Optional.of("learner")
                        : host.findMemberStatusIfLeaderKnown().map(_ -> describeRole(cluster, host)),
                host.memberStatus()
                        .flatMap(MemberStatusResult.ReachableMemberStatus::database)
                        .map(MemberStatusResult.DatabaseSize::size)
                        .filter(bytes -> bytes > 0),
                evidence.fileSystems().stream().findFirst().map(HostQueryResult.FileSystemInfo::freeBytes));
    }

    private static Optional<String> describeComponentState(ComponentState state, String whenRunning) {
        return switch (state) {
            case NOT_CONFIGURED -> Optional.empty();
            case RUNNING -> Optional.of(whenRunning);
            case STARTING -> Optional.of("starting");
            case STOPPED -> Optional.of("stopped");
            case FAILED -> Optional.of("down");
        };
    }

    private static String describeRunningMember(HostFacts host) {
        return host.memberStatus()
                .map(status -> status.leaderId().isEmpty()
                        ? "no leader"
                        : status.alarms().isEmpty() ? OK : "alarm")
                .orElse(MemberDiagnostics.isLearner(host) ? OK : "no response");
    }

    private static String describeRole(ClusterView cluster, HostFacts host) {
        if (cluster.facts().listSeparatedHosts().contains(host)) {
            return "alone";
        }
        if (cluster.dataStateOf(host) == ClusterView.MemberDataState.FOREIGN) {
            return cluster.answer().isObsolete(host.host()) ? "obsolete" : "other cluster";
        }
        return host.isLeader() ? "leader" : "follower";
    }
}
