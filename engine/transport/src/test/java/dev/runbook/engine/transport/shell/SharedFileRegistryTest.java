package dev.runbook.engine.transport.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.TransferAction.SendFile;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.ActionListener;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.ShellLauncher;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests host-to-host file distribution. All hosts are local. */
@Timeout(60)
@Tag("slow")
class SharedFileRegistryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private final SharedFileRegistry shared = new SharedFileRegistry();

    private ShellSettings settings(String host) {
        return new ShellSettings(directory + "/state-" + host, List.of(), TIMEOUT, Duration.ofSeconds(15));
    }

    private RemoteShellNode connect(String host) throws Exception {
        var node = new RemoteShellNode(
                host,
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                settings(host),
                shared);
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
        return node;
    }

    private static ActionResult execute(RemoteShellNode node, SendFile send) {
        return execute(node, send, new ArrayList<>());
    }

    private static ActionResult execute(RemoteShellNode node, SendFile send, List<String> seen) {
        var listener = new ActionListener() {
            @Override
            public void onFinished(int index, ActionResult result) {}

            @Override
            public void onWaiting(int index, String found) {
                if (found.startsWith("download")) {
                    seen.add(found);
                }
            }
        };
        return node.execute(new ActionBatch("r1", 1, 1, List.of(send)), listener)
                .results()
                .getFirst();
    }

    private SendFile sendFileAction(Path source, byte[] bytes, String host, String address) {
        return new SendFile(
                source,
                directory + "/" + host,
                bytes.length,
                Hashes.sha256(bytes),
                new PathAttributes("0600", 0, 0),
                Optional.empty(),
                Optional.of(address));
    }

    @Test
    void uploadsFileOnlyOnceWhenHostsCanReachEachOther() throws Exception {
        var bytes = new byte[3_000_001];
        new Random(4).nextBytes(bytes);
        var source = Files.write(directory.resolve("source"), bytes);
        try (var first = connect("a");
                var second = connect("b");
                var third = connect("c");
                var fourth = connect("d")) {
            assertThat(execute(first, sendFileAction(source, bytes, "a", "127.0.0.1")))
                    .isInstanceOf(ActionResult.SuccessResult.class);
            // Overwrite the source, so that a direct upload from the controller would deliver the wrong content.
            Files.write(source, new byte[bytes.length]);
            try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
                var one = executor.submit(() -> execute(second, sendFileAction(source, bytes, "b", "127.0.0.1")));
                var other = executor.submit(() -> execute(third, sendFileAction(source, bytes, "c", "127.0.0.1")));
                assertThat(one.get()).isInstanceOf(ActionResult.SuccessResult.class);
                assertThat(other.get()).isInstanceOf(ActionResult.SuccessResult.class);
            }
            assertThat(Files.readAllBytes(directory.resolve("c"))).isEqualTo(bytes);
            // If the source host no longer has the file, the controller uploads its own copy.
            Files.delete(directory.resolve("a"));
            assertThat(execute(fourth, sendFileAction(source, bytes, "d", "127.0.0.1")))
                    .isInstanceOf(ActionResult.FailedResult.class);
            Files.write(source, bytes);
            assertThat(execute(fourth, sendFileAction(source, bytes, "d", "127.0.0.1")))
                    .isInstanceOf(ActionResult.SuccessResult.class);
        }
    }

    @Test
    void withdrawsFileOnlyWhileNoHostDownloadsIt() throws Exception {
        var bytes = new byte[1000];
        var source = Files.write(directory.resolve("source"), bytes);
        var seen = new ArrayList<String>();
        try (var first = connect("a");
                var second = connect("b")) {
            assertThat(execute(first, sendFileAction(source, bytes, "a", "127.0.0.1")))
                    .isInstanceOf(ActionResult.SuccessResult.class);
            var download = sendFileAction(source, bytes, "b", "127.0.0.1");
            shared.beginDownload(download);
            assertThat(first.tryWithdrawSharedFile(directory + "/a")).isFalse();
            shared.endDownload(download);
            assertThat(first.tryWithdrawSharedFile(directory + "/a")).isTrue();

            Files.writeString(directory.resolve("a"), "e".repeat(bytes.length));
            assertThat(execute(second, download, seen)).isInstanceOf(ActionResult.SuccessResult.class);
        }
        assertThat(seen).isEmpty();
    }

    /** The first host forwards the data while it is still receiving the file. */
    @Test
    void forwardsFileToSecondHostDuringUpload() throws Exception {
        var bytes = new byte[20_000_001];
        new Random(6).nextBytes(bytes);
        var source = Files.write(directory.resolve("source"), bytes);
        var seen = new CopyOnWriteArrayList<String>();
        try (var first = connect("a");
                var second = connect("b");
                var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            var futures = Map.of("a", first, "b", second).entrySet().stream()
                    .map(host -> executor.submit(() ->
                            execute(host.getValue(), sendFileAction(source, bytes, host.getKey(), "127.0.0.1"), seen)))
                    .toList();
            for (var each : futures) {
                assertThat(each.get()).isInstanceOf(ActionResult.SuccessResult.class);
            }
        }
        assertThat(seen).hasSize(1).allMatch(text -> text.matches("downloading from [ab]"));
        assertThat(Files.readAllBytes(directory.resolve("a"))).isEqualTo(bytes);
        assertThat(Files.readAllBytes(directory.resolve("b"))).isEqualTo(bytes);
        // No named pipe or temporary forwarding file is left behind.
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("source", "a", "b", "state-a", "state-b");
    }

    /** The end of an upload removes the compressed copy, which can happen after the server has chosen that copy. */
    @Test
    void forwardsUploadThatEndsWhileServerStarts() throws Exception {
        var copy = Files.writeString(directory.resolve("snapshot.db.part.zstd"), "compressed");
        var script = """
            mkfifo() { rm %s; command mkfifo "$@"; }
            rb_serve_file %s/snapshot.db 60
            """.formatted(copy, directory);
        var start = new ShellLauncher("a", "root", new PrivilegeEscalation.NoPrivilegeEscalation(), settings("a"));
        try (var shell = start.launchShell(new LocalTransport(), true)) {
            shell.sendScript(BatchScriptRenderer.renderQuery(0, List.of("eval", script)));
            var offer =
                    shell.awaitMarker("offered", Deadline.after(TIMEOUT)).text().split(" ", 4);
            var key = Files.writeString(directory.resolve("key"), offer[3]);

            assertThat(copy).doesNotExist();
            assertThat(download(offer, "-cert " + key + " -key " + key)).isEqualTo("compressed");
        }
    }

    /** A restore makes the file a database, in which late bytes would overwrite newer pages. */
    @Test
    void abandonedDownloadWritesNothingWhenItsDataArrivesLate() throws Exception {
        var script = """
            cd %s
            { until [ -e abandoned ]; do sleep 0.1; done; echo late; } | rb_decompress_limited none 100 >file.part &
            rb_await_download file $! 0
            : >abandoned
            wait
            sleep 0.3
            """.formatted(directory);
        var start = new ShellLauncher("a", "root", new PrivilegeEscalation.NoPrivilegeEscalation(), settings("a"));
        try (var shell = start.launchShell(new LocalTransport(), true)) {
            assertThat(shell.query(List.of("eval", script), Deadline.after(TIMEOUT))
                            .status())
                    .isZero();
        }
        assertThat(directory.resolve("file.part")).isEmptyFile();
    }

    @Test
    void uploadsDirectlyWhenSourceHostIsUnreachable() throws Exception {
        var bytes = new byte[3_000_001];
        new Random(5).nextBytes(bytes);
        var source = Files.write(directory.resolve("source"), bytes);
        try (var first = connect("a");
                var second = connect("b")) {
            assertThat(execute(first, sendFileAction(source, bytes, "a", "host.invalid")))
                    .isInstanceOf(ActionResult.SuccessResult.class);
            assertThat(execute(second, sendFileAction(source, bytes, "b", "127.0.0.1")))
                    .isInstanceOf(ActionResult.SuccessResult.class);
        }
        assertThat(Files.readAllBytes(directory.resolve("b"))).isEqualTo(bytes);
    }

    @Test
    void servesFileOnlyToClientWithMatchingTlsKey() throws Exception {
        Files.writeString(directory.resolve("snapshot.db"), "all Secrets");
        var start = new ShellLauncher("a", "root", new PrivilegeEscalation.NoPrivilegeEscalation(), settings("a"));
        try (var shell = start.launchShell(new LocalTransport(), true)) {
            shell.sendScript(
                    BatchScriptRenderer.renderQuery(0, List.of("rb_serve_file", directory + "/snapshot.db", "20")));
            var offer =
                    shell.awaitMarker("offered", Deadline.after(TIMEOUT)).text().split(" ", 4);
            assertThat(download(offer, "")).isEmpty();
            var key = Files.writeString(directory.resolve("key"), offer[3]);
            assertThat(download(offer, "-cert " + key + " -key " + key)).isEqualTo("all Secrets");
            var other = directory.resolve("other");
            run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=runbook -keyout " + other + " -out " + other);
            assertThat(download(offer, "-cert " + other + " -key " + other)).isEmpty();
        }
    }

    private static String download(String[] offer, String options) throws Exception {
        return run("echo 'GET /%s HTTP/1.0' | timeout 20 openssl s_client -quiet -connect 127.0.0.1:%s %s"
                .formatted(offer[2], offer[0], options));
    }

    private static String run(String script) throws Exception {
        var process = new ProcessBuilder("sh", "-c", script)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
