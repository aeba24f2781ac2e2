package dev.runbook.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.CertificateAuthority;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** One host with a real etcd member and a real API server under systemd, which turns a {@link Case} into a snapshot. */
final class TrialHost implements AutoCloseable {
    /**
     * A cluster and its snapshot. The scripts run on the host with {@code set -eu} and the functions of
     * {@code trial-host.sh}.
     *
     * @param flags further flags of the API server
     * @param files a script that runs before the API server starts, for the files that the flags name
     * @param objects a script that writes to the healthy cluster, usually with {@code create PATH JSON}
     * @param keys a script that changes only the snapshot, with {@code put KEY}, {@code get KEY} and {@code ctl}
     */
    record Case(String name, String flags, String files, String objects, String keys) {
        static Case named(String name) {
            return new Case(name, "", "", "", "");
        }

        Case withFlags(String otherFlags, String otherFiles) {
            return new Case(name, otherFlags, otherFiles, objects, keys);
        }

        Case withObjects(String script) {
            return new Case(name, flags, files, script, keys);
        }

        Case withKeys(String script) {
            return new Case(name, flags, files, objects, script);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private final ControlPlane cluster = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 1));
    private final TestClusterNode node = cluster.fleet().nodes().getFirst();
    private final Path directory;

    /** The settings of the running cluster, which the next case reuses if only its keys differ. */
    private List<String> running = List.of();

    TrialHost(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        Files.writeString(directory.resolve("api.yml"), "kube_control_plane: {hosts: {" + node.name() + ": {}}}\n");
        installApiServer("$(command -v kube-apiserver)");
        var ca = new CertificateAuthority("kubernetes");
        var admin = ca.issueCertificate("O=system:masters,CN=admin", List.of(), List.of());
        var serving = ca.issueCertificate("CN=kube-apiserver", List.of(), List.of(node.address()));
        write("/etc/kubernetes/pki/ca.crt", ca.caCertificateAndKey().certificate());
        write("/etc/kubernetes/pki/admin.pem", admin.certificate() + admin.key());
        write("/etc/kubernetes/pki/apiserver.pem", serving.certificate() + serving.key());
        try (var script = TrialHost.class.getResourceAsStream("trial-host.sh")) {
            assertThat(script).isNotNull();
            write("/root/trial-host.sh", new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        run("install_unit");
    }

    /** Installs the binary whose path on this machine a shell expression yields. */
    void installApiServer(String path) throws IOException, InterruptedException {
        runLocally("docker cp -qL \"" + path + "\" " + node.containerId() + ":/usr/local/bin/kube-apiserver");
        running = List.of();
    }

    /** Starts the cluster of a case, and returns its snapshot. The cluster stays healthy. */
    Path createSnapshot(Case example) throws IOException, InterruptedException {
        var settings = List.of(example.flags(), example.files(), example.objects());
        if (!settings.equals(running)) {
            running = List.of();
            write("/etc/kubernetes/flags", "FLAGS=" + example.flags() + "\n");
            run("erase_cluster\n" + example.files() + "\nstart_api_server\n" + example.objects());
            running = settings;
        }
        run("open_copy\n" + example.keys() + "\nsave_copy");
        var snapshot = Files.createTempFile(directory, "snapshot", ".db");
        runLocally("docker cp -q " + node.containerId() + ":/root/copy.db " + snapshot);
        return snapshot;
    }

    /** Applies a runbook to a snapshot. */
    CliResult apply(String runbook, Path snapshot, String... inputs) {
        var arguments = new ArrayList<>(List.of("apply", runbook, "-y", "-e", "snapshot=" + snapshot));
        for (var input : inputs) {
            arguments.addAll(List.of("-e", input));
        }
        var result = runCli(arguments);
        if (runbook.contains("restore") && result.exitCode() == 0) {
            running = List.of();
        }
        assertNoLeftovers();
        return result;
    }

    void assertNoLeftovers() {
        assertThat(DrillLeftovers.findOn(cluster))
                .containsValue(run("count_members").strip());
        assertThat(run("pgrep -af '[-]-cert-dir' || :")).isEmpty();
    }

    CliResult runCli(List<String> command) {
        return cli().run(addConnectionArguments(command));
    }

    List<String> addConnectionArguments(List<String> command) {
        var arguments = new ArrayList<>(command);
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        arguments.addAll(List.of("-i", directory.resolve("api.yml").toString()));
        return arguments;
    }

    List<String> addEndpointArguments(List<String> command) {
        var files = cluster.fleet().directory();
        var arguments = new ArrayList<>(command);
        arguments.addAll(List.of(
                "--endpoints=https://" + node.address() + ":2379",
                "--cacert=" + files.resolve("etcd-ca.crt"),
                "--cert=" + files.resolve("etcd-client.crt"),
                "--key=" + files.resolve("etcd-client.key")));
        return arguments;
    }

    CliRunner cli() {
        return new CliRunner(directory.resolve("state"));
    }

    String run(String script) {
        return node.exec(
                        Duration.ofMinutes(4),
                        "set -eu\naddress=" + node.address() + "\n. /root/trial-host.sh\n" + script)
                .requireSuccess(script);
    }

    private void write(String path, String content) {
        var encoded = Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8));
        node.exec("mkdir -p \"$(dirname %1$s)\"; echo %2$s | base64 -d >%1$s".formatted(path, encoded))
                .requireSuccess("write " + path);
    }

    private static void runLocally(String script) throws IOException, InterruptedException {
        var process =
                new ProcessBuilder("sh", "-c", script).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", script, output).isZero();
    }

    @Override
    public void close() {
        cluster.fleet().close();
    }
}
