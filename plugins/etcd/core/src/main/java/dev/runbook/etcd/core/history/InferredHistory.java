package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.OutcomeInference.Outcome;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The history of a cluster for which there is no earlier snapshot. Changes since the last compaction come from the
 * current database. Older changes come from the log, and their revisions are counted between the entries whose revisions
 * {@link OutcomeInference} reveals. A revision counts as exact only if the count adds up.
 */
public final class InferredHistory implements ChangeHistory {
    private final WriteAheadLog.Span entries;
    private final Optional<KeyspaceView> database;
    private final LogClock clock;

    /** The revision at which the cluster began: 1, or the revision to which the last restore raised it. */
    private final long initialRevision;

    private final Outcome[] outcomes;

    /** The revision after each entry, or 0 if it is unknown. */
    private final long[] revisions;

    private final BitSet estimated = new BitSet();
    private final BitSet denied = new BitSet();

    /** Reconstructs the history. {@code current} is a snapshot that was taken before the log was read. */
    public InferredHistory(WriteAheadLog.Span entries, Optional<SnapshotContents> current)
            throws InvalidSnapshotException {
        this.entries = entries;
        database = current.map(SnapshotContents::keys);
        initialRevision = database.isPresent() ? database.get().findBumpedRevision() : 1;
        clock = new LogClock(entries, entries.lastIndex());
        long applied = current.map(snapshot -> snapshot.summary().progress().consistentIndex())
                .orElse(Long.MAX_VALUE);
        int size = (int) Math.max(0, Math.min(applied, entries.lastIndex()) - entries.firstIndex() + 1);
        outcomes = new Outcome[size];
        revisions = new long[size];
        var observed = new long[size];
        var inference = new OutcomeInference(new OutcomeInference.Listener() {
            @Override
            public void onRevisionObserved(long index, long revision) {
                observed[toPosition(index)] = revision;
            }
        });
        inferOutcomes(inference);
        if (size > 0 && applied <= entries.lastIndex()) {
            inference.observe(database.orElseThrow());
            revisions[size - 1] = database.orElseThrow().revision();
        }
        acceptObservations(observed);
        countRemainingRevisions();
    }

    /**
     * Judges each entry. If the log has every change of the users and roles, they are known throughout. Otherwise, those
     * in the database are valid after the last change, and the earlier requests of users other than root are doubtful.
     */
    private void inferOutcomes(OutcomeInference inference) throws InvalidSnapshotException {
        var logged = new AccessControl();
        int lastChange = -1;
        for (int position = 0; position < outcomes.length; position++) {
            long index = entries.firstIndex() + position;
            if (entries.getRequest(index) instanceof WalRequest.ChangeAccess change) {
                logged.apply(entries.getHeader(index), change, inference::listKeysOfLease);
                lastChange = position;
            }
        }
        var stored = database.isPresent() ? new AccessControl(database.get()) : logged;
        boolean isComplete = stored.revision() == logged.revision();
        var access = isComplete ? new AccessControl() : stored;
        for (int position = 0; position < outcomes.length; position++) {
            long index = entries.firstIndex() + position;
            var header = entries.getHeader(index);
            boolean isKnown = isComplete || position > lastChange;
            denied.set(
                    position, isKnown && !access.apply(header, entries.getRequest(index), inference::listKeysOfLease));
            var outcome = applyEntry(inference, position);
            outcomes[position] =
                    outcome == Outcome.CHANGE && !isKnown && !access.isRoot(header) ? Outcome.DOUBTFUL : outcome;
        }
    }

    private Outcome applyEntry(OutcomeInference inference, int position) {
        long index = entries.firstIndex() + position;
        return denied.get(position) ? Outcome.NO_CHANGE : inference.apply(index, entries.getRequest(index));
    }

    private int toPosition(long index) {
        return (int) (index - entries.firstIndex());
    }

    /** Works back from the end. An entry whose key kept a revision that is too old for its position has failed. */
    private void acceptObservations(long[] observed) {
        long highest = 0;
        long lowest = 0;
        for (int position = outcomes.length - 1; position >= 0; position--) {
            if (revisions[position] != 0) {
                highest = lowest = revisions[position];
            }
            long revision = observed[position];
            boolean fits =
                    highest == 0 ? outcomes[position] == Outcome.CHANGE : lowest <= revision && revision <= highest;
            if (revision > 0 && fits) {
                outcomes[position] = Outcome.CHANGE;
                revisions[position] = revision;
                highest = lowest = revision - 1;
            } else if (revision > 0 && revision < lowest && outcomes[position] == Outcome.DOUBTFUL) {
                outcomes[position] = Outcome.NO_CHANGE;
            } else if (outcomes[position] != Outcome.NO_CHANGE
                    || entries.getRequest(entries.firstIndex() + position) instanceof WalRequest.Transaction) {
                // Every transaction counts, so that one wrong inference does not discredit all earlier observations.
                lowest--;
            }
        }
    }

