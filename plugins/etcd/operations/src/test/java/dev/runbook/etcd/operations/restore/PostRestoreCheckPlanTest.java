package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the check of the Kubernetes leases with an inventory that lists only the etcd members. */
class PostRestoreCheckPlanTest {
    @TempDir
    private Path directory;

    @Test
    void checksLeasesOnlyIfApiServerUsesCluster() throws IOException {
        assertThat(planChecks(List.of())).isEmpty();
        assertThat(planChecks(List.of("192.0.2.50"))).singleElement().asString().contains("renewed their leases");
    }

    private List<String> planChecks(List<String> apiServerLeases) throws IOException {
        var members = SampleFacts.external().hostsInGroup("etcd");
        var hosts = new LinkedHashMap<>(SampleFacts.external().hosts());
        hosts.keySet().retainAll(members);
        var facts = FactEdits.editAllHosts(
                new ClusterFacts(hosts, Map.of("etcd", members)),
                FactEdits.editLiveStatus(live -> FactEdits.copy(live, Map.of("apiServers", apiServerLeases))));
        var plan = new SamplePlans(directory, facts).requirePlan("- post-restore-checks:");
        return plan.steps()
                .getFirst()
                .streamForwardActions()
                .map(Action::describe)
                .toList();
    }
}
