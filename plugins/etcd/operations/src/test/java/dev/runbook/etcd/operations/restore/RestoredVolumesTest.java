package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.snapshot.SnapshotValueReader;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests which pods of a real etcd can run twice if its snapshot is restored. */
class RestoredVolumesTest {
    private static final String PREFIX = "/custom/";
    private static final String ENCRYPTED = "k8s:enc:kms:v2:name:data";

    private static void putClaim(LocalEtcd etcd, String name, String mode, String volume) throws Exception {
        etcd.etcdctl(
                "put",
                PREFIX + "persistentvolumeclaims/" + name,
                "{\"spec\":{\"accessModes\":[\"%s\"],\"volumeName\":\"%s\"}}".formatted(mode, volume));
    }

    private static void putPod(LocalEtcd etcd, String name, String uid, String node, String volume, String phase)
            throws Exception {
        etcd.etcdctl("put", PREFIX + "pods/" + name, """
            {"metadata":{"uid":"%s"},"spec":{"nodeName":"%s","volumes":[%s]},"status":{"phase":"%s"}}""".formatted(uid, node, volume, phase));
    }

    private static String mount(String claim) {
        return "{\"persistentVolumeClaim\":{\"claimName\":\"" + claim + "\"}}";
    }

    @Test
    void findsOnlyTheWritersThatTheRestoreTerminatesOnItsOwnVolumes(@TempDir Path directory) throws Exception {
        LocalBinaries.require("etcd", "etcdctl");
        try (var etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "volumes")
                .awaitReady()) {
            putClaim(etcd, "a/one", "ReadWriteOnce", "pv1");
            putClaim(etcd, "a/pod", "ReadWriteOncePod", "pv2");
            putClaim(etcd, "a/many", "ReadWriteMany", "pv3");
            putClaim(etcd, "a/replaced", "ReadWriteOnce", "pv4");
            putClaim(etcd, "a/pending-tmp", "ReadWriteOnce", "");
            etcd.etcdctl("put", PREFIX + "persistentvolumeclaims/kms/data", ENCRYPTED);
            etcd.etcdctl("put", PREFIX + "pods/kms/old", ENCRYPTED);
            var ephemeral = "{\"name\":\"tmp\",\"ephemeral\":{}}";
            putPod(etcd, "a/updated", "1", "n1", mount("one"), "Pending");
            putPod(etcd, "a/recreated", "2", "n1", mount("pod"), "Running");
            putPod(etcd, "a/pending", "3", "", ephemeral, "Pending");
            etcd.etcdctl("snapshot", "save", "then.db");

            putClaim(etcd, "a/replaced", "ReadWriteOnce", "pv5");
            putClaim(etcd, "a/pending-tmp", "ReadWriteOnce", "pv6");
            putClaim(etcd, "b/moved", "ReadWriteOnce", "pv4");
            putPod(etcd, "a/updated", "1", "n1", mount("one"), "Running");
            putPod(etcd, "a/recreated", "4", "n1", mount("pod"), "Running");
            putPod(etcd, "a/pending", "3", "n2", ephemeral, "Running");
            putPod(etcd, "a/other-name", "5", "n2", mount("one"), "Running");
            putPod(etcd, "b/same-volume", "6", "n2", mount("moved"), "Running");
            putPod(etcd, "a/shared", "7", "n2", mount("many"), "Running");
            putPod(etcd, "a/new-volume", "8", "n2", mount("replaced"), "Running");
            putPod(etcd, "a/finished", "9", "n2", mount("one"), "Succeeded");
            putPod(etcd, "a/unscheduled", "10", "", mount("one"), "Pending");
            putPod(etcd, "a/reader", "11", "n2", mount("one").replace("}}", ",\"readOnly\":true}}"), "Running");
            putPod(etcd, "a/stateless", "12", "n2", "", "Running");
            etcd.etcdctl("put", PREFIX + "pods/kms/new", ENCRYPTED);
            etcd.etcdctl("put", PREFIX + "pods/no-claims/new", ENCRYPTED);

            var access = new EtcdConnectionConfig("127.0.0.1", etcd.clientPort, Optional.empty());
            var endpoint = new MemberDialer.MemberEndpoint(access.host(), access.port(), access, Optional.empty());
            try (var file = SnapshotFile.open(directory.resolve("then.db"));
                    var member = new JetcdMemberDialer().dial(endpoint, Optional.empty())) {
                var volumes = RestoredVolumes.read(
                        KeyspaceView.openAtLatestRevision(file), SnapshotValueReader.LOCAL, PREFIX);
                var found = volumes.findDuplicatedPods(member, /* hasLeader= */ true);

                assertThat(found)
                        .map(StoredPod::qualifiedName)
                        .containsExactly("a/other-name", "a/pending", "a/recreated", "b/same-volume", "kms/new");
                assertThat(volumes.findDuplicatedPods(member, /* hasLeader= */ false))
                        .isEqualTo(found);
                assertThat(RestoredVolumes.ofUnreadSnapshot(PREFIX, volumes.revision())
                                .findDuplicatedPods(member, /* hasLeader= */ true))
                        .containsAll(found);
                assertThat(volumes.describeWriters()).endsWith(": a/recreated, a/updated, kms/old");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        apps/v1        | StatefulSet | db      | scale statefulset/db --replicas=0
        apps/v1        | ReplicaSet  | web-5d4 | scale deployment/web --replicas=0
        apps/v1        | ReplicaSet  | web     | scale replicaset/web --replicas=0
        batch/v1       | Job         | copy    | patch job/copy -p '{"spec":{"suspend":true}}'
        example.com/v1 | StatefulSet | db      | delete pod/one --wait=false
        apps/v1        | StatefulSet | $(id)   | scale 'statefulset/$(id)' --replicas=0
        """)
    void stopsAPodThroughItsController(String version, String kind, String name, String command) {
        var fields = JsonMapper.shared().readTree("""
            {"metadata": {"labels": {"pod-template-hash": "5d4"},
              "ownerReferences": [{"controller": true, "apiVersion": "%s", "kind": "%s", "name": "%s"}]}}
            """.formatted(version, kind, name));

        assertThat(new StoredPod("/registry/pods/shop/one", 1, Optional.of(fields)).formatStopCommand())
                .isEqualTo("kubectl -n shop " + command);
    }
}
