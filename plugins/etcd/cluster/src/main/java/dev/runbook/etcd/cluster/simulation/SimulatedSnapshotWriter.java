package dev.runbook.etcd.cluster.simulation;

import com.google.protobuf.ByteString;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.simulation.files.BboltFileBuilder;
import dev.runbook.etcd.core.wal.WalFrame;
import io.etcd.jetcd.api.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.SortedMap;

/**
 * Writes a simulated member's store in etcd's snapshot format. The file holds only the latest entry of each key, as
 * after a compaction, at the store's current revision. It also holds the member, version and alarm buckets (etcd:
 * server/storage/schema).
 */
public final class SimulatedSnapshotWriter {
    private SimulatedSnapshotWriter() {}

    public static void write(Path target, SimulatedEtcdStore store) throws IOException, MemberUnreachableException {
        var clusterVersion = store.version().substring(0, store.version().lastIndexOf('.')) + ".0";
        var bytes = BboltFileBuilder.build(Map.of(
                "alarm", buildAlarmBucket(store),
                "cluster", BboltFileBuilder.createStringBucket(Map.of("clusterVersion", clusterVersion)),
                "key", buildKeyBucket(store),
                "meta", buildMetaBucket(store),
                "members", buildMemberBucket(store)));
        var part = target.resolveSibling(target.getFileName() + ".part");
        Files.deleteIfExists(part);
        Files.createFile(part, OwnerOnly.FILE);
        Files.write(part, bytes);
        Files.move(part, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Builds the alarm bucket, whose keys are AlarmMember messages (etcd: api/etcdserverpb/rpc.proto). These alarms are
     * active again after a restore.
     */
    private static SortedMap<byte[], byte[]> buildAlarmBucket(SimulatedEtcdStore store) {
        var entries = BboltFileBuilder.newBucket();
        for (var alarm : store.alarms()) {
            var words = alarm.split(" ", 2);
            int type = words[0].equals("NOSPACE") ? 1 : words[0].equals("CORRUPT") ? 2 : 0;
            entries.put(WalFrame.encodeVarintFields(Long.parseUnsignedLong(words[1], 16), type), new byte[0]);
        }
        return entries;
    }

    private static SortedMap<byte[], byte[]> buildKeyBucket(SimulatedEtcdStore store)
            throws MemberUnreachableException {
        var entries = BboltFileBuilder.newBucket();
        long sub = 0;
        for (var entry : store.readKeys("").entrySet()) {
            entries.put(
                    encodeRevision(store.revision(), sub++),
                    encodeKeyValue(store.revision(), entry.getKey(), entry.getValue()));
        }
        if (sub == 0 && store.revision() > 1) {
            // To preserve the revision of a store without keys, write the same record as etcdutl --bump-revision.
            entries.put(encodeRevision(store.revision(), 0), new byte[0]);
        }
        return entries;
    }

    private static SortedMap<byte[], byte[]> buildMetaBucket(SimulatedEtcdStore store) {
        var entries = BboltFileBuilder.newBucket();
        entries.put(toUtf8("consistent_index"), toBigEndian(store.revision()));
        entries.put(toUtf8("term"), toBigEndian(2));
        return entries;
    }

    private static SortedMap<byte[], byte[]> buildMemberBucket(SimulatedEtcdStore store) {
        var entries = BboltFileBuilder.newBucket();
        for (EtcdMemberClient.MemberListEntry member : store.members()) {
            var json = "{\"id\":" + Long.toUnsignedString(Long.parseUnsignedLong(member.id(), 16)) + ",\"peerURLs\":[\""
                    + String.join("\",\"", member.peerUrls()) + "\"],\"name\":\"" + member.name() + "\"}";
            entries.put(toUtf8(member.id()), toUtf8(json));
        }
        return entries;
    }

    private static byte[] encodeRevision(long main, long sub) {
        return ByteBuffer.allocate(17)
                .putLong(main)
                .put((byte) '_')
                .putLong(sub)
                .array();
    }

    private static byte[] encodeKeyValue(long revision, String key, byte[] value) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setCreateRevision(revision)
                .setModRevision(revision)
                .setVersion(1)
                .setValue(ByteString.copyFrom(value))
                .build()
                .toByteArray();
    }

    private static byte[] toBigEndian(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static byte[] toUtf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
