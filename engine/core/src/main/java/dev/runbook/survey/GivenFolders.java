package dev.runbook.survey;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.FolderFacts;
import dev.runbook.facts.StepFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.Problem;
import dev.runbook.model.Query;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Folders of hosts that a runbook names, such as those in which an earlier run or kubeadm retained files. */
public final class GivenFolders {
    private GivenFolders() {}

    /**
     * The facts with those of the folders.
     *
     * @param places as {@link FolderFacts#asked}
     */
    public static ClusterFacts addTo(ClusterFacts facts, NodeSet fleet, List<String> places) {
        var hosts = new LinkedHashMap<>(facts.hosts());
        var folders = new ArrayList<FolderFacts>();
        for (var place : places) {
            var host = place.substring(0, place.indexOf(":/"));
            var node = new QueryingNode(fleet.node(host));
            var problems = new ArrayList<>(facts.of(host).problems());
            try {
                read(node, place, place.substring(host.length() + 1)).ifPresent(folders::add);
            } catch (NodeUnreachable e) {
                problems.add(Problem.on(host, "unreadable", String.valueOf(e.getMessage()), "try again"));
            }
            problems.addAll(node.problems());
            hosts.put(host, facts.of(host).with(problems));
        }
        return new ClusterFacts(
                hosts,
                facts.groups(),
                facts.unreachable(),
                new StepFacts(folders, facts.forSteps().certificates()));
    }

    private static Optional<FolderFacts> read(QueryingNode node, String asked, String path) throws NodeUnreachable {
        if (path.endsWith("*")) {
            var parent = path.substring(0, path.lastIndexOf('/'));
            var last = names(node, parent).stream()
                    .map(name -> parent + "/" + name)
                    .filter(each -> each.startsWith(path.substring(0, path.length() - 1)) && !each.endsWith("*"))
                    .max(Comparator.naturalOrder());
            return last.isEmpty() ? Optional.empty() : read(node, asked, last.get());
        }
        var names = names(node, path);
        var manifests = names.stream()
                .filter(name -> name.matches(".*\\.ya?ml(\\.before)?"))
                .map(name -> path + "/" + name)
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(new FolderFacts(asked, path, names, node.readable(manifests)));
    }

    private static List<String> names(QueryingNode node, String folder) throws NodeUnreachable {
        var query = new Query.ListFolder(folder);
        node.query(List.of(query));
        return node.answer(query, Answer.Names.class).map(Answer.Names::names).orElse(List.of());
    }
}
