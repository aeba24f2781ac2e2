package dev.runbook.engine.transport;

import java.util.Map;
import java.util.Set;

/**
 * What a host has recorded about a finished run, and about the earlier runs of its series. Paths are absolute and contain
 * no symbolic links. Changes that were rolled back are not included.
 *
 * @param created the paths that the run added
 * @param modified the paths whose earlier content or attributes the host retains
 * @param removed the paths that the run removed
 * @param holdsMovedData whether an undo of the run has retained data that may be an only copy
 * @param entries the line that {@link Node#addToSeries} stored for each run of the series, by run ID
 */
public record RetentionRecords(
        Set<String> created,
        Set<String> modified,
        Set<String> removed,
        boolean holdsMovedData,
        Map<String, String> entries) {
    public static final RetentionRecords NONE = new RetentionRecords(Set.of(), Set.of(), Set.of(), false, Map.of());
}
