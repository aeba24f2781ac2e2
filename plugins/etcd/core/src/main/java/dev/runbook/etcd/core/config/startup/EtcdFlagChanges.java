package dev.runbook.etcd.core.config.startup;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Changes to a member's flags. Flag names have no leading dashes.
 *
 * @param set the flags to set, with their new values
 * @param removed the flags to remove
 */
public record EtcdFlagChanges(Map<String, String> set, List<String> removed) {
    public EtcdFlagChanges {
        set = Collections.unmodifiableMap(new LinkedHashMap<>(set));
        removed = List.copyOf(removed);
    }

    /** Returns the changes that set the given etcd flags and remove any conflicting flags. */
    public static EtcdFlagChanges forSettingFlags(Map<String, String> flags) {
        return new EtcdFlagChanges(flags, MutuallyExclusiveFlags.findFlagsSupersededBy(flags.keySet()));
    }

    /**
     * Returns the changes that adapt a member's flags to another etcd version. Each unsupported flag is replaced by its
     * equivalent with the same value (etcd: server/embed/config.go). A flag without an equivalent is left unchanged,
     * and {@link EtcdFlags#findUnsupportedReason} reports it.
     */
    public static EtcdFlagChanges forTargetVersion(Map<String, String> flags, EtcdVersion version) {
        var set = new LinkedHashMap<String, String>();
        var removed = new ArrayList<String>();
        for (var flag : new TreeMap<>(flags).entrySet()) {
            if (EtcdFlags.findUnsupportedReason(flag.getKey(), version).isEmpty()) {
                continue;
            }
            var gate = MutuallyExclusiveFlags.findFeatureGate(flag.getKey());
            var name = Optional.of(MutuallyExclusiveFlags.toggleExperimentalPrefix(flag.getKey()))
                    .filter(next ->
                            EtcdFlags.findUnsupportedReason(next, version).isEmpty());
            if (gate.isPresent()
                    && EtcdFlags.findUnsupportedReason(MutuallyExclusiveFlags.FEATURE_GATES, version)
                            .isEmpty()) {
                var gates = Optional.ofNullable(set.get(MutuallyExclusiveFlags.FEATURE_GATES))
                        .or(() -> Optional.ofNullable(flags.get(MutuallyExclusiveFlags.FEATURE_GATES)))
                        .filter(text -> !text.isEmpty());
                var value = gate.get() + "="
                        + EtcdFlags.normalizeBoolean(flag.getValue()).orElse("true");
                set.put(
                        MutuallyExclusiveFlags.FEATURE_GATES,
                        gates.map(text -> text + "," + value).orElse(value));
                removed.add(flag.getKey());
            } else if (flag.getKey().equals(MutuallyExclusiveFlags.FEATURE_GATES)) {
                convertGatesToFlags(flag.getValue(), version).ifPresent(earlier -> {
                    set.putAll(earlier);
                    removed.add(flag.getKey());
                });
            } else if (name.isPresent()) {
                set.put(name.get(), flag.getValue());
                removed.add(flag.getKey());
            }
        }
        return new EtcdFlagChanges(set, removed);
    }

    /**
     * Converts feature gates to flags for a version that predates feature gates. Returns empty if a gate has no
     * equivalent flag in that version.
     */
    private static Optional<Map<String, String>> convertGatesToFlags(String gates, EtcdVersion version) {
        var flags = new TreeMap<String, String>();
        for (var gate : gates.split(",", -1)) {
            var parts = gate.strip().split("=", 2);
            var flag = MutuallyExclusiveFlags.findFlagForFeatureGate(parts[0])
                    .filter(name ->
                            EtcdFlags.findUnsupportedReason(name, version).isEmpty());
            if (flag.isEmpty() || parts.length < 2) {
                return Optional.empty();
            }
            flags.put(flag.get(), parts[1]);
        }
        return Optional.of(flags);
    }

    /**
     * Returns the flags that the given etcd version does not support and that cannot be replaced by an equivalent flag.
     */
    public static List<String> findFlagsUnsupportedByVersion(Map<String, String> flags, EtcdVersion version) {
        var translated = forTargetVersion(flags, version).removed();
        return flags.keySet().stream()
                .sorted()
                .filter(flag -> !translated.contains(flag))
                .filter(flag -> EtcdFlags.findUnsupportedReason(flag, version).isPresent())
                .toList();
    }
}
