package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a runbook that creates a silence first, and ends it by its ID after the commit or under {@code finally}. */
class ResultsAfterCommitTest extends LocalShellsTestBase {
    private static final String CREATE =
            "{hosts: localhost, register: silence, uri: {url: 'URL/silences', method: POST}}";
    private static final String END = "uri: {url: 'URL/silence/{{ silence.json.silenceID }}', method: DELETE}";
    private static final String FAIL = "{command: {argv: ['false'], read_only: true}}";

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    ResultsAfterCommitTest() throws IOException {
        isLocalhostStateless = true;
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                var body = "{\"silenceID\": \"silence-4711\"}".getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().add("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    private RunOutcome run(String steps, String finalSteps) throws Exception {
        var text = "steps: [" + steps + "]\n" + (finalSteps.isEmpty() ? "" : "finally: [{" + finalSteps + "}]");
        return apply(text.replace(
                        "URL", "http://127.0.0.1:" + server.getAddress().getPort()))
                .outcome();
    }

    @Test
    void usesResultAfterCommit() throws Exception {
        assertThat(run(CREATE + ", {" + LOG + "}, {commit: {}}, {hosts: localhost, " + END + "}", ""))
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(requests).containsExactly("POST /silences", "DELETE /silence/silence-4711");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void usesResultUnderFinally(boolean fails) throws Exception {
        var outcome = run(CREATE + ", {" + LOG + "}, " + (fails ? FAIL + ", " : "") + "{commit: {}}", END);

        assertThat(outcome).isInstanceOf(fails ? RunOutcome.RolledBackOutcome.class : RunOutcome.SuccessOutcome.class);
        assertThat(requests).containsExactly("POST /silences", "DELETE /silence/silence-4711");
    }

    @Test
    void keepsPrivateResultOutOfMessages() throws Exception {
        var _ = run(
                CREATE.replace("register:", "no_log: true, register:"),
                END + "}, {debug: '{{ silence.json.silenceID }}'");

        assertThat(requests).endsWith("DELETE /silence/silence-4711");
        assertThat(messages)
                .anyMatch(line -> line.startsWith("finally: debug"))
                .noneMatch(line -> line.contains("4711"));
    }

    @Test
    void sendsNothingIfRunFailsBeforeResultExists() throws Exception {
        assertThat(run(FAIL + ", " + CREATE, END)).isInstanceOf(RunOutcome.RolledBackOutcome.class);

        assertThat(requests).isEmpty();
        assertThat(messages)
                .anyMatch(line -> line.startsWith("finally: uri: skipped, because a value that it uses is missing"));
    }

    /** The example runs as shipped, except that a commit or a failure stands in for the restore. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exampleEndsItsSilence(boolean fails) throws IOException {
        var text = Files.readString(CliRunner.shippedRunbook("examples/restore-with-notifications.yml"))
                .replace("hosts: etcd", "hosts: localhost")
                .replace("scale: kubectl", "scale: echo")
                .replaceFirst("- include: restore\n.*\n", "- " + (fails ? FAIL : "commit:") + "\n")
                .replace("- verify:", "- command: {argv: [id], read_only: true}");
        var url = "http://127.0.0.1:" + server.getAddress().getPort();
        var runbook = Files.writeString(directory.resolve("example.yml"), text);
        var inputs = Files.writeString(
                directory.resolve("inputs.yml"),
                "{snapshot: unused.db, webhook: '" + url + "/chat', alertmanager: '" + url + "'}");

        new CliRunner(directory.resolve("example-state"))
                .run("apply", runbook.toString(), "-i", "unused,", "-e", "@" + inputs, "-y")
                .expect(fails ? ExitCode.ROLLED_BACK : ExitCode.DONE);

        assertThat(requests)
                .containsExactly(
                        "POST /chat", "POST /api/v2/silences", "DELETE /api/v2/silence/silence-4711", "POST /chat");
    }
}
