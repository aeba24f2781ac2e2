package dev.runbook.etcd.core.history;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.UnreachablePointException.Reason;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** The points that can be reached by replaying one log onto one snapshot. A point is identified by its Raft index. */
public final class ReplayWindow implements ChangeHistory {

    /** Whether the window includes the last acknowledged write. */
    public enum End {
        COMPLETE,
        /** No later write is known, but too few logs could be read to be certain. */
        UNCONFIRMED,
        INCOMPLETE
    }

    /** Limits the heap for {@link #notableChanges} to about 3 MB. */
    private static final int MAX_REMEMBERED_CHANGES = 10_000;

    private final SnapshotContents snapshot;
    private final LogSource source;
    private final WriteAheadLog.Span entries;
    private final long startIndex;
    private final long endIndex;
    private final List<String> obstacles;
    private final LogClock clock;

    /** The entries that make a revision, counted from {@link #startIndex}. */
    private final BitSet writing = new BitSet();

    private final BitSet replayable = new BitSet();
    private End end;

    /** One command visits these changes about ten times, and each visit would otherwise be a replay. */
    private Optional<List<LoggedChange>> notableChanges = Optional.empty();

    ReplayWindow(
            SnapshotContents snapshot,
            LogSource source,
            WriteAheadLog.Span entries,
            long endIndex,
            End end,
            List<String> obstacles)
            throws InvalidSnapshotException {
        this.snapshot = snapshot;
        this.source = source;
        this.entries = entries;
        this.startIndex = snapshot.summary().progress().consistentIndex();
        this.endIndex = endIndex;
        this.end = end;
        this.obstacles = List.copyOf(obstacles);
        clock = new LogClock(entries, endIndex);
        var model = new KeyspaceModel(snapshot, change -> writing.set(toPosition(change.index())));
        for (long index = startIndex + 1; index <= endIndex; index++) {
            replayable.set(toPosition(index), model.apply(entries, index));
        }
    }

    /** Replays entries that are known to continue the snapshot, and to be committed up to {@code endIndex}. */
    public static ReplayWindow ofCommittedEntries(
            SnapshotContents snapshot, LogSource source, WriteAheadLog.Span entries, long endIndex)
            throws InvalidSnapshotException {
        return new ReplayWindow(snapshot, source, entries, endIndex, End.UNCONFIRMED, List.of());
    }

    void compareEndWithLeader(long leaderRevision) {
        end = lastRevision() >= leaderRevision ? End.COMPLETE : End.INCOMPLETE;
    }

    public LogSource source() {
        return source;
    }

    public End end() {
        return end;
    }

    /** Describes the gaps and the damage that were found in the logs. */
    public List<String> obstacles() {
        return obstacles;
    }

    @Override
    public Optional<KeyspaceView> keyspace() {
        return Optional.of(snapshot.keys());
    }

    @Override
    public LogClock clock() {
        return clock;
    }

    @Override
    public long firstRevision() {
        return snapshot.keys().revision();
    }

    @Override
    public long lastRevision() {
        return getRevisionAt(endIndex);
    }

    @Override
    public Optional<Instant> firstTime() {
        return clock.estimate(startIndex - 1).latest();
    }

    public long getRevisionAt(long index) {
        return firstRevision() + writing.get(0, toPosition(index) + 1).cardinality();
    }

    private int toPosition(long index) {
        return Math.toIntExact(index - startIndex);
    }

    /** Returns the index of the last entry to replay for a target. */
    public long locate(RecoveryTarget target) throws UnreachablePointException {
        return switch (target) {
            case RecoveryTarget.Revision(var revision) -> locateRevision(revision);
            case RecoveryTarget.Time(var time) -> locateTime(time);
            case RecoveryTarget.TimeWithoutOffset(var time) ->
                throw refuse(
                        Reason.OUTSIDE_WINDOW,
                        "the time " + time + " has no offset from UTC",
                        "pass -e until=" + time + "Z if the time is in UTC, or append an offset such as +01:00");
            case RecoveryTarget.Latest() -> locateEnd();
        };
    }

    private long locateRevision(long revision) throws UnreachablePointException {
        if (revision < firstRevision()) {
            throw refuse(
                    Reason.BEFORE_SNAPSHOT,
                    "revision " + revision + " is older than the snapshot",
                    "use an older snapshot");
        }
        if (revision > lastRevision()) {
            throw refuse(
                    Reason.OUTSIDE_WINDOW,
                    "revision " + revision + " is beyond the end of the usable log",
                    "specify a revision within the window");
        }
        return startIndex
                + writing.stream().limit(revision - firstRevision()).max().orElse(0);
    }

