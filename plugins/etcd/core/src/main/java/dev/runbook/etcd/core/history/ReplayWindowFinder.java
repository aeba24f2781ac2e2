package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the log that continues a snapshot furthest. */
public final class ReplayWindowFinder {
    /** Orders logs as a Raft election does. */
    private static final Comparator<WriteAheadLog> BY_END = Comparator.comparingLong(WriteAheadLog::lastTerm)
            .thenComparingLong(log -> log.lastSpan().lastIndex());

    private final SnapshotContents snapshot;
    private final int memberCount;
    private final long appliedIndex;
    private final List<String> obstacles = new ArrayList<>();
    private @Nullable MvccKeyValue lastWrite;

    /** A log that continues the snapshot up to {@code endIndex}. */
    private record Candidate(LogSource source, WriteAheadLog log, WriteAheadLog.Span entries, long endIndex) {
        boolean isUnbroken() {
            return entries.equals(log.lastSpan()) && !log.hasDamagedEnd();
        }
    }

    private ReplayWindowFinder(SnapshotContents snapshot, int memberCount) throws InvalidSnapshotException {
        this.snapshot = snapshot;
        this.memberCount = memberCount;
        appliedIndex = snapshot.summary().progress().consistentIndex();
        snapshot.keys().forEachChange(0, (revision, key) -> lastWrite = revision.tombstone() ? lastWrite : key);
    }

    /**
     * Returns the points that can be reached from a snapshot.
     *
     * @param logs the logs that the members use, followed by any copies, newest first
     * @param memberCount the size of the cluster, including the members whose logs are unavailable
     */
    public static ReplayWindow find(SnapshotContents snapshot, List<LogSource> logs, int memberCount)
            throws UnreachablePointException, InvalidSnapshotException {
        var finder = new ReplayWindowFinder(snapshot, memberCount);
        var clusters = logs.stream()
                .collect(Collectors.groupingBy(
                        log -> List.of(log.copy(), log.clusterId()), LinkedHashMap::new, Collectors.toList()));
        for (var cluster : clusters.values()) {
            var window =
                    finder.hasSameMembers(cluster) ? finder.findInCluster(cluster) : Optional.<ReplayWindow>empty();
            if (window.isPresent()) {
                return window.get();
            }
        }
        throw new UnreachablePointException(
                UnreachablePointException.Reason.NO_MATCHING_LOG,
                finder.explainFailure(logs),
                "use a snapshot of this cluster from the period that a log covers. Without `until`, a restore needs no"
                        + " log");
    }

    /**
     * A snapshot does not record its cluster ID, but the IDs of the members depend on the cluster token too. A log of no
     * member was stored together with the snapshot.
     */
    private boolean hasSameMembers(List<LogSource> cluster) {
        var members = snapshot.summary().members().stream().map(Member::id).toList();
        return !members.isEmpty()
                && cluster.stream()
                        .anyMatch(log -> !log.isOfMember()
                                || members.contains(new MemberId(log.memberId()))
                                || ClusterId.of(members).equals(log.clusterId()));
    }

    private Optional<ReplayWindow> findInCluster(List<LogSource> cluster) throws InvalidSnapshotException {
        var logs = new ArrayList<WriteAheadLog>();
        var logsOfMembers = new ArrayList<WriteAheadLog>();
        var candidates = new ArrayList<Candidate>();
        for (var source : cluster.stream()
                .sorted(Comparator.comparing(log -> log.leaderRevision().isEmpty()))
                .toList()) {
            try {
                logs.add(source.reader().readFrom(appliedIndex));
                if (source.isOfMember()) {
                    logsOfMembers.add(logs.getLast());
                }
                var candidate = match(source, logs.getLast());
                candidate.ifPresent(candidates::add);
                // The leader has every committed entry, so the other logs need not be downloaded.
                if (source.leaderRevision().isPresent()
                        && candidate.filter(Candidate::isUnbroken).isPresent()) {
                    var window = createWindow(candidate.get(), ReplayWindow.End.COMPLETE);
                    if (window.lastRevision() >= source.leaderRevision().getAsLong()) {
                        return Optional.of(window);
                    }
                }
            } catch (IOException | CorruptPageException e) {
                obstacles.add("the log in " + source.name() + " cannot be read: " + e.getMessage());
            }
        }
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        var newest = Collections.max(logs, BY_END);
        var best = candidates.stream()
                .map(candidate -> withoutReplacedEntries(candidate, newest))
                .max(Comparator.comparingLong(Candidate::endIndex).thenComparing(Candidate::isUnbroken))
                .orElseThrow();
        var window = createWindow(best, classifyEnd(best, logs, logsOfMembers));
        // The logs of running members were read at different times, so only the leader's revision is a valid measure.
        var required = cluster.stream()
                .flatMapToLong(log -> log.leaderRevision().stream())
                .max();
        required.ifPresent(window::compareEndWithLeader);
        return Optional.of(window);
    }

