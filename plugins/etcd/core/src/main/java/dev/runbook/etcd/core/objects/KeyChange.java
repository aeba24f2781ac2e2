package dev.runbook.etcd.core.objects;

/**
 * The effect of a restore on one key.
 *
 * @param snapshotRevision the key's modification revision in the snapshot, or 0 if the key is not in the snapshot
 * @param currentRevision the key's modification revision in the current store, or 0 if the key is not in the current
 *     store
 * @param isRecreated whether a reverted key has been deleted and created again since the snapshot
 */
public record KeyChange(
        ChangeType effect, String key, long snapshotRevision, long currentRevision, boolean isRecreated) {
    public KeyChange(ChangeType effect, String key, long snapshotRevision, long currentRevision) {
        this(effect, key, snapshotRevision, currentRevision, false);
    }

    public enum ChangeType {
        /** The key exists in the current cluster but not in the snapshot, so the restore deletes it. */
        DELETED,
        /** The key exists only in the snapshot, so the restore recreates it. */
        RESTORED,
        /** The key exists in both the snapshot and the current store, but its value or history differs. */
        REVERTED
    }

    /** Returns whether the key is one that running API servers keep rewriting for each other, so that it holds no data. */
    public boolean isApiServerBookkeeping() {
        var resource = toRegistryKey().resource();
        return key.equals("compact_rev_key") || resource.equals("masterleases") || resource.equals("peerserverleases");
    }

    public RegistryKey toRegistryKey() {
        return RegistryKey.of(key);
    }
}
