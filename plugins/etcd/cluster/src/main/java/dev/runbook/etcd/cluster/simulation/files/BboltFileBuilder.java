package dev.runbook.etcd.cluster.simulation.files;

import dev.runbook.etcd.core.bbolt.BboltWriter;
import dev.runbook.etcd.core.bbolt.PageBuffer;
import dev.runbook.etcd.core.bbolt.SnapshotFileHash;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds a small bbolt file with the trailing SHA-256 that {@code etcdctl snapshot save} appends. The output is
 * deterministic.
 */
public final class BboltFileBuilder {

    private BboltFileBuilder() {}

    public static SortedMap<byte[], byte[]> newBucket() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    public static SortedMap<byte[], byte[]> createStringBucket(Map<String, String> entries) {
        var bucket = newBucket();
        entries.forEach((key, value) ->
                bucket.put(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8)));
        return bucket;
    }

    public static byte[] build(Map<String, SortedMap<byte[], byte[]>> buckets) {
        var pages = new PageBuffer();
        var writer = new BboltWriter(pages);
        try {
            for (var bucket : new TreeMap<>(buckets).entrySet()) {
                for (var entry : bucket.getValue().entrySet()) {
                    writer.put(entry.getKey(), entry.getValue());
                }
                writer.endBucket(bucket.getKey());
            }
            writer.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return SnapshotFileHash.appendTrailer(pages.toByteArray());
    }
}
