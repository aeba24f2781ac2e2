package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliProcess;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.cli.testing.SecretScan;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A test fixture with an original cluster, an S3 store for its backup, and unconfigured hosts in another subnet. */
public final class SiteMigrationFixture implements AutoCloseable {
    static final String CONFIG_MAPS = "/registry/configmaps/";

    private final Path directory;
    private final SigningKey signer;
    private final String recipient;
    private final ObjectStorage storage;
    private final Map<String, String> environment;
    private final SecretScan scan;
    private final TestCluster oldSite;
    private final TestCluster newSite;
    private final List<String> configMaps;

    public SiteMigrationFixture(Path directory, int newHosts) throws Exception {
        this.directory = directory;
        signer = SigningKey.create(directory);
        storage = ObjectStorage.start(directory.resolve("s3"));
        var age = new X25519KeyPairGenerator().generateKeyPair();
        recipient = age.getPublic().toString();
        environment = new HashMap<>(storage.environment());
        environment.put(
                "RUNBOOK_AGE_IDENTITY",
                Files.writeString(directory.resolve("key.txt"), age.getPrivate() + "\n")
                        .toString());
        oldSite = TestCluster.startWithStackedEtcd(1);
        var first = oldSite.nodes().getFirst();
        scan = new SecretScan(first.exec("cd /etc/kubernetes/pki; sed -sn 3p ca.key sa.key etcd/ca.key")
                .requireSuccess("read keys")
                .lines()
                .toList());
        oldSite.runKubectl("create", "configmap", "monitoring", "--from-literal=target=" + first.address())
                .requireSuccess("create a ConfigMap");
        configMaps = listKeys(oldSite, first, CONFIG_MAPS);
        newSite = TestCluster.startUnconfiguredHosts(newHosts);
        newSite.nodes().forEach(host -> resolveEndpoint(host, newSite.nodes().getFirst()));
    }

    /** Backs up the original cluster to {@link #backupUrl}. */
    public void backUp() {
        run(ControlPlane.stacked(oldSite)
                        .applyArguments(
                                CliRunner.shippedRunbook("backup-offsite.yml"),
                                LoginAccount.ROOT,
                                "to=" + storage.url("prod"),
                                "-e",
                                "encrypt_to=" + recipient,
                                "-e",
                                "sign_with=" + signer.privateKey()))
                .expect(ExitCode.DONE);
    }

    /** Adds a backup without host files to the store. */
    public void backUpOnlySnapshot() {
        var arguments = new ArrayList<>(List.of("backups", "create", storeUrl(), "--encrypt-to", recipient));
        arguments.addAll(List.of("--sign-with", signer.privateKey().toString()));
        arguments.addAll(
                List.of("--endpoints", "https://" + oldSite.nodes().getFirst().address() + ":2379"));
        arguments.addAll(List.of("--cacert", oldSite.directory() + "/etcd-ca.crt"));
        arguments.addAll(List.of("--cert", oldSite.directory() + "/etcd-client.crt"));
        arguments.addAll(List.of("--key", oldSite.directory() + "/etcd-client.key"));
        run(arguments).expect(ExitCode.DONE);
    }

    /** Starts to ship the log of the original cluster, from another controller than the one that restores. */
    CliProcess startShipper() {
        var arguments = new ArrayList<>(List.of("backups", "ship", storeUrl(), "--encrypt-to", recipient));
        arguments.addAll(List.of("--sign-with", signer.privateKey().toString()));
        arguments.addAll(ControlPlane.stacked(oldSite).connectionArguments(LoginAccount.ROOT));
        return new CliRunner(directory.resolve("shipper")).start(directory, storage.environment(), arguments);
    }

    String storeUrl() {
        return storage.url("prod");
    }

    static List<String> listKeys(TestCluster fleet, TestClusterNode node, String prefix) {
        return fleet.runEtcdctl(node, "get", prefix, "--prefix", "--keys-only")
                .requireSuccess("list keys")
                .lines()
                .filter(key -> !key.isEmpty())
                .toList();
    }

    /** Simulates a DNS change on one host by pointing the cluster endpoint's name at another machine. */
    public static void resolveEndpoint(TestClusterNode host, TestClusterNode target) {
        host.exec("others=$(grep -v api.example /etc/hosts); printf '%s\\n' \"$others\" '" + target.address()
                        + " api.example new.api.example' >/etc/hosts")
                .requireSuccess("resolve the endpoint");
    }

