package dev.runbook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A real S3 server on loopback, with an empty bucket named {@code backups}. */
public final class LocalS3 implements AutoCloseable {
    /** The servers that {@code fleet/images/get-s3-server} installs. Only thorough tests may use the last two. */
    public enum Product {
        MINIO,
        RCLONE,
        GARAGE,
        SEAWEEDFS
    }

    /** Garage requires this format of the two keys. */
    private static final String ACCESS_KEY = "GK" + "1234".repeat(6);

    private static final String SECRET_KEY = "5ec2e7ab".repeat(8);
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(2);

    private final Product product;
    private final Path directory;
    private final Path binaries;
    private final int port = LocalPorts.freePort();
    private final Map<String, String> variables = new HashMap<>(environment());
    private final List<String> command;
    private @Nullable Process process;

    private LocalS3(Product product, Path directory) throws IOException {
        this.product = product;
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        var installer = Repository.ROOT.resolve("fleet/images/get-s3-server").toString();
        binaries = Path.of(execute(List.of(installer, product.name().toLowerCase(Locale.ROOT))));
        variables.put("HOME", this.directory.toString());
        command = configure();
    }

    /** Installs the server if necessary, and starts it with its data in the given directory. */
    public static LocalS3 start(Product product, Path directory) throws IOException {
        var server = new LocalS3(product, directory);
        try {
            server.restart();
            server.createBucket();
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** Returns the URL of a store in the bucket {@code backups}. */
    public String url(String prefix) {
        return "s3://backups/" + prefix + "?endpoint=" + endpoint();
    }

    /** Returns the environment variables with a key that may do everything. */
    public Map<String, String> environment() {
        return Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY);
    }

    /** Runs a binary of the product and returns its output. MinIO's {@code mc} knows the server as {@code m}. */
    public String run(String binary, String... arguments) throws IOException {
        var words = new ArrayList<>(List.of(binaries.resolve(binary).toString()));
        words.addAll(List.of(arguments));
        return execute(words);
    }

    /** Creates a key of MinIO that has only permissions such as {@code GetObject}, and returns its variables. */
    public Map<String, String> createKey(String... actions) throws IOException {
        var name = "key-" + Integer.toHexString(List.of(actions).hashCode());
        var policy = Files.writeString(directory.resolve(name + ".json"), """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": [%s], "Resource": ["arn:aws:s3:::*"]}]}
                """.formatted(
                        Stream.of(actions).map("\"s3:%s\""::formatted).collect(joining(", "))));
        run("mc", "admin", "user", "add", "m", name, SECRET_KEY);
        run("mc", "admin", "policy", "create", "m", name, policy.toString());
        run("mc", "admin", "policy", "attach", "m", name, "--user", name);
        return Map.of("AWS_ACCESS_KEY_ID", name, "AWS_SECRET_ACCESS_KEY", SECRET_KEY);
    }

    /** Starts the server again with the same port and data, and waits until it answers. */
    public void restart() throws IOException {
        close();
        process = prepare(command)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(directory.resolve("log").toFile()))
                .start();
        await(() -> product == Product.GARAGE ? run("garage", "status") : request("GET", "/"));
    }

