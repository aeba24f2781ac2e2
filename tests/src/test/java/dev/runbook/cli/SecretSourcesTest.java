package dev.runbook.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.LocalPorts;
import dev.runbook.api.model.CommandText;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClosableTerminal;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.cli.testing.SecretMarkers;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Puts a marker into every source of secrets, runs commands with {@code --debug} against real servers, and searches
 * their output, reports and diagnostic logs. Each marker is {@code zq-} and the name of its source.
 * {@link SecretCanaryTest} searches journals and hosts for secret inputs, and {@code AwsCredentialsTest} has the
 * markers for single sign-on tokens and role credentials.
 */
@Tag("slow")
@Order(1) // a long class
class SecretSourcesTest {
    private static final Path FIXTURES = CliRunner.home().resolve("tests/src/test/resources/secrets");
    private static final String REPORTS =
            " --summary reports/summary.md --html reports/page.html --junit reports/junit.xml";
    private static final String HOST =
            " -i inventory.yml --vault-password-file vault-password --become-password-file become-password";

    @TempDir
    private static Path directory;

    private static final List<AutoCloseable> servers = new ArrayList<>();
    private static final List<String> requests = new CopyOnWriteArrayList<>();

    /** The secrets that are not markers: the value in the SOPS file, that of the S3 server, and the lines of keys. */
    private static final List<String> otherSecrets = new ArrayList<>(List.of("s3cret-login", ObjectStorage.SECRET));

    private static String web = "";
    private static String etcd = "";

    private final Map<String, String> environment = new HashMap<>(Map.of(
            "VALUE", "zq-new-file", "SOPS_AGE_KEY_FILE", "age.key", "RUNBOOK_BECOME_PASSWORD", "zq-become-variable"));

