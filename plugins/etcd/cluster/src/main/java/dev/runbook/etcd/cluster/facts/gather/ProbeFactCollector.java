package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.VersionFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the read-only probes whose results steps need for planning. */
public final class ProbeFactCollector {
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private ProbeFactCollector() {}

    /** Runs the probes of each host, and adds the failures to the facts. Reports unreachable hosts as errors. */
    public static ClusterFacts addProbeResults(ClusterFacts facts, NodeSet fleet, Map<String, List<Probe>> probes) {
        var failed = new ArrayList<VersionFacts.FailedProbe>();
        var result = facts;
        for (var host : facts.hosts().values()) {
            var node = fleet.node(host.host());
            try {
                for (var probe : probes.getOrDefault(host.host(), List.of())) {
                    if (node.evaluateProbe(probe, DEADLINE)
                            instanceof ProbeResult.ProbeFailure(var found, var _, var _)) {
                        failed.add(new VersionFacts.FailedProbe(host.host(), probe, found));
                    }
                }
            } catch (NodeUnreachableException e) {
                var problems = new ArrayList<>(host.problems());
                problems.add(Problem.onHost(host.host(), "unreadable", String.valueOf(e.getMessage()), "try again"));
                result = result.withHost(host.withProblems(problems));
            }
        }
        var known = facts.forSteps().versions();
        return result.withOnDemandFacts(
                facts.forSteps().withVersions(new VersionFacts(failed, known.kubelets(), known.nodesListed())));
    }
}
