package dev.runbook.etcd.cluster.simulation.files;

import dev.runbook.api.model.Sha256;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds a small bbolt file with the trailing SHA-256 that {@code etcdctl snapshot save} appends. Each bucket is a
 * single leaf page of arbitrary length (bbolt: internal/common/{page,meta}.go). The output is deterministic.
 */
public final class BboltFileBuilder {
    private static final int PAGE = 4096;
    private static final int HEADER = 16;
    private static final int ELEMENT = 16;
    private static final int META_LENGTH = 56;
    private static final short LEAF = 2;
    private static final short META = 4;
    private static final int BUCKET = 1;
    private static final int MAGIC = 0xED0CDAED;
    private static final int FIRST_FREE = 2;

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
        var pages = new ByteArrayOutputStream();
        var roots = newBucket();
        long next = FIRST_FREE;
        for (var entry : new TreeMap<>(buckets).entrySet()) {
            var page = buildLeafPage(next, entry.getValue(), 0);
            pages.writeBytes(page);
            var root = new byte[2 * Long.BYTES];
            wrapInLittleEndianBuffer(root).putLong(next).putLong(0);
            roots.put(entry.getKey().getBytes(StandardCharsets.UTF_8), root);
            next += page.length / PAGE;
        }
        var top = buildLeafPage(next, roots, BUCKET);
        pages.writeBytes(top);
        long highWater = next + top.length / PAGE;
        var file = new ByteArrayOutputStream();
        file.writeBytes(buildMetaPage(0, next, highWater));
        file.writeBytes(buildMetaPage(1, next, highWater));
        file.writeBytes(pages.toByteArray());
        file.writeBytes(Sha256.newDigest().digest(file.toByteArray()));
        return file.toByteArray();
    }

    private static byte[] buildMetaPage(long number, long root, long highWater) {
        var bytes = new byte[PAGE];
        var page = writePageHeader(bytes, number, META, 0);
        page.putInt(MAGIC).putInt(2).putInt(PAGE).putInt(0).putLong(root).putLong(0);
        // Like etcd, do not write a bbolt freelist.
        page.putLong(-1).putLong(highWater).putLong(number);
        long hash = 0xcbf29ce484222325L;
        for (int at = HEADER; at < HEADER + META_LENGTH; at++) {
            hash = (hash ^ Byte.toUnsignedLong(page.get(at))) * 0x100000001b3L;
        }
        page.putLong(hash);
        return bytes;
    }

    private static byte[] buildLeafPage(long number, SortedMap<byte[], byte[]> entries, int flags) {
        int data = entries.entrySet().stream()
                .mapToInt(entry -> entry.getKey().length + entry.getValue().length)
                .sum();
        int used = HEADER + ELEMENT * entries.size() + data;
        var bytes = new byte[(used + PAGE - 1) / PAGE * PAGE];
        var page = writePageHeader(bytes, number, LEAF, entries.size());
        int element = HEADER;
        int position = HEADER + ELEMENT * entries.size();
        for (var entry : entries.entrySet()) {
            page.putInt(element, flags)
                    .putInt(element + 4, position - element)
                    .putInt(element + 8, entry.getKey().length)
                    .putInt(element + 12, entry.getValue().length);
            page.put(position, entry.getKey()).put(position + entry.getKey().length, entry.getValue());
            position += entry.getKey().length + entry.getValue().length;
            element += ELEMENT;
        }
        return bytes;
    }

    private static ByteBuffer writePageHeader(byte[] page, long number, short flags, int count) {
        return wrapInLittleEndianBuffer(page)
                .putLong(number)
                .putShort(flags)
                .putShort((short) count)
                .putInt(page.length / PAGE - 1);
    }

    private static ByteBuffer wrapInLittleEndianBuffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
