package dev.runbook.etcd.cluster.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.engine.runtime.simulator.prove.ScenarioResult;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.simulation.SimulatedClusterSpec;
import dev.runbook.etcd.cluster.simulation.SimulatedHostSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs the failure scenarios of shipped runbooks, on facts that are gathered from simulated clusters. */
public final class SampleProofs {
    private SampleProofs() {}

    public static void assertInvariantsHold(Path directory, ClusterFacts facts, String runbook, String... inputs)
            throws Exception {
        var plan = SamplePlans.requirePlan(new SamplePlans(directory, facts).planBundled(runbook, inputs));
        var proof = new ScenarioRunner(2).runSelectedScenarios(plan, Sweep::select);
        assertThat(proof.groupFailuresByCause().keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
        assertThat(proof.scenarioCount()).isGreaterThanOrEqualTo(Sweep.count(1_000));
    }

    public static ClusterFacts external() {
        return gatherFacts(
                List.of(
                        new SimulatedHostSpec("etcd1", "192.0.2.21", true, false),
                        new SimulatedHostSpec("etcd2", "192.0.2.22", true, false),
                        new SimulatedHostSpec("etcd3", "192.0.2.23", true, false),
                        new SimulatedHostSpec("cp8", "192.0.2.18", false, true),
                        new SimulatedHostSpec("cp9", "192.0.2.19", false, true)),
                Map.of("etcd", List.of("etcd1", "etcd2", "etcd3"), "kube_control_plane", List.of("cp8", "cp9")),
                SimulatedClusterSpec.DEFAULT_VERSION);
    }

    public static ClusterFacts stacked() {
        return stacked(SimulatedClusterSpec.DEFAULT_VERSION);
    }

    public static ClusterFacts stacked(String version) {
        var names = List.of("cp1", "cp2", "cp3");
        return gatherFacts(
                names.stream()
                        .map(name -> new SimulatedHostSpec(name, "192.0.2.1" + name.charAt(2), true, true))
                        .toList(),
                Map.of("etcd", names, "kube_control_plane", names),
                version);
    }

    /** Returns the facts gathered from a healthy simulated cluster, including all files. */
    private static ClusterFacts gatherFacts(
            List<SimulatedHostSpec> hosts, Map<String, List<String>> groups, String version) {
        var nodes = new SimulatedClusterSpec(hosts, version).build(SampleFacts.NOW);
        var time = nodes.simulation().virtualClock();
        var result = ClusterFactCollector.collectFacts(new NodeSet(nodes.asNodes()), groups, time);
        assertThat(result.unreachable()).isEmpty();
        return result.facts();
    }
}
