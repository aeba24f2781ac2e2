package dev.runbook.step;

import dev.runbook.model.ArchivedPath;
import java.util.List;
import java.util.Map;

/** What a plan knows about the archive of a host: names, attributes and manifests, but never the content of keys. */
public sealed interface HostFiles {
    /**
     * The archive is complete, and no path or link leads out of it.
     *
     * @param manifests text of the files in manifest directories, by path
     */
    record Good(List<ArchivedPath> paths, Map<String, String> manifests) implements HostFiles {
        public Good {
            paths = List.copyOf(paths);
            manifests = Map.copyOf(manifests);
        }
    }

    /**
     * It cannot be used.
     *
     * @param why one clause, without the archive's name
     */
    record Bad(String why) implements HostFiles {}
}
