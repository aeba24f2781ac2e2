package dev.runbook.etcd.doctor.evidence;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The last log lines of the most recent start of a component. Understands the formats of etcd (zap and capnslog), of
 * Kubernetes (klog) and of the Go runtime. The text is untrusted and may contain secrets.
 *
 * @param staleCount how many of the first lines are too old to explain the present state
 */
public record ComponentLog(List<String> lines, int staleCount) {
    public static final ComponentLog EMPTY = new ComponentLog(List.of(), 0);

    /** A component that has logged this many lines after an error has got past that error. */
    private static final int RECENT_LINES = 50;

    private static final Pattern ROUTINE =
            Pattern.compile("^I\\d{4} |Referenced but unset environment variable|^Flag \\S+ has been deprecated");

    private static final Pattern UNIT_EXIT =
            Pattern.compile("Main process exited|Failed with result|Deactivated successfully|: Succeeded\\.");

    private static final Pattern RUNTIME_PREFIX = Pattern.compile("^(\\S+) std(?:out|err) ([FP]) ");

    private static final Pattern FATAL = Pattern.compile("\"level\":\"(?:fatal|panic)\"|^\\S+ \\S+ C \\| |^F\\d{4} "
            + "|^(?:critical|panic|fatal error|Error|containerd): |^flag provided but not defined|^invalid \\w* ?value "
            + "|\"command failed\"|\"msg\":\"(?:failed to verify flags|server error)\"|Failed at step "
            + "|Failed to start ContainerManager");

    private static final Pattern ERROR =
            Pattern.compile("\"level\":\"(?:warn|error)\"|^\\S+ \\S+ [EW] \\| |^[EW]\\d{4} |Main process exited");

    /** Matches what a member logs about a client without a certificate, such as the probe of its peer port. */
    private static final Pattern PROBE_NOISE =
            Pattern.compile("rejected connection.*(?:provide a certificate|EOF|connection reset|broken pipe)");

    private static final Pattern TEXT_PREFIX =
            Pattern.compile("^(?:critical: |[EFIW]\\d{4} \\S+ +\\d+ \\S+] |\\S+ \\S+ [CEINW] \\| )");

    public ComponentLog {
        lines = List.copyOf(lines);
    }

    /**
     * Parses the output of journalctl, or the log file that a container runtime has written. Joins a line that the
     * runtime has split, and a message whose reason follows on indented lines.
     */
    public static ComponentLog parse(String text) {
        return parse(text, Instant.MIN);
    }

    /** Parses a log, and marks the lines that a container has written before the given time as stale. */
    public static ComponentLog parse(String text, Instant since) {
        int stale = 0;
        var messages = new ArrayList<String>();
        boolean isPartial = false;
        boolean hasDetails = false;
        for (var entry : text.lines().toList()) {
            var prefix = RUNTIME_PREFIX.matcher(entry);
            boolean hasPrefix = prefix.find();
            var line = hasPrefix ? entry.substring(prefix.end()) : entry;
            if (isPartial) {
                messages.add(messages.removeLast() + line);
            } else if (hasDetails && (line.startsWith(" ") || line.startsWith("\t"))) {
                messages.add(messages.removeLast() + " " + line.strip());
            } else {
                messages.add(line);
                hasDetails = line.endsWith(":") || line.endsWith("=<");
            }
            isPartial = hasPrefix && prefix.group(2).equals("P");
            if (hasPrefix
                    && ProcessSample.parseTime(prefix.group(1))
                            .filter(since::isAfter)
                            .isPresent()) {
                stale = messages.size();
            }
        }
        return new ComponentLog(
                removeNoise(messages), removeNoise(messages.subList(0, stale)).size());
    }

    private static List<String> removeNoise(List<String> messages) {
        return messages.stream()
                .filter(line -> !line.isBlank() && !PROBE_NOISE.matcher(line).find())
                .toList();
    }

    public ComponentLog withoutStaleLines() {
        return skipLines(staleCount);
    }

    private ComponentLog skipLines(int count) {
        return new ComponentLog(lines.subList(count, lines.size()), 0);
    }

    /** Returns the message with which the component exited. Later fatal lines only repeat the first one. */
    public Optional<String> findFatalMessage() {
        return lines.stream().filter(FATAL.asPredicate()).findFirst().map(ComponentLog::extractMessage);
    }

    /** Returns whether this is the log of a unit's start that has not ended yet. */
    boolean isUnfinished() {
        return !lines.isEmpty() && lines.stream().noneMatch(FATAL.asPredicate().or(UNIT_EXIT.asPredicate()));
    }

    /** Returns the last message that matches a pattern, at any log level. */
    public Optional<String> findLastMessage(Pattern pattern) {
        return lines.reversed().stream()
                .filter(pattern.asPredicate())
                .findFirst()
                .map(ComponentLog::extractMessage);
    }

    /** Returns the fatal message, or else a recent warning or error, or else an unusual last line. Skips stale lines. */
    public Optional<String> findMostRelevantMessage() {
        var recent = skipLines(Math.max(staleCount, lines.size() - RECENT_LINES));
        return withoutStaleLines()
                .findFatalMessage()
                .or(() -> recent.findLastMessage(ERROR))
                .or(() -> recent.lines.reversed().stream()
                        .findFirst()
                        .filter(ROUTINE.asPredicate().negate())
                        .map(ComponentLog::extractMessage));
    }

    /** Removes the time, the source location and the stack trace from a line. */
    private static String extractMessage(String line) {
        return extractJsonField(line, "msg")
                .map(message -> message
                        + extractJsonField(line, "error")
                                .or(() -> extractJsonField(line, "err"))
                                .map(error -> ": " + error)
                                .orElse(""))
                .orElseGet(() -> TEXT_PREFIX.matcher(line).replaceFirst("").strip());
    }

    /** Extracts a string field without a JSON parser, because the journal splits long lines. */
    private static Optional<String> extractJsonField(String line, String name) {
        var field =
                Pattern.compile("\"" + name + "\":\"((?:[^\"\\\\]++|\\\\.)*+)").matcher(line);
        return line.startsWith("{") && field.find()
                ? Optional.of(field.group(1).replace("\\\"", "\""))
                : Optional.empty();
    }
}
