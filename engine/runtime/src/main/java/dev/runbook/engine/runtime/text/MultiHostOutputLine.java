package dev.runbook.engine.runtime.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A line of output that is the same on several hosts. Host names, IP addresses and hex IDs may differ, and are then
 * shown as {@code <host>}, {@code <address>} and {@code <id>}. Lines with any other difference are not merged.
 */
public final class MultiHostOutputLine {
    private static final Pattern BRACKETED = Pattern.compile("\\[[0-9a-f:]+]");
    private static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}|\\[[0-9a-f]*:[0-9a-f:]+]");
    private static final int MIN_ID_LENGTH = 14;
    private static final Pattern HEX_ID = Pattern.compile("[0-9a-f]{" + MIN_ID_LENGTH + ",16}");

    private final List<String> hosts = new ArrayList<>();
    private final List<TextToken> words = new ArrayList<>();

    /** The position of the word that prevented the last merge. The same word usually differs on the next host too. */
    private int lastMismatch;

    /**
     * A word in an output line that several hosts have in common.
     *
     * @param literal the exact word, or an empty string if it differs between hosts
     * @param general the word with placeholders such as {@code <host>}, or an empty string if it still differs between
     *     hosts
     */
    private record TextToken(String literal, String general) {
        static TextToken of(String text, String host, boolean hideIds) {
            if (text.length() > 3
                    && (text.charAt(0) == '[' || Character.isDigit(text.charAt(0)))
                    && ADDRESS.matcher(text).matches()
                    && !text.equals(host)) {
                return new TextToken(text, "<address>");
            }
            return new TextToken(
                    text,
                    hideIds
                                    && text.length() >= MIN_ID_LENGTH
                                    && HEX_ID.matcher(text).matches()
                            ? "<id>"
                            : text.replace(host, "<host>"));
        }

        boolean canMergeWith(TextToken other) {
            return (!literal.isEmpty() && literal.equals(other.literal))
                    || (!general.isEmpty() && general.equals(other.general));
        }

        TextToken intersect(TextToken other) {
            return new TextToken(
                    literal.equals(other.literal) ? literal : "", general.equals(other.general) ? general : "");
        }

        String text() {
            return literal.isEmpty() ? general : literal;
        }
    }

    private MultiHostOutputLine(String host, String line, boolean hideIds) {
        hosts.add(host);
        for (int start = 0, end; start < line.length(); start = end) {
            end = findEndOfWord(line, start);
            words.add(TextToken.of(line.substring(start, end), host, hideIds));
        }
    }

    /** A word is a name or a number, an IPv6 address in brackets, or any other single character. */
    private static int findEndOfWord(String line, int start) {
        if (line.charAt(start) == '[') {
            var bracketed = BRACKETED.matcher(line).region(start, line.length());
            return bracketed.lookingAt() ? bracketed.end() : start + 1;
        }
        int end = start;
        while (end < line.length() && isPartOfName(line.charAt(end))) {
            end++;
        }
        return end > start ? end : line.offsetByCodePoints(start, 1);
    }

    private static boolean isPartOfName(char character) {
        return (character <= 'z' && Character.isLetterOrDigit(character)) || "_.-".indexOf(character) >= 0;
    }

    /** Merges the output lines that several hosts share, preserving the order of each host's lines. */
    public static List<MultiHostOutputLine> mergeLinesAcrossHosts(Map<String, List<String>> linesByHost) {
        return mergeLinesAcrossHosts(linesByHost, true);
    }

    /** Merges output lines like {@link #mergeLinesAcrossHosts(Map)}, but does not merge lines with different IDs. */
    public static List<MultiHostOutputLine> mergePreservingIds(Map<String, List<String>> linesByHost) {
        return mergeLinesAcrossHosts(linesByHost, false);
    }

    private static List<MultiHostOutputLine> mergeLinesAcrossHosts(
            Map<String, List<String>> linesByHost, boolean hideIds) {
        var merged = new ArrayList<MultiHostOutputLine>();
        linesByHost.forEach((host, lines) -> {
            var unmatched = new ArrayList<MultiHostOutputLine>();
            int start = 0;
            for (var text : lines) {
                var line = new MultiHostOutputLine(host, text, hideIds);
                int match = start;
                while (match < merged.size() && !merged.get(match).tryMergeLine(line)) {
                    match++;
                }
                if (match == merged.size()) {
                    unmatched.add(line);
                } else {
                    merged.addAll(match, unmatched);
                    start = match + unmatched.size() + 1;
                    unmatched.clear();
                }
            }
            merged.addAll(unmatched);
        });
        return merged;
    }

    private boolean tryMergeLine(MultiHostOutputLine other) {
        if (words.size() != other.words.size()) {
            return false;
        }
        for (int offset = 0; offset < words.size(); offset++) {
            int index = (lastMismatch + offset) % words.size();
            if (!words.get(index).canMergeWith(other.words.get(index))) {
                lastMismatch = index;
                return false;
            }
        }
        for (int index = 0; index < words.size(); index++) {
            words.set(index, words.get(index).intersect(other.words.get(index)));
        }
        hosts.addAll(other.hosts);
        return true;
    }

    public List<String> hosts() {
        return List.copyOf(hosts);
    }

    public String text() {
        return words.stream().map(TextToken::text).collect(Collectors.joining());
    }

    /** Returns this output line, prefixed with the names of the hosts that share it. */
    public String format() {
        return String.join(", ", hosts) + ": " + text();
    }
}
