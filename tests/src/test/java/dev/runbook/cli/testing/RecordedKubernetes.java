package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.testing.ApiRecording.Exchange;
import dev.runbook.cli.testing.ApiRecording.Request;
import dev.runbook.cli.testing.ApiRecording.Step;
import dev.runbook.engine.transport.shell.TunnelledHttpClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.NullNode;

/**
 * Replays what a {@link LocalKubernetes} has answered to the scripts of a test and to the code under test. A test class
 * registers an instance in a static field, and has the tag {@code api-server}. Its recordings are in
 * {@code src/test/resources/api-server/CLASS.tar.zst}.
 *
 * <ul>
 *   <li>{@code -Dgolden.update=true} runs the tests on a real cluster, and replaces the recordings of the whole class.
 *   <li>{@code -Dapi-server.check=true} runs the tests on a real cluster, which must get the recorded changes.
 *   <li>A property that selects other inputs runs the tests on a real cluster, and ignores the recordings.
 * </ul>
 *
 * <p>A script must contain all of its input, and no temporary path or other property of the machine.
 */
@SuppressWarnings("NullAway.Init") // set by the callbacks
public final class RecordedKubernetes
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final JsonMapper JSON = JsonMapper.shared();

    private enum Mode {
        REPLAY,
        RECORD,
        CHECK,
        IGNORE_RECORDINGS
    }

    private final Mode mode;
    private final Optional<String> encryption;
    private Path directory;
    private Path archive;
    private String hint;
    private HttpServer server;
    private LocalKubernetes cluster;
    private HttpClient client;
    private String test;
    private int savedFiles;
    private volatile ApiReplay replay;
    private ApiRecording observed;

    /**
     * Creates the cluster of a test class.
     *
     * @param inputProperties the system properties that select other inputs than the recorded ones
     * @param encryption the EncryptionConfiguration of the API server
     */
    public RecordedKubernetes(List<String> inputProperties, Optional<String> encryption) {
        this.encryption = encryption;
        if (inputProperties.stream().anyMatch(name -> System.getProperty(name) != null)) {
            mode = Mode.IGNORE_RECORDINGS;
        } else if (Boolean.getBoolean("golden.update")) {
            mode = Mode.RECORD;
        } else {
            mode = Boolean.getBoolean("api-server.check") ? Mode.CHECK : Mode.REPLAY;
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        var name = context.getRequiredTestClass().getSimpleName();
        archive = Path.of("src/test/resources/api-server", name + ".tar.zst").toAbsolutePath();
        hint = """
                hint: if the difference is intended, record the class again:
                PATH=$(fleet/images/get-kubernetes):$PATH ./mvnw -pl tests -am package -Dtest=%s -Dgolden.update=true""".formatted(name);
        directory = Files.createTempDirectory("api-server");
        Files.createDirectory(directory.resolve("recordings"));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::serve);
        server.start();
        Files.writeString(kubeconfig(), """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: "http://127.0.0.1:%d"}}]
                users: [{name: test, user: {}}]
                """.formatted(server.getAddress().getPort()));
        if (mode == Mode.REPLAY || mode == Mode.CHECK) {
            runLocally("zstd -dc --long=27 '" + archive + "' | tar -x -C recordings");
        }
        if (mode != Mode.REPLAY) {
            startCluster();
        }
    }

    private void startCluster() throws IOException, GeneralSecurityException {
        cluster = new LocalKubernetes(directory.resolve("cluster"));
        // Without the Lease of the API server, only the tests advance the time in the log, and no host name is
        // recorded.
        var flags = new ArrayList<>(List.of("--feature-gates=APIServerIdentity=false"));
        if (encryption.isPresent()) {
            flags.add("--encryption-provider-config="
                    + Files.writeString(directory.resolve("encryption.yml"), encryption.get()));
        }
        cluster.start(flags.toArray(String[]::new));
        var certificate = Files.readString(directory.resolve("cluster/apiserver.crt"));
        client = HttpClient.newBuilder()
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(TunnelledHttpClient.createSslContext(Optional.of(certificate), Optional.empty()))
                .build();
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        // The ID of a parameterized test ends with the number of its case.
        test = context.getRequiredTestMethod().getName() + context.getUniqueId().replaceAll(".*#(\\d+)]$|.*", "$1");
        savedFiles = 0;
        if (mode == Mode.REPLAY) {
            replay = new ApiReplay(readRecording(), hint);
        } else {
            observed = new ApiRecording(new ArrayList<>());
        }
        runShell("api /version");
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        switch (mode) {
            case REPLAY -> replay.finish();
            case RECORD -> JSON.writerWithDefaultPrettyPrinter().writeValue(locate(".json"), observed);
            case CHECK -> {
                var recording = readRecording();
                assertThat(readVersion(observed)).as(hint).isEqualTo(readVersion(recording));
                assertThat(observed.listChanges()).as(hint).isEqualTo(recording.listChanges());
            }
            case IGNORE_RECORDINGS -> {}
        }
    }

    private static String readVersion(ApiRecording recording) {
        return JSON.readTree(recording.steps().getFirst().output())
                .required("gitVersion")
                .asString();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        server.stop(0);
        if (mode != Mode.REPLAY) {
            cluster.close();
            client.close();
        }
        if (mode == Mode.RECORD) {
            Files.createDirectories(Objects.requireNonNull(archive.getParent()));
            runLocally("tar -c --sparse --sort=name --numeric-owner -C recordings . | zstd -qf -12 --long=27 -o '"
                    + archive + "'");
        }
        MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }

    /** Returns the file with which the code under test connects. */
    public Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    /** See {@link LocalKubernetes#runShell}. */
    public String runShell(String script) throws IOException {
        if (mode == Mode.REPLAY) {
            return replay.runShell(script);
        }
        var output = cluster.runShell(script);
        synchronized (this) {
            observed.steps().add(new Step(script, output));
        }
        return output;
    }

    /** Returns a snapshot, which the next call replaces. */
    public Path saveSnapshot() throws IOException {
        return Files.copy(
                save("etcdctl snapshot save saved"),
                directory.resolve("snapshot.db"),
                StandardCopyOption.REPLACE_EXISTING);
    }

    /** Returns the beginning of the first segment of the write-ahead log. */
    public byte[] readLog(int kibibytes) throws IOException {
        return Files.readAllBytes(
                save("dd if=$(ls default.etcd/member/wal/*-0000000000000000.wal) of=saved bs=4K count=%d conv=sparse"
                        .formatted(kibibytes / 4)));
    }

    /** Runs a script that writes the file {@code saved}, and returns the recording of that file. */
    private Path save(String script) throws IOException {
        runShell(script);
        savedFiles++;
        var file = locate("-" + savedFiles + ".bin");
        return mode == Mode.REPLAY
                ? file
                : Files.move(directory.resolve("cluster/saved"), file, StandardCopyOption.REPLACE_EXISTING);
    }

    private void serve(HttpExchange call) throws IOException {
        try (call) {
            var body = call.getRequestBody().readAllBytes();
            var request = new Request(
                    call.getRequestMethod(),
                    call.getRequestURI().toString(),
                    call.getRequestHeaders().getOrDefault("Content-Type", List.of()),
                    body.length == 0 ? NullNode.getInstance() : JSON.readTree(body));
            var exchange = mode == Mode.REPLAY ? replay.answer(request) : forward(request, body, call);
            var answer = exchange.body().getBytes(StandardCharsets.UTF_8);
            call.getResponseHeaders().put("Warning", exchange.warnings());
            call.sendResponseHeaders(exchange.status(), answer.length);
            call.getResponseBody().write(answer);
        }
    }

    private synchronized Exchange forward(Request request, byte[] body, HttpExchange call) throws IOException {
        var token = Files.readString(directory.resolve("cluster/tokens")).split(",", 2)[0];
        var forwarded = HttpRequest.newBuilder(URI.create(cluster.url() + request.uri()))
                .method(request.method(), HttpRequest.BodyPublishers.ofByteArray(body))
                .header("Authorization", "Bearer " + token);
        for (var name : List.of("Accept", "Content-Type", "User-Agent")) {
            call.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> forwarded.header(name, value));
        }
        var response = client.sendAsync(forwarded.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        var exchange =
                new Exchange(request, response.statusCode(), response.headers().allValues("Warning"), response.body());
        observed.steps().getLast().exchanges().add(exchange);
        return exchange;
    }

    private ApiRecording readRecording() {
        assertThat(locate(".json")).as(hint).exists();
        return JSON.readValue(locate(".json"), ApiRecording.class);
    }

    private Path locate(String suffix) {
        return directory.resolve("recordings").resolve(test + suffix);
    }

    private void runLocally(String script) throws IOException {
        new ClusterShell(directory, Map.of()).run(script);
    }
}
