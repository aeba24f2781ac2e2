package dev.runbook.etcd.backup.store.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.shell.TestWaits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A third-party S3 server that runs in a separate process on a free port. With {@code -Ds3.endpoint=URL}, an existing
 * server is used instead. That server must have a bucket named {@code backups} and accept the same credentials.
 */
final class S3Server implements AutoCloseable {
    /** The S3 servers to test. S3Proxy verifies signatures, and S3Mock verifies part order and checksums. */
    enum Implementation {
        S3PROXY("s3proxy.jar", "Started .*\\{127\\.0\\.0\\.1:(\\d+)}"),
        S3MOCK("s3mock.jar", "Tomcat started on ports \\d+ \\(https\\), (\\d+) \\(http\\)");

        private final Path jar;
        private final Pattern port;

        Implementation(String jar, String port) {
            this.jar = Path.of("target", "s3server", jar);
            this.port = Pattern.compile(port);
        }

        private List<String> arguments(Path directory) throws IOException {
            return switch (this) {
                case S3PROXY ->
                    List.of("--properties", writeConfiguration(directory).toString());
                case S3MOCK ->
                    List.of(
                            "--http.port=0",
                            "--server.port=0",
                            "--com.adobe.testing.s3mock.store.initial-buckets=backups",
                            "--com.adobe.testing.s3mock.store.root="
                                    + Files.createDirectories(directory.resolve("mock")));
            };
        }
    }

    private final Optional<Process> process;
    private final String endpoint;

    private S3Server(Optional<Process> process, String endpoint) {
        this.process = process;
        this.endpoint = endpoint;
    }

    static S3Server start(Implementation implementation, Path directory) throws IOException {
        useCredentials();
        var other = Optional.ofNullable(System.getProperty("s3.endpoint"));
        if (other.isPresent()) {
            return new S3Server(Optional.empty(), other.get());
        }
        assertThat(implementation.jar)
                .as("copied by: ./mvnw -pl plugins/etcd/backup -am package -DskipTests")
                .exists();
        var log = directory.resolve("log");
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command = new ArrayList<>(List.of(
                java,
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                implementation.jar.toString()));
        command.addAll(implementation.arguments(directory));
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        // On a busy machine, the server's JVM needs longer than most waits allow.
        TestWaits.waitUntil(
                Duration.ofMinutes(2), () -> findPort(implementation, log).isPresent());
        return new S3Server(
                Optional.of(process),
                "http://127.0.0.1:" + findPort(implementation, log).orElseThrow());
    }

    private static Path writeConfiguration(Path directory) throws IOException {
        Files.createDirectories(directory.resolve("data/backups"));
        return Files.write(
                directory.resolve("configuration"),
                List.of(
                        "s3proxy.endpoint=http://127.0.0.1:0",
                        "s3proxy.authorization=aws-v4",
                        "s3proxy.identity=" + System.getProperty("aws.accessKeyId"),
                        "s3proxy.credential=" + System.getProperty("aws.secretAccessKey"),
                        "jclouds.provider=filesystem-nio2",
                        "jclouds.filesystem.basedir=" + directory.resolve("data")));
    }

    /** Sets the test credentials as system properties, where the AWS SDK finds them. */
    static void useCredentials() {
        System.setProperty("aws.accessKeyId", "tester-1234");
        System.setProperty("aws.secretAccessKey", "correct horse battery staple");
    }

    private static Optional<String> findPort(Implementation implementation, Path log) {
        try {
            var found = implementation.port.matcher(Files.readString(log));
            return found.find() ? Optional.of(found.group(1)) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String url(String directory) {
        return "s3://backups/" + directory + "?endpoint=" + endpoint;
    }

    @Override
    public void close() {
        process.ifPresent(server ->
                server.destroyForcibly().onExit().orTimeout(5, TimeUnit.SECONDS).join());
    }
}
