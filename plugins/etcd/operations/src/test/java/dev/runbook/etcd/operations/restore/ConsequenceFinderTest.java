package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.cluster.snapshot.SnapshotClusterComparator;
import dev.runbook.etcd.cluster.snapshot.SnapshotValueReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.objects.KeyspaceDiff;
import dev.runbook.etcd.core.objects.MirrorPods;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the side effects that are reported for restoring the older of two snapshots of a real etcd. */
class ConsequenceFinderTest {
    private static final String INITIAL_OBJECTS = """
        minions/gone {}
        minions/stays {}
        configmaps/kube-system/kubeadm-config {"data":{}}
        pods/shop/unchanged {}
        pods/shop/wiki-5d4f8b7c9-x2kqp {"spec":{"volumes":[{"persistentVolumeClaim":{}}]}}
        pods/shop/updated {"spec":{"nodeName":"stays"}}
        pods/shop/pending {"spec":{}}
        pods/shop/db-0 {"spec":{"nodeName":"gone"}}
        pods/shop/db-1 {"spec":{"nodeName":"stays"}}
        pods/kube-system/etcd-stays {"metadata":{"annotations":{"kubernetes.io/config.mirror":"6f1a"}}}
        pods/webhooks/policy {"metadata":{"labels":{"app":"policy"}}}
        pods/webhooks/other {"metadata":{"labels":{"app":"other"}}}
        services/specs/webhooks/policy {"spec":{"selector":{"app":"policy"}}}
        services/specs/webhooks/other {"spec":{"selector":{"app":"other"}}}
        services/specs/shop/door {"spec":{"type":"LoadBalancer"}}
        services/specs/shop/inner {"spec":{"type":"ClusterIP"}}
        admissionregistration.k8s.io/validatingwebhookconfigurations/policy \
        {"webhooks":[{"clientConfig":{"service":{"namespace":"webhooks","name":"policy"}}}]}
        admissionregistration.k8s.io/mutatingwebhookconfigurations/other \
        {"webhooks":[{"failurePolicy":"Fail","clientConfig":{"service":{"namespace":"webhooks","name":"other"}}}]}
        admissionregistration.k8s.io/mutatingwebhookconfigurations/lax \
        {"webhooks":[{"failurePolicy":"Ignore","clientConfig":{"service":{"namespace":"webhooks","name":"no"}}}]}
        jobs/shop/charge {"status":{"active":1}}
        jobs/shop/done {"status":{"conditions":[{"type":"Complete","status":"True"}]}}
        persistentvolumes/deleted {"spec":{"persistentVolumeReclaimPolicy":"Delete"}}
        persistentvolumes/retained {"spec":{"persistentVolumeReclaimPolicy":"Retain"}}
        cluster.x-k8s.io/machines/default/m1 {}
        """;
    private static final String REMOVED_SINCE = """
        minions/gone
        pods/shop/wiki-5d4f8b7c9-x2kqp
        pods/shop/db-0
        pods/shop/db-1
        pods/kube-system/etcd-stays
        pods/webhooks/policy
        services/specs/shop/door
        services/specs/shop/inner
        jobs/shop/done
        persistentvolumes/deleted
        persistentvolumes/retained
        cluster.x-k8s.io/machines/default/m1
        """;
    private static final String PUT_SINCE = """
        minions/new {}
        configmaps/kube-system/kubeadm-config {"data":{"ClusterConfiguration":"changed"}}
        pods/shop/web-1 {}
        pods/shop/agent {}
        pods/shop/wiki-76c9d5f4b8-7zt4n {}
        pods/shop/updated {"spec":{"nodeName":"stays"},"status":{}}
        pods/shop/pending {"spec":{"nodeName":"new"}}
        pods/shop/db-0 {"spec":{"nodeName":"new"}}
        pods/shop/db-1 {"spec":{"nodeName":"stays"}}
        pods/kube-system/etcd-stays {"metadata":{"annotations":{"kubernetes.io/config.mirror":"77b2"}}}
        pods/kube-system/etcd-new {"metadata":{"annotations":{"kubernetes.io/config.mirror":"6f1a"}}}
        jobs/shop/charge {"status":{"conditions":[{"type":"Complete","status":"True"}]}}
        persistentvolumes/new {}
        """;

    private static final Set<String> PODS_ON_CONTROL_PLANE =
            Set.of("agent", "db-1", "etcd-new", "etcd-stays", "updated");

    @TempDir
    private Path directory;

    private static void put(LocalEtcd etcd, String objects) throws Exception {
        for (var line : objects.lines().toList()) {
            var words = line.split(" ", 2);
            etcd.etcdctl("put", "/registry/" + words[0], words[1]);
        }
    }

    private static boolean isMirror(KeyspaceView store, String key) {
        try {
            return MirrorPods.isMirrorPod(store.findKey(key.getBytes(StandardCharsets.UTF_8))
                    .orElseThrow()
                    .valueBytes());
        } catch (InvalidSnapshotException damaged) {
            throw new AssertionError(damaged);
        }
    }

