package dev.runbook.etcd.operations.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import dev.runbook.etcd.cluster.testing.KubeadmConfigTestBase;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a version change updates the kubeadm-config ConfigMap. */
class KubeadmImageTagTest extends KubeadmConfigTestBase {
    @Test
    void updatesImageInConfigMapAfterUpgradeAndDowngrade() throws IOException {
        for (var change : List.of(List.of("upgrade-etcd.yml", "3.5.30"), List.of("downgrade-etcd.yml", "3.5.12"))) {
            fleet = kubeadmFleet(facts);
            var plan = withUpdate(
                    new SamplePlans(directory, facts).planBundled(change.get(0), "version=" + change.get(1)));

            assertThat(fleet.apply(plan)).isEqualTo(new RunOutcome.SuccessOutcome());
            assertThat(configuration())
                    .isEqualTo(ORIGINAL.replace("/etcd\n", "/etcd\n    imageTag: \"" + change.get(1) + "-0\"\n"));
            assertThat(FollowUpTasks.listFollowUpTasks(plan.warnings())).anyMatch(line -> line.contains("pins etcd"));
        }
    }
}
