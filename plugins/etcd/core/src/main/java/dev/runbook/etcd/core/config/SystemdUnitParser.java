package dev.runbook.etcd.core.config;

import dev.runbook.etcd.core.config.SystemdUnit.EnvironmentFileReference;
import dev.runbook.etcd.core.config.SystemdUnit.UnitFileToken;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses unit files and drop-ins (systemd: man systemd.syntax), and the output of {@code systemctl show}. */
final class SystemdUnitParser {
    private static final Pattern SHOWN_EXEC_START =
            Pattern.compile("\\{ path=(?<path>.*?) ; argv\\[\\]=(?<argv>.*?) ; (flags|ignore_errors)=.*");

    private static final Pattern SHOWN_ENVIRONMENT_FILE =
            Pattern.compile("(?<path>.*) \\(ignore_errors=(?<ignore>yes|no)\\)");

    private final List<UnitFileToken> command = new ArrayList<>();
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final List<EnvironmentFileReference> files = new ArrayList<>();

    private SystemdUnitParser() {}

    /** Parses a unit and its drop-ins, as {@code systemctl cat} prints them. Does not expand specifiers. */
    static SystemdUnit parse(String text) throws MemberConfigException {
        return new SystemdUnitParser().parseUnitText(text);
    }

    static SystemdUnit parse(SystemdUnit before, String dropIn) throws MemberConfigException {
        SystemdUnitParser unit = new SystemdUnitParser();
        unit.command.addAll(before.command());
        unit.environment.putAll(before.environment());
        unit.files.addAll(before.environmentFiles());
        return unit.parseUnitText(dropIn);
    }

    private SystemdUnit parseUnitText(String text) throws MemberConfigException {
        for (var directive : SystemdUnit.listDirectives(text)) {
            if (directive.section().equals("[Service]")) {
                applyDirective(directive.name(), directive.value());
            }
        }
        if (command.isEmpty()) {
            throw new MemberConfigException("the systemd unit has no ExecStart line");
        }
        return new SystemdUnit(command, environment, files);
    }

    /**
     * Removes systemd's prefixes from the path of a binary (systemd: man systemd.service, "Special executable
     * prefixes").
     */
    static String stripExecutablePrefixes(String word) {
        return word.replaceFirst("^[-@:+!|]+", "");
    }

    private void applyDirective(String key, String value) throws MemberConfigException {
        switch (key) {
            case "ExecStart" -> {
                if (value.isEmpty()) {
                    command.clear();
                } else if (command.isEmpty()) {
                    for (UnitFileToken word : SystemdQuoting.splitIntoWords(value)) {
                        command.add(new UnitFileToken(word.raw(), word.value().replace("%%", "%")));
                    }
                } else {
                    throw new MemberConfigException("the systemd unit has more than one ExecStart line");
                }
            }
            case "Environment" -> {
                if (value.isEmpty()) {
                    environment.clear();
                } else {
                    environment.putAll(parseAssignments(value.replace("%%", "%")));
                }
            }
            case "EnvironmentFile" -> {
                if (value.isEmpty()) {
                    files.clear();
                } else {
                    boolean optional = value.startsWith("-");
                    files.add(new EnvironmentFileReference(value.substring(optional ? 1 : 0), optional));
                }
            }
            default -> {}
        }
    }

    /** Parses variable assignments of the form {@code NAME=value "OTHER=with blanks"}. */
    static Map<String, String> parseAssignments(String line) throws MemberConfigException {
        Map<String, String> assignments = new LinkedHashMap<>();
        for (UnitFileToken word : SystemdQuoting.splitIntoWords(line)) {
            int equals = word.value().indexOf('=');
            if (equals > 0) {
                assignments.put(word.value().substring(0, equals), word.value().substring(equals + 1));
            }
        }
        return assignments;
    }

    /**
     * Joins lines that are continued with a backslash and drops comments, including comments between continued lines.
     */
    static List<String> splitIntoLogicalLines(String text) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String physical : text.lines().toList()) {
            String stripped = physical.strip();
            if (stripped.startsWith("#") || stripped.startsWith(";")) {
                continue;
            }
            if (physical.endsWith("\\")) {
                line.append(physical, 0, physical.length() - 1).append(' ');
            } else {
                lines.add(line.append(physical).toString().strip());
                line.setLength(0);
            }
        }
        lines.add(line.toString().strip());
        return lines;
    }

    /** Parses the output of {@code systemctl show}. */
    static SystemdUnit parseSystemctlShowOutput(String output) throws MemberConfigException {
        List<UnitFileToken> command = new ArrayList<>();
        Map<String, String> environment = new LinkedHashMap<>();
        List<EnvironmentFileReference> files = new ArrayList<>();
        for (String line : output.lines().toList()) {
            int equals = line.indexOf('=');
            String value = line.substring(equals + 1);
            switch (line.substring(0, Math.max(equals, 0))) {
                case "ExecStart" -> {
                    if (!command.isEmpty()) {
                        throw new MemberConfigException("the systemd unit has more than one ExecStart line");
                    }
                    command.addAll(parseExecStartProperty(value));
                }
                // systemctl quotes for a shell, so it also escapes the two characters that a unit file does not.
                case "Environment" ->
                    environment.putAll(parseAssignments(value.replaceAll("(\\\\\\\\)|\\\\([$`])", "$1$2")));
                case "EnvironmentFiles" -> {
                    Matcher file = SHOWN_ENVIRONMENT_FILE.matcher(value);
                    if (file.matches()) {
                        files.add(new EnvironmentFileReference(
                                file.group("path"), file.group("ignore").equals("yes")));
                    }
                }
                default -> {}
            }
        }
        if (command.isEmpty()) {
            throw new MemberConfigException(
                    "`systemctl show` reports no ExecStart; the unit does not exist or has no start command");
        }
        return new SystemdUnit(command, environment, files);
    }

    /** Quotes an ExecStart argument but keeps variable references, which {@code systemctl show} prints unexpanded. */
    private static String quoteKeepingVariables(String argument) {
        return argument.matches("[A-Za-z0-9_./:=,@+~\\[\\]${}-]+")
                ? argument
                : SystemdQuoting.quoteArgument(argument).replace("$$", "$");
    }

    /** Parses the ExecStart property, in which the arguments are separated by spaces and are not quoted. */
    private static List<UnitFileToken> parseExecStartProperty(String value) throws MemberConfigException {
        Matcher matcher = SHOWN_EXEC_START.matcher(value);
        if (!matcher.matches()) {
            throw new MemberConfigException("cannot parse ExecStart in the output of `systemctl show`: " + value);
        }
        List<UnitFileToken> words = new ArrayList<>();
        for (String argument : matcher.group("argv").strip().split("\\s+", -1)) {
            words.add(new UnitFileToken(quoteKeepingVariables(argument), argument));
        }
        words.set(0, new UnitFileToken(SystemdQuoting.quoteArgument(matcher.group("path")), matcher.group("path")));
        return words;
    }
}