    @Test
    void reportsAllSideEffectsOfRestoringOlderSnapshot() throws Exception {
        LocalBinaries.require("etcd", "etcdctl");
        try (var etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "post-restore-checks")
                .awaitReady()) {
            put(etcd, INITIAL_OBJECTS);
            etcd.etcdctl("snapshot", "save", "then.db");
            for (var key : REMOVED_SINCE.lines().toList()) {
                etcd.etcdctl("del", "/registry/" + key);
            }
            put(etcd, PUT_SINCE);
            etcd.etcdctl("snapshot", "save", "now.db");
        }
        var file = directory.resolve("then.db");
        try (var then = SnapshotFile.open(file);
                var now = SnapshotFile.open(directory.resolve("now.db"))) {
            var before = KeyspaceView.openAtLatestRevision(then);
            var current = KeyspaceView.openAtLatestRevision(now);
            var finder = new RestoreSideEffectFinder(before, SnapshotValueReader.LOCAL);
            KeyspaceDiff.compareSnapshots(before, current, finder);
            var effects = finder.collectSideEffects(key -> isMirror(current, key), PODS_ON_CONTROL_PLANE);
            assertThat(effects)
                    .containsEntry(
                            RestoreSideEffect.DUPLICATED_PODS,
                            List.of("shop/db-0", "shop/db-1", "shop/pending", "shop/wiki-76c9d5f4b8-7zt4n"))
                    .containsEntry(RestoreSideEffect.KILLED_PODS, List.of("shop/db-1", "shop/agent"))
                    .hasSize(12)
                    .containsAllEntriesOf(Map.of(
                            RestoreSideEffect.UNREGISTERED_NODES, List.of("new"),
                            RestoreSideEffect.RESTORED_NODES, List.of("gone"),
                            RestoreSideEffect.TERMINATED_PODS,
                                    List.of(
                                            "shop/db-0",
                                            "shop/db-1",
                                            "shop/agent",
                                            "shop/web-1",
                                            "shop/wiki-76c9d5f4b8-7zt4n"),
                            RestoreSideEffect.REPEATED_JOBS, List.of("shop/charge"),
                            RestoreSideEffect.BLOCKING_WEBHOOKS, List.of("validatingwebhookconfiguration/policy"),
                            RestoreSideEffect.RESTORED_VOLUMES, List.of("deleted"),
                            RestoreSideEffect.ORPHANED_VOLUMES, List.of("new"),
                            RestoreSideEffect.RESTORED_LOAD_BALANCERS, List.of("shop/door"),
                            RestoreSideEffect.KUBEADM_CONFIG, List.of("kube-system/kubeadm-config"),
                            RestoreSideEffect.MACHINES, List.of("default/m1")));

            // The preview of a restore needs no second pass, which would now fail at the damaged entry.
            damageEntry(file, "/registry/pods/shop/unchanged");
            assertThatThrownBy(() -> before.forEachKeyInFileOrder(_ -> {}))
                    .isInstanceOf(InvalidSnapshotException.class);
            assertThat(preview(before, current, SnapshotClusterComparator.ALL_KEYS))
                    .isEqualTo(effects);
            assertThat(preview(before, current, RestoreSideEffectFinder.KEY_PREFIXES))
                    .isEqualTo(effects);
            assertThat(preview(before, current, List.of("/registry/minions/")))
                    .containsOnlyKeys(RestoreSideEffect.UNREGISTERED_NODES, RestoreSideEffect.RESTORED_NODES);
        }
    }

    /** Compares the keys under the prefixes in the same way as with a running member. */
    private static Map<RestoreSideEffect, List<String>> preview(
            KeyspaceView snapshot, KeyspaceView current, List<String> prefixes) throws InvalidSnapshotException {
        var finder = new RestoreSideEffectFinder(snapshot, SnapshotValueReader.LOCAL);
        var diff = new KeyspaceDiff(snapshot, finder);
        current.forEachKey(
                key -> prefixes.stream().anyMatch(key.keyAsString()::startsWith),
                key -> diff.acceptCurrentKey(
                        key.keyAsBytes(),
                        new KeyspaceDiff.KeyRevisionMetadata(key.createRevision(), key.modRevision(), key.version())));
        diff.finishComparisonWithoutSorting(prefixes);
        return finder.collectSideEffects(key -> isMirror(current, key), PODS_ON_CONTROL_PLANE);
    }

    /** Gives the first protobuf field of an entry an invalid type, also in the copies on free pages. */
    private static void damageEntry(Path file, String key) throws IOException {
        var text = Files.readString(file, StandardCharsets.ISO_8859_1);
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            for (int at = text.indexOf(key); at >= 0; at = text.indexOf(key, at + 1)) {
                out.seek(at - 2);
                out.write(0x0F);
            }
        }
    }
}
