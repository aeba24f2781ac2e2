package dev.runbook.browse;

import dev.runbook.etcd.objects.ObjectKey;
import dev.runbook.etcd.objects.ObjectMeta;
import dev.runbook.etcd.objects.StoredObject;
import dev.runbook.etcd.store.StoredKey;
import java.io.IOException;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A version of an object, without its contents.
 *
 * @param checksum of the value: after a restore, another value can have the same revision
 * @param labels as {@code ,app=web,tier=front,}
 */
public record IndexEntry(String key, long revision, int checksum, int bytes, String labels) {
    /** @param known a version of the same key, which saves reading the labels where it is this one */
    static IndexEntry of(String name, StoredKey key, @Nullable IndexEntry known) {
        var value = key.valueBytes();
        var sum = new CRC32C();
        sum.update(value);
        int checksum = (int) sum.getValue();
        return known != null && known.revision == key.modRevision() && known.checksum == checksum
                ? known
                : new IndexEntry(name, key.modRevision(), checksum, value.length, labels(StoredObject.of(value)));
    }

    private static String labels(StoredObject object) {
        var labels = new StringBuilder(",");
        try {
            if (object instanceof StoredObject.Protobuf stored
                    && ObjectMeta.of(stored.raw()).get("labels") instanceof Map<?, ?> all) {
                all.forEach((name, value) ->
                        labels.append(name).append('=').append(value).append(','));
            } else if (object instanceof StoredObject.Json(var tree)) {
                tree.path("metadata")
                        .path("labels")
                        .forEachEntry((name, value) -> labels.append(name)
                                .append('=')
                                .append(value.asString(""))
                                .append(','));
            }
        } catch (IOException damaged) {
            // It is found by its name, and shown as damaged.
            return ",";
        }
        return labels.toString().intern();
    }

    public ObjectKey object() {
        return ObjectKey.of(key);
    }
}
