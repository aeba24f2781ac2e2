package dev.runbook.etcd.config.start;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Changes of a member's flags, without dashes.
 *
 * @param set flags that get these values
 * @param removed flags that go
 */
public record FlagChanges(Map<String, String> set, List<String> removed) {
    public FlagChanges {
        set = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(set));
        removed = List.copyOf(removed);
    }

    /** Sets flags, and removes those that etcd does not accept beside them. */
    public static FlagChanges setting(Map<String, String> flags) {
        return new FlagChanges(flags, ExclusiveFlags.replacedBy(flags.keySet()));
    }

    /**
     * What makes a member's flags those of another release: a flag that it lacks becomes the one that it has instead, with the same
     * value (etcd: server/embed/config.go). One without a successor stays, and {@link EtcdFlags#missing} tells of it.
     */
    public static FlagChanges translating(Map<String, String> flags, EtcdRelease release) {
        var set = new LinkedHashMap<String, String>();
        var removed = new ArrayList<String>();
        for (var flag : new TreeMap<>(flags).entrySet()) {
            if (EtcdFlags.missing(flag.getKey(), release).isEmpty()) {
                continue;
            }
            var gate = ExclusiveFlags.gateOf(flag.getKey())
                    .filter(_ ->
                            EtcdFlags.missing(ExclusiveFlags.GATES, release).isEmpty());
            var name = Optional.of(ExclusiveFlags.otherName(flag.getKey()))
                    .filter(next -> EtcdFlags.missing(next, release).isEmpty());
            if (gate.isPresent()) {
                var gates = Optional.ofNullable(set.get(ExclusiveFlags.GATES))
                        .or(() -> Optional.ofNullable(flags.get(ExclusiveFlags.GATES)))
                        .filter(text -> !text.isEmpty());
                var value = gate.get() + "=" + EtcdFlags.bool(flag.getValue()).orElse("true");
                set.put(
                        ExclusiveFlags.GATES,
                        gates.map(text -> text + "," + value).orElse(value));
                removed.add(flag.getKey());
            } else if (flag.getKey().equals(ExclusiveFlags.GATES)) {
                asFlags(flag.getValue(), release).ifPresent(earlier -> {
                    set.putAll(earlier);
                    removed.add(flag.getKey());
                });
            } else if (name.isPresent()) {
                set.put(name.get(), flag.getValue());
                removed.add(flag.getKey());
            }
        }
        return new FlagChanges(set, removed);
    }

    /** Feature gates for a release from before them; empty where it lacks one. */
    private static Optional<Map<String, String>> asFlags(String gates, EtcdRelease release) {
        var flags = new TreeMap<String, String>();
        for (var gate : gates.split(",", -1)) {
            var parts = gate.strip().split("=", 2);
            var flag = ExclusiveFlags.flagOf(parts[0])
                    .filter(name -> EtcdFlags.missing(name, release).isEmpty());
            if (flag.isEmpty() || parts.length < 2) {
                return Optional.empty();
            }
            flags.put(flag.get(), parts[1]);
        }
        return Optional.of(flags);
    }

    /** Returns the names of the flags that a version supports neither directly nor under another name. */
    public static List<String> lost(Map<String, String> flags, EtcdRelease release) {
        var translated = translating(flags, release).removed();
        return new TreeMap<>(flags)
                .keySet().stream()
                        .filter(flag -> !translated.contains(flag))
                        .filter(flag -> EtcdFlags.missing(flag, release).isPresent())
                        .toList();
    }
}
