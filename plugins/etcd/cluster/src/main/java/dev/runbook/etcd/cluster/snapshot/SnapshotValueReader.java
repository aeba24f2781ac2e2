package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.util.List;

/** Reads the values of a snapshot's keys. It takes many keys at once, because the values may be on a host. */
@FunctionalInterface
public interface SnapshotValueReader {
    /** The reader for the keys of a file on the controller, which have their values. */
    SnapshotValueReader LOCAL =
            keys -> keys.stream().map(MvccKeyValue::valueBytes).toList();

    /** Returns the values in the order of the keys. */
    List<byte[]> read(List<MvccKeyValue> keys) throws InvalidSnapshotException;
}
