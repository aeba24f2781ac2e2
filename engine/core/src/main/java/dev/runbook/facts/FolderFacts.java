package dev.runbook.facts;

import java.util.List;

/**
 * A folder of a host that a step names.
 *
 * @param asked as the step names it, {@code host:/folder}; with {@code *} at its end, it is the last of such names
 * @param names of all that is in it
 * @param manifests its YAML files, those that a run retained included
 */
public record FolderFacts(String asked, String path, List<String> names, List<FileFacts> manifests) {
    public FolderFacts {
        names = List.copyOf(names);
        manifests = List.copyOf(manifests);
    }
}
