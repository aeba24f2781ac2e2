package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that distributions with their own etcd restore are detected, and that the hint names their restore tool. */
class DistributionTest {
    @ParameterizedTest
    @CsvSource({
        "/var/lib/rancher/k3s/server/db/etcd, K3s, k3s server --cluster-reset",
        "/var/lib/rancher/k3s/server/db/state.db, K3s without etcd, datastore-endpoint",
        "/var/lib/rancher/rke2/server/db/etcd, RKE2, rke2 server --cluster-reset",
        "/var/lib/k0s/etcd, k0s, k0s restore",
        "/var/snap/microk8s/current, MicroK8s, microk8s dbctl restore",
        "/usr/local/bin/cluster-restore.sh, OpenShift, cluster-restore.sh",
        "/opt/rke, RKE1, rke etcd snapshot-restore",
        "/var/lib/microshift, MicroShift, microshift restore",
        "/var/snap/k8s, Canonical Kubernetes, snap stop k8s",
        "/var/snap/etcd, Charmed Kubernetes, juju run etcd/0 restore",
        "/opt/kops/bin, kOps, etcd-manager-ctl",
        "/etc/eks, managed cluster, provider"
    })
    void detectsDistributionByMarkerPath(String path, String name, String tool) {
        var host = new FakeHost(Map.of(path, ""), Map.of(), List.of(), Map.of());

        assertThat(host.collectFacts().problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("unsupported-distribution");
            assertThat(problem.summary()).contains(name);
            assertThat(problem.next()).contains(tool);
        });
    }
}
