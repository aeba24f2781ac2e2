package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import java.time.Instant;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;

/** The changes of a cluster over a period. */
public interface ChangeHistory {
    /** Visits the changes, oldest first. */
    void forEachChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException;

    /** Visits the changes that are {@linkplain LoggedChange#isNotable notable}, oldest first. */
    default void forEachNotableChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        forEachChange(change -> {
            if (change.isNotable(clock())) {
                visitor.accept(change);
            }
        });
    }

    LogClock clock();

    /** Returns the keys at some revision of the period, or empty if no database could be read. */
    Optional<KeyspaceView> keyspace();

    /** Returns the revision before the first change, or 0 if it is unknown. */
    long firstRevision();

    /** Returns whether {@link #firstRevision} may be too low, because it counts requests that may have failed. */
    default boolean isStartEstimated() {
        return false;
    }

    /** Returns the revision of the last change, or 0 if it is unknown. */
    long lastRevision();

    /** Returns the first known time in the period. */
    default Optional<Instant> firstTime() {
        return clock().first();
    }

    /** Returns the revision of the last change that may have happened up to a time. */
    default long findRevisionAt(Instant time) throws InvalidSnapshotException {
        long end = clock().findIndexAfter(time);
        var revisions = new LongSummaryStatistics();
        forEachChange(change -> revisions.accept(change.index() < end ? change.revision() : 0));
        return Math.max(firstRevision(), revisions.getMax());
    }

    /** Describes the period. The times are rounded so that both are within it. */
    default String describe() {
        var start = (isStartEstimated() ? "about " : "") + firstRevision();
        return (lastRevision() == 0 ? "unknown revisions" : "revisions " + start + " to " + lastRevision())
                + firstTime()
                        .map(first -> " (" + LogClock.formatRoundedUp(first) + " to "
                                + LogClock.format(clock().last().orElseThrow().minusNanos(1)) + ")")
                        .orElse("");
    }
}
