package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.action.SimulatedHost;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Changes files for {@link SimulatedHost}, which offers neither renames nor directories. Writing and removing a file
 * are therefore exact inverses, so that an undo action can restore the earlier state.
 */
final class PluginFileEditor {
    private final SimulatedFileSystem tree;
    private final Map<String, SimulatedFileSystem.FileEntry> removed = new HashMap<>();

    /** The directories that a run created only because a simulated host lacks most directories of a real one. */
    private final Set<String> implicitDirectories = new HashSet<>();

    PluginFileEditor(SimulatedFileSystem tree) {
        this.tree = tree;
    }

    void write(String named, String content, boolean duringRun) {
        var path = tree.resolve(named);
        if (tree.isDirectory(path)) {
            throw new IllegalArgumentException(named + " is a directory");
        }
        create(path, content, duringRun);
        tree.setContent(tree.findEntryAt(path).orElseThrow(), content);
    }

    private void create(String path, String content, boolean duringRun) {
        if (tree.exists(path)) {
            return;
        }
        create(SimulatedFileSystem.getParentPath(path), SimulatedFileSystem.DIRECTORY, duringRun);
        boolean isDirectory = content.equals(SimulatedFileSystem.DIRECTORY);
        var earlier = removed.remove(path);
        if (earlier != null && earlier.isDirectory() == isDirectory) {
            tree.putHardLink(path, earlier);
        } else {
            tree.putWithDefaultAttributes(path, content);
            if (isDirectory && duringRun) {
                implicitDirectories.add(path);
            }
        }
    }

    void remove(String named) {
        var path = tree.resolveParents(named);
        tree.copyEntries().forEach((other, entry) -> {
            if ((other + "/").startsWith(path + "/")) {
                removed.put(other, entry);
                tree.removePath(other);
            }
        });
        var parent = SimulatedFileSystem.getParentPath(path);
        if (implicitDirectories.contains(parent) && tree.listNames(parent).isEmpty()) {
            remove(parent);
        }
    }
}
