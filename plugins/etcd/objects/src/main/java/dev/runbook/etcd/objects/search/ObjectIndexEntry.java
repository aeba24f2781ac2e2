package dev.runbook.etcd.objects.search;

import dev.runbook.etcd.core.objects.ObjectMetaDecoder;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.store.Crc32c;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of one version of a Kubernetes object, without the object's content.
 *
 * @param checksum the checksum of the value, which is needed because a different value can have the same revision after
 *     a restore
 * @param labels the labels in the form {@code ,app=web,tier=front,}
 */
public record ObjectIndexEntry(String key, long revision, int checksum, int bytes, String labels) {
    /**
     * Creates the index entry for an etcd key. Reuses {@code previous} if the key is unchanged, to avoid parsing the
     * object's labels again.
     */
    public static ObjectIndexEntry of(String name, MvccKeyValue key, @Nullable ObjectIndexEntry previous) {
        var value = key.valueBytes();
        int checksum = (int) Crc32c.of(key.value());
        return previous != null && previous.revision == key.modRevision() && previous.checksum == checksum
                ? previous
                : new ObjectIndexEntry(name, key.modRevision(), checksum, value.length, labels(StoredObject.of(value)));
    }

    private static String labels(StoredObject object) {
        var labels = new StringBuilder(",");
        try {
            if (object instanceof StoredObject.ProtobufValue stored
                    && ObjectMetaDecoder.decodeMetadata(stored.raw()).get("labels") instanceof Map<?, ?> all) {
                all.forEach((name, value) ->
                        labels.append(name).append('=').append(value).append(','));
            } else if (object instanceof StoredObject.JsonValue(var tree)) {
                tree.path("metadata")
                        .path("labels")
                        .forEachEntry((name, value) -> labels.append(name)
                                .append('=')
                                .append(value.asString(""))
                                .append(','));
            }
        } catch (IOException damaged) {
            // Index a corrupt Kubernetes object without labels, so that the user can still find it by name and see that
            // it is corrupt.
            return ",";
        }
        return labels.toString().intern();
    }

    public RegistryKey objectKey() {
        return RegistryKey.of(key);
    }
}
