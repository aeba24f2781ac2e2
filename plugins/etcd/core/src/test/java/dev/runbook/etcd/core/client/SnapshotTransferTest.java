package dev.runbook.etcd.core.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KVGrpc.KVBlockingStub;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotTransferTest {
    private static final int VALUES = 18;
    private static final int VALUE = 1 << 20;

    @TempDir
    private Path directory;

    @Property(tries = 60)
    void forwardsSnapshotMessagesOfAnySize(@ForAll @IntRange(min = 1, max = 30_000) int piece) throws Exception {
        byte[] bytes = SampleSnapshots.bytes("etcd-3.5.16-fresh");
        var passed = new ByteArrayOutputStream();
        var snapshot = new SnapshotTransfer(splitIntoMessages(bytes, piece), passed, (_, _) -> {})
                .transfer(DatabaseFile.UNREACHABLE);
        assertThat(passed.toByteArray()).isEqualTo(bytes);
        assertThat(snapshot.size()).isEqualTo(bytes.length);
    }

    @Test
    void rejectsTruncatedOrCorruptSnapshot() throws Exception {
        byte[] bytes = SampleSnapshots.bytes("etcd-3.5.16-fresh");
        assertRejected(
                splitIntoMessages(Arrays.copyOf(bytes, bytes.length - 1), 999),
                DatabaseFile.UNREACHABLE,
                "was incomplete");
        assertRejected(
                splitIntoMessages(Arrays.copyOf(bytes, 512 + 32), 999),
                DatabaseFile.UNREACHABLE,
                "SHA-256 checksum mismatch");
        assertRejected(splitIntoMessages(new byte[0], 999), DatabaseFile.UNREACHABLE, "0 bytes received");
        bytes[7000] ^= 1;
        assertRejected(splitIntoMessages(bytes, 999), DatabaseFile.UNREACHABLE, "SHA-256 checksum mismatch");
    }

    @Test
    void rejectsDatabaseCopyIfEtcdClosesSnapshotStreamEarly() throws Exception {
        byte[] start = Arrays.copyOf(SampleSnapshots.bytes("etcd-3.5.16-fresh"), 16_384);
        var messages = new SnapshotResponseIterator(Duration.ofMinutes(1));
        messages.onNext(message(start, 32 << 20));
        messages.onCompleted();
        assertRejected(
                messages,
                () -> Optional.of(new SequenceInputStream(
                        new ByteArrayInputStream(start), new ByteArrayInputStream(new byte[32 << 20]))),
                "ended the snapshot before the copy was complete");
    }

    /**
     * Concurrent writes reuse all database pages during the copy, so only the open read transaction keeps the copy
     * consistent.
     */
    @Test
    void copiesLargeDatabaseFileDuringConcurrentWrites() throws Exception {
        LocalBinaries.require("etcd");
        try (var etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "before")
                        .awaitReady();
                var reader = etcd.reader();
                var connection = GrpcChannelFactory.open(etcd.address(), Optional.empty(), "127.0.0.1")) {
            var store = KVGrpc.newBlockingStub(connection.channel());
            replaceAll(store);
            var database = directory.resolve("data/member/snap/db");
            var earlier = Files.copy(database, directory.resolve("earlier.db"));
            long revision = replaceAll(store);
            long hash = reader.hashKv(revision).hash();

            var busy = new ConcurrentlyModifiedStream(Files.newInputStream(database), store);
            assertThat(hashOfSnapshot(reader, () -> Optional.of(busy), revision))
                    .isEqualTo(hash);
            assertThat(busy.written).isTrue();

            revision = reader.getStatus().revision();
            hash = reader.hashKv(revision).hash();
            assertThat(hashOfSnapshot(reader, () -> Optional.of(Files.newInputStream(earlier)), revision))
                    .isEqualTo(hash);
        }
    }

    private long hashOfSnapshot(ReadOnlyEtcdClient reader, DatabaseFile file, long revision) throws Exception {
        var saved = directory.resolve("saved.db");
        try (var target = Files.newOutputStream(saved)) {
            reader.streamSnapshot(file, Duration.ofSeconds(60), target, (_, _) -> {});
        }
        try (var snapshot = SnapshotFile.open(saved)) {
            return snapshot.computeHashKv(revision).hash();
        }
    }

    private static long replaceAll(KVBlockingStub store) {
        var random = new Random(1);
        var value = new byte[VALUE];
        long revision = 0;
        for (int key = 0; key < VALUES; key++) {
            random.nextBytes(value);
            revision = store.put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("/k/" + key))
                            .setValue(ByteString.copyFrom(value))
                            .build())
                    .getHeader()
                    .getRevision();
        }
        return revision;
    }

    private static final class ConcurrentlyModifiedStream extends FilterInputStream {
        private final KVBlockingStub store;
        private long read;
        private boolean written;

        ConcurrentlyModifiedStream(InputStream file, KVBlockingStub store) {
            super(file);
            this.store = store;
        }

        @Override
        public int read(byte[] target, int offset, int count) throws IOException {
            if (read > VALUE && !written) {
                written = true;
                long revision = replaceAll(store);
                store.compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
                replaceAll(store);
            }
            int part = super.read(target, offset, count);
            read += part;
            return part;
        }
    }

    private static SnapshotResponseIterator splitIntoMessages(byte[] bytes, int size) {
        var messages = new SnapshotResponseIterator(Duration.ofMinutes(1));
        for (int start = 0; start < bytes.length; start += size) {
            int end = Math.min(start + size, bytes.length);
            messages.onNext(message(Arrays.copyOfRange(bytes, start, end), bytes.length - end));
        }
        messages.onCompleted();
        return messages;
    }

    private static SnapshotResponse message(byte[] bytes, long remaining) {
        return SnapshotResponse.newBuilder()
                .setBlob(ByteString.copyFrom(bytes))
                .setRemainingBytes(remaining)
                .build();
    }

    private static void assertRejected(SnapshotResponseIterator messages, DatabaseFile file, String expectedMessage) {
        var discarded = new ByteArrayOutputStream();
        assertThatExceptionOfType(EtcdClientException.class)
                .isThrownBy(() -> new SnapshotTransfer(messages, discarded, (_, _) -> {}).transfer(file))
                .withMessageContaining(expectedMessage);
    }
}
