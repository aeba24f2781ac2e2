package dev.runbook.etcd.core.config.startup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds the flag values with which etcd exits at startup (etcd: server/embed/config.go, {@code Validate}). */
public final class EtcdFlagValues {
    /** A flag, without leading dashes, and a clause that says why etcd rejects its value. */
    public record Objection(String flag, String reason) {}

    private static final String DURATION = "[+-]?(0|((\\d+\\.?\\d*|\\.\\d+)(ns|us|\u00b5s|ms|s|m|h))+)";
    private static final String INTEGER = "[+-]?(\\d[\\d_]*|0[xXoObB][\\p{XDigit}_]+)";
    private static final String CIPHER_SUITE = "TLS_((ECDHE_(RSA|ECDSA)|RSA)_WITH_(RC4_128_SHA|3DES_EDE_CBC_SHA"
            + "|AES_128_(CBC_SHA(256)?|GCM_SHA256)|AES_256_(CBC_SHA|GCM_SHA384)|CHACHA20_POLY1305(_SHA256)?)"
            + "|AES_128_GCM_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256)";
    private static final String LISTEN_URL = "(https?://(localhost|[\\d.]+|\\[[^\\]]+\\]):\\d{1,5}|unixs?:[^,]+)";

    /** The flags, without the prefix {@code experimental-}, that share a syntax. */
    private record Syntax(Pattern pattern, String description, Set<String> flags) {
        Syntax(String pattern, String description, String flags) {
            this(Pattern.compile(pattern), description, Set.of(flags.split(" ", -1)));
        }
    }

    /** These types are numbers in a configuration file, where YAML permits other notations. */
    private static final List<Syntax> NUMBERS = List.of(
            new Syntax(
                    INTEGER,
                    "an integer",
                    "auth-token-ttl backend-batch-limit bcrypt-cost bootstrap-defrag-threshold-megabytes"
                            + " compaction-batch-limit election-timeout heartbeat-interval max-concurrent-streams"
                            + " max-learners max-request-bytes max-snapshots max-txn-ops max-wals quota-backend-bytes"
                            + " self-signed-cert-validity snapshot-catchup-entries snapshot-count"),
            new Syntax(
                    DURATION,
                    "a duration with a unit, such as 5s",
                    "backend-batch-interval compact-hash-check-time compaction-sleep-interval corrupt-check-time"
                            + " downgrade-check-time grpc-keepalive-interval grpc-keepalive-min-time"
                            + " grpc-keepalive-timeout raft-read-timeout raft-write-timeout warning-apply-duration"
                            + " warning-unary-request-duration watch-progress-notify-interval"));

    private static final Pattern YAML_NUMBER = Pattern.compile("[+-]?[\\d._]+([eE][+-]?\\d+)?");

    private static final List<Syntax> TEXTS = List.of(
            new Syntax("\\d+|" + DURATION, "a number or a duration", "auto-compaction-retention"),
            new Syntax("periodic|revision", "periodic or revision", "auto-compaction-mode"),
            new Syntax("new|existing", "new or existing", "initial-cluster-state"),
            new Syntax("(?i)debug|info|warn(ing)?|error|d?panic|fatal", "a log level, such as info", "log-level"),
            new Syntax("zap|capnslog", "zap", "logger"),
            new Syntax("json|console", "json or console", "log-format"),
            new Syntax("TLS1\\.[23]", "TLS1.2 or TLS1.3", "tls-min-version tls-max-version"),
            new Syntax(listOf(CIPHER_SUITE), "a list of cipher suites that Go supports", "cipher-suites"),
            new Syntax(
                    listOf(LISTEN_URL),
                    "a list of URLs with an IP address and a port",
                    "listen-peer-urls listen-client-urls listen-client-http-urls listen-metrics-urls"));

    private static final Pattern HTTP2_CIPHER_SUITE = Pattern.compile("ECDHE_(RSA|ECDSA)_WITH_AES_128_GCM_SHA256");

    private static final long DEFAULT_HEARTBEAT_MILLIS = 100;
    private static final long DEFAULT_ELECTION_MILLIS = 1000;
    private static final long MAX_ELECTION_MILLIS = 50_000;

