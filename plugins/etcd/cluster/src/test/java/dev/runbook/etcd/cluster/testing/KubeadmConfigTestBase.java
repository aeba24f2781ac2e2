package dev.runbook.etcd.cluster.testing;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigUpdate;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Plans and applies steps on simulated nodes that have a kubeadm-config ConfigMap. */
public abstract class KubeadmConfigTestBase {
    protected static final String ORIGINAL = """
        apiVersion: kubeadm.k8s.io/v1beta4
        etcd:
          local:
            dataDir: /var/lib/etcd
        imageRepository: registry.k8s.io
        """;
    protected static final String RAISE_QUOTA = "- restart-etcd: {flags: {quota-backend-bytes: '8589934592'}}";

    @TempDir
    protected Path directory;

    protected ClusterFacts facts = SampleFacts.stacked();
    protected MemoryFleet fleet = kubeadmFleet(facts);

    protected static MemoryFleet kubeadmFleet(ClusterFacts facts) {
        var fleet = new MemoryFleet(facts);
        fleet.nodes
                .values()
                .forEach(node -> node.fileSystem().createEntry(KubeadmFiles.ADMIN, "", PathAttributes.PRIVATE_FILE));
        fleet.cluster.kubeadmConfig().setText(ORIGINAL);
        return fleet;
    }

    protected Plan plan(String steps) throws IOException {
        return withUpdate(new SamplePlans(directory, facts).planSteps(steps));
    }

    protected Plan withUpdate(Planner.PlanningResult result) {
        return KubeadmConfigUpdate.addUpdateStepToPlan(SamplePlans.requirePlan(result), List.of(), nodes());
    }

    protected static boolean hasUpdate(Plan plan) {
        return plan.steps().getLast().type().equals("update-kubeadm-config");
    }

    protected NodeSet nodes() {
        return new NodeSet(new LinkedHashMap<String, Node>(fleet.nodes));
    }

    protected String configuration() {
        return fleet.cluster.kubeadmConfig().text().orElseThrow();
    }
}
