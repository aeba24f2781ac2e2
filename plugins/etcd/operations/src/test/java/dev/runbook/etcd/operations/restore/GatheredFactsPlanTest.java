package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.cluster.testing.SampleClusters.externalEtcdCluster;
import static dev.runbook.etcd.cluster.testing.SampleClusters.gatherFacts;
import static dev.runbook.etcd.cluster.testing.SampleClusters.stackedFacts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Effect;
import dev.runbook.api.facts.PathFacts;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans restores from the facts that simulated clusters yield. */
class GatheredFactsPlanTest {
    @TempDir
    private Path directory;

    @Test
    void plansShippedRestoreRunbooksOnSimulatedClusters() throws IOException {
        var plans = new SamplePlans(directory, stackedFacts());
        var stacked = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));
        assertThat(stacked.steps()).hasSize(15);
        var groups = Map.of("etcd", List.of("etcd1", "etcd2", "etcd3"), "kube_control_plane", List.of("cp8"));
        var external = new SamplePlans(
                Files.createDirectory(directory.resolve("external")), gatherFacts(externalEtcdCluster(), groups));
        var plan = SamplePlans.requirePlan(external.planBundled("restore.yml", external.snapshotInput()));
        assertThat(plan.warnings()).isEmpty();
    }

    /**
     * If the etcd data directory is a symbolic link to a dedicated disk, both the new and the old data must stay on
     * that disk, and the link must be preserved.
     */
    @Test
    void replacesSymlinkedDataDirectoryAtLinkTarget() throws IOException {
        var live = "/var/lib/etcd";
        var link = new PathFacts(live, "/data/etcd", Optional.empty());
        var linked = FactEdits.editAllHosts(
                stackedFacts(), host -> FactEdits.copy(host, Map.of("paths", Optional.of(List.of(link)))));
        var facts = gatherFacts(
                SimulatedNodeSet.of(linked.toFacts(), SimulationContext.createForDryRun()), linked.groups());
        assertThat(facts.of("cp1").member().orElseThrow().data().path()).isEqualTo("/data/etcd");

        var plans = new SamplePlans(directory, facts);
        var moved = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput())).steps().stream()
                .flatMap(step -> step.actionsOn("cp1").stream())
                .flatMap(action -> action.streamEffects(Effect.MovesPath.class))
                .toList();
        assertThat(moved)
                .extracting(Effect.MovesPath::path)
                .contains("/data/etcd/member")
                .doesNotContain(live, live + "/member");
        assertThat(moved)
                .extracting(Effect.MovesPath::target)
                .contains("/data/etcd/member")
                .doesNotContain(live, live + "/member");
    }
}
