package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.snapshot.SnapshotClusterComparator;
import dev.runbook.etcd.cluster.wal.RemoteWalTail;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests data recovery from a real etcd member. The member is killed after it has acknowledged writes but before it has
 * saved them to its database file.
 */
@Timeout(120)
@Tag("slow")
class SurvivorFactCollectorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int WRITES = 30;

    @TempDir
    private Path directory;

    private Node node;
    private RemoteTemporaryDirectory scratch = new RemoteTemporaryDirectory("", "");
    private MemberDataOnDisk.RecoverableData data;
    private long nextSequence = 1;

    @BeforeEach
    void startAndKillMember() throws Exception {
        LocalBinaries.require("etcd", "etcdctl");
        scratch = new RemoteTemporaryDirectory(directory.toString(), "r1");
        var shell = ShellSettings.forDirectory(directory + "/state");
        node = new NodeFactory(SshSettings.defaults(directory), shell, new JetcdMemberDialer())
                .createNode(
                        "here",
                        new HostConnectionConfig.LocalConnection(
                                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()));
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
        var peer = LocalEtcd.newPeerUrl();
        try (var etcd = LocalEtcd.start(directory, "lost", peer, "t", "--backend-batch-interval=1h")) {
            LocalBinaries.run(
                    directory,
                    "sh",
                    "-euc",
                    "e=http://127.0.0.1:" + etcd.clientPort
                            + "; until etcdctl --endpoints=$e endpoint health 2>/dev/null;"
                            + " do sleep 0.1; done; i=0; while [ $i -lt " + WRITES
                            + " ]; do etcdctl --endpoints=$e put key$i right; i=$((i + 1)); done");
        }
        data = collectUsableData();
    }

    private MemberDataOnDisk.RecoverableData collectUsableData() throws Exception {
        var found = new MemberDataFactCollector(new CachingHostQueryClient(node), directory + "/lost", Optional.empty())
                .collect();
        assertThat(found).isInstanceOf(MemberDataOnDisk.RecoverableData.class);
        return (MemberDataOnDisk.RecoverableData) found;
    }

    @AfterEach
    void cleanUp() {
        execute(new RemoveTemporaryDirectory(scratch));
        node.close();
    }

    private String execute(Action... actions) {
        var results = node.execute(new ActionBatch("r1", 1, nextSequence, List.of(actions)), (index, result) -> {})
                .results();
        nextSequence += actions.length;
        return results.getLast().findFailure().map(why -> why.summary()).orElse("done");
    }

    private Action createScratchAction() {
        return new CreateTemporaryDirectory(scratch, 1, 1, Optional.empty());
    }

    /** Verifies a snapshot's SHA-256 checksum and returns whether the snapshot contains the key. */
    private static boolean containsKey(Path snapshot, String key) throws Exception {
        try (var file = BboltFile.open(snapshot)) {
            assertThat(file.computeHash().trailer()).isInstanceOf(SnapshotChecksumResult.TrailerVerified.class);
        }
        return Files.readString(snapshot, StandardCharsets.ISO_8859_1).contains(key);
    }

    @Test
    void replaysEntireWalWhenStartingMemberFromCopiedData() throws Exception {
        assertThat(data.index() - data.applied()).isGreaterThanOrEqualTo(WRITES);
        var snapshot = scratch.path() + "/snapshot.db";
        var target = directory.resolve("salvaged.db");
        var member = new StartTemporaryMember(
                scratch,
                new EtcdTool.HostBinary("etcd", "etcd"),
                Optional.empty(),
                "salvage",
                1,
                2,
                -1,
                true,
                1L << 30,
                Duration.ofMinutes(2),
                true);
        assertThat(execute(
                        createScratchAction(),
                        new CopyMemberData(scratch, "salvage", data.files(), TIMEOUT),
                        member,
                        new AwaitTemporaryMembers(scratch, List.of("salvage"), TIMEOUT),
                        new SaveTemporaryMemberData(
                                scratch,
                                "salvage",
                                snapshot,
                                TIMEOUT,
                                new SaveTemporaryMemberData.Fallback(List.of(), List.of())),
                        new TransferAction.FetchFile(snapshot, target, TIMEOUT)))
                .isEqualTo("done");
        assertThat(containsKey(target, "key" + (WRITES - 1))).isTrue();
        assertThat(collectUsableData()).as("the member's data directory").isEqualTo(data);
    }

    @Test
    void databaseCopyWithoutWalLacksLatestWrites() throws Exception {
        var copy = scratch.path() + "/database.db";
        var target = directory.resolve("alone.db");
        assertThat(execute(
                        createScratchAction(),
                        new CopyDatabase(scratch, copy, data.files(), TIMEOUT),
                        new TransferAction.FetchFile(copy, target, TIMEOUT)))
                .isEqualTo("done");
        assertThat(containsKey(target, "key" + (WRITES - 1))).isFalse();
    }

    @Test
    void doesNotTakeDatabaseWithDamagedLastPageForEmpty() throws Exception {
        try (var etcd = LocalEtcd.start(
                        directory,
                        "lost",
                        LocalEtcd.newPeerUrl(),
                        "t",
                        "--heartbeat-interval=10",
                        "--election-timeout=50",
                        "--backend-batch-limit=1")
                .awaitReady()) {
            for (int index = 0; index < 10; index++) {
                etcd.etcdctl("put", "filler", "x".repeat(600));
            }
            etcd.etcdctl("put", "last-key", "x");
        }
        var file = directory.resolve("lost/member/snap/db");
        var bytes = Files.readAllBytes(file);
        int pageSize = 4096;
        for (int start = 0; start < bytes.length; start += pageSize) {
            if (new String(bytes, start, pageSize, StandardCharsets.ISO_8859_1).contains("last-key")) {
                Arrays.fill(bytes, start, start + pageSize, (byte) 0);
            }
        }
        Files.write(file, bytes);

        var damaged = collectUsableData();

        assertThat(damaged.revision()).isEmpty();
        assertThat(damaged.fingerprint().hasNeverStoredKey()).isFalse();
    }

    @Test
    void noticesWritesSincePlanning() throws Exception {
        try (var etcd = LocalEtcd.start(directory, "lost", LocalEtcd.newPeerUrl(), "t")) {
            LocalBinaries.run(
                    directory,
                    "sh",
                    "-euc",
                    "until etcdctl --endpoints=http://127.0.0.1:" + etcd.clientPort
                            + " put more right 2>/dev/null; do sleep 0.1; done; sleep 0.3");
        }
        assertThat(execute(new VerifyLogUnchangedAction(data)))
                .contains("has changed since the plan was created", "create a new plan");
        Files.delete(directory.resolve("lost/member/snap/db"));
        assertThat(new MemberDataFactCollector(new CachingHostQueryClient(node), directory + "/lost", Optional.empty())
                        .collect())
                .isInstanceOfSatisfying(
                        MemberDataOnDisk.UnrecoverableData.class,
                        unusable -> assertThat(unusable.reason()).contains("db is missing, empty or unreadable"));
    }

    @Test
    void skipsKnownPartOfLogOnlyWhileThatPartIsUnchanged() throws Exception {
        try (var etcd = LocalEtcd.start(
                        directory,
                        "lost",
                        LocalEtcd.newPeerUrl(),
                        "t",
                        "--heartbeat-interval=10",
                        "--election-timeout=50")
                .awaitReady()) {
            for (int index = 0; index < 3; index++) {
                etcd.etcdctl("put", "large", "x".repeat(100_000));
            }
        }
        var firstBlocks = new ArrayList<Long>();
        var log = new RemoteWalTail(new HostConnection() {
            @Override
            public String name() {
                return node.name();
            }

            @Override
            public List<HostQueryResult> query(List<HostQuery> queries, Duration deadline)
                    throws NodeUnreachableException {
                if (queries.getFirst() instanceof HostQuery.FileBlocksQuery blocks) {
                    firstBlocks.add(blocks.first());
                }
                return node.query(queries, deadline);
            }

            @Override
            public <T> T service(Class<T> type) {
                return node.service(type);
            }
        });
        var files = data.files();
        var end = log.read(files.walDirectory(), List.of(files.segment())).getLogEnd();

        assertThat(log.read(files.walDirectory(), List.of(files.segment())).getLogEnd())
                .isEqualTo(end);
        assertThat(firstBlocks.getLast() * HostQuery.FileBlocksQuery.BLOCK_BYTES)
                .isGreaterThan(200_000);

        try (var segment = new RandomAccessFile(files.walDirectory() + "/" + files.segment(), "rw")) {
            segment.seek(50_000);
            segment.write('y');
        }
        assertThat(log.read(files.walDirectory(), List.of(files.segment()))
                        .getLogEnd()
                        .index())
                .isLessThan(end.index());
        Files.delete(Path.of(files.walDirectory(), files.segment()));
        assertThat(execute(new VerifyLogUnchangedAction(data))).contains("cannot read", "the file is missing");
    }

    @Test
    void doesNotTakeShortReadForEndOfLog() {
        var log = new RemoteWalTail(new HostConnection() {
            @Override
            public String name() {
                return "short";
            }

            @Override
            public List<HostQueryResult> query(List<HostQuery> queries, Duration deadline)
                    throws NodeUnreachableException {
                return queries.getFirst() instanceof HostQuery.FileBlocksQuery
                        ? List.of(new HostQueryResult.BinaryContent(ByteBuffer.allocate(0)))
                        : node.query(queries, deadline);
            }

            @Override
            public <T> T service(Class<T> type) {
                return node.service(type);
            }
        });

        assertThatThrownBy(() -> log.read(
                        data.files().walDirectory(), List.of(data.files().segment())))
                .hasMessageContaining("at byte 0: the read ended before the end of the file");
    }

    @Test
    void acceptsSurvivorThatRestartsWithoutQuorum() throws Exception {
        var peers = Map.of("m1", LocalEtcd.newPeerUrl(), "m2", LocalEtcd.newPeerUrl());
        LocalBinaries.run(directory, "rm", "-r", "lost");
        try (var survivor = LocalEtcd.start(
                        directory, "m1", "lost", peers, "t", "--heartbeat-interval=20", "--election-timeout=200");
                var other = LocalEtcd.start(directory, "m2", "other", peers, "t")) {
            survivor.awaitReady().etcdctl("put", "acknowledged", "right");
            other.kill();
        }
        data = collectUsableData();
        var database = Path.of(data.files().databasePath());
        var before = Files.readAllBytes(database);

        try (var _ = LocalEtcd.start(
                directory, "m1", "lost", peers, "t", "--heartbeat-interval=10", "--election-timeout=50")) {
            // The member rewrites its database when it starts, and logs a vote for each election.
            while (!(new MemberDataFactCollector(
                                            new CachingHostQueryClient(node), directory + "/lost", Optional.empty())
                                    .collect()
                            instanceof MemberDataOnDisk.RecoverableData now
                    && now.files().end() > data.files().end()
                    && !Arrays.equals(before, Files.readAllBytes(database)))) {
                Thread.sleep(50);
            }
            assertThat(execute(
                            createScratchAction(),
                            new CopyMemberData(scratch, "salvage", data.files(), TIMEOUT),
                            new VerifyLogUnchangedAction(data)))
                    .isEqualTo("done");
        }
    }

    @Test
    void neverAcceptsReplayedDataBeyondTheTarget() throws Exception {
        var target = directory.resolve("result.db");
        for (long revision : List.of(WRITES + 0L, WRITES + 1L)) {
            var verification = new VerifyReplayAction(target, revision, 0, TIMEOUT, Optional.of(true));
            try (var etcd = LocalEtcd.start(
                            directory,
                            "lost",
                            LocalEtcd.newPeerUrl(),
                            "t",
                            "--heartbeat-interval=10",
                            "--election-timeout=50")
                    .awaitReady()) {
                etcd.etcdctl("snapshot", "save", verification.unverifiedPath().toString());
            }
            assertThat(execute(verification))
                    .contains(revision == WRITES ? "beyond the target is never accepted" : "done");
            assertThat(Files.exists(target)).isEqualTo(revision > WRITES);
        }
    }

    @Test
    void describesChangesApartFromKeysAndOpensACopyWithAuthentication() throws Exception {
        var before = directory.resolve("before.db");
        var copy = scratch.path() + "/snapshot.db";
        assertThat(execute(createScratchAction())).isEqualTo("done");
        try (var etcd = LocalEtcd.start(directory, "users", LocalEtcd.newPeerUrl(), "t", "--bcrypt-cost=4")
                .awaitReady()) {
            etcd.etcdctl("user", "add", "unchanged:password");
            etcd.etcdctl("snapshot", "save", before.toString());
            for (var command : List.of(
                    "put key kept",
                    "lease grant 999",
                    "lease grant 999",
                    "role add app",
                    "user add root:password",
                    "user grant-role root root",
                    "auth enable")) {
                etcd.etcdctl(command.split(" ", -1));
            }
            etcd.etcdctl("--user=root:password", "snapshot", "save", copy);
        }
        try (var old = SnapshotFile.open(before);
                var current = SnapshotFile.open(Path.of(copy))) {
            var database = directory + "/users/member/snap/db";
            assertThat(SnapshotClusterComparator.describeOtherChanges(
                            node, database, old.read().keys()))
                    .containsExactly(
                            "The restore deletes, recreates or reverts 1 etcd user.",
                            "The restore deletes, recreates or reverts 1 etcd role.",
                            "The restore deletes, recreates or reverts 2 etcd leases.",
                            "The restore disables etcd authentication.");
            var keys = current.read().keys();
            assertThat(SnapshotClusterComparator.describeOtherChanges(node, database, keys))
                    .isEmpty();
            assertThat(execute(new DisableAuthentication(
                            scratch, copy, keys.findAuthFlagOffset().orElseThrow())))
                    .isEqualTo("done");
        }
        LocalBinaries.run(directory, "etcdctl", "snapshot", "restore", copy, "--skip-hash-check", "--data-dir=drill");
        try (var etcd =
                LocalEtcd.start(directory, "drill", LocalEtcd.newPeerUrl(), "t").awaitReady()) {
            assertThat(etcd.etcdctl("get", "key")).contains("kept");
        }
    }
}
