package dev.runbook.etcd.core.config.startup;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The etcd server flags that each version supports. etcd exits at startup if it is given an unsupported flag. */
public final class EtcdFlags {
    private static final int FIRST_MINOR = 4;
    private static final int LAST_MINOR = 8;
    private static final Set<String> TRUE = Set.of("1", "t", "T", "TRUE", "true", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "FALSE", "false", "False");
    private static final Map<String, FlagDefinition> FLAGS = loadFlagTable();

    /** The minor version that introduced each feature gate (etcd: server/features, and pkg/featuregate for the last two). */
    private static final Map<String, Integer> FEATURE_GATES = Map.ofEntries(
            Map.entry("CompactHashCheck", 6),
            Map.entry("InitialCorruptCheck", 6),
            Map.entry("LeaseCheckpoint", 6),
            Map.entry("LeaseCheckpointPersist", 6),
            Map.entry("SetMemberLocalAddr", 6),
            Map.entry("StopGRPCServiceOnDefrag", 6),
            Map.entry("TxnModeWriteWithSharedBuffer", 6),
            Map.entry("FastLeaseKeepAlive", 7),
            Map.entry("PriorityRequest", 7),
            Map.entry("AllAlpha", 6),
            Map.entry("AllBeta", 6));

    /** The last minor version whose feature gates are final. */
    private static final int LAST_MINOR_OF_GATES = 7;

    private EtcdFlags() {}

    /**
     * The definition of an etcd server flag.
     *
     * @param kind {@code bool}, {@code value} or {@code ignored}. The kind {@code ignored} is a boolean flag whose
     *     value etcd does not read.
     * @param since a map from each etcd minor version to the first patch version that supports the flag
     */
    private record FlagDefinition(String kind, Map<Integer, Integer> since) {}

    /** Returns the names of the flags of all known etcd versions, without leading dashes. */
    public static Set<String> names() {
        return FLAGS.keySet();
    }

    public static boolean isKnown(String name) {
        return FLAGS.containsKey(name);
    }

    /** Returns whether the flag's value must be true or false. */
    public static boolean isBoolean(String name) {
        return hasFlagKind(name, "bool");
    }

    /** Returns whether an etcd flag is valid without a value, so that it does not consume the next argument. */
    public static boolean isValidWithoutValue(String name) {
        return isKnown(name) && !takesValue(name);
    }

    /** Returns whether an etcd flag requires a value. */
    public static boolean takesValue(String name) {
        return hasFlagKind(name, "value");
    }

    private static boolean hasFlagKind(String name, String kind) {
        var flag = FLAGS.get(name);
        return flag != null && flag.kind().equals(kind);
    }

    /** Normalizes a Go boolean to {@code true} or {@code false}. Returns empty if the value is not a boolean. */
    public static Optional<String> normalizeBoolean(String value) {
        return TRUE.contains(value)
                ? Optional.of("true")
                : FALSE.contains(value) ? Optional.of("false") : Optional.empty();
    }

    /** Returns why an etcd version rejects a flag, or empty if the flag is supported or the version is unknown. */
    public static Optional<String> findUnsupportedReason(String name, EtcdVersion version) {
        if (version.minor() < FIRST_MINOR || version.minor() > LAST_MINOR) {
            return Optional.empty();
        }
        var flag = FLAGS.get(name);
        if (flag == null) {
            return Optional.of("etcd " + version + " has no flag --" + name + " and would fail to start");
        }
        var since = flag.since().get(version.minor());
        if (since == null) {
            var others = flag.since().keySet().stream()
                    .sorted()
                    .map(minor -> "3." + minor)
                    .toList();
            return Optional.of("etcd " + version + " would fail to start with --" + name
                    + ", which is supported only by etcd " + String.join(", ", others));
        }
        return version.patch() >= 0 && version.patch() < since
                ? Optional.of("etcd " + version + " would fail to start with --" + name + ", which was added in 3."
                        + version.minor() + "." + since)
                : Optional.empty();
    }

    /** Returns why an etcd version that has {@code --feature-gates} rejects the value among the given flags. */
    public static Optional<String> findRejectedFeatureGate(Map<String, String> flags, EtcdVersion version) {
        var gates = flags.getOrDefault(MutuallyExclusiveFlags.FEATURE_GATES, "");
        if (version.minor() < 6 || version.minor() > LAST_MINOR_OF_GATES || gates.contains("$(")) {
            return Optional.empty();
        }
        for (var gate : gates.split(",", -1)) {
            var parts = gate.split("=", 2);
            var name = parts[0].strip();
            if (!gate.isEmpty() && FEATURE_GATES.getOrDefault(name, Integer.MAX_VALUE) > version.minor()) {
                return Optional.of("etcd " + version + " has no feature gate " + name + " and would fail to start");
            }
            if (!gate.isEmpty()
                    && (parts.length < 2 || normalizeBoolean(parts[1].strip()).isEmpty())) {
                return Optional.of("etcd would fail to start: the feature gate " + name + " must be true or false");
            }
        }
        return Optional.empty();
    }

    private static Map<String, FlagDefinition> loadFlagTable() {
        try (InputStream table = Objects.requireNonNull(EtcdFlags.class.getResourceAsStream("flags.txt"))) {
            var flags = new HashMap<String, FlagDefinition>();
            var lines = new String(table.readAllBytes(), StandardCharsets.UTF_8).lines();
            lines.filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", -1))
                    .forEach(words -> {
                        var since = new HashMap<Integer, Integer>();
                        Stream.of(words)
                                .skip(2)
                                .map(text -> EtcdVersion.findEtcd3Version(text).orElseThrow())
                                .forEach(version -> since.put(version.minor(), Math.max(0, version.patch())));
                        flags.put(words[0], new FlagDefinition(words[1], since));
                    });
            return Map.copyOf(flags);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the environment variable for a flag, such as {@code ETCD_DATA_DIR} for {@code data-dir}. */
    public static String toVariableName(String flag) {
        return "ETCD_" + flag.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /**
     * Returns whether flags enable the corruption check that a member runs at startup, before it serves its peers. The
     * check is enabled by {@code --experimental-initial-corrupt-check} up to etcd 3.5, and by {@code
     * --feature-gates=InitialCorruptCheck=true} since 3.6. kubeadm enables the check.
     */
    public static boolean enablesInitialCorruptCheck(Map<String, String> flags) {
        return isTrue(flags.get("experimental-initial-corrupt-check"))
                || Optional.ofNullable(flags.get("feature-gates")).stream()
                        .flatMap(gates -> Arrays.stream(gates.split(",", -1)))
                        .map(String::strip)
                        .anyMatch(gate -> gate.startsWith("InitialCorruptCheck=")
                                && isTrue(gate.substring(gate.indexOf('=') + 1).strip()));
    }

    /** Parses a boolean like Go's strconv.ParseBool. A flag without a value is true. */
    private static boolean isTrue(@Nullable String value) {
        return value != null
                && (value.isEmpty()
                        || value.equalsIgnoreCase("true")
                        || value.equals("1")
                        || value.equalsIgnoreCase("t"));
    }
}
