package dev.runbook.engine.transport.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.api.action.TransferAction.SendFile;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.EncodingStreams;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests direct downloads from a store to a host. The host is local. */
@Timeout(60)
class StoreDownloadTest {
    private static final String SIGNATURE = "X-Amz-Signature=planted";

    @TempDir
    private Path directory;

    /**
     * Starts a server that sends the first {@code length} bytes of a file, and records any process whose arguments
     * expose the signed URL.
     */
    private static HttpServer serve(byte[] compressed, int length, List<String> observed) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            ProcessHandle.allProcesses()
                    .flatMap(process -> process.info().commandLine().stream())
                    .filter(line -> line.contains(SIGNATURE))
                    .forEach(observed::add);
            observed.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, compressed.length);
            exchange.getResponseBody().write(compressed, 0, length);
            exchange.close();
        });
        server.start();
        return server;
    }

    /**
     * Executes the upload action. If the controller's source file differs from the expected bytes, the action succeeds
     * only if the host downloads from the store.
     */
    private ActionResult execute(byte[] bytes, int port, Path source) throws Exception {
        var address = new DownloadUrlProvider.DownloadUrl(
                new SensitiveString("http://127.0.0.1:" + port + "/a.zst?" + SIGNATURE), Optional.empty());
        try (var node = new RemoteShellNode(
                "a",
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                ShellSettings.forDirectory(directory + "/state"),
                new SharedFileRegistry(),
                _ -> (DownloadUrlProvider) _ -> Optional.of(address))) {
            node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
            var send = new SendFile(
                    source,
                    directory + "/sent",
                    bytes.length,
                    Hashes.sha256(bytes),
                    new PathAttributes("0600", 0, 0),
                    Optional.of(new BackupStoreFile("s3://bucket/prod", "a.zst", Optional.of(Files.exists(source)))),
                    Optional.empty());
            return node.execute(new ActionBatch("r1", 1, 1, List.of(send)), (_, _) -> {})
                    .results()
                    .getFirst();
        }
    }

    @Test
    @Tag("root")
    void downloadsFromStoreOrFallsBackToUploadFromController() throws Exception {
        var bytes = new byte[3_000_001];
        new Random(4).nextBytes(bytes);
        var compressed = new ByteArrayOutputStream();
        try (var sealing = EncodingStreams.open(compressed, AgeRecipients.of(List.of()))) {
            sealing.write(bytes);
        }
        var source = Files.write(directory.resolve("source"), new byte[bytes.length]);
        var observed = new ArrayList<String>();

        var completeServer = serve(compressed.toByteArray(), compressed.size(), observed);
        assertThat(execute(bytes, completeServer.getAddress().getPort(), source))
                .isInstanceOf(ActionResult.SuccessResult.class);
        completeServer.stop(0);
        assertThat(Files.readAllBytes(directory.resolve("sent"))).isEqualTo(bytes);
        assertThat(observed).containsExactly("/a.zst?" + SIGNATURE);

        Files.delete(directory.resolve("sent"));
        Files.write(source, bytes);
        var truncatingServer = serve(compressed.toByteArray(), compressed.size() / 2, observed);
        assertThat(execute(bytes, truncatingServer.getAddress().getPort(), source))
                .isInstanceOf(ActionResult.SuccessResult.class);
        truncatingServer.stop(0);
        assertThat(Files.readAllBytes(directory.resolve("sent"))).isEqualTo(bytes);

        Files.delete(directory.resolve("sent"));
        assertThat(execute(bytes, 1, source)).isInstanceOf(ActionResult.SuccessResult.class);

        Files.delete(directory.resolve("sent"));
        Files.delete(source);
        assertThat(execute(bytes, 1, source))
                .isInstanceOf(ActionResult.FailedResult.class)
                .asString()
                .contains("download from s3://bucket/prod/a.zst failed", "`runbook apply` without --no-download");
    }

    @Test
    void stopsDownloadThatExpandsBeyondTheExpectedSize() throws Exception {
        var compressed = new ByteArrayOutputStream();
        try (var compressing = EncodingStreams.open(compressed, AgeRecipients.of(List.of()))) {
            compressing.write(new byte[5_000_000]);
        }
        var server = serve(compressed.toByteArray(), compressed.size(), new ArrayList<>());
        try {
            var result = execute(new byte[1000], server.getAddress().getPort(), directory.resolve("not-downloaded"));

            try (var files = Files.list(directory)) {
                assertThat(files.filter(Files::isRegularFile))
                        .allMatch(file -> file.toFile().length() <= 1000);
            }
            assertThat(result)
                    .isInstanceOf(ActionResult.FailedResult.class)
                    .asString()
                    .contains("more than the expected 1000 bytes");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void abortsDownloadAsSoonAsItExceedsExpectedSize() throws Exception {
        var compressed = new ByteArrayOutputStream();
        try (var compressing = EncodingStreams.open(compressed, AgeRecipients.of(List.of()))) {
            compressing.write(new byte[5_000_000]);
        }
        var written = directory.resolve("written");
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            // The host removes a rejected download, so a hard link preserves the bytes that reached the disk.
            Files.createLink(written, Files.write(directory.resolve("sent.part"), new byte[0]));
            exchange.sendResponseHeaders(200, compressed.size());
            compressed.writeTo(exchange.getResponseBody());
            exchange.close();
        });
        server.start();
        try {
            execute(new byte[1000], server.getAddress().getPort(), directory.resolve("not-downloaded"));

            assertThat(Files.size(written)).isBetween(1001L, 1512L);
        } finally {
            server.stop(0);
        }
    }
}
