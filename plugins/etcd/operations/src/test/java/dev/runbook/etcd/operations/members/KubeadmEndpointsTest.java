package dev.runbook.etcd.operations.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.KubeadmConfigTestBase;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that a change of the members updates the kubeadm-config ConfigMap. */
class KubeadmEndpointsTest extends KubeadmConfigTestBase {
    @Test
    void writesExternalEtcdEndpointsToConfigMap() throws IOException {
        facts = FactEdits.editAllHosts(
                SampleFacts.external(),
                FactEdits.replaceInManifests(
                        "- kube-apiserver\n",
                        "- kube-apiserver\n    - --etcd-servers=https://10.0.0.1:2379,https://10.0.0.3:2379\n"));
        fleet = kubeadmFleet(facts);
        fleet.cluster.kubeadmConfig().setText("apiVersion: kubeadm.k8s.io/v1beta4\netcd:\n  external: {}\n");

        assertThat(fleet.apply(plan("- {hosts: kube_control_plane, update-etcd-servers: {add: etcd2, remove: etcd3}}")))
                .isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(configuration())
                .endsWith("endpoints:\n    - \"https://10.0.0.1:2379\"\n    - \"https://10.0.0.2:2379\"\n");
    }
}
