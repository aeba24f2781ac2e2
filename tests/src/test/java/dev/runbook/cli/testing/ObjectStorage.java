package dev.runbook.cli.testing;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A real S3 server (S3Proxy) that runs in a separate process. The engine's build provides the jar. */
public final class ObjectStorage implements AutoCloseable {
    /** The secret access key, which must never appear in a log, journal, manifest or process argument. */
    public static final String SECRET = "planted-secret-access-key";

    private static final Path SERVER_JAR = CliRunner.home().resolve("plugins/etcd/backup/target/s3server/s3proxy.jar");
    private static final Pattern PORT = Pattern.compile("Started .*\\{[\\d.]+:(\\d+)}");
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

    private final Process process;
    private final Path directory;
    private final URI endpoint;
    private final String secret;

    private ObjectStorage(Process process, Path directory, URI endpoint, String secret) {
        this.process = process;
        this.directory = directory;
        this.secret = secret;
        this.endpoint = endpoint;
    }

    /** Starts the server on a free port, with an empty bucket named {@code backups}. */
    public static ObjectStorage start(Path directory) throws IOException {
        return start(directory, "127.0.0.1");
    }

    /** Starts the server on the given local address, such as an address that the hosts can reach. */
    public static ObjectStorage start(Path directory, String address) throws IOException {
        return start(directory, address, 0, SECRET);
    }

    /** Stops this server, and returns one with the same address and objects that accepts only the given secret. */
    public ObjectStorage restartWithSecret(String newSecret) throws IOException {
        close();
        return start(directory, endpoint.getHost(), endpoint.getPort(), newSecret);
    }

    private static ObjectStorage start(Path directory, String address, int wantedPort, String secret)
            throws IOException {
        Files.createDirectories(directory.resolve("data/backups"));
        var configuration = Files.write(
                directory.resolve("configuration"),
                List.of(
                        "s3proxy.endpoint=http://" + address + ":" + wantedPort,
                        "s3proxy.authorization=aws-v4",
                        "s3proxy.identity=tester",
                        "s3proxy.credential=" + secret,
                        "jclouds.provider=filesystem-nio2",
                        "jclouds.filesystem.basedir=" + directory.resolve("data")));
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        SERVER_JAR.toString(),
                        "--properties",
                        configuration.toString())
                .redirectErrorStream(true)
                .start();
        var limit = Thread.ofVirtual().start(() -> killAfterTimeout(process, STARTUP_TIMEOUT));
        var lines = process.inputReader();
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
            var port = PORT.matcher(line);
            if (port.find()) {
                limit.interrupt();
                // Use a platform thread, because a virtual thread would pin its carrier for as long as the server runs.
                Thread.ofPlatform().daemon().start(() -> lines.lines().forEach(_ -> {}));
                return new ObjectStorage(
                        process, directory, URI.create("http://" + address + ":" + port.group(1)), secret);
            }
        }
        throw new IOException(SERVER_JAR + " did not start within " + STARTUP_TIMEOUT.toSeconds() + " s; is it there?");
    }

    private static void killAfterTimeout(Process process, Duration limit) {
        try {
            if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException started) {
            Thread.currentThread().interrupt();
        }
    }

    public String url(String directory) {
        return "s3://backups/" + directory + "?endpoint=" + endpoint;
    }

    /** Returns the environment variables that pass the credentials to the CLI. */
    public Map<String, String> environment() {
        return Map.of("AWS_ACCESS_KEY_ID", "tester", "AWS_SECRET_ACCESS_KEY", secret);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().orTimeout(10, TimeUnit.SECONDS).join();
    }
}