    public TestCluster oldSite() {
        return oldSite;
    }

    public TestCluster newSite() {
        return newSite;
    }

    public String backupUrl() {
        return storage.url("prod/latest");
    }

    public void destroyOldSite() {
        oldSite.close();
    }

    /** Applies a runbook with an inventory that contains the given new hosts. */
    public CliResult apply(Path runbook, List<TestClusterNode> hosts, String... values) throws IOException {
        var inventory = new StringBuilder("[all:vars]\n"
                + "ansible_user=ops\n"
                + "ansible_become=true\n"
                + "ansible_ssh_private_key_file="
                + newSite.directory().resolve("id_ed25519") + "\n[kube_control_plane:children]\netcd\n[etcd]\n");
        hosts.forEach(host -> inventory.append(host.name() + " ansible_host=" + host.address() + "\n"));
        var arguments = new ArrayList<>(List.of(
                "apply",
                runbook.toString(),
                "-y",
                "-i",
                Files.writeString(directory.resolve("hosts.ini"), inventory).toString()));
        arguments.addAll(List.of(
                "--known-hosts", newSite.directory().resolve("known_hosts").toString()));
        arguments.addAll(List.of("--identity", directory.resolve("key.txt").toString()));
        arguments.addAll(List.of("--allowed-signers", signer.publicKey().toString()));
        Stream.of(values).forEach(value -> arguments.addAll(List.of("-e", value)));
        return run(arguments);
    }

    CliResult run(List<String> arguments) {
        var result = new CliRunner(directory.resolve("state")).runProcess(directory, environment, arguments);
        scan.scan("output", result.toString());
        return result;
    }

    /** Asserts that the new hosts serve the objects from the backup, and that no file refers to the original hosts. */
    public void assertRestored(List<TestClusterNode> hosts) {
        var subnet = oldSite.nodes().getFirst().address().replaceFirst("\\d+$", "");
        for (var host : hosts) {
            assertThat(newSite.sendApiRequest(host, "GET", "/readyz", "").stdout())
                    .isEqualTo("ok");
            assertThat(host.exec("""
                set -e; cd /etc/kubernetes
                cat manifests/* /var/lib/kubelet/config.yaml; grep -v -e -data: ./*.conf
                for each in pki/*.crt pki/etcd/*.crt; do openssl x509 -noout -text -in "$each"; done
                """).requireSuccess("read files"))
                    .contains(host.address())
                    .doesNotContain(subnet, "cp1");
        }
        assertThat(listKeys(newSite, hosts.getFirst(), CONFIG_MAPS)).containsAll(configMaps);
        assertThat(newSite.runKubectl("get", "nodes", "-l", "node-role.kubernetes.io/control-plane", "-o", "name")
                        .requireSuccess("list the nodes")
                        .lines())
                .containsExactlyElementsOf(
                        hosts.stream().map(host -> "node/" + host.name()).toList());
    }

    /** Asserts that the report of the restore lists the tasks that remain for the operator. */
    public static void assertListsRemainingTasks(CliResult report) {
        assertThat(report.stdout())
                .containsPattern("next: these etcd keys still contain the address of an old host:"
                        + " .*/registry/configmaps/default/monitoring")
                .contains("next: these worker nodes must be updated to use the new API endpoint: worker1;");
    }

    public void assertNoPrivateKeyLeaked() throws IOException {
        scan.scanState(directory.resolve("state"));
        assertThat(scan.leakLocations()).isEmpty();
    }

    /**
     * Returns the state of each host: the files outside run directories, any files with private keys, and the running
     * containers and kubelet.
     */
    List<String> captureHostState() {
        return ParallelTasks.mapInParallel(
                newSite.nodes(), host -> host.exec("""
                    find /etc/kubernetes /var/lib/etcd /var/lib/kubelet/*.* -type f ! -path '*runbook-*'
                    grep -rlE 'PRIVATE KEY|key-data' /etc/kubernetes /var/lib/runbook
                    /usr/local/lib/fleet/crictl --timeout 20s ps -q; systemctl is-active kubelet | cut -c -5
                    """).stdout());
    }

    /** Lists every file in the store with its size and modification time. */
    List<String> listStoredFiles() throws IOException {
        try (var files = Files.walk(directory.resolve("s3/data"))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file + " " + file.toFile().length() + " "
                            + file.toFile().lastModified())
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() throws IOException {
        try (storage;
                scan;
                oldSite) {
            newSite.close();
        }
    }
}