    private final Map<String, String> flags = new TreeMap<>();
    private final List<Objection> objections = new ArrayList<>();
    private final boolean isFromFile;

    private EtcdFlagValues(Map<String, String> all, boolean isFromFile) {
        this.isFromFile = isFromFile;
        flags.putAll(all);
        // etcd's sample configuration file lists settings without a value.
        flags.values()
                .removeIf(value ->
                        value.isEmpty() || (isFromFile && Set.of("null", "~").contains(value)));
    }

    private static String listOf(String item) {
        return "\\s*" + item + "(\\s*,\\s*" + item + ")*\\s*";
    }

    /**
     * Checks the effective settings of a member, by flag name without leading dashes.
     *
     * @param isFromFile whether the settings come from the file of {@code --config-file}
     */
    public static List<Objection> findObjections(Map<String, String> flags, boolean isFromFile) {
        var values = new EtcdFlagValues(flags, isFromFile);
        values.flags.forEach(values::checkSyntax);
        values.checkTimeouts();
        values.checkListener("listen-client-urls", "");
        values.checkListener("listen-peer-urls", "peer-");
        values.checkTlsOptions();
        return values.objections;
    }

    private void checkSyntax(String flag, String value) {
        List<Syntax> syntaxes = new ArrayList<>(TEXTS);
        if (!isFromFile || !YAML_NUMBER.matcher(value).matches()) {
            syntaxes.addAll(NUMBERS);
        }
        String name = flag.startsWith("experimental-") ? MutuallyExclusiveFlags.toggleExperimentalPrefix(flag) : flag;
        for (Syntax syntax : syntaxes) {
            if (syntax.flags().contains(name)
                    && !syntax.pattern().matcher(value).matches()) {
                objections.add(new Objection(flag, "etcd expects " + syntax.description()));
            }
        }
    }

    private void checkTimeouts() {
        long heartbeat = getMillis("heartbeat-interval", DEFAULT_HEARTBEAT_MILLIS);
        long election = getMillis("election-timeout", DEFAULT_ELECTION_MILLIS);
        if (heartbeat == 0 || election < 5 * heartbeat || election > MAX_ELECTION_MILLIS) {
            objections.add(new Objection(
                    flags.containsKey("election-timeout") ? "election-timeout" : "heartbeat-interval",
                    "the election timeout must be at least 5 heartbeat intervals, and at most 50000 ms"));
        }
    }

    private long getMillis(String flag, long fallback) {
        String value = flags.getOrDefault(flag, "");
        return value.matches("\\d{1,15}") ? Long.parseLong(value) : fallback;
    }

    private void checkListener(String urls, String prefix) {
        boolean hasKeyPair = flags.containsKey(prefix + "cert-file") && flags.containsKey(prefix + "key-file");
        if (flags.getOrDefault(urls, "").contains("https:") && !hasKeyPair && !flags.containsKey(prefix + "auto-tls")) {
            objections.add(new Objection(urls, "--" + prefix + "cert-file or --" + prefix + "key-file is not set"));
        }
    }

    private void checkTlsOptions() {
        // The HTTP/2 server of the client port demands one of these suites (RFC 7540, 9.2.2).
        if (flags.getOrDefault("listen-client-urls", "").contains("https:")
                && flags.containsKey("cipher-suites")
                && !HTTP2_CIPHER_SUITE.matcher(flags.get("cipher-suites")).find()) {
            objections.add(new Objection("cipher-suites", "HTTP/2 requires an ECDHE suite with AES_128_GCM_SHA256"));
        }
        if ("TLS1.3".equals(flags.get("tls-min-version")) && "TLS1.2".equals(flags.get("tls-max-version"))) {
            objections.add(new Objection("tls-min-version", "the maximum TLS version is lower"));
        }
        if ("TLS1.3".equals(flags.get("tls-min-version")) && flags.containsKey("cipher-suites")) {
            objections.add(new Objection("cipher-suites", "etcd rejects cipher suites if only TLS 1.3 is enabled"));
        }
        if (flags.containsKey("peer-cert-allowed-cn") && flags.containsKey("peer-cert-allowed-hostname")) {
            objections.add(new Objection("peer-cert-allowed-cn", "the allowed host names are set too"));
        }
    }
}