    @BeforeAll
    static void startServers() throws IOException {
        var sops = CliRunner.home().resolve("engine/language/src/test/resources/load/age");
        new ClusterShell(directory, Map.of("SOPS_FIXTURES", sops.toString(), "LC_ALL", "C.UTF-8"))
                .run("sh '" + FIXTURES.resolve("prepare.sh") + "'");
        for (var key : List.of("age.key", "ssh.key", "host.key", "tls.key", "tls.pkcs8")) {
            Files.readAllLines(directory.resolve(key)).stream()
                    .filter(line -> line.matches("\\S{60,}"))
                    .forEach(otherSecrets::add);
        }
        LocalHostInventory.create(directory);
        Files.copy(FIXTURES.resolve("site.yml"), directory.resolve("site.yml"));
        Files.createDirectory(directory.resolve("reports"));

        var http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestURI() + " "
                        + exchange.getRequestHeaders().values());
                var body = exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(body);
            }
        });
        http.start();
        servers.add(() -> http.stop(0));
        web = "127.0.0.1:" + http.getAddress().getPort();
        write("host_vars/a/plain.yml", "{d: %s/host, web: '%s'}".formatted(directory, web));

        etcd = "https://127.0.0.1:" + LocalPorts.freePort();
        startServer(
                "etcd --listen-client-urls %1$s --advertise-client-urls %1$s --listen-peer-urls http://127.0.0.1:%2$d"
                                .formatted(etcd, LocalPorts.freePort())
                        + " --cert-file tls.crt --key-file tls.key --trusted-ca-file tls.crt --client-cert-auth");
        await("etcdctl --endpoints " + etcd + " --cacert tls.crt --cert tls.crt --key tls.key put value zq-etcd-value");
    }

    @AfterAll
    static void stopServers() throws Exception {
        for (var server : servers) {
            server.close();
        }
    }

    @Test
    void hidesPrivateFilesAndHiddenTasksOfPlaybook() throws IOException {
        assertThat(run(ExitCode.DONE, "plan site.yml --json" + HOST + REPORTS).stdout())
                .contains("shown-text");
        var applied = run(ExitCode.DONE, "apply site.yml -y -v" + HOST + REPORTS);

        assertThat(applied.stdout()).contains("shown-text", "shown-message");
        assertThat(applied.stderr()).containsPattern("a: path.write of run .* in \\d+ ms");
        assertThat(directory.resolve("host/new")).hasContent("zq-new-file");
        assertThat(directory.resolve("host/role")).hasContent("zq-role");
        assertThat(directory.resolve("host/result")).hasContent("zq-result");
        assertThat(directory.resolve("host/encrypted"))
                .content(UTF_8)
                .startsWith("zq-vault-value zq-age-value zq-sops-value");
        assertThat(requests.toString()).contains("zq-header", "zq-url-query", "zq-hidden-url", "zq-hidden-download");

        run(ExitCode.DONE, "runs show --json " + applied.runId());
        assertThat(run(ExitCode.DONE, "revert -y -v " + applied.runId() + HOST).stdout())
                .contains("shown-text");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            shell: 'echo zq-out; echo zq-error >&2; exit 7', no_log: true                                 | STUCK       | status 7
            command: zq-program, no_log: true                                                             | ROLLED_BACK | could not be executed
            command: echo zq-try, changed_when: false, register: r, until: not r.stdout, retries: 1, delay: 0, no_log: true    | ROLLED_BACK | `until` condition
            uri: {url: 'http://{{ web }}', method: PUT, body: zq-reply, status_code: 201}, no_log: true   | ROLLED_BACK | HTTP status 200
            copy: {dest: '{{ d }}/closed/x', content: zq-invalid, validate: 'cat %s /missing'}            | ROLLED_BACK | failed validation
            copy: {dest: '{{ d }}/x', content: zq-excerpt, mode: zq-mode}, no_log: true                   | BAD_INPUT   | failing.yml:1
            """)
    void hidesValuesButNotReasonOfFailedTask(String task, ExitCode status, String reason) throws IOException {
        write("failing.yml", "[{hosts: all, gather_facts: false, tasks: [{" + task + "}]}]");

        assertThat(run(status, "apply failing.yml -y -v" + HOST + REPORTS).toString())
                .contains(reason);
    }

    /** Only a terminal can answer a prompt. */
    @Test
    void hidesLookupsAndHiddenAnswerOnTerminal() throws Exception {
        // The encrypted variables of the other tests must not be next to this playbook.
        LocalHostInventory.create(Files.createDirectory(directory.resolve("plain")));
        write("plain/stored-password", "zq-password-file\n");
        write("plain/printed", "zq-pipe-output");
        write("plain/lookups.yml", """
            - hosts: all
              gather_facts: false
              tasks:
                - {pause: {prompt: Key, echo: false}, register: answer}
                - set_fact:
                    first: "{{ answer.user_input }}"
                    second: "{{ lookup('password', 'stored-password') }}"
                    third: "{{ lookup('pipe', 'cat printed; cat printed >&2') }}"
                - copy: {dest: "{{ playbook_dir }}/looked-up", content: "{{ answer.user_input }} {{ second }} {{ third }}", mode: "0600"}
                - debug: {msg: "{{ answer.user_input }}"}
                - debug: {msg: "{{ lookup('password', 'stored-password') }}"}
                - debug: {msg: "{{ lookup('pipe', 'cat printed') }}"}
                - command: echo {{ first }} {{ second }} {{ third }}
                - debug: {msg: "{{ lookup('pipe', 'cat printed; cat printed >&2; exit 7') }}"}
            """);
        var command = "apply DIR/plain/lookups.yml -y -v --debug -i DIR/plain/inventory.yml"
                + REPORTS.replace("reports/", "DIR/reports/");
        var arguments = List.of(command.replace("DIR", directory.toString()).split(" "));

        try (var terminal = new ClosableTerminal(
                new CliRunner(directory.resolve("state")), directory, arguments, "; echo status=$?.")) {
            terminal.awaitText("(hidden) > ");
            terminal.type("zq-answer\n");
            terminal.await("the run ends", () -> terminal.readScreen().matches("(?s).*status=\\d+\\..*"));

            assertThat(terminal.readScreen()).contains("exited with status 7", "status=3.");
            assertNoSecrets(terminal.readScreen(), command);
        }
        assertThat(directory.resolve("plain/looked-up")).hasContent("zq-answer zq-password-file zq-pipe-output");
    }

    @Test
    void hidesSecretInputAndLoopItemOfRunbook() throws IOException {
        write("runbook.yml", """
            hosts: all
            inputs: {value: {type: secret}}
            steps:
              - {lineinfile: {path: '{{ d }}/lines', line: '{{ item }}', create: true, mode: '0600'}, loop: [zq-item]}
              - command: {argv: [sh, -c, 'echo "got $VALUE"; false'], read_only: true}
                environment: {VALUE: '{{ inputs.value }}'}
            """);

        assertThat(run(ExitCode.ROLLED_BACK, "apply runbook.yml -y --json -e @inputs.yml" + HOST + REPORTS)
                        .stdout())
                .contains("got ********");
    }

    @Test
    void logsSshHandshakesWithoutCredentials() throws IOException {
        int port = LocalPorts.freePort();
        startServer(
                "/usr/sbin/sshd -D -f /dev/null -oListenAddress=127.0.0.1:%1$d -h %2$s/host.key -oAuthorizedKeysFile=%2$s/ssh.key.pub -oStrictModes=no -oPidFile=none"
                        .formatted(port, directory));
        await("ssh-keyscan -t ed25519 -p " + port + " 127.0.0.1 >known_hosts");
        write("ssh.yml", """
            all:
              vars: {ansible_host: 127.0.0.1, ansible_port: %d, ansible_user: root, ansible_become_password: zq-become}
              hosts:
                accepted: {ansible_ssh_private_key_file: ssh.key, ansible_ssh_private_key_passphrase: zq-key-passphrase}
                locked: {ansible_ssh_private_key_file: ssh.key, ansible_ssh_private_key_passphrase: zq-wrong-passphrase}
                rejected: {ansible_user: no-such-user, ansible_password: zq-ssh-password}
                closed: {ansible_port: %d} # This host has the password from the SOPS file.
            """.formatted(port, LocalPorts.freePort()));
        write("ping.yml", "{hosts: all, steps: [command: {argv: ['true'], read_only: true}]}");

        assertThat(run(ExitCode.PREFLIGHT, "plan ping.yml -i ssh.yml --known-hosts known_hosts" + REPORTS)
                        .stderr())
                .contains(
                        "accepted: connected in",
                        "Negotiated algorithms",
                        "`password` auth failed",
                        "caused by java.net.ConnectException")
                .doesNotContain("Sending channel request", "Sending SSH_MSG_KEXINIT");
    }

    @Test
    void logsEtcdAndS3RequestsWithoutCredentials() throws IOException {
        try (var storage = ObjectStorage.start(directory.resolve("s3"))) {
            environment.putAll(storage.environment());
            var create = "backups create " + storage.url("prod")
                    + " --allow-unencrypted --sign-with host.key --cert tls.crt --key tls.key --endpoint " + etcd;

            assertThat(run(ExitCode.DONE, create + " --cacert tls.crt").stderr())
                    .contains("Maintenance/Snapshot ended with OK", "httpMethod=PUT");
            assertThat(run(ExitCode.PREFLIGHT, create + " --cacert other.crt").stderr())
                    .contains("caused by javax.net.ssl.SSLHandshakeException");

            environment.putAll(
                    Map.of("AWS_SECRET_ACCESS_KEY", "zq-wrong-s3-key", "AWS_SESSION_TOKEN", "zq-s3-session"));
            assertThat(run(
                                    ExitCode.PREFLIGHT,
                                    "backups verify --passphrase-file age-passphrase " + storage.url("prod/latest"))
                            .stderr())
                    .contains("Received failed response");
        }
    }

    /** etcd stands in for the API server. It completes the TLS handshake, receives the token and responds with status 404. */
    @Test
    void logsKubernetesRequestsWithoutCredentials() throws Exception {
        var store = SampleStore.create(directory);
        store.add(Instant.parse("2026-12-01T03:00:00Z"), "namespace");
        otherSecrets.add(Files.readString(store.identity()).strip());
        var kubeconfig = """
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: test}}]
            clusters: [{name: test, cluster: {server: '%s', certificate-authority: tls.crt}}]
            users: [{name: test, user: {client-certificate: tls.crt, client-key: tls.key, %s}}]
            """;
        var undelete =
                "undelete secrets/shop/s --dry-run --allow-other-cluster --kubeconfig kubeconfig --identity key.txt --from "
                        + store.directory();

        write("kubeconfig", kubeconfig.formatted(etcd, "token: zq-kube-token"));
        assertThat(run(ExitCode.STUCK, undelete).stderr()).contains("returned status 404");
        write("kubeconfig", kubeconfig.formatted(etcd, "token: [zq-malformed-kubeconfig"));
        run(ExitCode.BAD_INPUT, undelete);

        write(
                "kubeconfig",
                kubeconfig.formatted(
                        etcd,
                        "exec: {apiVersion: client.authentication.k8s.io/v1, command: cat, args: [credential.json]}"));
        write("credential.json", "{\"status\": {\"token\": \"zq-exec-token\"}}");
        assertThat(run(ExitCode.STUCK, undelete).stderr()).contains("returned status 404");
        write(
                "credential.json",
                "{\"status\": {\"token\": \"zq-exec-token\", \"expirationTimestamp\": \"zq-exec-expiry\"}}");
        assertThat(run(ExitCode.BAD_INPUT, undelete).stderr()).contains("did not print a valid ExecCredential");
    }

    @Test
    void writesPrivateLogAndRunsWithoutOne() throws IOException {
        write("message.yml", "{hosts: all, steps: [debug: {msg: hello}]}");
        var plan = List.of(("plan message.yml" + HOST).split(" "));
        var logs = directory.resolve("quiet/logs");

        assertThat(new CliRunner(directory.resolve("quiet"))
                        .runProcess(directory, environment, plan)
                        .expect(ExitCode.DONE)
                        .stderr())
                .doesNotContain("connected in");
        try (var files = Files.list(logs)) {
            var file = files.findFirst().orElseThrow();
            assertThat(file).content().contains("command plan", "a: connected in");
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(new CliRunner(Path.of("/proc/unwritable"))
                        .runProcess(directory, environment, plan)
                        .expect(ExitCode.DONE)
                        .stderr())
                .doesNotContain("diagnostic log");
    }

    @Test
    void namesLogWithStackTraceInInternalError() throws IOException {
        var command = new ArrayList<>(new CliRunner(directory.resolve("crash")).buildLaunchCommand());
        command.set(command.size() - 1, BrokenOutputMain.class.getName());

        var output = new ClusterShell(directory, Map.of())
                .run(CommandText.formatCommandLine(command) + " list 2>&1 || test $? = 70")
                .strip();

        assertThat(output).contains("internal error", "The diagnostic log is in ");
        assertThat(Path.of(output.substring(output.lastIndexOf(' ') + 1)))
                .content()
                .contains("broken output", "at dev.runbook.cli.Main");
    }

    /** Causes an exception that no command expects. */
    static final class BrokenOutputMain {
        private BrokenOutputMain() {}

        public static void main(String[] arguments) {
            System.setOut(new PrintStream(
                    new OutputStream() {
                        @Override
                        public void write(int data) {
                            throw new IllegalStateException("broken output");
                        }
                    },
                    true,
                    UTF_8));
            Main.main(arguments);
        }
    }

    @Test
    void findsEncodedMarkers() {
        var login = "user:zq-example".getBytes(UTF_8);
        assertThat(findSecrets("x" + Base64.getEncoder().encodeToString(login))).isNotEmpty();
        assertThat(findSecrets(HexFormat.of().formatHex(login))).isNotEmpty();
    }

    private CliResult run(ExitCode status, String command) throws IOException {
        var result = new CliRunner(directory.resolve("state"))
                .run(directory, environment, List.of((command + " --debug").split(" ")))
                .expect(status);
        assertNoSecrets(result.toString(), command);
        return result;
    }

    private static void assertNoSecrets(String output, String command) throws IOException {
        assertThat(findSecrets(output)).as("secrets in%n%s", output).isEmpty();
        for (var name : List.of("reports", "state/logs")) {
            try (var files = Files.list(Files.createDirectories(directory.resolve(name)))) {
                for (var file : files.toList()) {
                    assertThat(findSecrets(Files.readString(file)))
                            .as("secrets in %s after `%s`", file, command)
                            .isEmpty();
                }
            }
        }
    }

    private static List<String> findSecrets(String text) {
        return SecretMarkers.find(text, otherSecrets);
    }

    private static void startServer(String command) throws IOException {
        var process = new ProcessBuilder(command.split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        servers.add(() -> process.destroyForcibly().waitFor());
    }

    private static void await(String command) throws IOException {
        new ClusterShell(directory, Map.of()).run("until " + command + "; do sleep 0.2; done");
    }

    private static void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }
}
