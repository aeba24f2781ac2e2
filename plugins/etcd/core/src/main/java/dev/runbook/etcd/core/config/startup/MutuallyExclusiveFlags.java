package dev.runbook.etcd.core.config.startup;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Mutually exclusive settings, which make etcd exit at startup if they are combined (etcd: server/embed/config.go,
 * {@code Validate}).
 */
public final class MutuallyExclusiveFlags {
    private static final String INITIAL_CLUSTER = "initial-cluster";
    private static final List<String> DISCOVERY = List.of("discovery", "discovery-srv", "discovery-endpoints");
    /** etcd requires {@code --discovery-token} and {@code --discovery-endpoints} to be set together or not at all. */
    private static final String DISCOVERY_TOKEN = "discovery-token";

    private static final String EXPERIMENTAL = "experimental-";
    static final String FEATURE_GATES = "feature-gates";
    /** The flags that etcd 3.6 also offers as feature gates. */
    private static final Map<String, String> FEATURE_GATE_BY_FLAG = Map.of(
            "experimental-stop-grpc-service-on-defrag", "StopGRPCServiceOnDefrag",
            "experimental-initial-corrupt-check", "InitialCorruptCheck",
            "experimental-compact-hash-check-enabled", "CompactHashCheck",
            "experimental-txn-mode-write-with-shared-buffer", "TxnModeWriteWithSharedBuffer",
            "experimental-enable-lease-checkpoint", "LeaseCheckpoint",
            "experimental-enable-lease-checkpoint-persist", "LeaseCheckpointPersist");

    private MutuallyExclusiveFlags() {}

    static Optional<String> findFeatureGate(String flag) {
        return Optional.ofNullable(FEATURE_GATE_BY_FLAG.get(flag));
    }

    static Optional<String> findFlagForFeatureGate(String gate) {
        return FEATURE_GATE_BY_FLAG.entrySet().stream()
                .filter(each -> each.getValue().equals(gate))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Adds or removes the {@code experimental-} prefix of a flag name. Experimental flags lost this prefix in etcd 3.6.
     */
    static String toggleExperimentalPrefix(String flag) {
        return flag.startsWith(EXPERIMENTAL) ? flag.substring(EXPERIMENTAL.length()) : EXPERIMENTAL + flag;
    }

    /**
     * Returns the etcd flags that must be removed when the given flags are set. For example, {@code --initial-cluster}
     * replaces the discovery flags.
     */
    public static List<String> findFlagsSupersededBy(Set<String> flags) {
        return flags.contains(INITIAL_CLUSTER)
                ? Stream.concat(DISCOVERY.stream(), Stream.of(DISCOVERY_TOKEN)).toList()
                : List.of();
    }

    /** Describes the conflict if etcd would reject a combination of flags. Flag names have no leading dashes. */
    public static Optional<String> findConflict(Map<String, String> flags, Optional<EtcdVersion> version) {
        var set = new TreeSet<String>();
        flags.forEach((flag, value) -> {
            if (!value.isEmpty()) {
                set.add(flag);
            }
        });
        var members = Stream.concat(Stream.of(INITIAL_CLUSTER), DISCOVERY.stream())
                .filter(set::contains)
                .toList();
        if (members.size() > 1) {
            return describeConflict("--" + members.get(0), "--" + members.get(1));
        }
        if (set.contains("cipher-suites") && "TLS1.3".equals(flags.get("tls-min-version"))) {
            return describeConflict("--cipher-suites", "--tls-min-version=TLS1.3");
        }
        if (version.filter(found -> found.minor() == 6).isEmpty()) {
            return Optional.empty();
        }
        for (var flag : set) {
            var gate = FEATURE_GATE_BY_FLAG.get(flag);
            if (gate != null && flags.getOrDefault(FEATURE_GATES, "").contains(gate)) {
                return describeConflict("--" + flag, gate + " in --" + FEATURE_GATES);
            }
            if (flag.startsWith(EXPERIMENTAL) && set.contains(flag.substring(EXPERIMENTAL.length()))) {
                return describeConflict("--" + flag, "--" + flag.substring(EXPERIMENTAL.length()));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> describeConflict(String one, String other) {
        return Optional.of("etcd would fail to start with both " + one + " and " + other + "; remove one of them");
    }
}