    /** Drops the uncommitted entries of a member that missed an election, because the new leader may have replaced them. */
    private Candidate withoutReplacedEntries(Candidate candidate, WriteAheadLog newest) {
        var log = candidate.log();
        return log.lastTerm() == newest.lastTerm()
                ? candidate
                : new Candidate(
                        candidate.source(),
                        log,
                        candidate.entries(),
                        Math.clamp(log.committedIndex(), appliedIndex, candidate.endIndex()));
    }

    private ReplayWindow.End classifyEnd(Candidate best, List<WriteAheadLog> logs, List<WriteAheadLog> logsOfMembers) {
        if (!best.isUnbroken() || logs.stream().anyMatch(log -> log.committedIndex() > best.endIndex())) {
            return ReplayWindow.End.INCOMPLETE;
        }
        // An acknowledged write is in a majority of the logs, so any half of the logs includes one that has the write.
        long covered = logsOfMembers.stream()
                .filter(log -> !log.hasDamagedEnd() && BY_END.compare(log, best.log()) <= 0)
                .count();
        if (2 * covered >= memberCount && best.endIndex() == best.entries().lastIndex()) {
            return ReplayWindow.End.COMPLETE;
        }
        // A log with a later term that ends before the snapshot is that of a member which has started again without
        // data.
        return logs.stream()
                        .anyMatch(log ->
                                log.lastSpan().lastIndex() >= appliedIndex && BY_END.compare(log, best.log()) > 0)
                ? ReplayWindow.End.INCOMPLETE
                : ReplayWindow.End.UNCONFIRMED;
    }

    private ReplayWindow createWindow(Candidate candidate, ReplayWindow.End end) throws InvalidSnapshotException {
        return new ReplayWindow(
                snapshot, candidate.source(), candidate.entries(), candidate.endIndex(), end, obstacles);
    }

    private Optional<Candidate> match(LogSource source, WriteAheadLog log) {
        var entries = log.findSpanAfter(appliedIndex);
        if (entries.isEmpty()) {
            obstacles.add(describeReach(source, log));
            return Optional.empty();
        }
        if (!hasSameHistory(entries.get())) {
            obstacles.add(describeReach(source, log)
                    + ", but its history differs from the snapshot's, as after a restore with the same cluster token");
            return Optional.empty();
        }
        var candidate = new Candidate(source, log, entries.get(), entries.get().lastIndex());
        if (!candidate.isUnbroken()) {
            obstacles.add("the log in " + source.name() + " has "
                    + log.damage().orElse("a gap after Raft index " + candidate.endIndex()));
        }
        return Optional.of(candidate);
    }

    /**
     * Checks that the log leads up to the snapshot. IDs are not enough, because a cluster that is recreated with the
     * same token has the same IDs, and a restore with etcd 3.4 keeps the old members in the database.
     */
    private boolean hasSameHistory(WriteAheadLog.Span entries) {
        long term = snapshot.summary().progress().term().orElse(0);
        if (term != 0 && appliedIndex >= entries.firstIndex() && term != entries.getTerm(appliedIndex)) {
            return false;
        }
        var expected = lastWrite;
        if (expected == null) {
            return true;
        }
        var key = WalRequest.toKey(expected.name());
        boolean hasOtherWrites = false;
        for (long index = appliedIndex; index >= entries.firstIndex(); index--) {
            for (var put : entries.getRequest(index).listPuts()) {
                if (put.key().equals(key) && (put.keepsValue() || put.value().mismatch(expected.value()) < 0)) {
                    return true;
                }
                hasOtherWrites = true;
            }
        }
        return !hasOtherWrites;
    }

    private String explainFailure(List<LogSource> logs) {
        if (logs.isEmpty()) {
            return "no host has a readable write-ahead log";
        }
        if (!obstacles.isEmpty()) {
            return "no write-ahead log continues the snapshot, which is at revision "
                    + snapshot.keys().revision() + " and Raft index " + appliedIndex + ": "
                    + String.join("; ", obstacles);
        }
        var mismatch =
                "the snapshot is from another cluster, or from before a restore whose replaced data no longer exists: ";
        var first = logs.getFirst();
        try {
            return mismatch + describeReach(first, first.reader().readFrom(0)) + ", and belongs to cluster "
                    + first.clusterId();
        } catch (IOException | CorruptPageException e) {
            return mismatch + "the log in " + first.name() + " has other members, and cannot be read: "
                    + e.getMessage();
        }
    }

    private static String describeReach(LogSource source, WriteAheadLog log) {
        var entries = log.lastSpan();
        var clock = new LogClock(entries, entries.lastIndex());
        return "the log in " + source.name() + " covers Raft indexes " + entries.firstIndex() + " to "
                + entries.lastIndex()
                + clock.first()
                        .map(first -> " (" + LogClock.format(first) + " to "
                                + LogClock.format(clock.last().orElseThrow()) + ")")
                        .orElse("")
                + log.damage().map(damage -> " and has " + damage).orElse("");
    }
}
