package dev.runbook.etcd.core.objects;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * Estimates when a snapshot was taken, which the snapshot does not record. The creation time of the newest object is a
 * lower bound. Because a cluster creates events continuously, the estimate is rarely off by more than a few minutes.
 */
public final class SnapshotAgeEstimator {
    private SnapshotAgeEstimator() {}

    /** Returns the creation time of the newest Kubernetes object in the snapshot, or empty if there is none. */
    public static Optional<Instant> findNewestCreationTime(KeyspaceView store) throws InvalidSnapshotException {
        return store.findRecentlyCreatedKeys().stream()
                .flatMap(key -> readCreationTime(key).stream())
                .max(Comparator.naturalOrder());
    }

    /** Returns the creation time of a Kubernetes object, or empty for any other value. */
    public static Optional<Instant> readCreationTime(MvccKeyValue key) {
        try {
            var text = switch (StoredObject.of(key.valueBytes())) {
                case StoredObject.JsonValue(var tree) ->
                    tree.at("/metadata/creationTimestamp").asString("");
                case StoredObject.ProtobufValue protobuf ->
                    String.valueOf(
                            ObjectMetaDecoder.decodeMetadata(protobuf.raw()).getOrDefault("creationTimestamp", ""));
                case StoredObject.EncryptedValue _, StoredObject.CborValue _, StoredObject.UnrecognizedValue _ -> "";
            };
            return text.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(text));
        } catch (IOException | DateTimeException corrupt) {
            return Optional.empty();
        }
    }
}
