package dev.runbook.etcd.core.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.snapshot.SnapshotSummary;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Applies random write histories to the real etcd on the PATH, and verifies that the snapshot reader agrees with etcd's
 * tools and with the member. Runs three histories by default. {@code -Dhistories=200} sets the count, and
 * {@code -Dhistories.first} sets the first seed.
 */
class RandomHistorySnapshotTest {
    private static final int TRANSACTIONS = 60;
    private static final int NAMES = 300;
    private static final int MAX_WRITES = 40;

    @TempDir
    private Path directory;

    static IntStream seeds() {
        int first = Integer.getInteger("histories.first", 1);
        return IntStream.range(first, first + Integer.getInteger("histories", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void readsSameSnapshotStatusAndHashAsEtcd(int seed) throws Exception {
        LocalBinaries.require("etcd", "etcdctl");
        Random random = new Random(seed);
        try (LocalEtcd etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "histories")
                        .awaitReady();
                ReadOnlyEtcdClient reader = etcd.reader()) {
            ManagedChannel channel = GrpcChannelFactory.open(etcd.address(), Optional.empty(), "127.0.0.1")
                    .channel();
            long compacted;
            long live;
            try {
                compacted = new History(random, channel, etcd).run();
                live = KVGrpc.newBlockingStub(channel)
                        .range(RangeRequest.newBuilder()
                                .setKey(KeyRanges.FIRST)
                                .setRangeEnd(KeyRanges.FIRST)
                                .setCountOnly(true)
                                .build())
                        .getCount();
            } finally {
                channel.shutdownNow();
            }
            long latest = reader.getStatus().revision();
            long between = random.nextLong(Math.min(compacted + 1, latest), latest + 1);
            HashKvResponse hashAtEnd = reader.hashKv(latest);
            HashKvResponse hashBetween = reader.hashKv(between);
            String user = random.nextInt(4) == 0 ? enableAuth(etcd) : "";

            Path file = directory.resolve("snapshot.db");
            if (user.isEmpty()) {
                etcd.etcdctl("snapshot", "save", file.toString());
            } else {
                etcd.etcdctl("--user=" + user, "snapshot", "save", file.toString());
            }
            JsonNode status = new JsonMapper()
                    .readTree(lastLine(etcd.etcdctl("snapshot", "status", file.toString(), "-w", "json")));
            try (SnapshotFile opened = SnapshotFile.open(file)) {
                SnapshotSummary summary = opened.summarize();
                assertThat(summary.status())
                        .isEqualTo(new SnapshotSummary.SnapshotStatus(
                                status.path("hash").asLong(),
                                status.path("totalKey").asLong(),
                                live,
                                status.path("totalSize").asLong()));
                if (LocalBinaries.isInstalled("etcdutl")) {
                    assertThat(new JsonMapper()
                                    .readTree(lastLine(LocalBinaries.run(
                                            directory,
                                            "etcdutl",
                                            "snapshot",
                                            "status",
                                            file.toString(),
                                            "-w",
                                            "json"))))
                            .isEqualTo(status);
                }
                assertThat(summary.revisions().latest())
                        .isEqualTo(status.path("revision").asLong());
                assertThat(summary.storage().trailer()).isInstanceOf(SnapshotChecksumResult.TrailerVerified.class);
                assertThat(opened.readRevision()).isEqualTo(latest);
                assertThat(opened.computeHashKv(latest).hash()).isEqualTo(hashAtEnd.hash());
                assertThat(opened.computeHashKv(between).hash()).isEqualTo(hashBetween.hash());
            }
        }
        Files.delete(directory.resolve("snapshot.db"));
    }

    private static String enableAuth(LocalEtcd etcd) throws Exception {
        etcd.etcdctl("user", "add", "root:of-this-test");
        etcd.etcdctl("role", "add", "reader");
        etcd.etcdctl("auth", "enable");
        return "root:of-this-test";
    }

    /** Returns the last line of the output, because etcdctl 3.5 prints a warning first. */
    private static String lastLine(String output) {
        return output.strip().lines().toList().getLast();
    }

    /** A random sequence of changes to an etcd store. */
    private static final class History {
        private final Random random;
        private final KVGrpc.KVBlockingStub keys;
        private final LeaseGrpc.LeaseBlockingStub leases;
        private final LocalEtcd etcd;
        private long lease;
        private long revision = 1;
        private long compacted;

        History(Random random, ManagedChannel channel, LocalEtcd etcd) {
            this.random = random;
            this.keys = KVGrpc.newBlockingStub(channel);
            this.leases = LeaseGrpc.newBlockingStub(channel);
            this.etcd = etcd;
        }

        /** Applies the changes and returns the compacted revision, or 0 if there was no compaction. */
        long run() throws Exception {
            for (int transaction = 0; transaction < TRANSACTIONS; transaction++) {
                switch (random.nextInt(20)) {
                    case 0 -> compact();
                    case 1 -> etcd.etcdctl("defrag");
                    case 2, 3 -> deleteRandomRange();
                    case 4 -> grantOrRevokeLease();
                    default -> write();
                }
            }
            return compacted;
        }

        private void write() {
            TreeSet<Integer> names = new TreeSet<>();
            for (int write = random.nextInt(MAX_WRITES) + 1; write > 0; write--) {
                names.add(random.nextInt(NAMES));
            }
            TxnRequest.Builder transaction = TxnRequest.newBuilder();
            for (int name : names) {
                transaction.addSuccess(
                        random.nextInt(8) == 0
                                ? RequestOp.newBuilder()
                                        .setRequestDeleteRange(
                                                DeleteRangeRequest.newBuilder().setKey(name(name)))
                                : RequestOp.newBuilder().setRequestPut(put(name)));
            }
            revision = keys.txn(transaction.build()).getHeader().getRevision();
        }

        private PutRequest put(int name) {
            // Make some values large enough to need their own pages.
            byte[] value = new byte[random.nextInt(30) == 0 ? random.nextInt(20_000) : random.nextInt(200)];
            random.nextBytes(value);
            return PutRequest.newBuilder()
                    .setKey(name(name))
                    .setValue(ByteString.copyFrom(value))
                    .setLease(random.nextInt(5) == 0 ? lease : 0)
                    .build();
        }

        private void deleteRandomRange() {
            int from = random.nextInt(NAMES);
            revision = keys.deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(name(from))
                            .setRangeEnd(name(from + random.nextInt(NAMES / 4) + 1))
                            .build())
                    .getHeader()
                    .getRevision();
        }

        private void grantOrRevokeLease() {
            if (lease != 0 && random.nextBoolean()) {
                revision = leases.leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(lease).build())
                        .getHeader()
                        .getRevision();
                lease = 0;
            } else {
                lease = leases.leaseGrant(
                                LeaseGrantRequest.newBuilder().setTTL(3600).build())
                        .getID();
            }
        }

        private void compact() {
            if (revision > compacted + 1) {
                // Compact below the latest revision, because etcd 3.4 rejects HashKV at exactly the compacted revision.
                compacted = random.nextLong(compacted + 1, revision);
                keys.compact(CompactionRequest.newBuilder()
                        .setRevision(compacted)
                        .setPhysical(random.nextBoolean())
                        .build());
            }
        }

        private static ByteString name(int number) {
            return ByteString.copyFrom("/registry/things/%04d".formatted(number).getBytes(UTF_8));
        }
    }
}
