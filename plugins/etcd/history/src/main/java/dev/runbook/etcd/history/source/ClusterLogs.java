package dev.runbook.etcd.history.source;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.gather.DataCopyFinder;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.cluster.wal.WalReach;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.ReplayWindowFinder;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.history.archive.ClusterArchive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The write-ahead logs on the hosts of a cluster, including those that earlier restores retained. Changes nothing. */
public final class ClusterLogs {
    private final NodeSet fleet;
    private final ClusterFacts cluster;
    private final CurrentCluster answer;
    private final Map<LogSource, WalReach> logs = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();
    private final ClusterArchive archive;
    private final ArchiveReader archiveReader;

    private final Map<String, RemoteWal> readers = new LinkedHashMap<>();

    /** Finds the logs, without downloading them yet. */
    public ClusterLogs(NodeSet fleet, ClusterFacts cluster) {
        this.fleet = fleet;
        this.cluster = cluster;
        answer = cluster.findCurrent();
        for (var host : cluster.hosts().values()) {
            host.member().ifPresent(member -> addLogs(host, member));
        }
        archive = ClusterArchive.list(fleet, cluster);
        archiveReader = new ArchiveReader(
                archive,
                logs.keySet().stream().filter(log -> log.copy().isEmpty()).toList(),
                countMembers());
    }

    public ClusterArchive archive() {
        return archive;
    }

    public ArchiveReader archiveReader() {
        return archiveReader;
    }

    private int countMembers() {
        int obsolete = answer.listObsolete().stream()
                .mapToInt(side -> side.members().size())
                .sum();
        return Math.max(cluster.hostsInGroup("etcd").size(), cluster.members().size()) - obsolete;
    }

    private void addLogs(HostFacts host, MemberFacts member) {
        try {
            addLog(host, member.walPath(), Optional.empty());
            for (var copy : new DataCopyFinder(new CachingHostQueryClient(fleet.node(host.host())), member)
                    .findWalDirectories()
                    .entrySet()) {
                addLog(host, copy.getKey(), Optional.of(copy.getValue()));
            }
        } catch (NodeUnreachableException e) {
            failures.add(String.valueOf(e.getMessage()));
        }
    }

    private void addLog(HostFacts host, String directory, Optional<String> copy) throws NodeUnreachableException {
        var wal = new RemoteWal(fleet.node(host.host()), directory);
        if (copy.isEmpty()) {
            readers.put(host.host() + ":" + directory, wal);
        }
        var reach = wal.readReach();
        if (reach.isPresent()) {
            // The log of an obsolete member is treated like a retained log, even while that member runs.
            boolean isObsolete = answer.isObsolete(host.host())
                    || answer.isReplaced(
                            host.host(),
                            new ClusterId(reach.get().clusterId()),
                            reach.get().memberId());
            var label = copy.or(() -> Optional.of("obsolete").filter(_ -> isObsolete));
            var revision = host.isLeader() && label.isEmpty()
                    ? OptionalLong.of(host.memberStatus().orElseThrow().revision())
                    : OptionalLong.empty();
            var origin = new LogOrigin.OnHost(
                    copy.isEmpty() ? LogOrigin.Kind.MEMBER : LogOrigin.Kind.RETAINED, host.host(), directory);
            logs.put(
                    new LogSource(
                            origin,
                            label,
                            reach.get().memberId(),
                            new ClusterId(reach.get().clusterId()),
                            revision,
                            wal),
                    reach.get());
        } else if (copy.isEmpty()) {
            failures.add(host.host() + ":" + directory + " has no write-ahead log that "
                    + host.identity().user() + " can read");
        }
    }

    /** Describes what could not be read so far. */
    public List<String> failures() {
        return Stream.concat(failures.stream(), archiveReader.failures().stream())
                .toList();
    }

    /** Returns the locations of the members' logs in which a read has failed so far. */
    public List<String> listUnreadLogs() {
        return readers.entrySet().stream()
                .filter(log -> log.getValue().hasFailedRead())
                .map(Map.Entry::getKey)
                .toList();
    }

    public boolean hasCopies() {
        return logs.keySet().stream().anyMatch(log -> log.copy().isPresent());
    }

    /** Returns whether the files of some log reach back to a backup. */
    public boolean canReach(Backup backup) {
        return logs.values().stream()
                .anyMatch(reach -> reach.clusterId() == backup.clusterId().value()
                        && reach.reachesBackTo(backup.name().taken()));
    }

    /** Finds the log that continues a backup furthest, among those on the hosts and the one in the backup's store. */
    public ReplayWindow findWindow(SnapshotContents snapshot, Optional<LogSource> shipped)
            throws UnreachablePointException, InvalidSnapshotException {
        var inUse = new ArrayList<>(archiveReader.listLostLogs());
        var copies = new ArrayList<LogSource>();
        logs.keySet().forEach(log -> (log.copy().isEmpty() ? inUse : copies).add(archiveReader.extend(log)));
        if (shipped.isPresent()) {
            var store = shipped.get();
            LogSource.Prefix prefix =
                    (index, own) -> own.clusterId() == store.clusterId().value()
                            ? store.reader().readFrom(index).continueWith(own)
                            : Optional.empty();
            inUse.replaceAll(log -> log.withPrefix(prefix));
            copies.replaceAll(log -> log.withPrefix(prefix));
            var copy = Optional.of("shipped").filter(_ -> answer.isReplaced(store.clusterId()));
            (copy.isEmpty() ? inUse : copies)
                    .add(LogSource.ofCommittedEntries(store.origin(), copy, store.clusterId(), store.reader()));
        }
        inUse.addAll(copies);
        return ReplayWindowFinder.find(snapshot, inUse, countMembers());
    }

    /** Reconstructs the history of the running cluster from its database and the longest log. */
    public LiveHistory readHistory(HistoryCache cache)
            throws UnreachablePointException, InvalidSnapshotException, IOException {
        var oldestFirst = logs.entrySet().stream()
                .filter(log -> log.getKey().copy().isEmpty())
                .sorted(Comparator.comparing(log -> log.getValue().since()))
                .map(Map.Entry::getKey)
                .toList();
        return new LiveHistoryReader(fleet, cluster, oldestFirst, cache, failures).read();
    }
}
