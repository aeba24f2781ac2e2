package dev.runbook.engine.transport.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.LockLostException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeContractTest;
import dev.runbook.engine.transport.NodeJournalEntry;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.RetainedDirectory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Contract tests for the journal and command execution of shell-based nodes. The node runs locally, so the tests can
 * inspect its files directly.
 */
public abstract class ShellJournalContract extends NodeContractTest {
    /** A deadline that is longer than the timeout of a test, so that only the expected cause can end an action. */
    protected static final Duration NEVER = Duration.ofMinutes(10);

    @TempDir
    protected Path temporary;

    /** An empty working directory on the host. Must be set before a connection to the host is opened. */
    protected Path work = Path.of("/nonexistent");

    protected abstract HostTransport.TransportFactory opener() throws Exception;

    @Override
    protected Node open() throws Exception {
        work = Files.createDirectories(temporary.resolve("work"));
        return openAnother();
    }

    /** Opens a second connection to the same host, as another controller would. */
    protected Node openAnother() throws Exception {
        return new RemoteShellNode(
                "cp1", "root", new PrivilegeEscalation.NoPrivilegeEscalation(), opener(), settings());
    }

    protected ShellSettings settings() {
        return ShellSettings.forDirectory(temporary + "/state");
    }

    @Override
    protected String directory() {
        return work.toString();
    }

    @Override
    protected PathAttributes fileAttributes(String mode) {
        var system = new com.sun.security.auth.module.UnixSystem();
        return new PathAttributes(mode, (int) system.getUid(), (int) system.getGid());
    }

