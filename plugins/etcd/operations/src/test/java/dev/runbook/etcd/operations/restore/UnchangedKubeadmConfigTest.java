package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigRule;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import dev.runbook.etcd.cluster.testing.KubeadmConfigTestBase;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that a restore leaves the kubeadm-config ConfigMap alone, unless the data directory has moved. */
class UnchangedKubeadmConfigTest extends KubeadmConfigTestBase {
    @Test
    void keepsMovedDataDirectoryWhenOlderSnapshotIsRestored() throws IOException {
        facts = FactEdits.editAllHosts(facts, FactEdits.replaceInManifests("/var/lib/etcd", "/var/lib/moved"));
        fleet = kubeadmFleet(facts);

        var older = planRestoreOf(ORIGINAL);
        var newer = planRestoreOf(ORIGINAL.replace("/var/lib/etcd", "/var/lib/moved"));

        // The sample hosts have no kubectl, so the plan asks for the update.
        assertThat(older.warnings())
                .anyMatch(warning -> warning.summary().contains("etcd data directory /var/lib/moved"));
        assertThat(newer.warnings()).noneMatch(warning -> warning.summary().contains("kubeadm-config"));
    }

    @Test
    void saysThatOwnConfigurationFileNamesOldDirectory() throws IOException {
        var plan = withUpdate(new TextbookPlans(directory, facts).plan(TextbookPlans.readExample()));

        assertThat(FollowUpTasks.listFollowUpTasks(plan.warnings()))
                .anyMatch(task -> task.matches("your own kubeadm .* etcd.local.dataDir to /var/lib/etcd-restored .*"));
    }

    private Plan planRestoreOf(String configuration) throws IOException {
        var plans = new SamplePlans(directory, facts);
        plans.withFacts(facts.toFacts().with(new KubeadmConfigRule.RestoredConfiguration(configuration)));
        return withUpdate(plans.planBundled("restore.yml", plans.snapshotInput()));
    }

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
