package dev.runbook.engine.language.inventory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Expands inclusive ranges in host names, such as {@code cp[1:3]}, {@code n[01:10:2]} and {@code rack-[a:c]}. */
final class HostRange {
    private static final Pattern RANGE =
            Pattern.compile("\\[(?:(\\d+):(\\d+)(?::(\\d+))?|([a-zA-Z]):([a-zA-Z])(?::(\\d+))?)]");
    private static final Pattern BRACKETED = Pattern.compile("\\[([^]]+)](?::(\\d{1,5}))?");
    private static final Pattern WITH_PORT = Pattern.compile("((?:[^:\\[\\]]|\\[[^]]*])++):(\\d{1,5})");
    private static final int MAX_HOSTS = 10_000;

    private HostRange() {}

    record HostEntry(List<String> names, Optional<String> port) {
        static final HostEntry NONE = new HostEntry(List.of(), Optional.empty());
    }

    /**
     * Parses a host entry as Ansible does in every inventory format, for example {@code cp[1:3]}, {@code cp1:2222} or
     * {@code [::1]:2222}.
     *
     * @throws IllegalArgumentException if a range is invalid, with a user-facing message
     */
    static HostEntry parseEntry(String hostSpec) {
        var bracketed = BRACKETED.matcher(hostSpec);
        if (bracketed.matches() && !RANGE.matcher(hostSpec).matches()) {
            return new HostEntry(List.of(bracketed.group(1)), Optional.ofNullable(bracketed.group(2)));
        }
        var withPort = WITH_PORT.matcher(hostSpec);
        return withPort.matches()
                ? new HostEntry(expand(withPort.group(1)), Optional.of(withPort.group(2)))
                : new HostEntry(expand(hostSpec), Optional.empty());
    }

    static List<String> expand(String name) {
        List<String> names = List.of("");
        int copied = 0;
        // Expand host name ranges from left to right, so that the rightmost range varies fastest, as in Ansible.
        for (var range : RANGE.matcher(name).results().toList()) {
            var values = expandRange(range);
            if (names.size() * values.size() > MAX_HOSTS) {
                throw new IllegalArgumentException("the host range expands to more than " + MAX_HOSTS + " hosts");
            }
            var between = name.substring(copied, range.start());
            names = names.stream()
                    .flatMap(prefix -> values.stream().map(value -> prefix + between + value))
                    .toList();
            copied = range.end();
        }
        var suffix = name.substring(copied);
        names = names.stream().map(prefix -> prefix + suffix).toList();
        if (names.getFirst().contains("[") || names.getFirst().contains("]")) {
            throw new IllegalArgumentException("the brackets in the host name do not contain a valid range");
        }
        return names;
    }

    private static List<String> expandRange(MatchResult range) {
        var numeric = range.group(1) != null;
        var first = numeric ? parseBound(range.group(1)) : range.group(4).charAt(0);
        var last = numeric ? parseBound(range.group(2)) : range.group(5).charAt(0);
        var stepText = numeric ? range.group(3) : range.group(6);
        var step = stepText == null ? 1 : parseBound(stepText);
        if (first > last || step == 0) {
            throw new IllegalArgumentException("range " + range.group() + " is empty");
        }
        if ((last - first) / step >= MAX_HOSTS) {
            throw new IllegalArgumentException(
                    "range " + range.group() + " expands to more than " + MAX_HOSTS + " hosts");
        }
        var width = numeric && range.group(1).startsWith("0") ? range.group(1).length() : 1;
        List<String> values = new ArrayList<>();
        for (var value = first; value <= last; value += step) {
            var text = numeric ? Integer.toString(value) : Character.toString(value);
            values.add("0".repeat(Math.max(0, width - text.length())) + text);
        }
        return values;
    }

    private static int parseBound(String digits) {
        if (digits.length() > 9) {
            throw new IllegalArgumentException("the number " + digits + " is too large for a range");
        }
        return Integer.parseInt(digits);
    }
}
