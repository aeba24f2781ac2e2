package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.SecretScan;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Passes a canary secret to commands, files and HTTP requests on real hosts, over SSH and sudo. The canary must not
 * appear in any output or process list, in the logs of systemd and sudo, or in any file except the intended one.
 */
@Tag("thorough")
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the tests
class SecretCanaryExternalTest {
    private static final String KEY = "/etc/agent.key";
    private static final String RUNBOOK = """
        name: Use a secret everywhere
        hosts: etcd
        inputs:
          token: {type: secret}
          url: {type: string}
          checkpoint: {type: bool, default: false}
        environment: {TOKEN: "{{ inputs.token }}"}
        steps:
          - copy: {dest: /etc/agent.key, content: "first: {{ inputs.token }}", mode: "0600"}
          - copy: {dest: /etc/agent.key, content: "second: {{ inputs.token }}", mode: "0600"}
          - copy: {dest: /root/temporary.key, content: "{{ inputs.token }}", mode: "0600"}
          - file: {path: /root/temporary.key, state: absent}
          - checkpoint:
            when: inputs.checkpoint
          - name: Print the secret and list the processes
            command:
              argv: [sh, -c, 'echo "out $TOKEN"; cat /etc/agent.key >&2; ps -eww -o args >/root/processes; sleep 0.5']
              undo: [sh, -c, 'echo "undo $TOKEN"; sleep 0.5']
          - uri:
              url: '{{ inputs.url }}'
              headers: {Authorization: "Bearer {{ inputs.token }}"}
          - command: {argv: [sh, -c, 'echo "saw $TOKEN, $(cat /etc/agent.key)"'], read_only: true}
        """;
    private static final String MASKED_OUTPUT = "saw ********, second: ********";

    private final List<String> receivedHeaders = new CopyOnWriteArrayList<>();
    private final AtomicBoolean killsController = new AtomicBoolean();

    private TestCluster fleet;
    private HttpServer server;
    private Path directory;
    private String secretsFile;
    private String canary;
    private SecretScan scan;

    @BeforeAll
    void startClusterAndServer() throws IOException {
        fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3);
        try (var socket = new DatagramSocket()) {
            // Connecting a UDP socket sends no packets, but selects the controller's address on the hosts' network.
            socket.connect(InetAddress.getByName(fleet.nodes().getFirst().address()), 22);
            server = HttpServer.create(new InetSocketAddress(socket.getLocalAddress(), 0), 0);
        }
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterAll
    void removeClusterAndServer() {
        fleet.close();
        server.stop(0);
    }

    @BeforeEach
    void prepare(@TempDir Path scanned, @TempDir Path privateDirectory) throws IOException {
        directory = scanned;
        canary = "canary-" + UUID.randomUUID();
        scan = new SecretScan(List.of(canary));
        receivedHeaders.clear();
        secretsFile = "@" + Files.writeString(privateDirectory.resolve("secrets.yml"), "token: " + canary);
        Files.writeString(directory.resolve("runbook.yml"), RUNBOOK);
        for (var node : fleet.nodes()) {
            runOn(node, "echo 'Defaults logfile=/var/log/sudo.log' >/etc/sudoers.d/log; echo original >" + KEY);
            runOn(node, "rm -f /root/processes /var/log/sudo.log; touch /root/test-started");
        }
    }

    @AfterEach
    void findNoCanaryInControllerFilesOrProcessLists() throws IOException {
        scan.close();
        scan.scan(directory);
        assertThat(scan.leakLocations()).isEmpty();
    }

    @Test
    void doesNotLeakSecretWhenSavedPlanIsAppliedAndRunIsRepeated() {
        var plan = directory.resolve("plan.json").toString();
        runRunbook("plan", LoginAccount.SRE, "/ok", "-o", plan).expect(ExitCode.DONE);

        var first = run("first", LoginAccount.SRE, "apply", plan, "--yes", "--details");
        runRunbook("apply", LoginAccount.OPS, "/ok", "--yes", "--json").expect(ExitCode.DONE);

        assertThat(first.expect(ExitCode.DONE).stdout()).contains(MASKED_OUTPUT);
        assertThat(receivedHeaders).hasSize(6).containsOnly("Bearer " + canary);
        assertFilesWithCanaryOnHosts(KEY);
    }

    @Test
    void doesNotLeakSecretWhenRunFailsAndRollsBack() {
        var result = runRunbook("apply", LoginAccount.OPS, "/fail", "--yes").expect(ExitCode.ROLLED_BACK);

        assertThat(result.stdout()).contains("HTTP status 500", "Bearer ********");
        assertFilesWithCanaryOnHosts(listRetainedFiles(result));
    }

