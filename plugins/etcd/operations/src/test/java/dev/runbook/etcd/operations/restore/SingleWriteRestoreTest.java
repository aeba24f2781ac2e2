package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.operations.restore.RestoreSnapshot.DatabaseSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the restore that edits the snapshot, with a local shell and the real etcdutl. */
@Timeout(90)
@Tag("slow")
class SingleWriteRestoreTest {
    private static final String URL = "https://10.0.0.1:2380";

    /** The hash of the database that etcdutl writes, which the first test computes. */
    private static volatile long expectedHash;

    @TempDir
    private Path directory;

    private Path work;
    private Path upload;
    private byte[] snapshot;
    private RemoteShellNode node;
    private String etcdutl;

    private long number;

    @BeforeEach
    void prepare() throws Exception {
        work = Files.createDirectory(directory.resolve("etcd.runbook-r1"));
        snapshot = SampleSnapshots.bytes("etcd-3.5.16-mixed");
        upload = Files.write(work.resolve("snapshot.db"), snapshot);
        etcdutl = LocalBinaries.fromDebian("etcd", "trixie").resolve("etcdutl").toString();
        Files.createDirectory(directory.resolve("bin"));
        install("etcdutl", "exec " + etcdutl + " \"$@\"");
        // The page cache survives each failure of this test, so a sync only needs to be counted.
        var countDown = """
            echo "${0##*/} $*" >>%1$s/calls
            [ "$(wc -l <%1$s/calls)" != "$(cat %1$s/failing 2>/dev/null)" ] || exit 1
            """.formatted(directory);
        install("sync", countDown);
        install("truncate", "/usr/bin/truncate \"$@\"\n" + countDown);
        var settings = ShellSettings.forDirectory(directory + "/state", directory + "/bin");
        node = new RemoteShellNode(
                "cp1",
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                settings,
                new JetcdMemberDialer());
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));

        if (expectedHash == 0) {
            assertThat(execute(restoreWithTool())).isInstanceOf(ActionResult.SuccessResult.class);
            expectedHash = hashDatabase();
            rollBack();
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void makesUploadTheDatabaseAndSyncsItBeforeMarker() throws Exception {
        var inode = Files.getAttribute(upload, "unix:ino");
        var restore = restore(DatabaseSource.MOVED_SNAPSHOT);

        assertThat(findNote(execute(restore))).isEmpty();

        assertRestored();
        assertThat(Files.getAttribute(work.resolve("new/member/snap/db"), "unix:ino"))
                .isEqualTo(inode);
        assertThat(Files.readString(directory.resolve("calls"))).containsPattern("""
                        sync -f \\S*new.part \\S*new-wal
                        sync .*new.part.edits \\.
                        truncate .*
                        sync .*/snap/db .*
                        (.*
                        )*sync .*new.restored
                        """);
        assertThat(execute(restore)).isInstanceOf(ActionResult.UnchangedResult.class);
    }

    @Test
    void leavesSnapshotUnchangedIfItIsStillNeeded() throws Exception {
        assertThat(findNote(execute(restore(DatabaseSource.COPIED_SNAPSHOT)))).isEmpty();

        assertThat(upload).hasBinaryContent(snapshot);
        assertThat(hashDatabase()).isEqualTo(expectedHash);
    }

    /** The second attempt cannot compute the edits if the first has moved the snapshot, and must not bump it again. */
    @Test
    void completesRestoreThatFailedAtAnyPoint() throws Exception {
        var restore = restore(DatabaseSource.MOVED_SNAPSHOT);
        int call = 1;
        for (; !executeWithFailingCall(restore, call).succeeded(); call++) {
            assertThat(findNote(execute(restore))).as("after call %d", call).isEmpty();
            assertThat(hashDatabase()).as("after call %d", call).isEqualTo(expectedHash);
            assertThat(work.resolve("new-wal")).isDirectoryContaining("glob:**.wal");
            rollBack();
        }
        assertThat(call).isGreaterThan(8);
    }

    @Test
    void rollbackDeletesPartlyEditedSnapshot() throws Exception {
        assertThat(executeWithFailingCall(restore(DatabaseSource.MOVED_SNAPSHOT), 3)
                        .succeeded())
                .isFalse();
        assertThat(upload).doesNotExist();

        assertThat(execute(new RemoveRestoredData(work + "/new", Optional.of(work + "/new-wal")))
                        .succeeded())
                .isTrue();
        assertThat(execute(new FileAction.RemoveUploadedFile(upload.toString())).succeeded())
                .isTrue();

        assertThat(work).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"set -- \"$@\" --bump-revision=7", "exit 3"})
    void restoresWithEtcdutlIfItDisagreesOnStub(String deviation) throws Exception {
        install("etcdutl", "case $3 in *.stub) %s ;; esac\nexec %s \"$@\"".formatted(deviation, etcdutl));

        assertThat(findNote(execute(restore(DatabaseSource.MOVED_SNAPSHOT))))
                .hasValueSatisfying(note -> assertThat(note).startsWith("etcdutl has restored the complete snapshot"));

        assertRestored();
    }

    @Test
    void restoresNothingIfByteChangesInTransfer() throws Exception {
        var source = Files.move(upload, directory.resolve("source.db"));
        // The receiver copies the data of a small file with cat.
        install("cat", "/bin/cat \"$@\" | sed -z '0,/members_removed/s//members_remove!/'");
        var send = new TransferAction.SendFile(
                source, upload.toString(), snapshot.length, Hashes.sha256(snapshot), PathAttributes.PRIVATE_FILE);
        var batch = new ActionBatch("r1", 1, ++number, List.of(send, restore(DatabaseSource.MOVED_SNAPSHOT)));

        assertThat(node.execute(batch, (_, _) -> {}).results())
                .singleElement()
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("was corrupted in transit"));
        assertThat(work.toFile().list()).containsExactly("snapshot.db.part");
        assertThat(work.resolve("snapshot.db.part")).hasSize(snapshot.length);
    }

    private void assertRestored() throws Exception {
        assertThat(hashDatabase()).isEqualTo(expectedHash);
        assertThat(work.toFile().list()).containsExactlyInAnyOrder("new", "new-wal", "new.restored");
    }

    /** Returns the hash of all buckets. */
    private long hashDatabase() throws Exception {
        try (var database = SnapshotFile.open(work.resolve("new/member/snap/db"))) {
            return database.summarizeWithoutChecksum().status().hash();
        }
    }

    private void rollBack() throws IOException {
        assertThat(execute(new RemoveRestoredData(work + "/new", Optional.of(work + "/new-wal")))
                        .succeeded())
                .isTrue();
        Files.write(upload, snapshot);
        assertThat(work.toFile().list()).containsExactly("snapshot.db");
    }

    private static Optional<String> findNote(ActionResult result) {
        assertThat(result.succeeded()).as(result.toString()).isTrue();
        return result instanceof ActionResult.SuccessResult success ? success.note() : Optional.empty();
    }

    private ActionResult executeWithFailingCall(Action action, int call) throws IOException {
        // The lock and earlier actions have synced too.
        Files.deleteIfExists(directory.resolve("calls"));
        var failing = Files.writeString(directory.resolve("failing"), call + "\n");
        var result = execute(action);
        Files.delete(failing);
        return result;
    }

    private ActionResult execute(Action action) {
        return node.execute(new ActionBatch("r1", 1, ++number, List.of(action)), (_, _) -> {})
                .results()
                .getFirst();
    }

    private RestoreSnapshot restore(DatabaseSource source) {
        return restoreWithTool().preferEditing(source, new EtcdVersion(3, 5, 16));
    }

    private RestoreSnapshot restoreWithTool() {
        var cluster = InitialCluster.of(Map.of("cp1", URL, "cp2", "https://[fd00::2]:2380"));
        var unused = new SnapshotReader.ExpectedRevisionAndHash(0, OptionalLong.empty());
        return new RestoreSnapshot(
                new EtcdTool.HostBinary("etcdutl", directory + "/bin/etcdutl"),
                upload.toString(),
                work + "/new",
                Optional.of(work + "/new-wal"),
                new RestoredCluster(cluster, "token", OptionalLong.of(1000), unused, List.of())
                        .describeMember("cp1", List.of(URL)),
                PathAttributes.PRIVATE_DIRECTORY,
                true,
                Duration.ofSeconds(30),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    private void install(String name, String script) throws IOException {
        var file = Files.writeString(directory.resolve("bin/" + name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
