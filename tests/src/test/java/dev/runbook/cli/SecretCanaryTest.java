package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SecretScan;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Passes a canary secret to commands, files and HTTP requests on a real local shell. After each test, the
 * canary must not have appeared in any output, in any file of the controller or the host, or in the process list.
 */
@Tag("slow")
@Order(2) // a long class
class SecretCanaryTest {
    private static final String RUNBOOK = """
        name: Use a secret everywhere
        hosts: all
        inputs:
          token: {type: secret}
          dir: {type: string}
          url: {type: string}
          then: {type: string, default: "true"}
          checkpoint: {type: bool, default: false}
        steps:
          - copy: {dest: "{{ inputs.dir }}/target/key", content: "first: {{ inputs.token }}", mode: "0600"}
          - copy: {dest: "{{ inputs.dir }}/target/key", content: "second: {{ inputs.token }}", mode: "0600"}
          - file: {path: "{{ inputs.dir }}/temporary", state: directory}
          - copy: {dest: "{{ inputs.dir }}/temporary/key", content: "{{ inputs.token }}", mode: "0600"}
          - file: {path: "{{ inputs.dir }}/temporary", state: absent}
          - checkpoint:
            when: inputs.checkpoint
          - name: Print the secret and list the processes
            command:
              argv: [sh, -c, 'echo "out $TOKEN"; echo "err $TOKEN" >&2; cat /proc/[0-9]*/cmdline >processes; sleep 0.2']
              undo: [sh, -c, 'echo "undo $TOKEN"; printf %s "$TOKEN" | wc -c >undone']
              chdir: '{{ inputs.dir }}'
            environment: {TOKEN: "{{ inputs.token }}"}
          - name: Succeed, fail or kill the controller
            command:
              argv: [sh, -c, 'cat target/key; {{ inputs.then }}']
              read_only: true
              chdir: '{{ inputs.dir }}'
          - command: {argv: [sh, -c, 'echo "last saw $TOKEN"'], read_only: true}
            environment: {TOKEN: "{{ inputs.token }}"}
          - uri:
              url: '{{ inputs.url }}/step'
              method: POST
              headers: {Authorization: "Bearer {{ inputs.token }}"}
              body: '{{ inputs.token }}'
        finally:
          - name: Notify
            uri:
              url: '{{ inputs.url }}/{{ run.outcome }}'
              headers: {Authorization: "Bearer {{ inputs.token }}"}
        """;
    private static final String KILL_CONTROLLER_ONCE = "then=test -e killed || { touch killed; kill -9 $(cat pid); }";

    /** A marker inside the secret that quoting and escaping do not change, so that any leak can be detected. */
    private final String canary = "canary-" + UUID.randomUUID();

    private final String secret = "a/b.*[$x]&\\\"'" + canary;
    private final SecretScan scan = new SecretScan(List.of(canary));
    private final List<String> requests = new CopyOnWriteArrayList<>();

    /** The files that the runbook is meant to write, and the versions of them that a rollback has retained. */
    private final List<Path> filesWithSecret = new ArrayList<>();

    @TempDir
    private Path directory;

    @TempDir
    private Path privateDirectory;

    private HttpServer server;
    private String secretsFile;

