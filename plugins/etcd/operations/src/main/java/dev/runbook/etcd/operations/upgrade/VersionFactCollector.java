package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.VersionFacts;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Gathers the kubelet versions that are needed to change the Kubernetes version. */
final class VersionFactCollector {
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final HostQuery KUBELET = new HostQuery.BinaryLookupQuery("kubelet", List.of("--version"));
    private static final String NODES = "/registry/minions/";

    /** The maximum number of Node objects to read. Kubernetes supports up to 5,000 nodes. */
    private static final int MAX_NODES = 10_000;

    private VersionFactCollector() {}

    /**
     * Adds the kubelet versions to the cluster facts. Reports unreachable hosts as errors.
     */
    static ClusterFacts addVersionFacts(ClusterFacts facts, NodeSet fleet) {
        var nodes = readKubeletVersionsFromEtcd(facts, fleet);
        var kubelets = new TreeMap<>(nodes.orElse(Map.of()));
        var failed = facts.forSteps().versions().failedProbes();
        var result = facts;
        for (var host : facts.hosts().values()) {
            var node = fleet.node(host.host());
            try {
                if (node.query(List.of(KUBELET), DEADLINE).getFirst() instanceof HostQueryResult.ToolInfo tool) {
                    var hostname = host.identity().hostname();
                    kubelets.put(
                            kubelets.containsKey(hostname) ? hostname : host.host(),
                            tool.version().strip().replaceFirst("^Kubernetes ", ""));
                }
            } catch (NodeUnreachableException e) {
                // A probe may already have reported the same problem.
                var problems = new LinkedHashSet<>(host.problems());
                problems.add(Problem.onHost(host.host(), "unreadable", String.valueOf(e.getMessage()), "try again"));
                result = result.withHost(host.withProblems(List.copyOf(problems)));
            }
        }
        return result.withOnDemandFacts(
                facts.forSteps().withVersions(new VersionFacts(failed, kubelets, nodes.isPresent())));
    }

    /** Returns the kubelet version of every Node object in etcd, or empty if the Node objects cannot be read. */
    private static Optional<Map<String, String>> readKubeletVersionsFromEtcd(ClusterFacts facts, NodeSet fleet) {
        return facts.hosts().values().stream()
                .filter(host -> host.memberStatus().isPresent())
                .findFirst()
                .flatMap(host -> readKubeletVersionsFromEtcd(fleet.node(host.host()), host));
    }

    private static Optional<Map<String, String>> readKubeletVersionsFromEtcd(Node node, HostFacts host) {
        try (var member =
                EtcdMemberClient.open(node, host.member().orElseThrow().access())) {
            var versions = new TreeMap<String, String>();
            for (var key : member.listKeys(NODES, MAX_NODES)) {
                var value = member.readValue(key);
                if (value.isPresent()) {
                    var object = UnstructuredObject.decodeStoredObject(StoredObject.of(value.get()));
                    if (object.isEmpty()) {
                        return Optional.empty();
                    }
                    versions.put(
                            key.substring(NODES.length()),
                            object.get()
                                    .fields()
                                    .at("/status/nodeInfo/kubeletVersion")
                                    .asString(""));
                }
            }
            return Optional.of(versions).filter(found -> !found.isEmpty()).map(Map::copyOf);
        } catch (MemberUnreachableException | NodeUnreachableException | IOException e) {
            // Continue without the kubelet versions, because a restore must work even if the cluster is broken. The
            // plan reports that the nodes were not checked.
            return Optional.empty();
        }
    }
}
