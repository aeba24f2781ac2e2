package dev.runbook.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code get-kubernetes} against a loopback server that mimics the official Kubernetes download site. */
@SuppressWarnings("NullAway.Init") // set before every test
class GetKubernetesTest {
    private static final List<String> BINARIES =
            List.of("kubeadm", "kubelet", "kubectl", "kube-apiserver", "kube-controller-manager", "kube-scheduler");
    private static final List<String> TOOLS = List.of(
            "chmod",
            "curl",
            "cut",
            "dirname",
            "flock",
            "grep",
            "head",
            "mkdir",
            "mv",
            "rm",
            "sha256sum",
            "tail",
            "uname");

    private final Map<String, String> files = new ConcurrentHashMap<>();

    @TempDir
    private Path directory;

    private HttpServer server;
    private Path path;
    private Path installed;

    @BeforeEach
    void startServer() throws IOException, GeneralSecurityException {
        for (String binary : BINARIES) {
            files.put(binary, binary);
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(binary.getBytes(StandardCharsets.UTF_8));
            files.put(binary + ".sha256", HexFormat.of().formatHex(digest));
        }
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                String name = exchange.getRequestURI()
                        .getPath()
                        .replaceFirst("^/release/v1\\.33\\.4/bin/linux/(amd64|arm64)/", "");
                exchange.sendResponseHeaders(files.containsKey(name) ? 200 : 404, 0);
                exchange.getResponseBody().write(files.getOrDefault(name, "").getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        installed = directory.resolve("cache/kubernetes-1.33.4/bin");
        // Use a separate PATH to hide any locally installed micromamba.
        path = Files.createDirectory(directory.resolve("path"));
        for (String tool : TOOLS) {
            writeScript(tool, "exec /usr/bin/" + tool + " \"$@\"");
        }
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void downloadsEveryBinaryOnce() throws IOException, InterruptedException {
        assertThat(run().requireSuccess("download")).isEqualTo(installed + "\n");
        BINARIES.forEach(
                binary -> assertThat(installed.resolve(binary)).isExecutable().hasContent(binary));

        files.clear();
        assertThat(run()).isEqualTo(new ExecResult(0, installed + "\n", ""));
    }

    @Test
    void installsNoBinariesWhenChecksumIsWrong() throws IOException, InterruptedException {
        files.put("kube-scheduler", "damaged");

        ExecResult result = run();

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.stderr()).endsWith("/kube-scheduler does not match its SHA-256 checksum\n");
        assertThat(directory.resolve("cache")).isDirectoryNotContaining(Files::isDirectory);
    }

    @Test
    void fallsBackToDownloadWhenMicromambaFails() throws IOException, InterruptedException {
        installFailingMicromamba();

        assertThat(run().requireSuccess("download")).isEqualTo(installed + "\n");
    }

    @Test
    void reportsBothErrorsWhenMicromambaAndDownloadFail() throws IOException, InterruptedException {
        installFailingMicromamba();
        files.clear();

        ExecResult result = run();

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.stdout()).isEmpty();
        assertThat(result.stderr().lines().toList().getLast())
                .startsWith(
                        "Kubernetes 1.33.4 is not available: micromamba failed (no such package), and cannot download"
                                + " http://")
                .contains("404");
    }

    private void installFailingMicromamba() throws IOException {
        writeScript("micromamba", "echo no such package >&2; exit 1");
    }

    private void writeScript(String name, String line) throws IOException {
        Path script = Files.writeString(path.resolve(name), "#!/bin/sh\n" + line + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    private ExecResult run() throws IOException, InterruptedException {
        Path stdout = directory.resolve("stdout");
        Path stderr = directory.resolve("stderr");
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "images/get-kubernetes", "1.33.4")
                .redirectOutput(stdout.toFile())
                .redirectError(stderr.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", path.toString());
        builder.environment().put("RUNBOOK_CACHE", directory.resolve("cache").toString());
        builder.environment()
                .put(
                        "KUBERNETES_DOWNLOADS",
                        "http://localhost:%d/release"
                                .formatted(server.getAddress().getPort()));
        int status = builder.start().waitFor();
        return new ExecResult(status, Files.readString(stdout), Files.readString(stderr));
    }
}
