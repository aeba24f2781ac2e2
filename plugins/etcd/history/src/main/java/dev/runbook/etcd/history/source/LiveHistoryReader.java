package dev.runbook.etcd.history.source;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.cluster.wal.SegmentDownload;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.ChangeFile;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.InferredHistory;
import dev.runbook.etcd.core.history.JoinedHistory;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Reads the history of the running cluster through a cache.
 *
 * <p>The first read downloads the database and the longest log, and stores the changes that it infers from them. A later
 * read downloads only the new end of that log, and replays it onto the cached database. It therefore knows every earlier
 * value, whatever etcd has compacted in the meantime.
 */
final class LiveHistoryReader {
    private final NodeSet fleet;
    private final ClusterFacts cluster;
    private final HistoryCache cache;
    private final List<String> failures;

    /** The member with the newest data, if any member responds. */
    private final Optional<HostFacts> source;

    private final Optional<MemberStatusResult.ReachableMemberStatus> status;
    private final List<LogSource> logs;

    /**
     * Creates a reader that adds what it cannot read to {@code failures}.
     *
     * @param oldestFirst the logs that the members use, starting with the one that reaches back furthest
     */
    LiveHistoryReader(
            NodeSet fleet,
            ClusterFacts cluster,
            List<LogSource> oldestFirst,
            HistoryCache cache,
            List<String> failures) {
        this.fleet = fleet;
        this.cluster = cluster;
        this.cache = cache;
        this.failures = failures;
        var answer = cluster.findCurrent();
        source = cluster.hosts().values().stream()
                .filter(host -> !answer.isObsolete(host.host()))
                .filter(host -> host.memberStatus().isPresent() && !fleet.isSimulated())
                .max(Comparator.comparingLong((HostFacts host) ->
                                host.memberStatus().orElseThrow().revision())
                        .thenComparing(HostFacts::isLeader));
        status = source.flatMap(HostFacts::memberStatus);
        logs = oldestFirst.stream()
                .filter(log -> status.isEmpty()
                        || log.clusterId().equals(ClusterId.parse(status.get().clusterId())))
                .toList();
    }

    LiveHistory read() throws UnreachablePointException, InvalidSnapshotException, IOException {
        for (var log : logs) {
            if (Files.exists(cache.directory().resolve(nameChanges(log)))
                    && Files.exists(cache.directory().resolve(nameDatabase(log)))) {
                var continued = continueCachedHistory(log);
                if (continued.isPresent()) {
                    return new LiveHistory(continued.get(), log.clusterId());
                }
            }
        }
        return download();
    }

    private Optional<ChangeHistory> continueCachedHistory(LogSource member) throws IOException {
        try {
            var database = scan(member, ChangeFile.map(cache.directory().resolve(nameDatabase(member))));
            long applied = database.summary().progress().consistentIndex();
            var log = open(member).readFrom(applied, 0);
            // If the download has replaced a segment because the member has another history now, this fails.
            var earlier = ChangeFile.open(cache.directory().resolve(nameChanges(member)));
            var entries = log.lastSpan();
            if (log.damage().isPresent()
                    || entries.firstIndex() > applied
                    || entries.lastIndex() < applied
                    || !earlier.hasSource(nameSegment(member, log.segments().getFirst()))
                    || earlier.lastRevision() != database.keys().revision()) {
                return Optional.empty();
            }
            long committed = Math.clamp(log.committedIndex(), applied, entries.lastIndex());
            var tail = entries.startAt(applied);
            var later = ReplayWindow.ofCommittedEntries(database, member, tail, committed);
            // A log records a commit only with its next entry, so the last write of an idle cluster looks uncommitted.
            if (!isCurrent(later) && followsLeader(member)) {
                later = ReplayWindow.ofCommittedEntries(database, member, tail, entries.lastIndex());
            }
            return isCurrent(later) ? Optional.of(new JoinedHistory(earlier, later)) : Optional.empty();
        } catch (IOException | InvalidSnapshotException e) {
            failures.add("the cached history is not usable, and is downloaded again: " + e.getMessage());
            cache.removeFiles(member.clusterId() + "-", Instant.MAX);
            return Optional.empty();
        }
    }

    private boolean isCurrent(ChangeHistory history) {
        return status.isEmpty() || history.lastRevision() >= status.get().revision();
    }

    /** The log of a member that missed an election may end with entries that the new leader has replaced. */
    private boolean followsLeader(LogSource log) {
        var own = Optional.ofNullable(cluster.hosts().get(locate(log).host())).flatMap(HostFacts::memberStatus);
        return own.isPresent()
                && own.get().leaderId().isPresent()
                && own.get().leaderId().equals(status.orElseThrow().leaderId());
    }

    private record DownloadedLog(LogSource member, WriteAheadLog log) {}