    @Test
    void doesNotLeakSecretWhenAnotherControllerResumesKilledRun() {
        killsController.set(true);
        var killed = runRunbook("apply", LoginAccount.SRE, "/ok", "--yes");
        assertThat(killed.exitCode()).as("exit code of%n%s", killed).isEqualTo(128 + 9);

        takeOver("resume", killed).expect(ExitCode.DONE);

        assertThat(new CliRunner(directory.resolve("second"))
                        .run("runs", "show", killed.runId())
                        .stdout())
                .contains(MASKED_OUTPUT);
        assertFilesWithCanaryOnHosts(KEY);
    }

    @Test
    void doesNotLeakSecretWhenAnotherControllerRollsBackKilledRun() {
        killsController.set(true);
        var killed = runRunbook("apply", LoginAccount.OPS, "/ok", "--yes");
        assertThat(killed.exitCode()).as("exit code of%n%s", killed).isEqualTo(128 + 9);

        takeOver("rollback", killed).expect(ExitCode.DONE);

        assertFilesWithCanaryOnHosts(listRetainedFiles(killed));
    }

    @Test
    void doesNotLeakSecretWhenRunIsRolledBackToCheckpoint() {
        var paused = runRunbook("apply", LoginAccount.SRE, "/fail", "--yes", "-e", "checkpoint=true")
                .expect(ExitCode.INTERRUPTED);
        assertFilesWithCanaryOnHosts(KEY);

        assertThat(takeOver("rollback", paused).expect(ExitCode.DONE).stdout())
                .contains("Partly applied.", "checkpoint at step 5");

        assertFilesWithCanaryOnHosts(KEY);
    }

    /** Returns the files of the runbook that a rollback retains, because a command has run. */
    private static String[] listRetainedFiles(CliResult run) {
        var prefix = "/var/lib/runbook/runs/" + run.runId() + "/retained/step-";
        return new String[] {prefix + 1 + KEY, prefix + 2 + KEY, prefix + "3/root/temporary.key"};
    }

    /** Echoes the secret header, so that the response contains the secret too. */
    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            var header = exchange.getRequestHeaders().getFirst("Authorization");
            receivedHeaders.add(header);
            if (killsController.getAndSet(false)) {
                ProcessHandle.of(Long.parseLong(
                                Files.readString(directory.resolve("pid")).strip()))
                        .orElseThrow()
                        .destroyForcibly();
            }
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/ok") ? 200 : 500, 0);
            exchange.getResponseBody().write(header.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Searches the system journal, the environment of every process, and every file that changed during the test. */
    private void assertFilesWithCanaryOnHosts(String... expected) {
        // The brackets in the pattern keep the literal canary secret out of grep's command line.
        var pattern = "[c]" + canary.substring(1);
        for (var node : fleet.nodes()) {
            assertThat(runOn(node, "cat /root/processes")).contains("sudo", "sleep 0.5");
            assertThat(runOn(node, "cat /var/log/sudo.log")).contains("COMMAND=");
            assertThat(runOn(node, "journalctl --all --output=verbose"))
                    .contains("COMMAND=")
                    .doesNotContain(canary);
            var found = runOn(
                    node,
                    "{ find / /run /tmp /dev/shm -xdev -type f -cnewer /root/test-started; ls /proc/[0-9]*/environ; }"
                            + " | xargs -d '\\n' grep -ls '" + pattern + "' | sort -u");
            assertThat(found.lines()).as("files on %s", node.name()).containsExactly(expected);
        }
    }

    private static String runOn(TestClusterNode node, String script) {
        return node.exec(Duration.ofMinutes(2), script).requireSuccess("'" + script + "' on " + node.name());
    }

    private CliResult takeOver(String command, CliResult earlier) {
        var host = fleet.nodes().getLast().name();
        return run("second", LoginAccount.SRE, command, earlier.runId(), "--from-node", host, "--yes");
    }

    /** Plans or applies the runbook, and writes every kind of report. */
    private CliResult runRunbook(String command, LoginAccount login, String path, String... options) {
        var address = server.getAddress();
        var url = "http://" + address.getAddress().getHostAddress() + ":" + address.getPort() + path;
        var arguments = new ArrayList<>(List.of(command, "runbook.yml", "-e", "url=" + url, "--details"));
        arguments.addAll(List.of("--junit", "junit.xml", "--summary", "summary.md", "--html", "pages"));
        arguments.addAll(List.of(options));
        return run("first", login, arguments.toArray(String[]::new));
    }

    /** Runs the CLI with its state and its temporary files in the scanned directory. */
    private CliResult run(String machine, LoginAccount login, String... command) {
        var arguments = new ArrayList<>(List.of(command));
        arguments.addAll(ControlPlane.external(fleet).connectionArguments(login));
        arguments.addAll(List.of("-e", secretsFile));
        var script = "cd \"$0\" && echo $$ >pid && TMPDIR=$0 JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=$0 exec \"$@\"";
        var result = new CliRunner(directory.resolve(machine))
                .runUnder(List.of("sh", "-c", script, directory.toString()), arguments);
        scan.scan("the output of " + arguments, result.toString());
        return result;
    }
}
