package dev.runbook.controlplane.configuration;

import dev.runbook.api.facts.SystemdUnitFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command with which systemd starts a unit, and the environment of that command. */
public record UnitCommandLine(SystemdUnitFacts unit) {
    private static final Pattern COMMAND = Pattern.compile("\\{ path=(\\S+) ; argv\\[\\]=(.*?) ; ignore_errors=");
    private static final Pattern FILE = Pattern.compile("(/\\S+) \\(ignore_errors=(yes|no)\\)");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?([A-Za-z_][A-Za-z0-9_]*)\\}?");
    private static final Pattern ASSIGNMENT = Pattern.compile("\"([A-Za-z_]\\w*)=([^\"]*)\"|([A-Za-z_]\\w*)=(\\S*)");

    public List<String> listEnvironmentFiles() {
        return FILE.matcher(getProperty("EnvironmentFiles"))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    public List<String> listRequiredEnvironmentFiles() {
        return FILE.matcher(getProperty("EnvironmentFiles"))
                .results()
                .filter(found -> found.group(2).equals("no"))
                .map(found -> found.group(1))
                .toList();
    }

    public Optional<String> findBinary() {
        return COMMAND.matcher(getProperty("ExecStart"))
                .results()
                .map(command -> command.group(1))
                .findFirst();
    }

    /** Returns the words of the command, given the contents of the environment files by path. */
    public List<String> expandArguments(Map<String, String> texts) {
        var environment = buildEnvironment(texts);
        return COMMAND.matcher(getProperty("ExecStart"))
                .results()
                .limit(1)
                .flatMap(command ->
                        Stream.of(expandVariables(command.group(2), environment).split("\\s+", -1)))
                .map(word -> word.replace("\"", "").replace("'", ""))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    Map<String, String> buildEnvironment(Map<String, String> texts) {
        var environment = new HashMap<String, String>();
        parseAssignments(environment, getProperty("Environment"));
        listEnvironmentFiles()
                .forEach(path -> Optional.ofNullable(texts.get(path))
                        .ifPresent(text -> text.replace("\\\n", "")
                                .lines()
                                .map(String::strip)
                                .filter(line -> !line.startsWith("#") && !line.startsWith(";") && line.contains("="))
                                .forEach(line -> environment.put(
                                        line.substring(0, line.indexOf('=')).strip(),
                                        line.substring(line.indexOf('=') + 1)
                                                .strip()
                                                .replaceAll("^([\"'])(.*)\\1$", "$2")))));
        return environment;
    }

    private static void parseAssignments(Map<String, String> environment, String text) {
        ASSIGNMENT
                .matcher(text)
                .results()
                .forEach(found -> environment.put(
                        found.group(1) == null ? found.group(3) : found.group(1),
                        found.group(1) == null ? found.group(4) : found.group(2)));
    }

    private static String expandVariables(String argument, Map<String, String> environment) {
        return VARIABLE.matcher(argument)
                .replaceAll(
                        (MatchResult found) -> Matcher.quoteReplacement(environment.getOrDefault(found.group(1), "")));
    }

    private String getProperty(String name) {
        return unit.properties().getOrDefault(name, "");
    }
}
