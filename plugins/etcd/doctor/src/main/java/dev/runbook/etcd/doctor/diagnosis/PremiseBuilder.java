package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.BACKUP;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.FILES;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.LOG;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.MEMBER;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.PEERS;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.PROCESS;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.SSH;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.doctor.diagnosis.ClusterView.MemberDataState;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Collects the observations for each statement on which advice that loses data can rest. */
record PremiseBuilder(ClusterView cluster) {
    /** States that a member's data is missing, damaged or from another cluster. */
    Premise buildLostData(HostFacts host) {
        if (cluster.dataStateOf(host) == MemberDataState.FOREIGN) {
            return buildSeparateData(host);
        }
        boolean hasExited =
                !ComponentState.of(host, ControlPlaneComponent.ETCD).hasProcess() && !ClusterView.hasTimedOut(host);
        boolean hasLostOnlyDatabase = ClusterView.hasLostOnlyDatabase(host);
        return Premise.of(host.host() + " has no usable data on disk")
                .supportIf(cluster.dataStateOf(host) == MemberDataState.MISSING, FILES, "no write-ahead log was found")
                .supportIf(hasLostOnlyDatabase, FILES, "no database was found")
                .supportIf(
                        hasLostOnlyDatabase && cluster.storageOf(host).holdsExistingLog(),
                        PROCESS,
                        "etcd still has its log open")
                .supportIf(ClusterView.hasUnreadableData(host), FILES, "the files cannot be parsed")
                .supportIf(hasExited, PROCESS, "etcd is not running")
                .supportIf(cluster.storageOf(host).holdsDeletedLog(), PROCESS, "etcd holds deleted files open")
                .supportIf(
                        ComponentExitReason.of(cluster.etcdLogOf(host))
                                .equals(Optional.of(ComponentExitReason.DAMAGED_DATA)),
                        LOG,
                        "etcd rejects its data");
    }

    /** States that a host has readable data with which it cannot take part in the cluster of the other hosts. */
    Premise buildSeparateData(HostFacts host) {
        return Premise.of("the data on " + host.host() + " is separate from the cluster")
                .supportIf(host.memberStatus().isPresent(), MEMBER, "the member reports its own membership")
                .supportIf(ClusterView.findRecoverableData(host).isPresent(), FILES, "its files record a membership")
                .supportIf(cluster.wasToldOfRemoval(host), LOG, "etcd logs that the member was removed")
                .supportIf(
                        cluster.etcdHostsWithData(MemberDataState.INTACT).stream()
                                        .anyMatch(other -> !other.equals(host))
                                || !cluster.etcdHostsWithData(MemberDataState.DAMAGED)
                                        .isEmpty(),
                        PEERS,
                        "the other hosts record a different membership");
    }

    Premise buildHostDown(String host) {
        var urls =
                cluster.findEntryOfFailedHost(host).map(ClusterMember::peerUrls).orElse(List.of());
        return buildAbsent(host, url -> urls.contains(url) || cluster.isUrlOfHost(url, host))
                .supportIf(cluster.hostsThatMayBeDown().contains(host), SSH, "the SSH connection fails");
    }

    Premise buildMemberDown(ClusterMember entry) {
        return buildAbsent("the member " + entry.id(), entry.peerUrls()::contains);
    }

    private Premise buildAbsent(String name, Predicate<String> isPeerUrl) {
        var probes = cluster.reachableHosts().stream()
                .flatMap(from -> cluster.evidenceOf(from).peerProbes().entrySet().stream())
                .filter(probe -> isPeerUrl.test(probe.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        return Premise.of(name + " is unavailable")
                .supportIf(
                        !probes.isEmpty() && probes.stream().allMatch(ProbeResult.ProbeFailure.class::isInstance),
                        PEERS,
                        "no host reaches its peer port")
                .supportIf(
                        !cluster.hasQuorum() && !cluster.respondingHosts().isEmpty(),
                        MEMBER,
                        "the remaining members have no leader");
    }

    Premise buildLackingWrites(RecoverySource source) {
        return Premise.of("the members may lack writes that "
                        + (source instanceof RecoverySource.Directory copy ? copy.name() : "the backup") + " has")
                .supportIf(true, source instanceof RecoverySource.Directory ? FILES : BACKUP, "it records those writes")
                // A member that does not answer may be the one that is up to date.
                .supportIf(
                        cluster.healthyHosts().stream().anyMatch(HostFacts::isLeader),
                        MEMBER,
                        "the leader does not show them")
                .supportIf(!cluster.hasQuorum(), PEERS, "the files of other members do not show them");
    }

    /** States that a member differs from the other members, which must form a majority with equal hashes. */
    static Premise buildDifferentData(HostFacts blamed, boolean hasOtherHash) {
        return new Premise(
                "the data on " + blamed.host() + " differs from that of the others",
                Map.of(
                        MEMBER,
                        hasOtherHash ? "the member reports another hash" : "the alarm names no other member",
                        PEERS,
                        "they form a majority with equal hashes"));
    }
}
