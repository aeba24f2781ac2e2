package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.testing.KubeadmConfigTestBase;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that a restore does not update the kubeadm-config ConfigMap. */
class UnchangedKubeadmConfigTest extends KubeadmConfigTestBase {
    @Test
    void skipsConfigMapUpdateForRestoresAndNonKubeadmClusters() throws IOException {
        var plans = new SamplePlans(directory, facts);
        var restore = plans.planBundled("restore.yml", plans.snapshotInput());
        assertThat(withUpdate(restore)).isEqualTo(SamplePlans.requirePlan(restore));

        fleet = new MemoryFleet(facts);
        var quota = plans.planSteps(RAISE_QUOTA);
        assertThat(withUpdate(quota)).isEqualTo(SamplePlans.requirePlan(quota));
    }
}
