package dev.runbook.api.model;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.pcollections.TreePSet;

/**
 * What a plan knows about the files of a host in addition to the state of each path.
 *
 * @param hardLinks the ID of the inode, for each file that has more than one name
 * @param mounts a mount point at or below the directory, for each directory that contains one
 * @param guessedAttributes the paths whose owner or mode only the host knows, for example because of a default ACL
 * @param changedPaths the resolved paths at or below which the planned {@code PathAction}s apply
 * @param isStale whether an earlier action may have changed paths in ways that the plan cannot predict
 */
public record PredictedFileDetails(
        Map<String, String> hardLinks,
        Map<String, String> mounts,
        Set<String> guessedAttributes,
        Set<String> changedPaths,
        boolean isStale) {
    public static final PredictedFileDetails NONE =
            new PredictedFileDetails(Map.of(), Map.of(), Set.of(), Set.of(), false);

    public PredictedFileDetails {
        hardLinks = Map.copyOf(hardLinks);
        mounts = Map.copyOf(mounts);
        guessedAttributes = toPersistent(guessedAttributes);
        changedPaths = toPersistent(changedPaths);
    }

    private static TreePSet<String> toPersistent(Set<String> paths) {
        return paths instanceof TreePSet<String> persistent ? persistent : TreePSet.from(paths);
    }

    public PredictedFileDetails asStale() {
        return new PredictedFileDetails(hardLinks, mounts, guessedAttributes, changedPaths, true);
    }

    public PredictedFileDetails withChangedPath(String path) {
        var changed = toPersistent(changedPaths).plus(path);
        return new PredictedFileDetails(hardLinks, mounts, guessedAttributes, changed, isStale);
    }

    /** Returns the details after a path and everything below it have been removed or replaced. */
    public PredictedFileDetails withoutTree(String path) {
        if (hardLinks.isEmpty()) {
            return this;
        }
        var links = new HashMap<>(hardLinks);
        links.keySet().removeIf(other -> other.equals(path) || other.startsWith(path + "/"));
        return new PredictedFileDetails(links, mounts, guessedAttributes, changedPaths, isStale);
    }

    public PredictedFileDetails withGuessedAttributes(String path, boolean isGuessed) {
        var before = toPersistent(guessedAttributes);
        var guessed = isGuessed ? before.plus(path) : before.minus(path);
        return new PredictedFileDetails(hardLinks, mounts, guessed, changedPaths, isStale);
    }

    /** Returns the details after a file has got another name. */
    public PredictedFileDetails withHardLink(String file, String newName) {
        int number = 1;
        while (hardLinks.containsValue("planned-" + number)) {
            number++;
        }
        var inode = hardLinks.getOrDefault(file, "planned-" + number);
        var links = new HashMap<>(hardLinks);
        links.put(file, inode);
        links.put(newName, inode);
        return new PredictedFileDetails(links, mounts, guessedAttributes, changedPaths, isStale);
    }

    /** Returns the known names of a file, including the given path. */
    public Set<String> listNamesOf(String path) {
        var names = new HashSet<>(Set.of(path));
        hardLinks.forEach((other, inode) -> {
            if (inode.equals(hardLinks.get(path))) {
                names.add(other);
            }
        });
        return names;
    }
}
