package dev.runbook.engine.runtime.planfile;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Hashes of the facts about a host that a plan depends on. The plan is stale if any hash changes before the first action runs.
 *
 * @param parts the hash of each fact, keyed by the description that messages use for that fact
 */
public record HostFingerprint(SortedMap<String, String> parts) {
    public HostFingerprint {
        parts = Collections.unmodifiableSortedMap(new TreeMap<>(parts));
    }

    /** Describes each host fact that has changed since this fingerprint was taken. Empty if nothing changed. */
    public List<String> describeDifferences(HostFingerprint now, Set<String> ignored) {
        var names = new TreeSet<>(parts.keySet());
        names.addAll(now.parts.keySet());
        names.removeAll(ignored);
        var differences = new ArrayList<String>();
        for (var name : names) {
            var before = Optional.ofNullable(parts.get(name));
            var after = Optional.ofNullable(now.parts.get(name));
            if (!before.equals(after)) {
                differences.add(
                        name + (before.isEmpty() ? " appeared" : after.isEmpty() ? " disappeared" : " changed"));
            }
        }
        return differences;
    }
}
