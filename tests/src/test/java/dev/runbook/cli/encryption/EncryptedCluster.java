package dev.runbook.cli.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.CertificateAuthority;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import dev.runbook.fleet.TestKmsPlugin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/**
 * A test cluster whose API servers encrypt objects, with a client that keeps writing Secrets and ConfigMaps through
 * every API server. The cluster is inspected with curl and etcdctl, and never through the program.
 */
final class EncryptedCluster implements AutoCloseable {
    static final String CONFIG = "/etc/kubernetes/encryption/config.yaml";
    static final String OLD_KEY = encode("old key of exactly 32 characters");

    /** Encrypts two resources with different providers. */
    static final String TWO_RESOURCES = """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
          - resources: [secrets]
            providers:
              - secretbox: {keys: &keys [{name: key1, secret: "%s"}]}
              - identity: {}
          - resources: [configmaps]
            providers:
              - aescbc: {keys: *keys}
              - identity: {}
        """.formatted(OLD_KEY);

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final List<String> RESOURCES = List.of("secrets", "configmaps");

    private final ControlPlane cluster;
    private final Path directory;
    private final List<TestKmsPlugin> kmsPlugins = new ArrayList<>();

    private EncryptedCluster(ControlPlane cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
    }

    /** Starts two hosts, each with an etcd member and an API server under systemd. */
    static EncryptedCluster startUnderSystemd(Path directory, String configuration)
            throws IOException, InterruptedException {
        var fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 2);
        var started = new EncryptedCluster(ControlPlane.external(fleet), directory);
        var ca = new CertificateAuthority("kubernetes");
        var admin = ca.issueCertificate("O=system:masters,CN=admin", List.of(), List.of());
        for (var node : fleet.nodes()) {
            var copy = new ProcessBuilder(
                            "sh",
                            "-c",
                            "docker cp -qL \"$(command -v kube-apiserver)\" \"$0\":/usr/local/bin/kube-apiserver",
                            node.containerId())
                    .redirectErrorStream(true)
                    .start();
            assertThat(copy.waitFor()).as("copy kube-apiserver from the PATH").isZero();
            var serving = ca.issueCertificate(
                    "CN=kube-apiserver", List.of("kubernetes.default.svc"), List.of(node.address()));
            write(node, "/etc/kubernetes/pki/ca.crt", ca.caCertificateAndKey().certificate());
            write(node, "/etc/kubernetes/pki/apiserver.crt", serving.certificate());
            write(node, "/etc/kubernetes/pki/apiserver.key", serving.key());
            write(node, "/etc/kubernetes/admin.conf", """
                current-context: admin
                clusters: [{name: test, cluster: {server: "https://%s:6443", certificate-authority-data: %s}}]
                contexts: [{name: admin, context: {cluster: test, user: admin}}]
                users:
                  - name: admin
                    user:
                      client-certificate-data: %s
                      client-key-data: %s
                """.formatted(
                            node.address(),
                            encode(ca.caCertificateAndKey().certificate()),
                            encode(admin.certificate()),
                            encode(admin.key())));
            write(node, "/etc/systemd/system/kube-apiserver.service", """
                [Service]
                TimeoutStopSec=1
                Restart=on-failure
                Environment=GOGC=400 GOMAXPROCS=1
                ExecStart=/usr/local/bin/kube-apiserver --advertise-address=%s --encryption-provider-config=%s \\
                  --etcd-servers=https://127.0.0.1:2379 --etcd-prefix=/prod --etcd-cafile=/etc/etcd/pki/ca.crt \\
                  --etcd-certfile=/etc/etcd/pki/healthcheck-client.crt --etcd-keyfile=/etc/etcd/pki/healthcheck-client.key \\
                  --client-ca-file=/etc/kubernetes/pki/ca.crt --tls-cert-file=/etc/kubernetes/pki/apiserver.crt \\
                  --tls-private-key-file=/etc/kubernetes/pki/apiserver.key --service-account-issuer=https://example \\
                  --service-account-key-file=/etc/kubernetes/pki/apiserver.crt --authorization-mode=RBAC \\
                  --service-account-signing-key-file=/etc/kubernetes/pki/apiserver.key \\
                  --service-cluster-ip-range=10.96.0.0/16 --feature-gates=KMSv1=true
                """.formatted(node.address(), CONFIG));
        }
        started.installKmsPlugins(configuration, TestKmsPlugin.Form.UNIT, "/run/kms");
        started.setUp(configuration);
        return started;
    }

    /** Starts a kubeadm cluster with two control plane hosts. The objects that kubeadm created are not encrypted. */
    static EncryptedCluster startWithKubeadm(Path directory, String configuration) throws IOException {
        var fleet = TestCluster.startWithStackedEtcd(2);
        var started = new EncryptedCluster(ControlPlane.stacked(fleet), directory);
        // The API server sees this directory under another path.
        started.installKmsPlugins(configuration, TestKmsPlugin.Form.STATIC_POD, "/run/kms-on-host");
        for (var node : fleet.nodes()) {
            run(node, """
                systemctl stop kubelet
                sed -i -e '/^    - kube-apiserver$/a\\    - --encryption-provider-config=%1$s' \\
                  -e '/^    volumeMounts:$/a\\    - {name: encryption, mountPath: %1$s, readOnly: true}' \\
                  -e '/^  volumes:$/a\\  - {name: encryption, hostPath: {path: %1$s, type: File}}' \\
                  -e '/^    - kube-apiserver$/a\\    - --feature-gates=KMSv1=true' \\
                  -e '/^    volumeMounts:$/a\\    - {name: kms, mountPath: /run/kms}' \\
                  -e '/^  volumes:$/a\\  - {name: kms, hostPath: {path: /run/kms-on-host, type: DirectoryOrCreate}}' \\
                  /etc/kubernetes/manifests/kube-apiserver.yaml
                """.formatted(CONFIG));
        }
        started.setUp(configuration);
        return started;
    }

    private void installKmsPlugins(String configuration, TestKmsPlugin.Form form, String socketDirectory) {
        if (configuration.endsWith(KmsScenario.PROVIDERS)) {
            kmsPlugins.add(new TestKmsPlugin(nodes(), form, "kms-v2", socketDirectory + "/socket"));
            kmsPlugins.add(new TestKmsPlugin(nodes(), form, "kms-v1", "@kms-v1"));
            kmsPlugins.forEach(TestKmsPlugin::install);
        }
    }

    /** Returns the plugins of {@link KmsScenario#PROVIDERS}, in that order. */
    List<TestKmsPlugin> kmsPlugins() {
        return kmsPlugins;
    }

    private void setUp(String configuration) throws IOException {
        Files.writeString(
                directory.resolve("api-servers.yml"),
                nodes().stream()
                        .map(node -> node.name() + ": {}")
                        .collect(Collectors.joining(", ", "kube_control_plane: {hosts: {", "}}\n")));
        for (var node : nodes()) {
            write(node, CONFIG, configuration);
            write(node, "/usr/local/bin/api", """
                #!/bin/sh
                # Usage: api ADDRESS PATH [CURL-OPTION...]
                url=https://$1:6443$2; shift 2
                exec curl -sS --max-time 20 --fail-with-body --cacert /etc/kubernetes/pki/ca.crt --cert /root/admin.pem \\
                  -H 'Content-Type: application/json' "$url" "$@"
                """);
            // A second process with the API server's name fails the check that follows a restart. By then, the real
            // API server has served the writer with its new configuration.
            write(node, "/usr/local/bin/fault", """
                #!/bin/sh
                read -r starts kind </run/fault || exit 0
                echo "$((starts - 1)) $kind" >/run/fault
                [ "$starts" = 1 ] || exit 0
                [ "$kind" = EXTRA_PROCESS ] || exit 1
                systemd-run --no-block --collect --unit=extra /root/kube-apiserver infinity
                """);
            write(
                    node,
                    "/etc/systemd/system/" + starterUnit() + ".d/fault.conf",
                    "[Service]\nExecStartPre=/usr/local/bin/fault\n");
            run(node, """
                chmod +x /usr/local/bin/api /usr/local/bin/fault
                cp /bin/sleep /root/kube-apiserver
                sed -n 's/^ *client-.*-data: //p' /etc/kubernetes/admin.conf | while read -r data; do echo "$data" | base64 -d; done >/root/admin.pem
                systemctl daemon-reload
                """);
        }
        restartApiServers();
        // One curl sends all requests of a round, because its start costs far more than a write.
        write(first(), "/root/writer", """
            while sleep 0.5; do
              round=$((round + 1))
              for address; do
                name=w$round-$address
                for field in secrets:stringData configmaps:data; do
                  printf '%s\\n' next "url https://$address:6443/api/v1/namespaces/default/${field%:*}" \\
                    'cacert /etc/kubernetes/pki/ca.crt' 'cert /root/admin.pem' silent 'max-time 20' 'output /dev/null' \\
                    'json {"metadata":{"name":"'$name'"},"'${field#*:}'":{"value":"'$name'"}}' \\
                    'write-out "%{stderr}%{http_code} '"${field%:*} $name"'\\n"'
                done
              done | sed 1d | curl -K - 2>&1 | while read -r status resource name; do
                [ "$status" != 201 ] || echo "$name" >>"/root/$resource"
              done
            done
            """);
        run(
                first(),
                "systemd-run --unit=writer sh /root/writer "
                        + nodes().stream().map(TestClusterNode::address).collect(Collectors.joining(" "))
                        + "; until [ -s /root/configmaps ]; do sleep 0.2; done");
    }

    void stopWriter() {
        run(first(), "systemctl stop writer");
    }

    /** A failure of one host during the restart of its API server. */
    enum Fault {
        /** The systemd unit fails to start. */
        START_FAILS,
        /** The API server starts, but a process that has not loaded the new configuration runs too. */
        EXTRA_PROCESS
    }

    /** Injects a fault into a later restart of the API server that restarts last. The next restart has the number 1. */
    void injectFault(Fault fault, int restart) {
        var leader = nodes().stream()
                .filter(node -> etcdctl(node, "endpoint", "status").contains(", true, "))
                .findFirst()
                .orElseThrow();
        run(leader, "echo %d %s >/run/fault".formatted(restart, fault));
    }

    void removeFaults() {
        nodes().forEach(node -> run(node, "rm -f /run/fault; ! systemctl is-active -q extra || systemctl stop extra"));
    }

    private String starterUnit() {
        return cluster.isStacked() ? "kubelet.service" : "kube-apiserver.service";
    }

    void restartApiServers() {
        nodes().forEach(node -> run(node, """
            systemctl stop %1$s
            for pid in $(pidof kube-apiserver); do kill -KILL "$pid"; while [ -e "/proc/$pid" ]; do sleep 0.1; done; done
            systemctl start %1$s
            """.formatted(starterUnit())));
        nodes().forEach(node ->
                run(node, "until api " + node.address() + " /readyz >/dev/null 2>&1; do sleep 0.5; done"));
    }

    /** Checks that every acknowledged write is readable from new API server processes, whose caches start empty. */
    void assertEveryObjectIsReadableAfterRestart() {
        restartApiServers();
        for (var resource : RESOURCES) {
            var expected = run(first(), "cat /root/" + resource)
                    .lines()
                    .collect(Collectors.toMap(name -> name, name -> resource.equals("secrets") ? encode(name) : name));
            for (var node : nodes()) {
                var actual = new HashMap<String, String>();
                for (var item : JsonMapper.shared()
                        .readTree(request(node, "/api/v1/" + resource))
                        .path("items")) {
                    actual.put(
                            item.at("/metadata/name").asString(),
                            item.at("/data/value").asString(""));
                }
                assertThat(actual).as("%s on %s", resource, node.name()).containsAllEntriesOf(expected);
            }
        }
    }

    /** Returns the names of the keys that encrypt the values under the given paths, with "none" for plain values. */
    Set<String> findKeysInEtcd(String... paths) {
        var names = new TreeSet<String>();
        for (var path : paths) {
            var response = JsonMapper.shared()
                    .readTree(etcdctl(
                            first(), "get", "--prefix", etcdPrefix() + path, "-w", "json", "--command-timeout=30s"));
            for (var entry : response.path("kvs")) {
                var value = new String(
                        Base64.getDecoder().decode(entry.path("value").asString("")), StandardCharsets.ISO_8859_1);
                names.add(value.startsWith("k8s:enc:") ? value.split(":", 6)[4] : "none");
            }
        }
        return names;
    }

    /** Checks that the run has replaced the key everywhere, kept the old key for backups, and revealed no key. */
    void assertRotated(CliResult result) throws IOException {
        var run = result.runId();
        assertThat(findKeysInEtcd("secrets/", "configmaps/")).containsExactly("key-" + run);
        var configuration = run(first(), "cat " + CONFIG);
        assertThat(configuration).doesNotContain(OLD_KEY);
        var keys = new ArrayList<>(Pattern.compile("[A-Za-z0-9+/]{43}=")
                .matcher(configuration)
                .results()
                .map(key -> key.group())
                .toList());
        assertThat(keys).isNotEmpty();
        keys.add(OLD_KEY);
        assertThat(result.toString()).doesNotContain(keys);
        try (var files = Files.walk(directory)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as("%s", file)
                        .doesNotContain(keys);
            }
        }
        for (var node : nodes()) {
            assertThat(run(node, "cat " + CONFIG)).isEqualTo(configuration);
            assertThat(run(node, "cat " + CONFIG + ".retired-" + run)).contains(keys);
            assertThat(run(node, "stat -c %a " + CONFIG + "*").lines()).containsOnly("600");
            assertThat(run(node, "find /var/lib/runbook -type f -exec cat {} +"))
                    .doesNotContain(keys);
        }
        assertEveryObjectIsReadableAfterRestart();
    }

    String etcdPrefix() {
        return cluster.isStacked() ? "/registry/" : "/prod/";
    }

    String etcdctl(TestClusterNode node, String... arguments) {
        return cluster.fleet().runEtcdctl(node, arguments).requireSuccess("etcdctl " + arguments[0]);
    }

    CliRunner cli() {
        return new CliRunner(directory.resolve("state"));
    }

    /** Returns a command line, followed by the options that connect to this cluster. */
    List<String> arguments(String... command) {
        var arguments = new ArrayList<>(List.of(command));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        arguments.addAll(List.of("-i", directory.resolve("api-servers.yml").toString()));
        return arguments;
    }

    CliResult runCli(ExitCode expected, String... command) {
        return cli().run(arguments(command)).expect(expected);
    }

    List<TestClusterNode> nodes() {
        return cluster.fleet().nodes();
    }

    TestClusterNode first() {
        return nodes().getFirst();
    }

    String request(TestClusterNode node, String pathAndOptions) {
        return run(node, "api " + node.address() + " " + pathAndOptions);
    }

    static String run(TestClusterNode node, String script) {
        return node.exec(TIMEOUT, "set -eu\n" + script).requireSuccess("'" + script + "' on " + node.name());
    }

    static void write(TestClusterNode node, String path, String content) {
        run(
                node,
                "mkdir -p \"$(dirname %1$s)\"; umask 077; echo %2$s | base64 -d >%1$s"
                        .formatted(path, encode(content)));
    }

    static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        cluster.fleet().close();
    }
}
