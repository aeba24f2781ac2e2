package dev.runbook.engine.transport.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Contract tests for all shell-based nodes. The node runs locally, so the tests can inspect its files directly. */
@Timeout(60)
public abstract class ShellNodeContractTest extends ShellJournalContract {
    /** {@code doctor} samples the latency of a host while it reads that host's journals. */
    @Test
    void answersConcurrentReadsSeparately() throws Exception {
        var file = Files.writeString(work.resolve("sampled"), "12345").toString();
        List<HostQuery> queries = List.of(
                new HostQuery.TextFileQuery(file, 100),
                new HostQuery.RealPathQuery(file),
                new HostQuery.DirectoryListingQuery(work.toString()));
        var answers = node.query(queries, TIMEOUT);
        var journal = node.readJournal(RUN).records();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var sampler = threads.submit(() -> {
                for (int count = 0; count < 20; count++) {
                    assertThat(node.query(queries, TIMEOUT)).isEqualTo(answers);
                }
                return true;
            });
            while (!sampler.isDone()) {
                assertThat(node.readJournal(RUN).records()).isEqualTo(journal);
                // The monitor of the node is not fair.
                Thread.sleep(1);
            }
            assertThat(sampler.get()).isTrue();
        }
    }

    @Test
    void detectsFileLockHeldByAnotherProcess() throws Exception {
        Files.writeString(work.resolve("db"), "");
        var holder = new ProcessBuilder(
                        "flock", "-F", work + "/db", "sh", "-c", "touch " + work + "/held; exec sleep 30")
                .start();
        try {
            TestWaits.waitUntil(() -> Files.exists(work.resolve("held")));
            var probe = new Probe.FileUnlockedProbe(work + "/db");
            assertThat(node.evaluateProbe(probe, TIMEOUT))
                    .isInstanceOf(dev.runbook.api.action.ProbeResult.ProbeFailure.class);
            holder.destroy();
            assertDone(new WaitForProbeAction(probe, TIMEOUT, ActionExecutionPhase.FORWARD));
        } finally {
            holder.destroy();
        }
        assertThat(node.evaluateProbe(new Probe.FileUnlockedProbe(work + "/no-such"), TIMEOUT))
                .isEqualTo(new dev.runbook.api.action.ProbeResult.ProbeSuccess());
        assertThat(work.resolve("no-such")).doesNotExist();
    }

    @Test
    void reportsWaitProgressWithoutAffectingResult() throws Exception {
        var flag = work.resolve("flag");
        var first = new WaitForProbeAction(
                new Probe.PathExistsProbe(flag.toString()), TIMEOUT, ActionExecutionPhase.FORWARD);
        var then = new FileAction.CreateDirectory(directory() + "/then", fileAttributes("0700"));
        var flagged = Thread.ofVirtual().start(() -> {
            TestWaits.waitUntil(() -> !waitMessages.isEmpty());
            write(flag);
        });
        var results = execute(first, then);
        flagged.join();
        assertThat(results).allMatch(ActionResult::succeeded).hasSize(2);
        assertThat(waitMessages).containsExactly("the path does not exist");
        assertThat(work.resolve("then")).isDirectory();
        // The progress messages of a wait action must not appear in its failure message.
        var failingWait = new WaitForProbeAction(
                new Probe.PathExistsProbe(work + "/no-such"), Duration.ofSeconds(3), ActionExecutionPhase.FORWARD);
        assertThat(execute(failingWait).getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary())
                                .matches("waited [0-9]+ s: the path does not exist"));
    }

    private static void write(Path file) {
        try {
            Files.writeString(file, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected void assertUnpacked(String directory) throws IOException {
        assertThat(Path.of(directory, "l")).isSymbolicLink().hasContent("new\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(directory))))
                .isEqualTo("rwxr-x---");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(directory, "it's"))))
                .isEqualTo("rw-r-----");
    }

    @Test
    void uploadsAndDownloadsFileIdempotently() throws Exception {
        var bytes = new byte[3_000_001];
        new Random(2).nextBytes(bytes);
        var source = Files.write(temporary.resolve("source"), bytes);
        var send = new TransferAction.SendFile(
                source, directory() + "/it's sent", bytes.length, Hashes.sha256(bytes), fileAttributes("0600"));
        assertDone(send);
        assertThat(transferredBytes).isSorted().endsWith((long) bytes.length).hasSizeGreaterThan(1);
        transferredBytes.clear();
        assertAlreadyDone(send);
        assertThat(Files.readAllBytes(work.resolve("it's sent"))).isEqualTo(bytes);
        var fetch = new TransferAction.FetchFile(send.path(), temporary.resolve("fetched"), TIMEOUT);
        assertDone(fetch);
        assertThat(transferredBytes).isSorted().endsWith((long) bytes.length).hasSizeGreaterThan(1);
        assertAlreadyDone(fetch);
        assertThat(Arrays.equals(Files.readAllBytes(temporary.resolve("fetched")), bytes))
                .isTrue();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(temporary.resolve("fetched"))))
                .isEqualTo("rw-------");
        // Fetching never overwrites an existing local file, and creates missing directories.
        var deep = new TransferAction.FetchFile(send.path(), temporary.resolve("of/this/host"), TIMEOUT);
        assertDone(deep);
        Files.writeString(deep.target(), "the operator's own");
        assertRefused(deep, "different content");
        assertThat(deep.target()).hasContent("the operator's own");
        assertThat(deep.target().resolveSibling("host.part")).doesNotExist();
        var other = new TransferAction.SendFile(
                source, send.path(), bytes.length, Hashes.sha256("other"), fileAttributes("0600"));
        assertRefused(other, "with different content");
        assertRefused(
                new TransferAction.FetchFile(directory() + "/none", temporary.resolve("none"), TIMEOUT),
                "does not exist");
    }

    @Test
    void rejectsUploadWithWrongChecksum() throws Exception {
        var source = Files.writeString(temporary.resolve("source"), "text");
        var results = execute(new TransferAction.SendFile(
                source, directory() + "/sent", 4, Hashes.sha256("other"), fileAttributes("0600")));
        assertThat(results.getLast()).isInstanceOf(ActionResult.FailedResult.class);
        assertThat(work.resolve("sent")).doesNotExist();
    }

    /**
     * One child process has no environment, one is orphaned, and one ignores SIGTERM. A service in its own session must
     * survive.
     */
    @Test
    void terminatesChildProcessesOnTimeout() throws Exception {
        var script = """
            cd "$1"
            setsid sh -c 'echo $$ >service; exec sleep 60' &
            env -i sh -c 'echo $$ >bare; exec sleep 60' &
            (sh -c 'echo $$ >orphan; exec sleep 60' &)
            sh -c 'trap "" TERM; echo $$ >deaf; while :; do sleep 0.2; done' &
            wait
            """;
        var results = execute(commandAction(Duration.ofSeconds(2), "sh", "-c", script, "sh", directory()));
        assertThat(results.getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("sh timed out after 2 s"));
        TestWaits.waitUntil(() -> !isRunning("bare") && !isRunning("orphan") && !isRunning("deaf"));
        assertThat(isRunning("service")).isTrue();
    }

    @Test
    void terminatesCommandInSeparateSessionOnTimeout() {
        assertThat(execute(commandAction(Duration.ofSeconds(2), "setsid", "sleep", "60"))
                        .getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("setsid timed out after 2 s"));
    }

    @Test
    void enforcesTimeoutAfterParentShellDies() throws Exception {
        // The command's parent processes are timeout(1), the action's shell and the login shell.
        var script = "echo $$ >" + directory()
                + "/program; p=$PPID; for i in 1 2; do read -r _ _ _ p _ </proc/$p/stat; done;"
                + " kill -KILL $p; exec sleep 60";
        assertThat(execute(commandAction(Duration.ofSeconds(3), "sh", "-c", script))
                        .getLast())
                .isInstanceOf(ActionResult.UnknownOutcomeResult.class);
        TestWaits.waitUntil(() -> !isRunning("program"));
    }

    /** Returns whether the process whose PID is stored in the file is still running. */
    private boolean isRunning(String file) {
        try {
            var pid = Long.parseLong(Files.readString(work.resolve(file)).strip());
            return ProcessHandle.of(pid).isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void keepsOriginalFileAndRollsBackWhenDiskIsFull() throws Exception {
        var small = Files.createDirectories(temporary.resolve("small"));
        var mount = new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=768k,mode=0755", "none", small.toString())
                .start();
        assertThat(mount.waitFor()).as("a small file system can be mounted").isZero();
        var outside = node;
        try (var inside = new RemoteShellNode(
                "cp1",
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                opener(),
                new ShellSettings(small + "/state", List.of(), TIMEOUT, Duration.ofSeconds(15)))) {
            node = inside;
            work = small;
            inside.acquireLock(claim(1, "me@here"));
            createFile(directory() + "/file", "old\n");
            var replace = replaceFileAction("old\n", "new\n");
            assertDone(replace);
            fillDisk(small.resolve("filler"));
            var large = replaceFileAction("new\n", "x".repeat(100_000)).retainingOriginalAt(directory() + "/kept2");
            assertThat(execute(large).getLast()).isInstanceOf(ActionResult.FailedResult.class);
            assertThat(Files.readString(small.resolve("file"))).isEqualTo("new\n");
            assertDone(compensationFor(replace));
            assertThat(Files.readString(small.resolve("file"))).isEqualTo("old\n");
        } finally {
            node = outside;
            new ProcessBuilder("umount", "-l", small.toString()).start().waitFor();
        }
    }

    @Test
    @Tag("root")
    void refusesPathsThatTheAccountOfAServiceHasRedirected() throws Exception {
        var vault = Files.createDirectories(work.resolve("vault"));
        Files.writeString(vault.resolve("file"), "secret\n");
        var link = Files.createSymbolicLink(work.resolve("link"), vault);
        Files.setAttribute(link, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);
        var substitute = Files.createDirectories(work.resolve("data.runbook-" + RUN));
        Files.writeString(substitute.resolve("old"), "forged\n");
        Files.setAttribute(substitute, "unix:uid", 65534);

        for (var action : List.of(
                new FileAction.MovePath(link + "/file", work + "/stolen"),
                new FileAction.CreateDirectory(link + "/new", fileAttributes("0777")),
                new FileAction.SetFileAttributes(link + "/file", fileAttributes("0666"), Optional.empty()),
                createFileAction(link + "/new", ""),
                new FileAction.MovePath(substitute + "/old", vault + "/new"),
                PathAction.install(substitute + "/old", vault + "/file"))) {
            assertThat(execute(action).getLast())
                    .as(action.describe())
                    .isInstanceOf(ActionResult.PreconditionFailedResult.class);
        }

        assertThat(vault.toFile().list()).containsExactly("file");
        assertThat(vault.resolve("file")).hasContent("secret");
    }

    @Test
    void retainsEditOfReplacedFileInRollback() throws Exception {
        createFile(directory() + "/file", "old\n");
        var replace = replaceFileAction("old\n", "new\n");
        assertDone(replace);
        Files.writeString(work.resolve("file"), "edited by hand\n");

        var note = ((ActionResult.SuccessResult)
                        execute(compensationFor(replace)).getLast())
                .note()
                .orElseThrow();

        assertThat(work.resolve("file")).hasContent("old");
        assertThat(Path.of(note.substring(note.indexOf(" is now in ") + " is now in ".length())))
                .hasContent("edited by hand");
    }

    private static void fillDisk(Path path) throws IOException {
        try (var out = Files.newOutputStream(path)) {
            while (true) {
                out.write(new byte[1024]);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("space");
        }
    }

    @Test
    void rejectsMoveAcrossMountPoints() throws Exception {
        var there = Files.createDirectories(work.resolve("there"));
        var here = Files.createDirectories(work.resolve("here"));
        // A bind mount has the same device number, but rename(2) still fails, and mv would fall back to copying.
        var mount = new ProcessBuilder("mount", "--bind", here.toString(), there.toString()).start();
        assertThat(mount.waitFor()).as("a bind mount can be made").isZero();
        try {
            createFile(directory() + "/file", "x");
            assertRefused(
                    new FileAction.MovePath(directory() + "/file", there + "/file"),
                    "different file systems or mounts");
            assertThat(read(directory() + "/file")).isEqualTo("x");
            assertThat(query(new HostQuery.FileStatQuery(there.toString())))
                    .isInstanceOfSatisfying(
                            HostQueryResult.PathInfo.class,
                            info -> assertThat(info.mountPoint()).isTrue());
        } finally {
            new ProcessBuilder("umount", there.toString()).start().waitFor();
        }
    }
}