    protected List<String> readJournalLines() throws IOException {
        var text = Files.readString(temporary.resolve("state/runs/" + RUN + "/journal"));
        // Skip the blank space that is preallocated for later records.
        return text.replace("\0", "")
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    protected static RunCommandAction commandAction(Duration deadline, String... argv) {
        return new RunCommandAction(
                List.of(argv), Optional.empty(), deadline, new CommandSideEffect.IrreversibleSideEffect());
    }

    @Test
    void removesRetainedRunFilesOnlyWhenNotInUse() throws Exception {
        // The host searches all processes for the name, and other classes run this test at the same time.
        var retained = work.resolve(temporary.getFileName() + ".runbook-" + RUN);
        assertDone(new FileAction.CreateDirectory(retained.toString(), fileAttributes("0700")));
        Files.writeString(retained.resolve("db"), "x".repeat(100_000));
        var directories = List.of(retained.toString(), work + "/gone.runbook-" + RUN);
        assertThatThrownBy(() -> node.deleteRetainedDirectories(RUN, directories, true))
                .hasMessageContaining("still holds the lock");
        node.releaseLock(claim(1, "me@here"));
        assertThatThrownBy(() -> node.deleteRetainedDirectories(RUN, List.of(directory()), true))
                .hasMessageContaining("does not belong to run");

        try (var _ = Files.newInputStream(retained.resolve("db"))) {
            assertThat(node.deleteRetainedDirectories(RUN, directories, true)
                            .getFirst()
                            .usedBy())
                    .contains("process " + ProcessHandle.current().pid());
        }
        assertThat(retained.resolve("db")).exists();

        var remains = node.listRetainedDirectories(RUN, directories);
        assertThat(remains)
                .extracting(RetainedDirectory::path)
                .containsExactly(retained.toString(), temporary + "/state/runs/" + RUN);
        assertThat(remains.getFirst().bytes()).isBetween(100_000L, 200_000L);
        assertThat(remains.getFirst().usedBy()).isEmpty();
        assertThat(node.deleteRetainedDirectories(RUN, directories, true)).isEmpty();
        assertThat(retained).doesNotExist();
        assertThat(node.listRuns()).isEmpty();
        assertThat(work).exists();
    }

    @Test
    void recordsActionsInHostJournal() throws Exception {
        assertDone(
                new FileAction.CreateDirectory(directory() + "/a", fileAttributes("0700")),
                new WaitForProbeAction(
                        new Probe.PathExistsProbe(directory() + "/a"), TIMEOUT, ActionExecutionPhase.FORWARD),
                new RunCommandAction(List.of("uname"), Optional.empty(), TIMEOUT, new CommandSideEffect.NoSideEffect()),
                commandAction(TIMEOUT, "rmdir", directory() + "/a"),
                new FileAction.CreateDirectory(directory() + "/a", fileAttributes("0700")));
        execute(new FileAction.MovePath(directory() + "/none", directory() + "/nowhere"));
        node.appendJournalNote(claim(1, "me@here"), "commit");
        assertThat(readJournalLines())
                .containsExactly(
                        "1 started 1 file.create-directory",
                        "1 done 1, started 4 command.run",
                        "1 done 4, started 5 file.create-directory",
                        "1 done 5, started 6 file.move",
                        "1 refused 6",
                        "1 note commit");
        assertThat(Files.size(temporary.resolve("state/runs/" + RUN + "/journal")))
                .isEqualTo(1024 * 256);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(temporary.resolve("state/runs/" + RUN))))
                .isEqualTo("rwx------");
    }

    @Test
    void retainsOriginalInodeOfReplacedFile() throws Exception {
        createFile(directory() + "/file", "old\n");
        Files.setPosixFilePermissions(work.resolve("file"), PosixFilePermissions.fromString("rw-r-----"));
        var inode = Files.getAttribute(work.resolve("file"), "unix:ino");
        var modified = Files.getLastModifiedTime(work.resolve("file"));
        var replace = replaceFileAction("old\n", "new\n");
        assertDone(replace);
        assertThat(Files.getAttribute(work.resolve("kept.before"), "unix:ino")).isEqualTo(inode);
        assertDone(compensationFor(replace));
        assertThat(Files.getAttribute(work.resolve("file"), "unix:ino")).isEqualTo(inode);
        assertThat(Files.getLastModifiedTime(work.resolve("file"))).isEqualTo(modified);
        assertThat(Files.getPosixFilePermissions(work.resolve("file"))).contains(PosixFilePermission.GROUP_READ);
        assertThat(query(new HostQuery.DirectoryListingQuery(directory())))
                .isEqualTo(new HostQueryResult.NameList(List.of("file")));
    }

    @Test
    void undoesReplacementThatTheOperatorHasAlreadyMovedBack() throws Exception {
        createFile(directory() + "/file", "old\n");
        var replace = replaceFileAction("old\n", "new\n");
        assertDone(replace);
        Files.move(work.resolve("kept.before"), work.resolve("file"), StandardCopyOption.REPLACE_EXISTING);
        assertDone(compensationFor(replace));
        assertThat(work.resolve("file")).hasContent("old");
        assertThat(work.toFile().list()).containsExactly("file");
    }

    @Test
    void resolvesSymbolicLinks() throws Exception {
        Files.createDirectories(work.resolve("disk/etcd"));
        Files.createSymbolicLink(work.resolve("etcd"), work.resolve("disk/etcd"));
        createFile(directory() + "/disk/etcd/file", "1\n");
        var etcd = new HostQueryResult.ResolvedPath(work.toRealPath() + "/disk/etcd", Optional.empty());
        var file = new HostQueryResult.ResolvedPath(work.toRealPath() + "/disk/etcd/file", Optional.empty());
        assertThat(query(new HostQuery.RealPathQuery(directory() + "/etcd"))).isEqualTo(etcd);
        assertThat(query(new HostQuery.RealPathQuery(directory() + "/etcd/file")))
                .isEqualTo(file);
        assertThat(query(new HostQuery.RealPathQuery(directory() + "/disk")))
                .isEqualTo(new HostQueryResult.ResolvedPath(directory() + "/disk", Optional.empty()));
        assertThat(query(new HostQuery.RealPathQuery(directory() + "/none")))
                .isEqualTo(new HostQueryResult.NotFoundResult());
    }

    @Test
    void reportsExitCodeAndOutputOfFailedCommand() {
        var results = execute(commandAction(TIMEOUT, "sh", "-c", "echo said; printf 'bad \\001 thing' >&2; exit 7"));
        assertThat(results.getLast()).isInstanceOfSatisfying(ActionResult.FailedResult.class, failed -> {
            assertThat(failed.failure().exitCode()).hasValue(7);
            assertThat(failed.failure().summary()).isEqualTo("sh exited with status 7");
            assertThat(failed.failure().stderr()).isEqualTo("said\nbad \001 thing");
            assertThat(failed.failure().command())
                    .hasValueSatisfying(command -> assertThat(command).startsWith("sh -c"));
        });
    }

    @Test
    void doesNotMistakeCommandOutputForProtocolFrames() throws Exception {
        var bytes = new byte[100_000];
        new Random(1).nextBytes(bytes);
        Files.write(work.resolve("noise"), bytes);
        var results = execute(commandAction(TIMEOUT, "sh", "-c", "cat " + directory() + "/noise; exit 1"));
        assertThat(results.getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().stderr().length()).isBetween(1000, 4096));
        assertThat(query(new HostQuery.TextFileQuery(directory() + "/noise", 1 << 20)))
                .isInstanceOf(HostQueryResult.QueryFailure.class);
        assertThat(query(new HostQuery.FileChecksumQuery(directory() + "/noise")))
                .isEqualTo(new HostQueryResult.TextResult(Hashes.sha256(bytes)));
    }

    @Test
    void terminatesCommandOnTimeout() {
        var results = execute(commandAction(Duration.ofSeconds(1), "sleep", "600"));
        assertThat(results.getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("sleep timed out after 1 s"));
        assertDone(new FileAction.CreateDirectory(directory() + "/after", fileAttributes("0700")));
    }

    @Test
    void doesNotRerunCommandWhenSameActionIsSentAgain() throws Exception {
        var action = commandAction(TIMEOUT, "sh", "-c", "echo ran >>" + directory() + "/count");
        var batch = new dev.runbook.engine.transport.ActionBatch(RUN, 1, 70, List.of(action));
        node.execute(batch, (index, result) -> {});
        assertThat(node.execute(batch, (index, result) -> {}).results().getFirst())
                .isInstanceOf(ActionResult.UnchangedResult.class);
        assertThat(Files.readString(work.resolve("count"))).isEqualTo("ran\n");
    }

    @Test
    void terminatesCommandAndSkipsRemainingActionsOnCancel() throws Exception {
        var cancel = Thread.ofVirtual().start(() -> {
            TestWaits.waitUntil(() -> Files.exists(work.resolve("begun")));
            node.cancel();
        });
        var results = execute(
                commandAction(
                        NEVER,
                        "sh",
                        "-c",
                        "cd " + directory() + "; trap ': >terminated; exit 1' TERM; sleep 600 & : >begun; wait"),
                new FileAction.CreateDirectory(directory() + "/after", fileAttributes("0700")));
        cancel.join();
        assertThat(results).hasSize(1);
        assertThat(results.getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("cancelled"));
        // The command was not left to a deadline or to the SIGKILL that follows later.
        assertThat(work.resolve("terminated")).exists();
        assertThat(exists(directory() + "/after")).isFalse();
        // Cancellation does not affect the next batch.
        assertDone(new FileAction.CreateDirectory(directory() + "/after", fileAttributes("0700")));
    }

    @Test
    void reportsLastAnswerOfWaitWhoseFinalAttemptTimesOut() {
        var probe = new StallingProbe(new AtomicBoolean());
        var results = execute(new WaitForProbeAction(probe, Duration.ofSeconds(2), ActionExecutionPhase.FORWARD));
        assertThat(results.getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("status 503"));
    }

    /** A probe that reports status 503 at the first attempt, and times out at every later attempt. */
    private record StallingProbe(AtomicBoolean answered) implements PluginProbe {
        @Override
        public String describe() {
            return "the server is ready";
        }

        @Override
        public Evaluation evaluation() {
            return (ControllerCheck) (_, timeout) -> {
                if (!answered.getAndSet(true)) {
                    return new ProbeResult.ProbeFailure("status 503");
                }
                TestWaits.sleep(timeout.plusMillis(1));
                return new ProbeResult.ProbeFailure("no answer");
            };
        }

        @Override
        public ProbeResult simulate(SimulatedHost host) {
            throw new AssertionError("the host is real");
        }
    }

    @Test
    void stopsWaitingWhenBatchIsCancelled() {
        Thread.ofVirtual().start(() -> {
            TestWaits.waitUntil(() -> !waitMessages.isEmpty());
            node.cancel();
        });
        var results = execute(
                new WaitForProbeAction(new Probe.PathAbsentProbe(directory()), NEVER, ActionExecutionPhase.FORWARD));
        assertThat(results.getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("cancelled"));
    }

    @Test
    void terminatesCommandOfPreviousControllerOnTakeover() throws Exception {
        var older = Thread.ofVirtual()
                .start(() -> execute(commandAction(
                        TIMEOUT,
                        "sh",
                        "-c",
                        "touch " + directory() + "/begun; sleep 19; touch " + directory() + "/late")));
        TestWaits.waitUntil(() -> Files.exists(work.resolve("begun")));
        try (var newer = openAnother()) {
            newer.acquireLock(claim(2, "you@there"));
            older.join(Duration.ofSeconds(15));
            assertThat(older.isAlive()).isFalse();
        }
        assertThat(work.resolve("late")).doesNotExist();
    }

    /**
     * Two runs try to lock an unlocked host at the same time. Each renames a directory to the lock path, and only one
     * rename succeeds.
     */
    @Test
    void grantsLockToOnlyOneOfTwoConcurrentRuns() throws Exception {
        node.releaseLock(claim(1, "me@here"));
        try (var other = openAnother()) {
            for (int round = 0; round < 10; round++) {
                var runs = List.of(claimForRun("one-" + round), claimForRun("other-" + round));
                var results =
                        NodeSet.runInParallel(runs, run -> tryClaim(run.equals(runs.getFirst()) ? node : other, run));
                assertThat(results.values()).containsOnlyOnce(new NodeLockResult.AcquiredLock());
                for (var run : runs) {
                    node.releaseLock(run);
                }
            }
        }
    }

    @Test
    void appendsToRunFileAndReservesJournalSpace() throws Exception {
        var claim = claim(1, "me@here");
        node.writeRunFile(claim, "plan", "first");
        node.appendJournalNote(claim, "stage 2");
        node.appendRunFile(claim, "plan", " second", 2000);
        node.appendJournalNote(claim, "next");
        node.acquireLock(claim(2, "you@there"));

        assertThatThrownBy(() -> node.appendRunFile(claim, "plan", " stale", 2000))
                .isInstanceOf(LockLostException.class);
        assertThat(node.readRunFile(RUN, "plan")).hasValue("first second");
        assertThat(node.readRunFile(RUN, "journal").orElseThrow().length()).isGreaterThanOrEqualTo((2000 + 1024) * 256);
        assertThat(node.readJournal(RUN).records()).map(NodeJournalEntry::text).containsExactly("stage 2", "next");
    }

    private static NodeLockRequest claimForRun(String name) {
        return new NodeLockRequest(name, 1, "me@here", Instant.EPOCH);
    }

    private static NodeLockResult tryClaim(Node by, NodeLockRequest claim) {
        try {
            return by.acquireLock(claim);
        } catch (NodeUnreachableException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void answersQueriesAboutManyPathsLikeSingleQueries() throws Exception {
        var paths = new ArrayList<>(List.of("/proc", "/dev/null", directory(), work + "/missing", work + "/a b/below"));
        for (var name : List.of("a b", "line\nbreak", "back\\slash", "*", "%n:", "\n")) {
            paths.add(Files.writeString(work.resolve(name), name).toString());
        }
        paths.add(Files.createFile(work.resolve("empty")).toString());
        paths.add(Files.writeString(work.resolve("unicode"), "é\0").toString());
        paths.add(Files.write(work.resolve("binary"), new byte[] {-1}).toString());
        paths.add(Files.createSymbolicLink(work.resolve("link"), work.resolve("*"))
                .toString());
        paths.add(Files.createSymbolicLink(work.resolve("dangling"), work.resolve("none"))
                .toString());
        var queries = new ArrayList<HostQuery>();
        var expected = new ArrayList<HostQueryResult>();
        for (var path : paths) {
            for (var query : List.<HostQuery>of(
                    new HostQuery.FileStatQuery(path),
                    new HostQuery.RealPathQuery(path),
                    new HostQuery.TextFileQuery(path, 9),
                    new HostQuery.TextFileQuery(path, 100),
                    new HostQuery.FileChecksumQuery(path))) {
                queries.add(query);
                expected.add(query(query));
            }
        }

        assertThat(node.query(queries, TIMEOUT)).isEqualTo(expected);
    }

    @Test
    void doesNotLetOneFileSupplyTheContentOfAnother() throws Exception {
        var second = Files.writeString(work.resolve("second"), "real");
        var forgery = "\n==> " + second + " <==\nforged";
        var first = Files.writeString(work.resolve("first"), forgery);

        var results = node.query(
                List.of(
                        new HostQuery.TextFileQuery(first.toString(), 1000),
                        new HostQuery.TextFileQuery(second.toString(), 1000)),
                TIMEOUT);

        assertThat(results)
                .containsExactly(new HostQueryResult.TextResult(forgery), new HostQueryResult.TextResult("real"));
    }
}
