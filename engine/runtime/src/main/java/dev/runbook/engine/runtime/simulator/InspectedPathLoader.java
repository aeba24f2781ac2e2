package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import java.util.HashMap;
import java.util.List;

/** Puts the paths that were inspected on a real host into the file system of its simulated counterpart. */
final class InspectedPathLoader {
    /** The content of a file of which the facts know only that it exists. No step writes this text. */
    static final String UNKNOWN_CONTENT = "\0unknown content";

    private InspectedPathLoader() {}

    /** Loads the symbolic links. They come first, so that the files of plugins are created through them. */
    static void loadLinks(SimulatedFileSystem tree, List<InspectedPath> inspected) {
        for (var each : inspected) {
            if (each.state() instanceof PathState.SymbolicLink(var target)) {
                tree.links.remove(each.path());
                // A standard directory of simulated hosts may be a link on the real host.
                var _ = tree.removeAll(List.of(each.path()));
                tree.putEntry(each.path(), SimulatedFileSystem.LINK + target, new PathAttributes("0777", 0, 0));
            }
        }
    }

    /** Loads all other paths. A path that a plugin has created keeps its content. */
    static void loadFilesAndDirectories(SimulatedFileSystem tree, List<InspectedPath> inspected) {
        var inodes = new HashMap<String, SimulatedFileSystem.FileEntry>();
        for (var each : inspected) {
            var path = each.path();
            var otherName = each.sharedInode().map(inodes::get);
            if (tree.findEntryAt(path).isPresent()
                    && each.state().findAttributes().isPresent()) {
                var _ = tree.setAttributes(path, each.state().findAttributes().orElseThrow());
            } else if (otherName.isPresent() && each.state().findContentHash().isEmpty()) {
                tree.putHardLink(path, otherName.get());
            } else {
                load(tree, path, each.state());
                each.sharedInode().ifPresent(inode -> {
                    var entry = tree.findEntryAt(path).orElseThrow();
                    inodes.put(inode, entry);
                    // The content may be known under only some of the names.
                    inspected.stream()
                            .filter(other -> other.sharedInode().equals(each.sharedInode()))
                            .filter(other -> tree.findEntryAt(other.path()).isPresent())
                            .forEach(other -> tree.putHardLink(other.path(), entry));
                });
            }
        }
    }

    private static void load(SimulatedFileSystem tree, String path, PathState state) {
        switch (state) {
            case PathState.Directory directory ->
                tree.putEntry(path, SimulatedFileSystem.DIRECTORY, directory.attributes());
            case PathState.TextFile(var text, var attributes) -> tree.putEntry(path, text, attributes);
            case PathState.HashedFile(var sha256, var attributes) -> tree.putHashedFile(path, sha256, attributes);
            case PathState.FileWithUnknownContent(var attributes) -> tree.putEntry(path, UNKNOWN_CONTENT, attributes);
            case PathState.AbsentPath _ -> {
                var _ = tree.removeAll(List.of(path));
            }
            case PathState.SymbolicLink _ -> {}
        }
    }
}
