package dev.runbook.etcd.cluster.simulation.files;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Simulates quorum loss in a healthy cluster by damaging the disks of all members but one. */
public final class QuorumLossScenario {
    private static final String SEGMENT = "0000000000000000-0000000000000000.wal";

    /**
     * The number of WAL entries that have not been applied to the database. The member has acknowledged the last entry,
     * but does not know whether it was committed.
     */
    private static final int UNAPPLIED_WAL_ENTRIES = 20;

    private QuorumLossScenario() {}

    /** Returns the facts that would be gathered from the cluster after it has lost quorum. */
    public static ClusterFacts of(ClusterFacts healthy) {
        var hosts = new LinkedHashMap<String, HostFacts>();
        boolean survivorChosen = false;
        for (var host : healthy.hosts().values()) {
            hosts.put(
                    host.host(),
                    host.member().isEmpty()
                            ? host
                            : simulateDiskDamage(host, host.member().get(), !survivorChosen));
            survivorChosen |= host.member().isPresent();
        }
        return new ClusterFacts(hosts, healthy.groups());
    }

    private static HostFacts simulateDiskDamage(HostFacts host, MemberFacts member, boolean keepsData) {
        var data = member.data();
        return withFailedMember(
                host,
                member,
                new DataDirectoryFacts(
                        data.path(),
                        data.present(),
                        data.attributes(),
                        data.mountPoint(),
                        data.label(),
                        keepsData ? data.databaseBytes() : 0,
                        keepsData ? data.walBytes() : 0,
                        data.freeBytes(),
                        data.memberPresent(),
                        Optional.empty(),
                        data.missingMount(),
                        data.memoryFileSystem(),
                        Optional.empty(),
                        Optional.empty()),
                keepsData ? Optional.of(List.of(buildSurvivingData(member))) : Optional.empty());
    }

    /** Returns the facts of a host whose etcd member has failed and left the given data on disk. */
    static HostFacts withFailedMember(
            HostFacts host, MemberFacts member, DataDirectoryFacts data, Optional<List<MemberDataOnDisk>> surviving) {
        var units = new LinkedHashMap<>(host.units());
        units.computeIfPresent("etcd.service", (unit, found) -> {
            var properties = new LinkedHashMap<>(found.properties());
            properties.put("ActiveState", "failed");
            return new SystemdUnitFacts(unit, properties, found.dropInFolderExists());
        });
        var status = new MemberStatusResult.UnreachableMemberStatus(
                member.access().url() + ": connection refused", MemberUnreachableReason.NOTHING_LISTENS);
        var failedMember = new MemberFacts(
                member.name(),
                member.peerUrls(),
                member.clientUrls(),
                member.access(),
                member.source(),
                member.flags(),
                member.image(),
                data,
                member.walDir(),
                status);
        return new HostFacts(
                host.host(),
                host.identity(),
                host.clockSkew(),
                host.tools(),
                host.manifests(),
                units,
                host.containers().stream()
                        .filter(container -> !container.name().equals("etcd"))
                        .toList(),
                Optional.of(failedMember),
                host.certificates(),
                host.problems(),
                host.start(),
                surviving,
                host.encryption(),
                host.paths(),
                host.apiServer(),
                host.lineage(),
                host.runtime());
    }

    private static MemberDataOnDisk buildSurvivingData(MemberFacts member) {
        var directory = member.data().path();
        var live = member.live() instanceof MemberStatusResult.ReachableMemberStatus reachable
                ? reachable
                : new MemberStatusResult.ReachableMemberStatus(
                        "1", "1", Optional.empty(), "", 1, List.of(), List.of(), List.of(), Optional.empty());
        long applied = live.revision() + 10;
        long index = applied + UNAPPLIED_WAL_ENTRIES;
        return new MemberDataOnDisk.RecoverableData(
                new MemberDataFiles(directory, directory + "/member/wal", SEGMENT, 0, "", 0),
                live.memberId(),
                live.clusterId(),
                2,
                index,
                index - 1,
                applied,
                0,
                member.data().databaseBytes(),
                member.data().walBytes(),
                false,
                // Use revision 1, which is also the revision of the snapshot that a simulated salvage creates.
                Optional.of(1L),
                Optional.empty(),
                Optional.empty());
    }
}
