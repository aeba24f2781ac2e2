package dev.runbook.engine.transport.shell.wire;

import dev.runbook.engine.transport.SessionLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Derives the limits of a shell from the markers that it prints at its start ({@code session.sh}). */
final class SessionLimitsParser {
    /** Matches a setting in the output of {@code sudo -ll}. A setting with {@code !} has no value. */
    private static final Pattern DEFAULT_TIMEOUT = Pattern.compile("\\bcommand_timeout(?:=\"?(\\w+))?");

    /** Matches the Defaults for a command other than our shell, and for a target user other than root. */
    private static final Pattern FOREIGN_DEFAULTS = Pattern.compile(
            "Defaults(?:!(?!ALL\\b|\\S*/(?:ba|da)?sh\\b)|>(?!ALL\\b|root\\b)).*?(?=Defaults[!>]|\\z)", Pattern.DOTALL);

    private static final Pattern RULE_FOR_SHELL = Pattern.compile("(?m)^\\t(?:ALL|\\S*/(?:ba|da)?sh\\b.*)$");
    private static final Pattern RULE_TIMEOUT = Pattern.compile("(?m)^ +Timeout: (\\w+)");
    private static final Pattern TIME_PART = Pattern.compile("(\\d{1,9})([dhms]?)");

    private final Map<String, ShellOutputDelimiter> marks = new HashMap<>();

    void add(ShellOutputDelimiter mark) {
        marks.put(mark.type(), mark);
    }

    SessionLimits parse() {
        return new SessionLimits(isReplacedByPipe(0), isReplacedByPipe(1), findCommandTimeout(), killsProcesses());
    }

    private String getText(String type) {
        var mark = marks.get(type);
        return mark == null ? "" : mark.text();
    }

    private boolean isReplacedByPipe(int descriptor) {
        var before = getText("login-streams").lines().toList();
        var after = getText("shell-streams").lines().toList();
        return before.size() == 2
                && after.size() == 2
                && after.get(descriptor).startsWith("pipe:")
                && !after.get(descriptor).equals(before.get(descriptor));
    }

    /** As in sudoers, the last rule that matches counts, and its timeout overrides the last one of the Defaults. */
    private Optional<Duration> findCommandTimeout() {
        var sections = List.of(getText("sudo-rules").split("Sudoers entry", -1));
        var timeout = "";
        var defaults = DEFAULT_TIMEOUT.matcher(
                FOREIGN_DEFAULTS.matcher(sections.getFirst()).replaceAll(""));
        while (defaults.find()) {
            timeout = defaults.group(1) == null ? "" : defaults.group(1);
        }
        for (var rule : sections.subList(1, sections.size()).reversed()) {
            if (RULE_FOR_SHELL.matcher(rule).find()) {
                var own = RULE_TIMEOUT.matcher(rule);
                timeout = own.find() ? own.group(1) : timeout;
                break;
            }
        }
        return Optional.of(parseTime(timeout)).filter(Duration::isPositive);
    }

    /** Parses a timeout in the format of sudoers, such as {@code 90} or {@code 1h30m}. */
    private static Duration parseTime(String text) {
        var total = Duration.ZERO;
        for (var part = TIME_PART.matcher(text.toLowerCase(Locale.ROOT)); part.find(); ) {
            long count = Long.parseLong(part.group(1));
            total = switch (part.group(2)) {
                case "d" -> total.plusDays(count);
                case "h" -> total.plusHours(count);
                case "m" -> total.plusMinutes(count);
                default -> total.plusSeconds(count);
            };
        }
        return total;
    }

    /** Applies the precedence of logind.conf(5). */
    private boolean killsProcesses() {
        var mark = marks.get("logind");
        if (mark == null) {
            return false;
        }
        var settings = new HashMap<String, String>();
        mark.text()
                .lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> settings.put(parts[0].strip(), parts[1].strip()));
        var user = String.join("", mark.arguments());
        var only = settings.getOrDefault("KillOnlyUsers", "");
        if (containsWord(settings.getOrDefault("KillExcludeUsers", "root"), user)) {
            return false;
        }
        return only.isEmpty()
                ? settings.getOrDefault("KillUserProcesses", "").matches("(?i)1|y|yes|t|true|on")
                : containsWord(only, user);
    }

    private static boolean containsWord(String words, String word) {
        return List.of(words.split("\\s+", -1)).contains(word);
    }
}
