package dev.runbook.etcd.cluster.facts;

import dev.runbook.engine.runtime.facts.FileFacts;
import java.util.List;

/**
 * Facts about a host directory that a step refers to.
 *
 * @param reference the reference as written in the step, such as {@code host:/path}. A trailing {@code *} selects the
 *     last matching name.
 * @param manifests the YAML files in the directory, including backup copies left by earlier runs
 */
public record DirectoryFacts(String reference, String path, List<String> names, List<FileFacts> manifests) {
    public DirectoryFacts {
        names = List.copyOf(names);
        manifests = List.copyOf(manifests);
    }
}
