package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.ProgramResult;
import dev.runbook.cli.testing.SecretScan;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.fleet.Fleet;
import dev.runbook.fleet.FleetNode;
import dev.runbook.fleet.Login;
import dev.runbook.fleet.Parallel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An old site with an encrypted backup in S3, and bare hosts in another subnet. */
final class Sites implements AutoCloseable {
    static final String CONFIG_MAPS = "/registry/configmaps/";

    private final Path folder;
    private final SigningKey signer;
    private final ObjectStorage storage;
    private final Map<String, String> environment;
    private final SecretScan scan;
    private final Fleet old;
    private final Fleet fresh;
    private final List<String> configMaps;

    Sites(Path folder, int newHosts) throws Exception {
        this.folder = folder;
        signer = SigningKey.create(folder);
        storage = ObjectStorage.start(folder.resolve("s3"));
        var age = new X25519KeyPairGenerator().generateKeyPair();
        environment = new HashMap<>(storage.environment());
        environment.put(
                "RUNBOOK_AGE_IDENTITY",
                Files.writeString(folder.resolve("key.txt"), age.getPrivate() + "\n")
                        .toString());
        old = Fleet.stacked(1);
        var first = old.nodes().getFirst();
        scan = new SecretScan(first.exec("cd /etc/kubernetes/pki; sed -sn 3p ca.key sa.key etcd/ca.key")
                .require("read keys")
                .lines()
                .toList());
        old.kubectl("create", "configmap", "monitoring", "--from-literal=target=" + first.address())
                .require("create a ConfigMap");
        configMaps = keys(old, first, CONFIG_MAPS);
        run(new ControlPlane(old, "restore.yml")
                        .apply(
                                Program.shipped("backup-offsite.yml"),
                                Login.ROOT,
                                "to=" + storage.url("prod"),
                                "-e",
                                "encrypt_to=" + age.getPublic(),
                                "-e",
                                "sign_with=" + signer.privateKey()))
                .expect(ExitCode.DONE);
        fresh = Fleet.bare(newHosts);
        fresh.nodes().forEach(host -> resolveEndpoint(host, fresh.nodes().getFirst()));
    }

    static List<String> keys(Fleet fleet, FleetNode node, String prefix) {
        return fleet.etcdctl(node, "get", prefix, "--prefix", "--keys-only")
                .require("list keys")
                .lines()
                .filter(key -> !key.isEmpty())
                .toList();
    }

    /** Changes the address that the cluster's endpoint has on one host, as a change in DNS would. */
    static void resolveEndpoint(FleetNode on, FleetNode to) {
        on.exec("others=$(grep -v api.example /etc/hosts); printf '%s\\n' \"$others\" '" + to.address()
                        + " api.example' >/etc/hosts")
                .require("resolve the endpoint");
    }

    Fleet fresh() {
        return fresh;
    }

    String backup() {
        return storage.url("prod/latest");
    }

    void destroyOld() {
        old.close();
    }

    /** With an inventory of these new hosts. */
    ProgramResult apply(Path runbook, List<FleetNode> hosts, String... values) throws IOException {
        var inventory = new StringBuilder("[all:vars]\n"
                + "ansible_user=ops\n"
                + "ansible_become=true\n"
                + "ansible_ssh_private_key_file="
                + fresh.directory().resolve("id_ed25519") + "\n[kube_control_plane:children]\netcd\n[etcd]\n");
        hosts.forEach(host -> inventory.append(host.name() + " ansible_host=" + host.address() + "\n"));
        var arguments = new ArrayList<>(List.of(
                "apply",
                runbook.toString(),
                "-y",
                "-i",
                Files.writeString(folder.resolve("hosts.ini"), inventory).toString()));
        arguments.addAll(List.of(
                "--known-hosts", fresh.directory().resolve("known_hosts").toString()));
        arguments.addAll(List.of("--allowed-signers", signer.publicKey().toString()));
        Stream.of(values).forEach(value -> arguments.addAll(List.of("-e", value)));
        return run(arguments);
    }

    ProgramResult run(List<String> arguments) {
        var result = new Program(folder.resolve("state")).run(folder, environment, arguments);
        scan.look("output", result.toString());
        return result;
    }

    /** Asserts that the hosts serve the old objects, that no file names the old site, and that the report names what is left. */
    void assertRestored(List<FleetNode> hosts, ProgramResult report) throws IOException {
        var subnet = old.nodes().getFirst().address().replaceFirst("\\d+$", "");
        for (var host : hosts) {
            assertThat(fresh.api(host, "GET", "/readyz", "").stdout()).isEqualTo("ok");
            assertThat(host.exec("""
                set -e; cd /etc/kubernetes
                cat manifests/* /var/lib/kubelet/config.yaml; grep -v -e -data: ./*.conf
                for each in pki/*.crt pki/etcd/*.crt; do openssl x509 -noout -text -in "$each"; done
                """).require("read files"))
                    .contains(host.address())
                    .doesNotContain(subnet, "cp1");
        }
        assertThat(keys(fresh, hosts.getFirst(), CONFIG_MAPS)).containsAll(configMaps);
        assertThat(fresh.kubectl("get", "nodes", "-l", "node-role.kubernetes.io/control-plane", "-o", "name")
                        .require("list the nodes")
                        .lines())
                .containsExactlyElementsOf(
                        hosts.stream().map(host -> "node/" + host.name()).toList());
        assertThat(report.stdout())
                .containsPattern("next: keys with an old address: .*/registry/configmaps/default/monitoring")
                .contains("next: workers: worker1;");
        assertNoKeyIsLeft();
    }

    void assertNoKeyIsLeft() throws IOException {
        scan.look(folder.resolve("state"));
        assertThat(scan.found()).isEmpty();
    }

    /** Files outside of runs' folders, private keys inside of them, and what runs. */
    List<String> state() {
        return Parallel.map(fresh.nodes(), host -> host.exec("""
            find /etc/kubernetes /var/lib/etcd /var/lib/kubelet/*.* -type f ! -path '*runbook-*'
            grep -rlE 'PRIVATE KEY|key-data' /etc/kubernetes /var/lib/runbook
            /usr/local/lib/fleet/crictl ps -q; systemctl is-active kubelet | cut -c -5
            """).stdout());
    }

    /** Every file of the store with its size and time. */
    List<String> stored() throws IOException {
        try (var files = Files.walk(folder.resolve("s3/data"))) {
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
                old) {
            fresh.close();
        }
    }
}