    @BeforeEach
    void prepare() throws IOException {
        Files.writeString(directory.resolve("runbook.yml"), RUNBOOK);
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {local: {ansible_connection: local}}}");
        Files.createDirectories(directory.resolve("host"));
        Files.writeString(Files.createDirectories(directory.resolve("target")).resolve("key"), "original");
        secretsFile = writeSecrets("secrets.yml", "token: '" + secret.replace("'", "''") + "'");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var body = exchange.getRequestBody().readAllBytes();
            requests.add((exchange.getRequestURI() + " "
                            + exchange.getRequestHeaders().getFirst("Authorization") + " "
                            + new String(body, StandardCharsets.UTF_8))
                    .replace(secret, "SECRET")
                    .strip());
            exchange.sendResponseHeaders(200, 0);
            try (var response = exchange.getResponseBody()) {
                response.write(body);
            }
        });
        server.start();
    }

    @AfterEach
    void findNoCanary() throws IOException {
        server.stop(0);
        scan.close();
        scan.scan(directory);
        filesWithSecret.add(directory.resolve("target/key"));
        assertThat(scan.leakLocations())
                .isSubsetOf(filesWithSecret.stream().map(Path::toString).toList());
    }

    @Test
    void masksSecretInOutputOfSuccessfulRun() throws IOException {
        var result = apply("--details").expect(ExitCode.DONE);

        assertThat(result.stdout()).contains("| out ********", "err ********");
        assertThat(directory.resolve("processes"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("sleep 0.2");
        assertSucceeded();
        assertThat(runOffline("state", "runs", "show", result.runId()).stdout()).contains("| second: ********");
        runOffline("state", "runs", "show", result.runId(), "--html", path("run.html"))
                .expect(ExitCode.DONE);
    }

    @Test
    void masksSecretInRegisteredResult() throws IOException {
        Files.writeString(
                directory.resolve("runbook.yml"),
                RUNBOOK.replace("name: Print the secret and list the processes", "register: printed")
                        .replace("finally:", "  - debug: '{{ printed.stdout }}, {{ printed.stderr }}'\nfinally:"));

        assertThat(apply().expect(ExitCode.DONE).stdout()).contains("out ********, err ********");
        assertSucceeded();
    }

    @Test
    void masksSecretInOutputOfFailedRunThatRollsBack() throws IOException {
        var result = apply("-e", "then=exit 3").expect(ExitCode.ROLLED_BACK);

        assertThat(result.stdout()).contains("second: ********");
        assertThat(directory.resolve("junit.xml")).content().contains("second: ********");
        assertRolledBack(result.runId());
    }

    @Test
    void leavesNoCopyOfSecretWhenRunPausesAtCheckpoint() throws IOException {
        Files.writeString(directory.resolve("target/key"), "second: " + secret);

        apply("-e", "then=exit 3", "-e", "checkpoint=true").expect(ExitCode.INTERRUPTED);

        assertThat(directory.resolve("target/key")).hasContent("second: " + secret);
    }

    @Test
    void resumesRunOnlyIfSameSecretIsProvided() throws IOException {
        var id = applyAndKill();

        assertThat(run("state", "resume", id, "--yes")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("needs secret input token");
        assertThat(run("state", "resume", id, "--yes", "-e", writeSecrets("other.yml", "token: other"))
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("secret input token differs");
        run("state", "resume", id, "--yes", "-e", secretsFile).expect(ExitCode.DONE);
        assertSucceeded();
    }

    @Test
    void rollsBackKilledRunThatUsesSecretInput() throws IOException {
        var id = applyAndKill();

        assertThat(run("state", "rollback", id, "--yes")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("needs secret input token");
        run("state", "rollback", id, "--yes", "--json", "-e", secretsFile).expect(ExitCode.DONE);
        assertRolledBack(id);
    }

    @Test
    void takesOverRunThatUsesSecret() throws IOException {
        var id = applyAndKill();

        var result = run(
                        "other-state",
                        "resume",
                        id,
                        "--from-node",
                        "local",
                        "--trust-plan",
                        new HostPlanFile(Files.readString(directory.resolve("host/runs/" + id + "/plan")))
                                .computeSha256("local"),
                        "-i",
                        path("inventory.yml"),
                        "--yes",
                        "-e",
                        secretsFile)
                .expect(ExitCode.DONE);

        assertThat(runOffline("other-state", "runs", "show", id).stdout()).contains("last saw ********");
        assertThat(directory.resolve("target/key")).hasContent("second: " + secret);
        assertThat(requests).containsExactly("/step Bearer SECRET SECRET");
        assertThat(result.toString()).contains("finally: Notify: omitted");
    }

    @Test
    void appliesSavedPlanThatStoresSecretNameButNotValue() throws IOException {
        var plan = path("plan.json");
        var planned = runRunbook("plan", "--details", "-o", plan).expect(ExitCode.DONE);

        assertThat(planned.stdout()).contains("which contains these secrets: token", "Finally, on the controller:");
        assertThat(run("state", "apply", plan, "--yes")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("needs secret input token");
        run("state", "apply", plan, "--yes", "--json", "-e", secretsFile).expect(ExitCode.DONE);
        assertSucceeded();
    }

    @Test
    void omitsContentOfSecretsFileFromErrorMessages() throws IOException {
        secretsFile = writeSecrets("misspelled.yml", "tokn: " + canary);

        assertThat(apply().expect(ExitCode.BAD_INPUT).stderr()).contains("no input named \"tokn\"");
        runOffline("state", "validate", path("runbook.yml"), "-e", secretsFile, "--sarif", path("validate.sarif"))
                .expect(ExitCode.BAD_INPUT);
        assertThat(directory.resolve("validate.sarif")).content().contains("tokn");
    }

    private void assertSucceeded() {
        assertThat(directory.resolve("target/key")).hasContent("second: " + secret);
        assertThat(requests).containsExactly("/step Bearer SECRET SECRET", "/succeeded Bearer SECRET");
    }

    private void assertRolledBack(String run) {
        var retained = directory.resolve("host/runs/" + run + "/retained");
        filesWithSecret.add(retained.resolve("step-1" + directory + "/target/key"));
        filesWithSecret.add(retained.resolve("step-2" + directory + "/target/key"));
        filesWithSecret.add(retained.resolve("step-4" + directory + "/temporary/key"));
        assertThat(filesWithSecret).allMatch(Files::exists);
        assertThat(directory.resolve("target/key")).hasContent("original");
        assertThat(directory.resolve("undone")).hasContent(Integer.toString(secret.length()));
        assertThat(requests).containsExactly("/rolled-back Bearer SECRET");
    }

    private String applyAndKill() {
        var killed = apply("-e", KILL_CONTROLLER_ONCE);
        assertThat(killed.exitCode()).as("exit code of%n%s", killed).isEqualTo(128 + 9);
        return killed.runId();
    }

    private CliResult apply(String... options) {
        return runRunbook(
                "apply", Stream.concat(Stream.of("--yes"), Stream.of(options)).toArray(String[]::new));
    }

    /** Plans or applies the runbook, and writes every kind of report. */
    private CliResult runRunbook(String command, String... options) {
        var url = "http://127.0.0.1:" + server.getAddress().getPort();
        var arguments = new ArrayList<>(List.of(
                command,
                path("runbook.yml"),
                "-i",
                path("inventory.yml"),
                "-e",
                secretsFile,
                "-e",
                "dir=" + directory,
                "-e",
                "url=" + url));
        arguments.addAll(
                List.of("--junit", path("junit.xml"), "--summary", path("summary.md"), "--html", path("pages")));
        arguments.addAll(List.of(options));
        return run("state", arguments.toArray(String[]::new));
    }

    /** Runs the CLI in a mount namespace in which the host keeps its lock and journal in the test's directory. */
    private CliResult run(String state, String... arguments) {
        var script =
                "mkdir -p /var/lib/runbook && mount --bind \"$0/host\" /var/lib/runbook && echo $$ >\"$0/pid\" && exec"
                        + " \"$@\"";
        var result = new CliRunner(directory.resolve(state))
                .runUnder(List.of("unshare", "--mount", "sh", "-c", script, directory.toString()), List.of(arguments));
        scan.scan("the output of " + List.of(arguments), result.toString());
        return result;
    }

    /** Runs a command that connects to no host, and therefore has neither child processes nor a diagnostic log. */
    private CliResult runOffline(String state, String... arguments) {
        var result = new CliRunner(directory.resolve(state)).run(arguments);
        scan.scan("the output of " + List.of(arguments), result.toString());
        return result;
    }

    private String writeSecrets(String name, String content) throws IOException {
        return "@" + Files.writeString(privateDirectory.resolve(name), content);
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }
}
