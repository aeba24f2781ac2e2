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
    private final Path folder;
    private final SigningKey signer;
    private final ObjectStorage storage;
    private final Map<String, String> environment;
    private final SecretScan scan;
    private final Fleet old;
    private final Fleet fresh;
    private final List<String> keys;

    Sites(Path folder, int oldHosts, int newHosts) throws Exception {
        this.folder = folder;
        signer = SigningKey.create(folder);
        storage = ObjectStorage.start(folder.resolve("s3"));
        var age = new X25519KeyPairGenerator().generateKeyPair();
        environment = new HashMap<>(storage.environment());
        environment.put(
                "RUNBOOK_AGE_IDENTITY",
                Files.writeString(folder.resolve("key.txt"), age.getPrivate() + "\n")
                        .toString());
        old = Fleet.stacked(oldHosts);
        var first = old.nodes().getFirst();
        scan = new SecretScan(first.exec("cd /etc/kubernetes/pki; sed -sn 3p ca.key sa.key etcd/ca.key")
                .require("read keys")
                .lines()
                .toList());
        var server = "server: https://" + first.address() + ":6443";
        putMap("kube-public/cluster-info", "kubeconfig", server);
        putMap("kube-system/kube-proxy", "kubeconfig.conf", server);
        putMap(
                "kube-system/kubeadm-config",
                "ClusterConfiguration",
                "apiServer:\\n  certSANs:\\n  - %1$s\\ncontrolPlaneEndpoint: %1$s:6443\\n".formatted(first.address()));
        putMap("default/monitoring", "target", first.address());
        old.put("/registry/minions/worker1", "{}");
        old.nodes()
                .forEach(node ->
                        old.put("/registry/minions/" + node.name(), "{\"address\":\"" + node.address() + "\"}"));
        keys = keys(old, first).stream()
                .filter(key -> !key.matches(".*/(minions/cp|masterleases/).*"))
                .toList();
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
    }

    private void putMap(String name, String file, String text) {
        old.put("/registry/configmaps/" + name, "{\"data\":{\"" + file + "\":\"" + text + "\"}}");
    }

    static List<String> keys(Fleet fleet, FleetNode node) {
        return fleet.etcdctl(node, "get", "/", "--prefix", "--keys-only")
                .require("list keys")
                .lines()
                .filter(key -> !key.isEmpty())
                .toList();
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

    /** Every object is there, and the one that the report names is all that has an old address. */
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
        var now = keys(fresh, hosts.getFirst());
        assertThat(now)
                .containsAll(keys)
                .filteredOn(key -> (key + fresh.get(hosts.getFirst(), key)).contains(subnet))
                .containsExactly("/registry/configmaps/default/monitoring");
        assertThat(List.of("kube-public/cluster-info", "kube-system/kube-proxy", "kube-system/kubeadm-config"))
                .allSatisfy(map -> assertThat(
                                String.valueOf(fresh.get(hosts.getFirst(), "/registry/configmaps/" + map)))
                        .containsAnyOf("api.example:6443", hosts.getFirst().address() + ":6443"));
        assertThat(report.stdout())
                .contains(
                        "next: keys with an old address: /registry/configmaps/default/monitoring;",
                        "next: workers: worker1;");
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
            crictl ps -q; systemctl is-active kubelet | cut -c -5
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
