package dev.runbook.etcd.operations.restore;

import java.time.Duration;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Interprets the errors of a trial API server. The patterns come from kube-apiserver 1.34. */
final class TrialLog {
    /** The errors that the isolation or a slow host explains. */
    private static final Pattern ENVIRONMENT =
            Pattern.compile("(?i)timed out|\\btimeout\\b|deadline ?exceeded|context canceled"
                    + "|connection (refused|reset|error)|unreachable|\\bunavailable|dial (tcp|udp|unix)|too many requests|resource ?exhausted|throttl"
                    + "|conversion webhook for|user name is empty|not yet ready to handle request");

    /** The parts of the API server that call aggregated servers, and so fail in every trial. */
    private static final Pattern AGGREGATOR =
            Pattern.compile("(?i)available_controller|handler_proxy|handler_discovery|openapi");

    private static final Pattern ENTRY = Pattern.compile(
            "[EF]\\d{4} (?<time>([01]\\d|2[0-3])(:[0-5]\\d){2})\\S* +\\d+ (?<source>\\S+)\\] (?<message>.*)");

    /** The start of a value that a decoder quotes. Such a value may be part of a Secret. */
    private static final Pattern QUOTED_DATA = Pattern.compile("[{|]| in '|\\\\x|\\\\u00[01]");

    private static final Duration MIN_PERSISTENCE = Duration.ofSeconds(10);
    private static final int MAX_MESSAGE_LENGTH = 300;

    private TrialLog() {}

    static boolean isCausedByEnvironment(String message) {
        // A quoted key, and the value that a decoder quotes, may contain any word.
        return ENVIRONMENT
                .matcher(message.replaceFirst("(?s)( in '|\\|).*", "").replaceAll("\"/[^\"]*\"", ""))
                .find();
    }

    /**
     * Returns the error in the stored data that explains why a server has not become ready, or only late. A start-up hook retries until
     * it gives up with a timeout, so its cause is an error that persists. A healthy start logs only passing errors.
     */
    static Optional<String> findDataError(List<String> lines) {
        var firstSeen = new HashMap<String, LocalTime>();
        Optional<String> found = Optional.empty();
        Optional<String> repairError = Optional.empty();
        for (var line : lines) {
            if (isCausedByEnvironment(line) || AGGREGATOR.matcher(line).find()) {
                continue;
            }
            if (line.startsWith("panic: ")) {
                return Optional.of(removeQuotedData(line));
            }
            var entry = ENTRY.matcher(line);
            if (entry.matches()) {
                var time = LocalTime.parse(entry.group("time"));
                var first = firstSeen.computeIfAbsent(entry.group("source"), _ -> time);
                var message = entry.group("message");
                if (entry.group("source").startsWith("repair")) {
                    repairError = Optional.of(removeQuotedData(message));
                }
                if (Duration.between(first, time).abs().compareTo(MIN_PERSISTENCE) >= 0) {
                    found = Optional.of(removeQuotedData(message));
                } else if (found.isEmpty() && message.startsWith("PostStartHook")) {
                    // The hook that repairs allocations reports its timeout in these words, whatever the cause.
                    found = message.contains("unable to perform initial")
                            ? repairError
                            : Optional.of(removeQuotedData(message));
                }
            }
        }
        return found;
    }

    /** Returns a message of the API server without stored data and control characters. */
    static String removeQuotedData(String message) {
        var data = QUOTED_DATA.matcher(message);
        int end = Math.min(data.find() ? data.start() : message.length(), MAX_MESSAGE_LENGTH);
        return toPrintable(message.substring(0, end).replace("\\\"", "\"")) + (end < message.length() ? " ..." : "");
    }

    static String toPrintable(String text) {
        return text.replaceAll("\\p{C}", "?");
    }
}
