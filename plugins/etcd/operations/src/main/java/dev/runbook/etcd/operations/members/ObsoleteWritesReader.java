package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.history.source.MemberHistory;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Selects the members to compare, and remembers the results, because a step is planned once for each host. */
final class ObsoleteWritesReader {
    private final Map<List<ClusterSide>, ObsoleteWrites> results = new HashMap<>();

    synchronized ObsoleteWrites read(NodeSet fleet, ClusterFacts cluster, ClusterSide obsolete) {
        var answer = cluster.findCurrent();
        var hosts = obsolete.hosts().stream().map(cluster::of).toList();
        var source = findRunningHost(cluster, obsolete).orElse(hosts.getFirst());
        var current = answer.current().flatMap(side -> findRunningHost(cluster, side));
        if (fleet.isSimulated() || current.isEmpty()) {
            return new ObsoleteWrites.NotCompared(
                    source.host(),
                    fleet.isSimulated()
                            ? "simulated hosts have no history"
                            : "no member of the current cluster responds");
        }
        return results.computeIfAbsent(List.of(obsolete, answer.current().orElseThrow()), _ -> {
            var selected = source;
            try {
                selected = source.isLeader() ? source : selectByLog(fleet, hosts);
                var history = new MemberHistory(fleet, selected);
                try (var client = EtcdMemberClient.open(
                        fleet.node(current.get().host()),
                        current.get().member().orElseThrow().access())) {
                    return new ObsoleteWrites.Compared(
                            selected.host(), new SideComparison(history, client, obsolete, answer).listDifferences());
                }
            } catch (IOException
                    | InvalidSnapshotException
                    | CorruptPageException
                    | NodeUnreachableException
                    | MemberUnreachableException e) {
                return new ObsoleteWrites.NotCompared(selected.host(), String.valueOf(e.getMessage()));
            }
        });
    }

    private static Optional<HostFacts> findRunningHost(ClusterFacts cluster, ClusterSide side) {
        return side.hosts().stream()
                .map(cluster::of)
                .filter(host -> host.memberStatus().isPresent())
                .max(Comparator.comparing(HostFacts::isLeader)
                        .thenComparingLong(
                                host -> host.memberStatus().orElseThrow().revision()));
    }

    /** Returns the host whose log would win an election, and therefore has every acknowledged write of these members. */
    private static HostFacts selectByLog(NodeSet fleet, List<HostFacts> hosts) throws IOException {
        var byLog = new TreeMap<DataFingerprint.LogPosition, HostFacts>(DataFingerprint.LogPosition.ORDER);
        for (var host : hosts) {
            var member = host.member().orElseThrow();
            var found = host.findOwnData().isPresent()
                    ? host.findOwnData().get()
                    : MemberDataFactCollector.readMemberDataOnHost(
                            fleet, host, member.data().path(), Optional.of(member.walPath()));
            if (!(found instanceof MemberDataOnDisk.RecoverableData data) || data.damaged()) {
                throw new IOException(host.host() + ":" + found.folder() + " is unreadable or damaged");
            }
            byLog.putIfAbsent(new DataFingerprint.LogPosition(data.term(), data.index()), host);
        }
        return byLog.lastEntry().getValue();
    }
}