    private long locateTime(Instant time) throws UnreachablePointException {
        if (clock.last().isEmpty()) {
            throw refuse(
                    Reason.OUTSIDE_WINDOW,
                    "the log contains no times, because it has no readable Lease of a Kubernetes control plane",
                    suggestRevision());
        }
        var renewals = clock.findRenewalsBefore(time);
        if (renewals.size() > 1) {
            throw refuse(
                    Reason.OUTSIDE_WINDOW,
                    time
                            + " occurs more than once in the log, because the clocks of the control plane differed or"
                            + " were set back",
                    suggestRevision());
        }
        if (renewals.isEmpty() && !time.isBefore(clock.last().orElseThrow())) {
            throw refuse(
                    Reason.OUTSIDE_WINDOW,
                    time + " is beyond the end of the usable log",
                    "specify a time or a revision within the window");
        }
        if (renewals.isEmpty() || renewals.getFirst() < startIndex) {
            throw refuse(
                    Reason.BEFORE_SNAPSHOT,
                    "the snapshot may contain changes from after " + time,
                    "use an older snapshot");
        }
        return renewals.getFirst();
    }

    private long locateEnd() throws UnreachablePointException {
        var hint = "use a newer snapshot. To accept the loss of all later writes, pass -e until=" + lastRevision();
        if (source.copy().isPresent()) {
            throw refuse(
                    Reason.OUTSIDE_WINDOW,
                    "the latest write cannot be reached, because only the log in " + source.name()
                            + " continues the snapshot, and no member of the current cluster uses that log",
                    hint);
        }
        if (end == End.INCOMPLETE) {
            throw refuse(Reason.OUTSIDE_WINDOW, "no log reaches from the snapshot to the latest write", hint);
        }
        return endIndex;
    }

    private UnreachablePointException refuse(Reason reason, String message, String hint) {
        var causes = end == End.COMPLETE || obstacles.isEmpty() ? "" : " (" + String.join("; ", obstacles) + ")";
        return new UnreachablePointException(reason, message + causes + ". Reachable: " + describe(), hint);
    }

    @Override
    public void forEachChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        runModel(endIndex, visitor);
    }

    @Override
    public void forEachNotableChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        if (notableChanges.isPresent()) {
            notableChanges.get().forEach(visitor);
            return;
        }
        var visited = new ArrayList<LoggedChange>();
        ChangeHistory.super.forEachNotableChange(change -> {
            if (visited.size() < MAX_REMEMBERED_CHANGES) {
                visited.add(change);
            }
            visitor.accept(change);
        });
        if (visited.size() < MAX_REMEMBERED_CHANGES) {
            notableChanges = Optional.of(visited);
        }
    }

    /** Counts the requests after the given index that may have changed a user, a role or the use of authentication. */
    public long countAccessChangesAfter(long index) {
        return LongStream.rangeClosed(index + 1, endIndex)
                .filter(each -> entries.getRequest(each) instanceof WalRequest.ChangeAccess)
                .count();
    }

    /** Predicts the keys and leases after the entry with the given index. */
    public KeyspaceDigest predictDigest(long index) throws InvalidSnapshotException {
        return runModel(index, _ -> {}).computeDigest();
    }

    private KeyspaceModel runModel(long lastIndex, Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        var model = new KeyspaceModel(snapshot, visitor);
        for (long index = startIndex + 1; index <= lastIndex; index++) {
            model.apply(entries, index);
        }
        return model;
    }

    /** Writes the log that takes a single member, restored from the snapshot, to the entry with the given index. */
    public void writeReplayLog(long lastIndex, MemberId member, Path file) throws IOException {
        try (var target = new BufferedOutputStream(Files.newOutputStream(file), 1 << 16)) {
            var writer = new ReplayLogWriter(target, member);
            for (long index = startIndex + 1; index <= lastIndex; index++) {
                if (replayable.get(toPosition(index))) {
                    writer.append(entries.getPayload(index));
                }
            }
            writer.commit();
        }
    }

    private static String suggestRevision() {
        return "specify a revision, which "
                + SuggestedCommand.of("history").withInventory().inBackticks() + " shows for each change";
    }
}
