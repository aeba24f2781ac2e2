package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.objects.KeyspaceDiff;
import dev.runbook.etcd.core.objects.MirrorPods;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the side effects that are reported for restoring the older of two snapshots of a real etcd. */
class ConsequenceFinderTest {
    private static final String INITIAL_OBJECTS = """
        minions/gone {}
        minions/stays {}
        configmaps/kube-system/kubeadm-config {"data":{}}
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
        pods/kube-system/etcd-new {"metadata":{"annotations":{"kubernetes.io/config.mirror":"6f1a"}}}
        jobs/shop/charge {"status":{"conditions":[{"type":"Complete","status":"True"}]}}
        persistentvolumes/new {}
        """;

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
        try (var then = SnapshotFile.open(directory.resolve("then.db"));
                var now = SnapshotFile.open(directory.resolve("now.db"))) {
            var before = KeyspaceView.openAtLatestRevision(then);
            var current = KeyspaceView.openAtLatestRevision(now);
            var finder = new RestoreSideEffectFinder(before);
            KeyspaceDiff.compareSnapshots(before, current, finder);
            assertThat(finder.collectSideEffects(key -> isMirror(current, key)))
                    .containsExactlyInAnyOrderEntriesOf(Map.of(
                            RestoreSideEffect.UNREGISTERED_NODES, List.of("new"),
                            RestoreSideEffect.RESTORED_NODES, List.of("gone"),
                            RestoreSideEffect.TERMINATED_PODS, List.of("shop/web-1"),
                            RestoreSideEffect.REPEATED_JOBS, List.of("shop/charge"),
                            RestoreSideEffect.BLOCKING_WEBHOOKS, List.of("validatingwebhookconfiguration/policy"),
                            RestoreSideEffect.RESTORED_VOLUMES, List.of("deleted"),
                            RestoreSideEffect.ORPHANED_VOLUMES, List.of("new"),
                            RestoreSideEffect.RESTORED_LOAD_BALANCERS, List.of("shop/door"),
                            RestoreSideEffect.KUBEADM_CONFIG, List.of("kube-system/kubeadm-config"),
                            RestoreSideEffect.MACHINES, List.of("default/m1")));
        }
    }
}