    private void countRemainingRevisions() {
        int previous = -1;
        for (int position = 0; position < revisions.length; position++) {
            if (revisions[position] != 0) {
                countBackward(previous, position);
                previous = position;
            }
        }
        boolean exact = previous >= 0;
        for (int position = previous + 1; position < revisions.length; position++) {
            revisions[position] = previous < 0 ? 0 : revisions[position - 1] + countRevisions(position);
            estimated.set(position, !exact);
            exact &= outcomes[position] != Outcome.DOUBTFUL;
        }
    }

    /** Fills in the revisions between two known revisions. {@code start} is -1 at the start of the log. */
    private void countBackward(int start, int end) {
        var between = Arrays.asList(outcomes).subList(start + 1, end + 1);
        int doubtful = Collections.frequency(between, Outcome.DOUBTFUL);
        long floor = start < 0 ? initialRevision : revisions[start];
        long unexplained = revisions[end] - floor - Collections.frequency(between, Outcome.CHANGE);
        if (unexplained == 0) {
            Collections.replaceAll(between, Outcome.DOUBTFUL, Outcome.NO_CHANGE);
        } else if (unexplained == doubtful && start >= 0) {
            Collections.replaceAll(between, Outcome.DOUBTFUL, Outcome.CHANGE);
        }
        boolean exact = unexplained >= 0 && unexplained <= doubtful;
        for (int position = end; position > start; position--) {
            if (position < end) {
                revisions[position] = Math.max(floor, revisions[position + 1] - countRevisions(position + 1));
            }
            exact &= outcomes[position] != Outcome.DOUBTFUL;
            estimated.set(position, !exact);
        }
    }

    private int countRevisions(int position) {
        return outcomes[position] == Outcome.NO_CHANGE ? 0 : 1;
    }

    private long compactRevision() {
        return database.map(keys -> keys.restoredKeyspaceSummary().compactRevision())
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public void forEachChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        visitLog(visitor);
        if (database.isPresent()) {
            visitDatabase(database.get(), visitor);
        }
    }

    private void visitLog(Consumer<LoggedChange> visitor) {
        var values = new HashMap<String, MemorySegment>();
        var inference = new OutcomeInference(new OutcomeInference.Listener() {
            @Override
            public void onChange(
                    long index, LoggedChange.Kind kind, String key, MemorySegment value, long previousRevision) {
                int position = toPosition(index);
                if (outcomes[position] != Outcome.NO_CHANGE) {
                    var source = estimated.get(position)
                            ? LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION
                            : LoggedChange.Source.LOG;
                    boolean isCreation = kind == LoggedChange.Kind.WRITE && previousRevision == 0;
                    var previous = Optional.ofNullable(values.put(key, value));
                    if (previous.isEmpty() && isCreation) {
                        previous = Optional.of(MemorySegment.NULL);
                    }
                    visitor.accept(new LoggedChange(
                            index, revisions[position], source, kind, key, value, previousRevision, previous));
                }
            }
        });
        long compacted = compactRevision();
        for (int position = 0; position < revisions.length && revisions[position] <= compacted; position++) {
            applyEntry(inference, position);
        }
    }

    private void visitDatabase(KeyspaceView keys, Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        record Version(long revision, Optional<MemorySegment> value) {}
        var unknown = new Version(0, Optional.empty());
        var absent = new Version(0, Optional.of(MemorySegment.NULL));
        long compacted = compactRevision();
        // To save memory, only the keys that are changed again have their values tracked.
        var versions = new HashMap<String, Version>();
        keys.forEachChange(compacted, (_, key) -> {
            if (key.version() != 1) {
                versions.put(WalRequest.toKey(key.name()), unknown);
            }
        });
        keys.forEachChange(0, (revision, key) -> {
            var name = WalRequest.toKey(key.name());
            var previous = key.version() == 1 ? absent : versions.getOrDefault(name, unknown);
            versions.replace(name, new Version(revision.main(), Optional.of(key.value())));
            if (revision.main() > compacted) {
                visitor.accept(new LoggedChange(
                        findIndex(revision.main()),
                        revision.main(),
                        LoggedChange.Source.DATABASE,
                        revision.tombstone() ? LoggedChange.Kind.DELETION : LoggedChange.Kind.WRITE,
                        name,
                        key.value(),
                        previous.revision(),
                        previous.value()));
            }
        });
    }

    @Override
    public Optional<KeyspaceView> keyspace() {
        return database;
    }

    private long findIndex(long revision) {
        int found = Arrays.binarySearch(revisions, revision);
        int position = found < 0 ? -found - 1 : found;
        while (position > 0 && revisions[position - 1] == revision) {
            position--;
        }
        return found == -1 ? 0 : entries.firstIndex() + position;
    }

    @Override
    public LogClock clock() {
        return clock;
    }

    @Override
    public long firstRevision() {
        long inLog = revisions.length == 0 ? lastRevision() : revisions[0] - countRevisions(0);
        return lastRevision() == 0 ? 0 : Math.max(initialRevision, Math.min(inLog, compactRevision()));
    }

    @Override
    public boolean isStartEstimated() {
        return estimated.get(0) && firstRevision() < compactRevision();
    }

    @Override
    public long lastRevision() {
        return database.map(KeyspaceView::revision).orElse(revisions.length == 0 ? 0 : revisions[revisions.length - 1]);
    }
}
