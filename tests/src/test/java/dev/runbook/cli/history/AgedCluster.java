package dev.runbook.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.CertificateAuthority;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * One host with etcd and an API server under systemd, and a controller manager on localhost. A log gets its times from
 * Lease renewals, and only {@link #pause} renews a Lease, so a pause costs no time and does not depend on the machine.
 */
final class AgedCluster implements AutoCloseable {
    private static final Path RESOURCES = CliRunner.home().resolve("tests/src/test/resources/accidents");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final TestCluster fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 1);
    private final TestClusterNode host = fleet.nodes().getFirst();
    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private int incidents;

    AgedCluster(Path directory) {
        this.directory = directory;
    }

    void start() throws IOException {
        var ca = new CertificateAuthority("kubernetes");
        writeCertificate("ca", ca.caCertificateAndKey());
        writeCertificate(
                "apiserver",
                ca.issueCertificate("CN=kube-apiserver", List.of("kubernetes.default.svc"), List.of(host.address())));
        writeCertificate("admin", ca.issueCertificate("O=kubeadm:cluster-admins,CN=admin", List.of(), List.of()));
        writeCertificate("super-admin", ca.issueCertificate("O=system:masters,CN=super-admin", List.of(), List.of()));
        run("""
    host=%s
    docker cp -qL "$(command -v kube-apiserver)" $host:/usr/local/bin/kube-apiserver
    # With zstd, the zeros at the end of the log cost no transfer time.
    docker cp -qL "$(command -v zstd)" $host:/usr/local/bin/zstd
    docker cp -q kubernetes $host:/etc/
    docker exec -i $host sh -s %s <'%s/start.sh'
    docker cp -q $host:/etc/kubernetes/super-admin.conf .
    until api /readyz; do sleep 1; done
    kubectl create clusterrolebinding kubeadm:cluster-admins --clusterrole cluster-admin --group kubeadm:cluster-admins
    """.formatted(host.containerId(), host.address(), RESOURCES));
        create(readResource("definition.yml"));
        run("until kubectl get queues; do sleep 1; done");
        // Without the garbage collector of pods, a pod can be bound to a node that does not exist.
        var command = "kube-controller-manager --kubeconfig super-admin.conf --leader-elect=false --secure-port 0"
                + " --pvclaimbinder-sync-period 2s --kube-api-qps 500 --kube-api-burst 500"
                + " --controllers *,-node-lifecycle-controller,-pod-garbage-collector-controller";
        processes.add(new ProcessBuilder(command.split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("controllers.log").toFile())
                .start());
    }

    private void writeCertificate(String name, CertificateAuthority.CertificateAndKey pair) throws IOException {
        write("kubernetes/pki/" + name + ".crt", pair.certificate());
        write("kubernetes/pki/" + name + ".key", pair.key());
    }

    static String readResource(String name) throws IOException {
        return Files.readString(RESOURCES.resolve(name));
    }

    void write(String name, String content) throws IOException {
        var file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    void create(String manifest) throws IOException {
        write("manifest.yml", manifest);
        run("kubectl create --validate=false -f manifest.yml");
    }

    /** Makes etcd purge its log, so that the objects exist only in the database. Checks that a marker has left the log. */
    void purgeLog(String marker) throws IOException {
        var search = "grep -q " + marker + " /var/lib/etcd/default/member/wal/*.wal";
        runOnHost(search);
        runOnHost(readResource("purge-log.sh"));
        runOnHost("! " + search);
        run("until api /readyz; do sleep 1; done");
        compact();
    }

    /** Lets ten minutes pass, and switches to a controller that has secured and cached nothing. */
    void beginIncident() throws IOException {
        incidents++;
        pause(600);
    }

    void pause(int seconds) throws IOException {
        renewLease(time.plusSeconds(seconds));
    }

    /** Returns the revision of the renewal. */
    private String renewLease(Instant now) throws IOException {
        time = now;
        var lease = run("""
    api '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler?fieldManager=test' --retry 5 -X PATCH \\
        -H 'Content-Type: application/apply-patch+yaml' \\
        -d '{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "kube-scheduler"}, "spec": {"renewTime": "%s"}}'
    """.formatted(time.toString().replace("Z", ".000000Z")));
        return JsonMapper.shared()
                .readTree(lease)
                .at("/metadata/resourceVersion")
                .asString();
    }

    /** Lets ten minutes pass, and compacts as an API server would have done by then. Removes the cached downloads, as their expiry would. */
    void compact() throws IOException {
        fleet.runEtcdctl(host, "compact", "--physical", renewLease(time.plusSeconds(600)))
                .requireSuccess("compact");
        run("rm -rf state-*/cache");
    }

    /**
     * Runs a script in which kubectl and helm use this cluster, and returns its output. The function {@code api PATH
     * [CURL_OPTION]...} sends one request, for a fraction of the CPU time that kubectl needs to start.
     */
    String run(String script) throws IOException {
        var api = """
    api() {
        path=$1 pki=kubernetes/pki; shift
        curl -fsS --cacert $pki/ca.crt --cert $pki/super-admin.crt --key $pki/super-admin.key "$@" "https://%s:6443$path"
    }
    """.formatted(host.address());
        return new ClusterShell(
                        directory,
                        Map.of(
                                "KUBECONFIG",
                                directory.resolve("super-admin.conf").toString(),
                                "KUBECACHEDIR",
                                directory.resolve("kubectl-cache").toString(),
                                "NO_PROXY",
                                "*"))
                .run(api + script);
    }

    void runOnHost(String script) {
        host.exec(TIMEOUT, script).requireSuccess(script);
    }

    /** Runs the CLI with the inventory of this cluster. */
    CliResult runbook(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(ControlPlane.external(fleet).connectionArguments(LoginAccount.ROOT));
        return runCli(all);
    }

    /** Runs and confirms the first undo command in an output. It does not wait for workloads, because no pod can start. */
    CliResult followUndo(CliResult printed, String... options) {
        var words = new ArrayList<>(List.of(
                OperatorShell.findCommand(printed, "runbook history undo").split(" ")));
        words.removeFirst();
        words.addAll(List.of("--yes", "--wait=0s"));
        words.addAll(List.of(options));
        return runCli(words);
    }

    private CliResult runCli(List<String> arguments) {
        var result = new CliRunner(directory.resolve("state-" + incidents)).run(arguments);
        assertThat(result.toString()).doesNotContain("canary", "Y2FuYXJ5");
        return result;
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        fleet.close();
    }
}
