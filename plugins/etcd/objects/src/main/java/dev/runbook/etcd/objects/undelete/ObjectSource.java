package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.objects.search.ObjectIndexEntry;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import java.io.IOException;
import java.util.List;

/** A set of stored objects from which deleted objects are restored. */
interface ObjectSource {
    /** Returns the index entries of all objects, sorted by key. */
    List<ObjectIndexEntry> loadIndex() throws IOException, InvalidSnapshotException;

    /** Returns the value of a key, decrypted if possible, or an empty array if the key does not exist. */
    byte[] readValue(String key) throws IOException, InvalidSnapshotException;

    /** Returns whether the source has an earlier version of the object, rather than a copy of its current state. */
    boolean hasEarlierVersion(RegistryKey key);

    /** Names the source for the heading of a plan. */
    String describe();

    /** The objects in one backup. */
    record InBackup(SnapshotHistory history, int position) implements ObjectSource {
        @Override
        public List<ObjectIndexEntry> loadIndex() throws IOException, InvalidSnapshotException {
            return history.loadIndex(position);
        }

        @Override
        public byte[] readValue(String key) throws IOException, InvalidSnapshotException {
            return history.readValue(position, key);
        }

        @Override
        public boolean hasEarlierVersion(RegistryKey key) {
            return true;
        }

        @Override
        public String describe() {
            return history.snapshot(position).describe();
        }
    }
}
