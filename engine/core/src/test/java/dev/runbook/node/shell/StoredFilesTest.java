package dev.runbook.node.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.model.ActionResult;
import dev.runbook.model.Attributes;
import dev.runbook.model.Connection.Become;
import dev.runbook.model.Secret;
import dev.runbook.model.StoredFile;
import dev.runbook.model.action.BackupAction;
import dev.runbook.model.action.TransferAction.SendFile;
import dev.runbook.node.BackupWriter;
import dev.runbook.node.Batch;
import dev.runbook.node.Claim;
import dev.runbook.node.Hashes;
import dev.runbook.node.local.LocalTransport;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.seal.Recipients;
import dev.runbook.seal.SealedOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host, here this machine, that fetches a file from a store itself. */
@Timeout(60)
class StoredFilesTest {
    private static final String SIGNATURE = "X-Amz-Signature=planted";

    @TempDir
    private Path folder;

    /** Serves so much of a file, and looks who has its address among his arguments meanwhile. */
    private static HttpServer serve(byte[] packed, int length, List<String> told) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            ProcessHandle.allProcesses()
                    .flatMap(process -> process.info().commandLine().stream())
                    .filter(line -> line.contains(SIGNATURE))
                    .forEach(told::add);
            told.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, packed.length);
            exchange.getResponseBody().write(packed, 0, length);
            exchange.close();
        });
        server.start();
        return server;
    }

    /** What this machine sends is another file, so the action fails where the host did not fetch it. */
    private ActionResult perform(byte[] bytes, int port, Path source) throws Exception {
        var address = new BackupWriter.Address(
                new Secret("http://127.0.0.1:" + port + "/a.zst?" + SIGNATURE), Optional.empty());
        try (var node = new ShellNode(
                "a",
                "root",
                new Become.No(),
                LocalTransport::new,
                new ShellSettings(folder + "/state", List.of(), Duration.ofSeconds(20), Duration.ofSeconds(3)),
                NoMembers.INSTANCE,
                new Addresses(address),
                new SharedFiles())) {
            node.claim(new Claim("r1", 1, "me@here", Instant.EPOCH));
            var send = new SendFile(
                    source,
                    folder + "/sent",
                    bytes.length,
                    Hashes.sha256(bytes),
                    new Attributes("0600", 0, 0),
                    Optional.of(new StoredFile("s3://bucket/prod", "a.zst", Optional.of(Files.exists(source)))),
                    Optional.empty());
            return node.perform(new Batch("r1", 1, 1, List.of(send)), (_, _) -> {})
                    .results()
                    .getFirst();
        }
    }

    @Test
    void itComesFromTheStoreOrElseFromHere() throws Exception {
        var bytes = new byte[3_000_001];
        new Random(4).nextBytes(bytes);
        var packed = new ByteArrayOutputStream();
        try (var sealing = SealedOutput.to(packed, Recipients.of(List.of()))) {
            sealing.write(bytes);
        }
        var source = Files.write(folder.resolve("source"), new byte[bytes.length]);
        var told = new ArrayList<String>();

        var whole = serve(packed.toByteArray(), packed.size(), told);
        assertThat(perform(bytes, whole.getAddress().getPort(), source)).isInstanceOf(ActionResult.Done.class);
        whole.stop(0);
        assertThat(folder.resolve("sent")).hasBinaryContent(bytes);
        assertThat(told).containsExactly("/a.zst?" + SIGNATURE);

        Files.delete(folder.resolve("sent"));
        Files.write(source, bytes);
        var half = serve(packed.toByteArray(), packed.size() / 2, told);
        assertThat(perform(bytes, half.getAddress().getPort(), source)).isInstanceOf(ActionResult.Done.class);
        half.stop(0);
        assertThat(folder.resolve("sent")).hasBinaryContent(bytes);

        Files.delete(folder.resolve("sent"));
        assertThat(perform(bytes, 1, source)).isInstanceOf(ActionResult.Done.class);

        Files.delete(folder.resolve("sent"));
        Files.delete(source);
        assertThat(perform(bytes, 1, source))
                .isInstanceOf(ActionResult.Failed.class)
                .asString()
                .contains("it does not come from s3://bucket/prod/a.zst", "apply without --no-download");
    }

    @Test
    void stopsDownloadThatExpandsBeyondTheExpectedSize() throws Exception {
        var packed = new ByteArrayOutputStream();
        try (var compressing = SealedOutput.to(packed, Recipients.of(List.of()))) {
            compressing.write(new byte[5_000_000]);
        }
        var server = serve(packed.toByteArray(), packed.size(), new ArrayList<>());
        try {
            var result = perform(new byte[1000], server.getAddress().getPort(), folder.resolve("not-downloaded"));

            try (var files = Files.list(folder)) {
                assertThat(files.filter(Files::isRegularFile))
                        .allMatch(file -> file.toFile().length() <= 1000);
            }
            assertThat(result)
                    .isInstanceOf(ActionResult.Failed.class)
                    .asString()
                    .contains("more than the expected 1000 bytes");
        } finally {
            server.stop(0);
        }
    }

    private record Addresses(Address one) implements BackupWriter {
        @Override
        public Optional<Address> addressOf(StoredFile file) {
            return Optional.of(one);
        }

        @Override
        public String write(BackupAction.BackUpSnapshot action, Source source) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String write(BackupAction.BackUpFiles action, FileSource source) {
            throw new UnsupportedOperationException();
        }
    }
}
