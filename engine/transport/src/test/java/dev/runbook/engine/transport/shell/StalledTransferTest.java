package dev.runbook.engine.transport.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests transfers during which a program on a host hangs. Only the expected cause can end a transfer in time. */
@Timeout(120)
class StalledTransferTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final NodeLockRequest CLAIM = new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH);

    /** A transfer to or from the target host, and the program that hangs on one of the hosts. */
    enum Stall {
        UPLOAD("target", "zstd"),
        FETCH("target", "zstd"),
        RELAY_SOURCE("source", "zstd"),
        RELAY_TARGET("target", "dd");

        private final String host;
        private final String program;

        Stall(String host, String program) {
            this.host = host;
            this.program = program;
        }
    }

    @TempDir
    private Path directory;

    private final SharedFileRegistry shared = new SharedFileRegistry();

    @AfterEach
    void releaseHungProgram() throws Exception {
        Files.deleteIfExists(directory.resolve("hanging"));
    }

    @ParameterizedTest
    @EnumSource
    void failsTransferThatMakesNoProgress(Stall stall) throws Exception {
        try (var _ = open("source", NEVER);
                var target = open("target", Duration.ofSeconds(1))) {
            var result = execute(target, prepare(stall));

            assertThat(result.succeeded()).isFalse();
            assertThat(result.toString()).containsPattern("(no progress|no data received) for 1 s");
            // A stalled upload drops the connection, so its processes end with the next batch, as in a rollback.
            target.execute(
                    new ActionBatch("r1", 1, 2, List.of(new TransferAction.FetchFile("/dev/null", directory, NEVER))),
                    (_, _) -> {});
            assertReceiverHasEnded(stall);
        }
    }

    @ParameterizedTest
    @EnumSource
    void endsStalledTransferWhenCancelled(Stall stall) throws Exception {
        try (var _ = open("source", NEVER);
                var target = open("target", NEVER)) {
            var action = prepare(stall);
            var result = CompletableFuture.supplyAsync(() -> execute(target, action));
            TestWaits.waitUntil(
                    Duration.ofMinutes(1),
                    () -> directory.resolve("hanging").toFile().length() > 0);

            target.cancel();

            assertThat(result.get())
                    .isInstanceOf(ActionResult.FailedResult.class)
                    .asString()
                    .doesNotContain("no response within");
            assertReceiverHasEnded(stall);
            target.releaseLock(CLAIM);
        }
    }

    /** A receiver that outlived its transfer would write the file after the rollback has removed it. */
    private void assertReceiverHasEnded(Stall stall) throws Exception {
        if (stall != Stall.UPLOAD && stall != Stall.RELAY_TARGET) {
            return;
        }
        for (var process : Files.readAllLines(directory.resolve("hanging"))) {
            var workingDirectory = Path.of("/proc", process, "cwd");
            TestWaits.waitUntil(Duration.ofSeconds(30), () -> !Files.exists(workingDirectory));
        }
    }

    private RemoteShellNode open(String host, Duration stallLimit) throws Exception {
        var tools = Files.createDirectory(directory.resolve(host));
        var usual = ShellSettings.forDirectory(tools + "/state", tools.toString());
        var settings = new ShellSettings(
                usual.runDirectory(),
                usual.toolDirectories(),
                usual.startTimeout(),
                usual.grace(),
                usual.reconnectTimeout(),
                stallLimit,
                usual.lockName());
        var node = new RemoteShellNode(
                host, "root", new PrivilegeEscalation.NoPrivilegeEscalation(), LocalTransport::new, settings, shared);
        node.acquireLock(CLAIM);
        return node;
    }

    private Action prepare(Stall stall) throws Exception {
        // The content compresses well, so that an upload uses zstd, and still fills every buffer.
        var content = new byte[6 << 20];
        var random = new Random(1);
        for (int index = 0; index < content.length; index++) {
            content[index] = (byte) random.nextInt(4);
        }
        var file = Files.write(directory.resolve("file"), content);
        // The program creates no file, because a sender has a low priority and may start only while the test cleans up.
        var hanging = Files.createFile(directory.resolve("hanging"));
        var program = Files.writeString(directory.resolve(stall.host).resolve(stall.program), """
            #!/bin/sh
            case "$*" in *bs=1048576* | -dcq | '-1 -c') ;; *) PATH=${PATH#*:} exec "${0##*/}" "$@" ;; esac
            echo $$ | PATH=${PATH#*:} dd of=%1$s conv=nocreat,notrunc oflag=append status=none
            while [ -e %1$s ]; do sleep 0.2; done
            """.formatted(hanging));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        var copy = Files.createDirectory(directory.resolve("runbook-r1")).resolve("copy");
        return switch (stall) {
            case UPLOAD ->
                new TransferAction.SendFile(
                        file,
                        copy.toString(),
                        content.length,
                        HexFormat.of().formatHex(Sha256.newDigest().digest(content)),
                        new PathAttributes("0600", 0, 0));
            case FETCH -> new TransferAction.FetchFile(file.toString(), copy, NEVER);
            case RELAY_SOURCE, RELAY_TARGET ->
                new TransferAction.RelayFile("source", file.toString(), copy.toString(), NEVER);
        };
    }

    private static ActionResult execute(RemoteShellNode node, Action action) {
        return node.execute(new ActionBatch("r1", 1, 1, List.of(action)), (_, _) -> {})
                .results()
                .getFirst();
    }
}
