package dev.runbook.etcd.core.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A systemd {@code EnvironmentFile=} (systemd: src/basic/env-file.c). The syntax has assignments with shell-like
 * quoting, comments that start with {@code #} or {@code ;}, and backslash line continuations.
 *
 * @param text the original content of the file
 * @param assignments the assignments in order, where the last assignment to a name wins
 */
public record EnvironmentFile(String text, List<Assignment> assignments) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final Pattern BARE = Pattern.compile("[A-Za-z0-9_./:=,@%+~\\[\\]-]*");

    public EnvironmentFile {
        assignments = List.copyOf(assignments);
    }

    /**
     * A variable assignment in a systemd environment file.
     *
     * @param value the value without quotes
     * @param start the index of the first character after the equals sign
     * @param end the index of the end of the line or of the text
     */
    public record Assignment(String name, String value, int start, int end) {}

    /** Parses an environment file, and rejects syntax that systemd versions interpret differently. */
    public static EnvironmentFile parse(String text) throws MemberConfigException {
        var parser = new EnvironmentFileParser(text);
        var file = new EnvironmentFile(text, parser.parse());
        if (parser.findAmbiguousLine().isPresent()) {
            throw new MemberConfigException("line " + parser.findAmbiguousLine().getAsLong()
                    + ": the preceding comment ends with a backslash; systemd versions before 254 treat"
                    + " this line as part of the comment, but later versions do not");
        }
        return file;
    }

    /** Parses an environment file as systemd 254 and later do, for a caller that does not change the file. */
    public static EnvironmentFile parseLeniently(String text) {
        return new EnvironmentFile(text, new EnvironmentFileParser(text).parse());
    }

    /** Returns the variables in the environment file by name, in the order of their first assignment. */
    public Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        assignments.forEach(assignment -> values.put(assignment.name(), assignment.value()));
        return Collections.unmodifiableMap(values);
    }

    /**
     * Returns a copy of the environment file with one variable set. The variable's last assignment is changed, or a
     * line is appended if there is none.
     *
     * @throws MemberConfigException if the value cannot be written so that it reads back unchanged
     */
    public EnvironmentFile withVariable(String name, String value) throws MemberConfigException {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("invalid variable name: '" + name + "'");
        }
        EtcdArguments.requireValidFlagValue(value);
        Optional<Assignment> before = assignments.reversed().stream()
                .filter(assignment -> assignment.name().equals(name))
                .findFirst();
        var expected = new ArrayList<>(toNameValuePairs());
        String changed;
        if (before.isPresent()) {
            var old = before.get();
            expected.set(assignments.indexOf(old), Map.entry(name, value));
            changed = text.substring(0, old.start())
                    + quoteValue(value, text.substring(old.start(), old.end()))
                    + text.substring(old.end());
        } else {
            expected.add(Map.entry(name, value));
            String gap = text.isEmpty() || text.endsWith("\n") ? "" : "\n";
            changed = text + gap + name + "=" + quoteValue(value, "") + "\n";
        }
        EnvironmentFile after = parse(changed);
        if (!after.toNameValuePairs().equals(expected)) {
            throw new MemberConfigException(
                    "cannot safely write the value '" + value + "' for " + name + " to the environment file");
        }
        return after;
    }

    private List<Map.Entry<String, String>> toNameValuePairs() {
        return assignments.stream()
                .map(assignment -> Map.entry(assignment.name(), assignment.value()))
                .toList();
    }

    /** Quotes a value, keeping the quoting style of the old value where possible. */
    private static String quoteValue(String value, String before) {
        if (before.strip().startsWith("'") && value.indexOf('\'') < 0) {
            return "'" + value + "'";
        }
        if (!before.strip().startsWith("\"") && BARE.matcher(value).matches()) {
            return value;
        }
        return "\"" + value.replaceAll("[\"\\\\`$]", "\\\\$0") + "\"";
    }
}