    private LiveHistory download() throws UnreachablePointException, InvalidSnapshotException, IOException {
        for (var log : logs) {
            Files.deleteIfExists(cache.directory().resolve(nameChanges(log)));
        }
        var sources = new LinkedHashMap<String, MemorySegment>();
        var database = Optional.<SnapshotContents>empty();
        if (source.isPresent() && !logs.isEmpty()) {
            try {
                var name = nameDatabase(logs.getFirst());
                var bytes = cache.write(name, target -> streamDatabase(fleet, source.get(), target));
                database = Optional.of(scan(logs.getFirst(), bytes));
                sources.put(name, bytes);
            } catch (IOException | InvalidSnapshotException e) {
                failures.add("the database on " + source.get().host() + " cannot be copied to " + cache.directory()
                        + ": " + e.getMessage());
            }
        }
        long applied = database.map(found -> found.summary().progress().consistentIndex())
                .orElse(Long.MAX_VALUE);
        var longest = downloadLongestLog(applied);
        var member = longest.member();
        var clusterId = member.clusterId();
        var inferred = new InferredHistory(longest.log().lastSpan(), database);
        // A damaged history is not reused, so that the next command looks for a better log and repeats the warning.
        if (database.isEmpty()
                || longest.log().damage().isPresent()
                || longest.log().lastSpan().lastIndex() < applied) {
            return new LiveHistory(inferred, clusterId);
        }
        for (var segment : longest.log().segments()) {
            sources.put(nameSegment(member, segment), SegmentDownload.trimZeros(segment.bytes()));
        }
        try {
            var stored = cache.write(nameChanges(member), target -> ChangeFile.write(inferred, sources, target));
            return new LiveHistory(
                    ChangeFile.ofWritten(stored, sources, database.get().keys()), clusterId);
        } catch (IOException e) {
            failures.add("the history cannot be cached in " + cache.directory() + ": " + e.getMessage());
            return new LiveHistory(inferred, clusterId);
        }
    }

    private DownloadedLog downloadLongestLog(long applied) throws UnreachablePointException {
        var downloaded = new ArrayList<DownloadedLog>();
        for (var candidate : logs) {
            try {
                var log = open(candidate).readFrom(0);
                log.damage().ifPresent(damage -> failures.add("the log in " + candidate.name() + " has " + damage));
                downloaded.add(new DownloadedLog(candidate, log));
                if (!log.hasGap() && log.lastSpan().lastIndex() >= applied) {
                    break;
                }
            } catch (IOException e) {
                failures.add("the log in " + candidate.name() + " cannot be read: " + e.getMessage());
            }
        }
        return downloaded.stream()
                .max(Comparator.comparingLong((DownloadedLog each) ->
                                Math.min(applied, each.log().lastSpan().lastIndex()))
                        .thenComparingLong(each -> -each.log().lastSpan().firstIndex()))
                .orElseThrow(() -> new UnreachablePointException(
                        UnreachablePointException.Reason.NO_MATCHING_LOG,
                        "no write-ahead log can be read"
                                + (failures.isEmpty() ? "" : ": " + String.join("; ", failures)),
                        "check that the inventory lists the etcd members, and logs in as root or sets"
                                + " `ansible_become: true`. If " + cache.directory()
                                + " is full, set RUNBOOK_CACHE to another directory"));
    }

    private RemoteWal open(LogSource log) {
        return new RemoteWal(fleet.node(locate(log).host()), locate(log).directory())
                .keepCopies(name -> cache.directory().resolve(nameFile(log, name)));
    }

    private static LogOrigin.OnHost locate(LogSource member) {
        return (LogOrigin.OnHost) member.origin();
    }

    static void streamDatabase(NodeSet fleet, HostFacts host, OutputStream target) throws IOException {
        var member = host.member().orElseThrow();
        try {
            fleet.node(host.host())
                    .service(TunnelledMemberConnector.class)
                    .streamSnapshot(
                            member.access(),
                            Optional.of(member.databasePath()),
                            target,
                            MemberDialer.computeSnapshotTimeout(member.data().databaseBytes()),
                            (_, _) -> {});
        } catch (NodeUnreachableException | MemberUnreachableException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private SnapshotContents scan(LogSource log, MemorySegment database) throws InvalidSnapshotException {
        return SnapshotFile.of(BboltFile.of(cache.directory().resolve(nameDatabase(log)), Arena.ofAuto(), database))
                .readWithoutChecksum();
    }

    private static String nameDatabase(LogSource log) {
        return log.clusterId() + "-database";
    }

    private static String nameChanges(LogSource log) {
        return nameFile(log, "changes");
    }

    private static String nameSegment(LogSource log, WriteAheadLog.Segment segment) {
        return nameFile(log, segment.name());
    }

    private static String nameFile(LogSource log, String name) {
        return log.clusterId() + "-" + new MemberId(log.memberId()) + "-" + name;
    }
}
