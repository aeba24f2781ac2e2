package dev.runbook.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.databind.json.JsonMapper;

/** Undoes the deletion of a namespace on a kubeadm cluster after a compaction, first without a backup and then with one. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class PointInTimeStackedTest {
    /** How long objects are written between the backup and the accident. */
    private static final int WRITE_SECONDS = Integer.getInteger("writeSeconds", 2);

    private static final String READ_CONTENT =
            "kubectl -n accident get configmaps,secrets,deployments,pods -l team=shop -o 'jsonpath={range"
                    + " .items[*]}{.kind} {.metadata.name} {.data} {.spec.replicas} {.spec.containers[*].image}{\"\\n"
                    + "\"}{end}'";
    private static final String READ_UIDS =
            "kubectl -n accident get configmaps,secrets,deployments,pods -o 'jsonpath={.items[*].metadata.uid}'";

    private static final String IS_POD_RUNNING = """
        id=$(ctr -n k8s.io containers ls -q 'labels."io.kubernetes.pod.uid"=='"$uid"',labels."io.cri-containerd.kind"==container')
        [ -n "$id" ] && ctr -n k8s.io tasks ls | grep RUNNING | grep -qF "$id"
        """;

    @Test
    void undoesChangeOverSshAndStoresNoCredentials(@TempDir Path directory) throws Exception {
        var cluster = ControlPlanes.stacked();
        var fleet = cluster.fleet();
        cluster.awaitHealthy();
        var shell = new OperatorShell(directory);
        shell.expectLargeTransfers();
        // The keys of the other hosts are unknown, so the command cannot log in to them.
        var address = fleet.nodes().getFirst().address();
        var knownHosts = Files.write(
                directory.resolve("known_hosts"),
                Files.readAllLines(fleet.directory().resolve("known_hosts")).stream()
                        .filter(line -> line.contains(address + " "))
                        .toList());
        shell.define(
                "HOST",
                "root@%s --known-hosts=%s --private-key=%s"
                        .formatted(address, knownHosts, fleet.directory().resolve("id_ed25519")));
        shell.export("KUBECONFIG", directory.resolve("missing"));
        shell.export("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + directory);
        fleet.runKubectl("create", "configmap", "tunnel", "--from-literal=key=old")
                .requireSuccess("create the object");
        var revision = fleet.runKubectl(
                        "patch",
                        "configmap",
                        "tunnel",
                        "--patch=data: {key: new}",
                        "--output=jsonpath={.metadata.resourceVersion}")
                .requireSuccess("change the object")
                .strip();

        var undone = shell.run("runbook history undo " + revision + " HOST");

        assertThat(undone.stdout()).contains("the API server on ");
        assertThat(fleet.runKubectl("get", "configmap", "tunnel", "--output=jsonpath={.data.key}")
                        .requireSuccess("read the object")
                        .strip())
                .isEqualTo("old");
        // The second pattern is the start of a PEM file in the Base64 encoding of a kubeconfig.
        // etcd's own data has such text too, for example the CA in the ConfigMap cluster-info.
        assertThat(shell.run(
                                "grep -rl -e 'PRIVATE KEY' -e LS0tLS1CRUdJTi --exclude-dir history --exclude-dir old-values . || [ $? = 1 ]")
                        .stdout())
                .isEmpty();
        for (var node : fleet.nodes()) {
            var key = node.exec("sed -n 's/ *client-key-data: //p' /etc/kubernetes/admin.conf")
                    .requireSuccess("read the key")
                    .strip();
            shell.export("key", key);
            assertThat(shell.run("grep -rlF -e \"$key\" -e \"$(echo $key | base64 -d | sed -n 3p)\" . || [ $? = 1 ]")
                            .stdout())
                    .isEmpty();
        }
        fleet.runKubectl("delete", "configmap", "tunnel").requireSuccess("delete the object");
    }

    /** A kubeadm host has neither etcdctl nor zstd, and its member runs in a container. */
    @Test
    void archivesMemberInStaticPod(@TempDir Path directory) throws Exception {
        var cluster = ControlPlanes.stacked();
        var hosts = cluster.fleet().nodes();
        cluster.awaitHealthy();
        var shell = new OperatorShell(directory);
        shell.define("HOSTS", String.join(" ", cluster.connectionArguments(LoginAccount.ROOT)));

        try {
            var installed = shell.run("runbook apply continuous-backup HOSTS -e min_free_percent=0");
            // At idle priority, a run can time out on a busy machine.
            Poller.pollUntil("a successful run of the archiver", Duration.ofMinutes(3), () -> {
                var run = hosts.getFirst()
                        .exec(
                                Duration.ofMinutes(3),
                                "systemctl start runbook-etcd-archive || (journalctl -n 20 -u runbook-etcd-archive; exit 1)");
                return run.succeeded() ? "" : run.toString();
            });
            assertThat(shell.run("runbook history HOSTS").stderr())
                    .contains("The archive reaches back to ")
                    .doesNotContain("has no continuous backup");
            shell.run("runbook revert " + installed.runId() + " HOSTS");
        } finally {
            // Other tests share the cluster.
            for (var host : hosts) {
                host.exec("""
                    systemctl stop 'runbook-etcd-archive*'
                    rm -rf /var/lib/runbook-etcd-archive /etc/runbook-etcd-archive
                    find /etc/systemd/system -name 'runbook-etcd-archive.*' -delete
                    """).requireSuccess("remove the archive");
            }
        }
    }

    @Tag("thorough")
    @Test
    void undoesDeletionOfNamespace(@TempDir Path directory) throws Exception {
        var cluster = ControlPlanes.stacked();
        var fleet = cluster.fleet();
        var first = fleet.nodes().getFirst();
        cluster.awaitHealthy();
        var shell = new OperatorShell(directory);
        shell.expectLargeTransfers();
        shell.define("HOSTS", String.join(" ", cluster.connectionArguments(LoginAccount.ROOT)));
        shell.export("KUBECONFIG", fleet.directory().resolve("admin.conf"));
        shell.export(
                "image",
                fleet.worker()
                        .exec("ctr -n k8s.io images ls -q | grep /pause:")
                        .requireSuccess("find the pause image")
                        .strip());
        shell.run("runbook apply backup HOSTS -e to=backup.db");
        shell.run("""
            k() { kubectl -n accident "$@"; }
            k create namespace accident
            k create deployment web --image "$image"
            k create secret generic password --from-literal value=canary-value
            for name in prices obsolete; do k create configmap $name --from-literal apple=0; done
            k label deployment/web secret/password configmap/prices team=shop
            k delete configmap obsolete
            k wait --for create serviceaccount/default --timeout 3m
            k run single --image "$image" --labels team=shop
            for price in $(seq %d); do k patch configmap prices -p "data: {apple: '$price'}"; sleep 1; done
            if k create configmap prices --from-literal apple=refused; then exit 1; fi
            k wait --for condition=Available deployment/web --timeout 3m
            k wait --for condition=Ready pods --all --timeout 3m
            """.formatted(WRITE_SECONDS));
        var content = shell.run(READ_CONTENT).stdout();

        // Compact now, so that a compaction by an API server cannot change the hash before it is recorded.
        compact(cluster);
        // The hash depends on the compaction, which a replay includes only if it precedes the last write.
        shell.run("kubectl -n accident create configmap last");
        var uids = shell.run(READ_UIDS).stdout();
        var deleted = fleet.sendApiRequest(first, "DELETE", "/api/v1/namespaces/accident", "")
                .requireSuccess("delete the namespace");
        long before = JsonMapper.shared()
                        .readTree(deleted)
                        .at("/metadata/resourceVersion")
                        .asLong()
                - 1;
        var hash = cluster.hashes(before).get(first.name());
        shell.run("kubectl wait --for delete namespace/accident --timeout 3m");
        compact(cluster);

        var history = shell.run("runbook history HOSTS");
        assertThat(history.stdout())
                .containsPattern("> +\\S+Z +" + (before + 1) + "-\\d+ +namespace accident deleted: \\d+ objects");
        var undeleted = shell.run("unset KUBECONFIG; runbook undelete accident HOSTS --yes");
        assertThat(undeleted.stdout())
                .contains(
                        "to the API server on ",
                        "from the write-ahead log, written",
                        "had been deleted before namespaces/accident: configmaps/accident/obsolete");
        assertThat(shell.run(READ_CONTENT).stdout()).isEqualTo(content).hasLineCount(4);

        shell.define("BACKUPS", "backup.db");
        var restored = shell.follow(history, "runbook apply restore");
        assertThat(restored.stdout())
                .contains(
                        "point in time: revision " + before + ", between",
                        "first change dropped: namespaces/accident marked for deletion",
                        "the snapshot and the log agree with the member");
        // The first run has replayed the log. The second one has saved the state before the restore.
        var path = shell.run("find state -name snapshot.db | sort | head -n 1").stdout();
        try (var replayed = SnapshotFile.open(directory.resolve(path.strip()))) {
            assertThat(Long.toString(replayed.computeHashKv(before).hash())).isEqualTo(hash);
        }
        assertThat(shell.run(READ_UIDS).stdout()).isEqualTo(uids);
        // The restored status says that the pods are ready, so only the container runtime can confirm it.
        for (var uid : shell.run("kubectl -n accident get pods -o 'jsonpath={.items[*].metadata.uid}'")
                .stdout()
                .strip()
                .split(" ", -1)) {
            Poller.pollUntil(
                    "the pod " + uid,
                    Duration.ofMinutes(3),
                    () -> fleet.worker()
                                    .exec("uid=" + uid + "; " + IS_POD_RUNNING)
                                    .succeeded()
                            ? ""
                            : "no container is running");
        }
        assertThat(List.of(history, undeleted, restored).toString()).doesNotContain("canary-value");
        shell.run("kubectl delete namespace accident --wait=false");
    }

    @Tag("thorough")
    @Test
    void undoesDeletionOfManifestWithClusterScopedObjects(@TempDir Path directory) throws Exception {
        var cluster = ControlPlanes.stacked();
        cluster.awaitHealthy();
        var shell = new OperatorShell(directory);
        shell.expectLargeTransfers();
        shell.define("HOSTS", String.join(" ", cluster.connectionArguments(LoginAccount.ROOT)));
        shell.export("KUBECONFIG", cluster.fleet().directory().resolve("admin.conf"));
        Files.writeString(directory.resolve("app.yml"), """
            ---
            {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: app}}
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: app}}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: app}
            spec: {volumeName: app, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: app}
            spec: {hostPath: {path: /srv/app}, accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}}
            """);
        var awaitBinding = "kubectl wait --for 'jsonpath={.status.phase}=Bound' pvc/app --timeout 2m";
        shell.run("kubectl create -f app.yml; " + awaitBinding + "; kubectl delete -f app.yml");

        var history = shell.run("runbook history HOSTS");
        assertThat(history.stdout()).containsPattern("> .* 4 objects deleted(?! in namespace)");
        shell.follow(history, "runbook history undo");

        assertThat(shell.run("kubectl get -f app.yml -o name").stdout()).hasLineCount(4);
        shell.run(awaitBinding + "; kubectl delete -f app.yml");
    }

    /** Does what an API server does every five minutes. */
    private static void compact(ControlPlane cluster) {
        cluster.fleet()
                .runEtcdctl(
                        cluster.fleet().nodes().getFirst(),
                        "compact",
                        "--physical",
                        Long.toString(cluster.revision() - 1))
                .requireSuccess("compact");
    }
}
