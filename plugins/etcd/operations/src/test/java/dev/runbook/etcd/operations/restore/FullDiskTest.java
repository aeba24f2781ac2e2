package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.TestWaits;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a host on a 2 MiB disk, which holds both the data of a live member and the files of each run. */
@Timeout(60)
@Tag("root")
class FullDiskTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final PathAttributes PRIVATE = new PathAttributes("0700", 0, 0);
    private static final RestoredMemberSpec MEMBER = new RestoredMemberSpec(
            "etcd1",
            List.of("https://10.0.0.1:2380"),
            "etcd1=https://10.0.0.1:2380",
            "token",
            OptionalLong.empty(),
            "1",
            "2",
            3,
            OptionalLong.empty(),
            Optional.empty());

    @TempDir
    private Path temporary;

    private Path disk;
    private Path work;
    private Node node;
    private int number;

    @BeforeEach
    void open() throws Exception {
        assertThat(Files.isWritable(Path.of("/proc/1/mem")))
                .as("only root may mount a small disk")
                .isTrue();
        disk = Files.createDirectory(temporary.resolve("disk"));
        run("mount", "-t", "tmpfs", "-o", "size=2m,mode=0755", "small", disk.toString());
        work = Files.createDirectory(disk.resolve("etcd.runbook-r1"));
        node = connect();
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
    }

    private Node connect() {
        var settings = ShellSettings.forDirectory(disk + "/state");
        return new RemoteShellNode(
                "cp1", "root", new PrivilegeEscalation.NoPrivilegeEscalation(), LocalTransport::new, settings);
    }

    @AfterEach
    void close() throws Exception {
        if (node != null) {
            node.close();
            run("umount", "-l", disk.toString());
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    private ActionResult execute(Action action) {
        return node.execute(new ActionBatch("r1", 1, ++number, List.of(action)), (index, result) -> {})
                .results()
                .getFirst();
    }

    private void undo(Action action) {
        assertThat(action.rollbackStrategy())
                .isInstanceOfSatisfying(
                        RollbackStrategy.CompensatingActions.class,
                        by -> by.actions()
                                .forEach(undo ->
                                        assertThat(execute(undo)).isInstanceOf(ActionResult.SuccessResult.class)));
    }

    private void fillDisk() throws IOException {
        try (var out = Files.newOutputStream(disk.resolve("fill"))) {
            while (true) {
                out.write(new byte[4096]);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left");
        }
    }

    private static Action shellCommandAction(String script) {
        return new RunCommandAction(
                List.of("sh", "-c", script),
                Optional.empty(),
                TIMEOUT,
                new RunCommandAction.CommandSideEffect.IrreversibleSideEffect());
    }

    private Action restoreAction(String tool) throws IOException {
        var etcdutl = temporary.resolve("etcdutl");
        Files.writeString(etcdutl, """
            #!/bin/sh
            for each; do case $each in --data-dir=*) data=${each#*=} ;; --wal-dir=*) wal=${each#*=} ;; esac; done
            mkdir -p "$data/member/snap" "$wal"
            """ + tool);
        Files.setPosixFilePermissions(etcdutl, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(work.resolve("snapshot.db"), "snapshot");
        return new RestoreSnapshot(
                new EtcdTool.HostBinary("etcdutl", etcdutl.toString()),
                work + "/snapshot.db",
                work + "/new",
                Optional.of(work + "/new-wal"),
                MEMBER,
                PRIVATE,
                false,
                TIMEOUT,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    @Test
    void rollbackDeletesFilesThatFilledDisk() throws Exception {
        var source = Files.write(temporary.resolve("source"), new byte[3_000_000]);
        var send = new TransferAction.SendFile(
                source, work + "/sent", 3_000_000, Hashes.sha256(new byte[3_000_000]), PRIVATE);
        assertThat(execute(send)).isInstanceOf(ActionResult.FailedResult.class);
        undo(send);
        var restore = restoreAction("exec dd if=/dev/zero of=\"$data/member/snap/db\" bs=4k");
        assertThat(execute(restore))
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().stderr()).contains("the disk that holds " + disk));
        undo(restore);
        assertThat(work.toFile().list()).containsExactly("snapshot.db");
        assertThat(disk.toFile().getUsableSpace()).isGreaterThan(1_000_000);
    }

    @Test
    void deletesOnlyRestoredDataOnRollback() throws Exception {
        var restore = restoreAction("echo new >\"$data/member/snap/db\"");
        assertThat(execute(restore)).isInstanceOf(ActionResult.SuccessResult.class);
        Files.move(work.resolve("new"), disk.resolve("etcd"));
        Files.createDirectories(work.resolve("new/member/snap"));
        undo(restore);
        assertThat(work.resolve("new.retained-1/member/snap")).isDirectory();
        assertThat(disk.resolve("etcd/member/snap/db")).hasContent("new");
        assertThat(work.resolve("new-wal")).doesNotExist();
    }

    /**
     * Journal space is preallocated when a run starts. That space is enough to roll back a run of more than 500 steps
     * on a full disk.
     */
    @Test
    void writesJournalWhenDiskIsFull() throws Exception {
        node.releaseLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
        node.acquireLock(new NodeLockRequest("r2", 1, "me@here", Instant.EPOCH), 100, Optional.empty());
        // Write the number of journal records that a run of 512 steps and its rollback would produce.
        try (var journal = new RandomAccessFile(disk + "/state/runs/r2/journal", "rw")) {
            for (int record = 0; record < 1024; record++) {
                journal.write("%-255s\n".formatted("1 note " + record).getBytes(StandardCharsets.US_ASCII));
            }
        }
        fillDisk();
        node.close();
        node = connect();
        var programs = Collections.nCopies(3, shellCommandAction("exit 0"));
        assertThat(node.execute(new ActionBatch("r2", 1, 1, programs), (index, result) -> {})
                        .results())
                .hasSize(3)
                .allMatch(ActionResult::succeeded);
        assertThat(node.readJournal("r2").records()).hasSize(1024 + 6);
    }

    @Test
    void runsAndCancelsCommandsWhenDiskIsFull() throws Exception {
        fillDisk();
        assertThat(execute(shellCommandAction("echo said"))).isInstanceOf(ActionResult.SuccessResult.class);
        assertThat(execute(shellCommandAction("echo said; exit 7")))
                .isInstanceOfSatisfying(ActionResult.FailedResult.class, failed -> {
                    assertThat(failed.failure().exitCode()).hasValue(7);
                    assertThat(failed.failure().stderr()).contains("the disk that holds " + disk);
                });
        assertThat(node.readJournal("r1").exitStatuses()).containsEntry(2L, 7);
        var begun = temporary.resolve("begun");
        var cancel = Thread.ofVirtual().start(() -> {
            TestWaits.waitUntil(() -> Files.exists(begun));
            node.cancel();
        });
        assertThat(execute(shellCommandAction("touch " + begun + "; sleep 15")))
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("cancelled"));
        cancel.join();
    }
}
