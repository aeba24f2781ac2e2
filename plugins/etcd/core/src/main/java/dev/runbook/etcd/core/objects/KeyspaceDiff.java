package dev.runbook.etcd.core.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.KeyChange.ChangeType;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Compares a snapshot with the current etcd keyspace, whose keys are supplied one at a time. Not thread-safe. */
public final class KeyspaceDiff {
    private final Consumer<KeyChange> changes;
    private final KeyspaceView.VisitedKeyTracker matches;

    public KeyspaceDiff(KeyspaceView snapshot, Consumer<KeyChange> changes) {
        this.changes = changes;
        this.matches = snapshot.new VisitedKeyTracker();
    }

    /** The revision metadata of a key. Within one cluster, identical metadata implies an identical value. */
    public record KeyRevisionMetadata(long createRevision, long modRevision, long version) {}

    /** Reports the keys that a restore would change, using a second snapshot as the cluster's current state. */
    public static void compareSnapshots(KeyspaceView snapshot, KeyspaceView current, Consumer<KeyChange> changes)
            throws InvalidSnapshotException {
        KeyspaceDiff diff = new KeyspaceDiff(snapshot, changes);
        current.forEachKey(key -> {
            var before = diff.compareKey(key.keyAsBytes(), toRevisionMetadata(key));
            // Compare the values too, because the snapshots may come from different clusters with unrelated revisions.
            if (before.isPresent()
                    && toRevisionMetadata(before.get()).equals(toRevisionMetadata(key))
                    && before.get().value().mismatch(key.value()) >= 0) {
                changes.accept(new KeyChange(
                        ChangeType.REVERTED, key.keyAsString(), before.get().modRevision(), key.modRevision()));
            }
        });
        diff.finishComparison();
    }

    /** Compares a current key with the snapshot. Reads the snapshot file only if the key has changed. */
    public void acceptCurrentKey(byte[] name, KeyRevisionMetadata history) throws InvalidSnapshotException {
        if (!matches.markIfUnchanged(name, history.createRevision(), history.modRevision(), history.version())) {
            compareKey(name, history);
        }
    }

    private Optional<MvccKeyValue> compareKey(byte[] name, KeyRevisionMetadata history)
            throws InvalidSnapshotException {
        var before = matches.findKey(name);
        if (before.isEmpty()) {
            changes.accept(new KeyChange(ChangeType.DELETED, new String(name, UTF_8), 0, history.modRevision()));
        } else if (!toRevisionMetadata(before.get()).equals(history)) {
            changes.accept(new KeyChange(
                    ChangeType.REVERTED,
                    before.get().keyAsString(),
                    before.get().modRevision(),
                    history.modRevision(),
                    before.get().createRevision() != history.createRevision()));
        }
        return before;
    }

    /** Reports the keys that exist only in the snapshot. Call this after all current keys have been compared. */
    public void finishComparison() throws InvalidSnapshotException {
        matches.forEachKeyNotYetRead(this::reportRestoredKey);
    }

    /**
     * Reports the keys that exist only in the snapshot and have one of the prefixes. The keys are not sorted, which is
     * enough for callers that only count changes.
     *
     * @param prefixes each prefix is empty or ends with a slash
     */
    public void finishComparisonWithoutSorting(List<String> prefixes) throws InvalidSnapshotException {
        matches.forEachKeyNotYetReadIn(
                directory -> prefixes.stream().anyMatch(directory::startsWith), this::reportRestoredKey);
    }

    private void reportRestoredKey(MvccKeyValue key) {
        changes.accept(new KeyChange(ChangeType.RESTORED, key.keyAsString(), key.modRevision(), 0));
    }

    private static KeyRevisionMetadata toRevisionMetadata(MvccKeyValue key) {
        return new KeyRevisionMetadata(key.createRevision(), key.modRevision(), key.version());
    }
}
