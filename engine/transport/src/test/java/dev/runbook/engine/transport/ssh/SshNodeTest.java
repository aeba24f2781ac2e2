package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.ActionListener;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.shell.ShellNodeContractTest;
import dev.runbook.engine.transport.shell.TestWaits;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs the node contract tests against a real sshd, and tests dropped connections. Only one test class uses the server
 * at a time.
 */
@ResourceLock("the sshd of SshNodeTest")
@Tag("slow")
@Order(1) // a long class
class SshNodeTest extends ShellNodeContractTest {
    @TempDir
    static Path serverDirectory;

    private static TestSshd sshd;

    @BeforeAll
    static void start() throws Exception {
        sshd = TestSshd.start(serverDirectory.resolve("sshd"));
    }

    @AfterAll
    static void stop() {
        sshd.close();
    }

    @Override
    protected HostTransport.TransportFactory opener() {
        var connector = new SshConnector(sshd.settings());
        return () -> connector.connect("cp1", sshd.connection().withSshClientType(client()));
    }

    protected HostConnectionConfig.SshConnection.SshClientType client() {
        return HostConnectionConfig.SshConnection.SshClientType.BUILT_IN;
    }

    @Test
    void reportsUnknownActionOutcomeAndReconnectsAfterConnectionDrops() throws Exception {
        Thread.ofVirtual().start(() -> {
            TestWaits.waitUntil(() -> !waitMessages.isEmpty());
            sshd.killSessions();
        });
        var results = execute(
                new FileAction.CreateDirectory(directory() + "/first", fileAttributes("0700")),
                new WaitForProbeAction(
                        new Probe.PathExistsProbe(directory() + "/never"), NEVER, ActionExecutionPhase.FORWARD),
                new FileAction.CreateDirectory(directory() + "/after", fileAttributes("0700")));
        assertThat(results).hasSize(2);
        assertThat(results.getFirst().succeeded()).isTrue();
        assertThat(results.getLast()).isInstanceOf(ActionResult.UnknownOutcomeResult.class);

        assertDone(new FileAction.CreateDirectory(directory() + "/again", fileAttributes("0700")));
        assertThat(work.resolve("after")).doesNotExist();
    }

    @Test
    void abandonsUnresponsiveConnectionLongBeforeDeadline() throws Exception {
        Thread.ofVirtual().start(() -> {
            TestWaits.waitUntil(() -> !waitMessages.isEmpty());
            try {
                sshd.freezeSessions();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        var results = execute(new WaitForProbeAction(
                new Probe.PathExistsProbe(directory() + "/never"), NEVER, ActionExecutionPhase.FORWARD));
        assertThat(results.getLast()).isInstanceOf(ActionResult.UnknownOutcomeResult.class);

        assertDone(new FileAction.CreateDirectory(directory() + "/again", fileAttributes("0700")));
        sshd.killSessions();
    }

    @Test
    void cancelsRunningTransfer() throws Exception {
        var source = temporary.resolve("large");
        try (var file = new RandomAccessFile(source.toFile(), "rw")) {
            file.setLength(2_000_000_000L);
        }
        Thread.ofVirtual().start(() -> {
            TestWaits.waitUntil(() -> Files.exists(work.resolve("sent.part")));
            node.cancel();
        });
        var results = execute(new TransferAction.SendFile(
                source, directory() + "/sent", 2_000_000_000L, "0".repeat(64), fileAttributes("0600")));
        assertThat(results.getLast()).isInstanceOf(ActionResult.FailedResult.class);
        // The expected checksum is wrong, so the upload would also fail if it were not cancelled.
        assertThat(results.getLast().toString()).contains("did not complete").doesNotContain("SHA-256");
        assertDone(new FileAction.CreateDirectory(directory() + "/after", fileAttributes("0700")));
    }

    /** When the upload is retried, the host still has the data that arrived before the connection was dropped. */
    @Test
    void resumesUploadAfterConnectionDrops() throws Exception {
        var bytes = new byte[12_000_000];
        new Random(3).nextBytes(bytes);
        var source = Files.write(temporary.resolve("large"), bytes);
        var send = new TransferAction.SendFile(
                source, directory() + "/sent", bytes.length, Hashes.sha256(bytes), fileAttributes("0600"));
        var part = work.resolve("sent.part");
        // The listener holds up the upload, so that the connection drops before the end on a machine of any speed.
        var dropConnection = new ActionListener() {
            @Override
            public void onFinished(int index, ActionResult result) {}

            @Override
            public void onTransferProgress(int index, long sent, OptionalLong total) {
                if (sent > 8_000_000) {
                    TestWaits.waitUntil(
                            Duration.ofMinutes(1), () -> part.toFile().length() > 5_000_000);
                    sshd.killSessions();
                }
            }
        };
        assertThat(node.execute(new ActionBatch(RUN, 1, 90, List.of(send)), dropConnection)
                        .results()
                        .getLast())
                .isInstanceOf(ActionResult.UnknownOutcomeResult.class);
        assertThat(part.toFile().length()).isBetween(5_000_000L, bytes.length - 1L);
        assertDone(send);
        assertThat(transferredBytes.getFirst()).isGreaterThan(4_000_000);
        assertThat(Files.readAllBytes(work.resolve("sent"))).isEqualTo(bytes);
    }

    @Test
    void runsCommandToCompletionOnlyOnceDespiteDisconnect() throws Exception {
        var script = "echo ran >>" + directory() + "/count; sleep 2; echo ended >>" + directory() + "/count";
        var action = new RunCommandAction(
                List.of("sh", "-c", script), Optional.empty(), TIMEOUT, new CommandSideEffect.IrreversibleSideEffect());
        var batch = new ActionBatch(RUN, 1, 90, List.of(action));
        Thread.ofVirtual().start(() -> {
            TestWaits.waitUntil(() -> Files.exists(work.resolve("count")));
            sshd.killSessions();
        });
        assertThat(node.execute(batch, (index, result) -> {}).results().getLast())
                .isInstanceOf(ActionResult.UnknownOutcomeResult.class);
        assertThat(node.execute(batch, (index, result) -> {})
                        .results()
                        .getLast()
                        .succeeded())
                .isTrue();
        assertThat(Files.readString(work.resolve("count"))).isEqualTo("ran\nended\n");
    }

    @Test
    void reportsStoppedServerAndReconnectsAfterRestart() throws Exception {
        sshd.stop();
        try {
            var thrown = catchThrowableOfType(
                    NodeUnreachableException.class,
                    () -> query(new dev.runbook.api.action.HostQuery.HostIdentityQuery()));
            assertThat(thrown).isNotNull();
            var refused = execute(new FileAction.CreateDirectory(directory() + "/late", fileAttributes("0700")))
                    .getLast();
            assertThat(refused)
                    .isInstanceOfSatisfying(
                            ActionResult.UndeliveredResult.class,
                            failed -> assertThat(failed.failure().summary()).contains("cp1", "127.0.0.1"));
        } finally {
            sshd.restart();
        }
        assertDone(new FileAction.CreateDirectory(directory() + "/late", fileAttributes("0700")));
    }
}
