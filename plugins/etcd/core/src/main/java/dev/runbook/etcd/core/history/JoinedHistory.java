package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Two periods of one cluster's history, which may have a gap between them. Where they overlap, the earlier one is used. */
public final class JoinedHistory implements ChangeHistory {
    private final ChangeHistory earlier;
    private final ChangeHistory later;
    private final LogClock clock;

    public JoinedHistory(ChangeHistory earlier, ChangeHistory later) {
        this.earlier = earlier;
        this.later = later;
        clock = earlier.clock().join(later.clock());
    }

    @Override
    public void forEachChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        earlier.forEachChange(visitor);
        later.forEachChange(skipOverlap(visitor));
    }

    @Override
    public void forEachNotableChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        earlier.forEachNotableChange(visitor);
        // A short period may have no Lease renewal, without which it cannot recognize routine changes.
        boolean knowsPrefixes = later.clock().prefixes().equals(clock.prefixes());
        later.forEachNotableChange(skipOverlap(change -> {
            if (knowsPrefixes || !change.isRoutine(clock)) {
                visitor.accept(change);
            }
        }));
    }

    private Consumer<LoggedChange> skipOverlap(Consumer<LoggedChange> visitor) {
        long visited = earlier.lastRevision();
        return change -> {
            if (change.revision() > visited) {
                visitor.accept(change);
            }
        };
    }

    @Override
    public LogClock clock() {
        return clock;
    }

    @Override
    public Optional<KeyspaceView> keyspace() {
        return later.keyspace();
    }

    @Override
    public long firstRevision() {
        return earlier.firstRevision();
    }

    @Override
    public boolean isStartEstimated() {
        return earlier.isStartEstimated();
    }

    @Override
    public long lastRevision() {
        return Math.max(earlier.lastRevision(), later.lastRevision());
    }

    @Override
    public Optional<Instant> firstTime() {
        return earlier.firstTime().or(later::firstTime);
    }

    @Override
    public String describe() {
        return earlier.lastRevision() < later.firstRevision()
                ? earlier.describe() + " and " + later.describe()
                : ChangeHistory.super.describe();
    }
}
