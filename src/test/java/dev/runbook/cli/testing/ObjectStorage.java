package dev.runbook.cli.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A real S3 server in a process of its own: S3Proxy, which the engine's build copies. */
public final class ObjectStorage implements AutoCloseable {
    /** What no log, journal, manifest or argument may show. */
    public static final String SECRET = "planted-secret-access-key";

    private static final Path PROGRAM = Program.home().resolve("engine/core/target/s3server/s3proxy.jar");
    private static final Pattern PORT = Pattern.compile("Started .*\\{[\\d.]+:(\\d+)}");
    private static final Duration START = Duration.ofSeconds(60);

    private final Process process;
    private final String endpoint;

    private ObjectStorage(Process process, String endpoint) {
        this.process = process;
        this.endpoint = endpoint;
    }

    /** Starts it on a free port with an empty bucket {@code backups}. */
    public static ObjectStorage start(Path folder) throws IOException {
        return start(folder, "127.0.0.1");
    }

    /** The same at another address of this machine, such as the one that nodes reach. */
    public static ObjectStorage start(Path folder, String address) throws IOException {
        Files.createDirectories(folder.resolve("data/backups"));
        var configuration = Files.write(
                folder.resolve("configuration"),
                List.of(
                        "s3proxy.endpoint=http://" + address + ":0",
                        "s3proxy.authorization=aws-v4",
                        "s3proxy.identity=tester",
                        "s3proxy.credential=" + SECRET,
                        "jclouds.provider=filesystem-nio2",
                        "jclouds.filesystem.basedir=" + folder.resolve("data")));
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        PROGRAM.toString(),
                        "--properties",
                        configuration.toString())
                .redirectErrorStream(true)
                .start();
        var limit = Thread.ofVirtual().start(() -> endAfter(process, START));
        var lines = process.inputReader();
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
            var port = PORT.matcher(line);
            if (port.find()) {
                limit.interrupt();
                // A virtual thread would keep its carrier for as long as the server runs.
                Thread.ofPlatform().daemon().start(() -> lines.lines().forEach(_ -> {}));
                return new ObjectStorage(process, "http://" + address + ":" + port.group(1));
            }
        }
        throw new IOException(PROGRAM + " did not start within " + START.toSeconds() + " s; is it there?");
    }

    private static void endAfter(Process process, Duration limit) {
        try {
            if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException started) {
            Thread.currentThread().interrupt();
        }
    }

    public String url(String folder) {
        return "s3://backups/" + folder + "?endpoint=" + endpoint;
    }

    /** Credentials as a shell gives them to the program. */
    public Map<String, String> environment() {
        return Map.of("AWS_ACCESS_KEY_ID", "tester", "AWS_SECRET_ACCESS_KEY", SECRET);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().orTimeout(10, TimeUnit.SECONDS).join();
    }
}
