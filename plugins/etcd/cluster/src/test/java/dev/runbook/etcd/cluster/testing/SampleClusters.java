package dev.runbook.etcd.cluster.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.simulation.SimulatedClusterSpec;
import dev.runbook.etcd.cluster.simulation.SimulatedHostSpec;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Builds simulated clusters and gathers their facts. */
public final class SampleClusters {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    private SampleClusters() {}

    public static SimulatedNodeSet stackedCluster() {
        var hosts = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new SimulatedHostSpec("cp" + number, "10.0.0." + number, true, true))
                .toList();
        return new SimulatedClusterSpec(hosts, SimulatedClusterSpec.DEFAULT_VERSION).build(NOW);
    }

    public static SimulatedNodeSet externalEtcdCluster() {
        return new SimulatedClusterSpec(
                        List.of(
                                new SimulatedHostSpec("etcd1", "10.0.0.1", true, false),
                                new SimulatedHostSpec("etcd2", "10.0.0.2", true, false),
                                new SimulatedHostSpec("etcd3", "10.0.0.3", true, false),
                                new SimulatedHostSpec("cp8", "10.0.0.8", false, true)),
                        SimulatedClusterSpec.DEFAULT_VERSION)
                .build(NOW);
    }

    public static ClusterFacts gatherFacts(SimulatedNodeSet sim, Map<String, List<String>> groups) {
        var fleet = new NodeSet(new LinkedHashMap<String, Node>(sim.nodes()));
        var result = ClusterFactCollector.collectFacts(
                fleet, groups, sim.simulation().virtualClock());
        assertThat(result.unreachable()).isEmpty();
        return result.facts();
    }

    public static ClusterFacts stackedFacts() {
        var hosts = List.of("cp1", "cp2", "cp3");
        return gatherFacts(stackedCluster(), Map.of("etcd", hosts, "kube_control_plane", hosts));
    }
}
