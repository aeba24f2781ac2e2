package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the restore of a cluster whose API servers runbook cannot stop. */
class ApiServerUnitTest {
    @TempDir
    private Path directory;

    /** Models K3s with an external etcd. Planning succeeds once the unit named in the hint is stopped. */
    @Test
    void suggestsStoppingApiServerUnitThatRunbookWouldLeaveRunning() throws IOException {
        var running = planWithK3sState("active");
        assertThat(running).isInstanceOfSatisfying(Planner.PlanningResult.RejectedPlan.class, refused -> {
            assertThat(refused.problems()).extracting(Problem::code).containsOnly("api-server-not-stopped");
            assertThat(refused.problems().getFirst().next()).contains("systemctl stop k3s.service");
        });
        assertThat(planWithK3sState("inactive")).isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
    }

    private Planner.PlanningResult planWithK3sState(String state) throws IOException {
        var k3s = new SystemdUnitFacts("k3s.service", Map.of("LoadState", "loaded", "ActiveState", state), false);
        var facts = SampleFacts.external();
        for (var host : List.of("cp8", "cp9")) {
            facts = FactEdits.editHost(
                    facts,
                    host,
                    found -> FactEdits.copy(
                            found,
                            Map.of(
                                    "manifests", Optional.empty(),
                                    "containers", List.of(),
                                    "units", Map.of(k3s.unit(), k3s))));
        }
        var plans = new SamplePlans(directory, facts);
        return plans.planBundled("restore.yml", plans.snapshotInput());
    }
}
