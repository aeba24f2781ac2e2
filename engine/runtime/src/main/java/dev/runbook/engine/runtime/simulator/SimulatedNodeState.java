package dev.runbook.engine.runtime.simulator;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The state of a simulated host that a rollback must restore. */
public record SimulatedNodeState(
        Map<String, SimulatedFileSystem.FileEntry> paths,
        Map<String, Boolean> units,
        Map<String, String> state,
        List<HostModel.State> models) {
    static SimulatedNodeState of(SimulatedNode node, String run) {
        var paths = new TreeMap<>(node.tree.copyEntries());
        paths.keySet().removeIf(path -> path.contains("runbook-" + run));
        for (var model : node.models) {
            paths.replaceAll((_, entry) -> new SimulatedFileSystem.FileEntry(
                    entry.inode(), model.maskGeneratedValues(entry.content()), entry.attributes()));
        }
        return new SimulatedNodeState(
                paths,
                Map.copyOf(node.services.runningStateByUnit()),
                new TreeMap<>(node.state()),
                node.models.stream().map(HostModel::captureState).toList());
    }

    /** Returns a copy without the given absolute paths, their contents and their ancestors. */
    public SimulatedNodeState withoutPaths(List<String> omitted) {
        var rest = new TreeMap<>(paths);
        for (var other : omitted) {
            rest.keySet().removeIf(path -> (other + "/").startsWith(path + "/") || path.startsWith(other + "/"));
        }
        return new SimulatedNodeState(rest, units, state, models);
    }

    /**
     * Returns a copy of this host state without inode numbers, because they can differ after another process has taken
     * over the run.
     */
    public SimulatedNodeState withoutInodes() {
        var plain = new TreeMap<String, SimulatedFileSystem.FileEntry>();
        paths.forEach((path, entry) ->
                plain.put(path, new SimulatedFileSystem.FileEntry(0, entry.content(), entry.attributes())));
        return new SimulatedNodeState(plain, units, state, models);
    }
}
