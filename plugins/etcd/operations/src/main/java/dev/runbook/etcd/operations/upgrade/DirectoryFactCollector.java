package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DirectoryFacts;
import dev.runbook.etcd.cluster.facts.gather.HostFactCollector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Optional;

/** Gathers facts about host directories that a runbook refers to, such as kubeadm's backup directories. */
final class DirectoryFactCollector {
    private DirectoryFactCollector() {}

    static ClusterFacts addDirectoryFacts(ClusterFacts facts, NodeSet fleet, String host, String path) {
        var directories = new ArrayList<>(facts.forSteps().directories());
        var node = new CachingHostQueryClient(fleet.node(host));
        var problems = new ArrayList<>(facts.of(host).problems());
        try {
            readDirectoryFacts(node, host + ":" + path, path).ifPresent(directories::add);
        } catch (NodeUnreachableException e) {
            problems.add(Problem.onHost(host, "unreadable", String.valueOf(e.getMessage()), "try again"));
        }
        problems.addAll(node.listProblems(HostFactCollector::buildHint));
        return facts.withHost(facts.of(host).withProblems(problems))
                .withOnDemandFacts(facts.forSteps().withDirectories(directories));
    }

    private static Optional<DirectoryFacts> readDirectoryFacts(
            CachingHostQueryClient node, String requested, String path) throws NodeUnreachableException {
        if (path.endsWith("*")) {
            var parent = path.substring(0, path.lastIndexOf('/'));
            var last = node.listNames(new HostQuery.DirectoryListingQuery(parent)).stream()
                    .map(name -> parent + "/" + name)
                    .filter(each -> each.startsWith(path.substring(0, path.length() - 1)) && !each.endsWith("*"))
                    .max(Comparator.naturalOrder());
            return last.isEmpty() ? Optional.empty() : readDirectoryFacts(node, requested, last.get());
        }
        var names = node.listNames(new HostQuery.DirectoryListingQuery(path));
        var manifests = names.stream()
                .filter(name -> name.matches(".*\\.ya?ml(\\.before)?"))
                .map(name -> path + "/" + name)
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(new DirectoryFacts(requested, path, names, node.readAvailableFiles(manifests)));
    }
}
