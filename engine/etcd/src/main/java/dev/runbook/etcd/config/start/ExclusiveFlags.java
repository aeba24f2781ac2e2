package dev.runbook.etcd.config.start;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Settings that exclude each other: etcd ends at its start with both (etcd: server/embed/config.go, {@code Validate}). */
public final class ExclusiveFlags {
    private static final String MEMBERS = "initial-cluster";
    private static final List<String> DISCOVERY = List.of("discovery", "discovery-srv", "discovery-endpoints");
    /** It has to be there with the endpoints, and only then. */
    private static final String DISCOVERY_TOKEN = "discovery-token";

    private static final String EXPERIMENTAL = "experimental-";
    static final String GATES = "feature-gates";
    /** Flags that 3.6 has as gates too. */
    private static final Map<String, String> GATE_OF = Map.of(
            "experimental-stop-grpc-service-on-defrag", "StopGRPCServiceOnDefrag",
            "experimental-initial-corrupt-check", "InitialCorruptCheck",
            "experimental-compact-hash-check-enabled", "CompactHashCheck",
            "experimental-txn-mode-write-with-shared-buffer", "TxnModeWriteWithSharedBuffer",
            "experimental-enable-lease-checkpoint", "LeaseCheckpoint",
            "experimental-enable-lease-checkpoint-persist", "LeaseCheckpointPersist");

    private ExclusiveFlags() {}

    /** The feature gate that took a flag's place. */
    static Optional<String> gateOf(String flag) {
        return Optional.ofNullable(GATE_OF.get(flag));
    }

    /** The flag whose place a feature gate took. */
    static Optional<String> flagOf(String gate) {
        return GATE_OF.entrySet().stream()
                .filter(each -> each.getValue().equals(gate))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** The name that a flag has on the other side of 3.6, where experimental ones lost their prefix. */
    static String otherName(String flag) {
        return flag.startsWith(EXPERIMENTAL) ? flag.substring(EXPERIMENTAL.length()) : EXPERIMENTAL + flag;
    }

    /** Flags that have to go where these are set: with the whole list of members, discovery is not needed. */
    public static List<String> replacedBy(Set<String> flags) {
        return flags.contains(MEMBERS)
                ? Stream.concat(DISCOVERY.stream(), Stream.of(DISCOVERY_TOKEN)).toList()
                : List.of();
    }

    /**
     * Why etcd does not start with all of these settings.
     *
     * @param flags without dashes
     * @param release empty when it is not known
     */
    public static Optional<String> conflict(Map<String, String> flags, Optional<EtcdRelease> release) {
        var set = new TreeSet<String>();
        flags.forEach((flag, value) -> {
            if (!value.isEmpty()) {
                set.add(flag);
            }
        });
        var members = Stream.concat(Stream.of(MEMBERS), DISCOVERY.stream())
                .filter(set::contains)
                .toList();
        if (members.size() > 1) {
            return both("--" + members.get(0), "--" + members.get(1));
        }
        if (set.contains("cipher-suites") && "TLS1.3".equals(flags.get("tls-min-version"))) {
            return both("--cipher-suites", "--tls-min-version=TLS1.3");
        }
        if (release.filter(found -> found.minor() == 6).isEmpty()) {
            return Optional.empty();
        }
        for (var flag : set) {
            var gate = GATE_OF.get(flag);
            if (gate != null && flags.getOrDefault(GATES, "").contains(gate)) {
                return both("--" + flag, gate + " in --" + GATES);
            }
            if (flag.startsWith(EXPERIMENTAL) && set.contains(flag.substring(EXPERIMENTAL.length()))) {
                return both("--" + flag, "--" + flag.substring(EXPERIMENTAL.length()));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> both(String one, String other) {
        return Optional.of("etcd does not start with both " + one + " and " + other + ": remove one of them");
    }
}
