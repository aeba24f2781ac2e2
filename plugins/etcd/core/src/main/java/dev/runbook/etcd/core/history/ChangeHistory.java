package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** The changes of a cluster over a period. */
public interface ChangeHistory {
    /** Visits the changes, oldest first. */
    void forEachChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException;

    LogClock clock();

    /** Returns the keys at the start or at the end of the period, or empty if no database could be read. */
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
    Optional<Instant> firstTime();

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