    /** Kills the server. {@link #restart} brings it back. */
    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            process = null;
        }
    }

    private List<String> configure() throws IOException {
        var data = Files.createDirectories(directory.resolve("data"));
        var address = "127.0.0.1:" + port;
        return switch (product) {
            case MINIO -> {
                variables.putAll(Map.of(
                        "MINIO_ROOT_USER",
                        ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD",
                        SECRET_KEY,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off",
                        "MC_UPDATE",
                        "off",
                        "MC_HOST_m",
                        "http://" + ACCESS_KEY + ":" + SECRET_KEY + "@" + address));
                yield List.of(binaries + "/minio", "server", data.toString(), "--address", address);
            }
            case RCLONE -> {
                Files.createDirectories(data.resolve("backups"));
                yield List.of(
                        binaries + "/rclone",
                        "serve",
                        "s3",
                        data.toString(),
                        "--config=/dev/null",
                        "--addr=" + address,
                        "--auth-key=" + ACCESS_KEY + "," + SECRET_KEY);
            }
            case GARAGE -> {
                var file = Files.writeString(directory.resolve("garage.toml"), """
                    metadata_dir = "%1$s/meta"
                    data_dir = "%1$s/blocks"
                    replication_factor = 1
                    rpc_bind_addr = "127.0.0.1:%2$s"
                    rpc_public_addr = "127.0.0.1:%2$s"
                    rpc_secret = "%3$s"
                    [s3_api]
                    s3_region = "us-east-1"
                    api_bind_addr = "%4$s"
                    """.formatted(
                                data, LocalPorts.freePort(), SECRET_KEY, address));
                variables.putAll(Map.of("GARAGE_CONFIG_FILE", file.toString(), "RUST_LOG", "warn"));
                yield List.of(binaries + "/garage", "server");
            }
            case SEAWEEDFS -> {
                var words = new ArrayList<>(List.of(
                        binaries + "/weed",
                        "-logdir=" + directory,
                        "server",
                        "-dir=" + data,
                        "-ip=127.0.0.1",
                        "-master.telemetry=false",
                        "-volume.max=100",
                        "-s3",
                        "-s3.port=" + port,
                        "-s3.port.iceberg=0",
                        "-filer.localSocket=filer.sock",
                        "-s3.localSocket=s3.sock"));
                for (var option : List.of(
                        "master.port",
                        "master.port.grpc",
                        "volume.port",
                        "volume.port.grpc",
                        "filer.port",
                        "filer.port.grpc",
                        "s3.port.grpc")) {
                    words.add("-" + option + "=" + LocalPorts.freePort());
                }
                yield words;
            }
        };
    }

    private void createBucket() throws IOException {
        if (product == Product.GARAGE) {
            var node = run("garage", "node", "id", "-q").replaceFirst("@.*", "");
            run("garage", "layout", "assign", "-z", "a", "-c", "1G", node);
            run("garage", "layout", "apply", "--version", "1");
            run("garage", "bucket", "create", "backups");
            run("garage", "key", "import", "--yes", "-n", "test", ACCESS_KEY, SECRET_KEY);
            run("garage", "bucket", "allow", "--read", "--write", "backups", "--key", "test");
        } else if (product != Product.RCLONE) {
            await(() -> request("PUT", "/backups"));
        }
        await(() -> request("GET", "/backups"));
    }

    /** Sends a signed request with the given further options of curl, and returns the body of the response. */
    public String request(String method, String path, String... options) throws IOException {
        var words = new ArrayList<>(List.of("curl", "-sS", "--fail-with-body", "--noproxy", "*", "-m", "30"));
        words.addAll(List.of("--aws-sigv4", "aws:amz:us-east-1:s3", "-u", ACCESS_KEY + ":" + SECRET_KEY));
        words.addAll(List.of("-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-X", method, endpoint() + path));
        words.addAll(List.of(options));
        return execute(words);
    }

    private interface Attempt {
        String run() throws IOException;
    }

    private void await(Attempt attempt) throws IOException {
        long end = System.nanoTime() + STARTUP_TIMEOUT.toNanos();
        while (true) {
            try {
                attempt.run();
                return;
            } catch (IOException e) {
                if (System.nanoTime() > end || process == null || !process.isAlive()) {
                    throw new IOException(product + " did not start: " + Files.readString(directory.resolve("log")), e);
                }
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            }
        }
    }

    private ProcessBuilder prepare(List<String> words) {
        var builder = new ProcessBuilder(words).directory(directory.toFile());
        builder.environment().putAll(variables);
        return builder;
    }

    private String execute(List<String> words) throws IOException {
        var errors = Files.createTempFile(directory, "stderr", "");
        var child = prepare(words).redirectError(errors.toFile()).start();
        var output = new String(child.getInputStream().readAllBytes(), UTF_8).strip();
        if (child.onExit().join().exitValue() != 0) {
            throw new IOException(words + " failed: " + output + Files.readString(errors));
        }
        Files.delete(errors);
        return output;
    }
}
