package dev.runbook.transport.shell.script;

import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.ConfigurationConventions;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The library of shell functions that the generated scripts call. It is sent to every remote shell at startup. */
public final class ShellLibrary {
    private static final String FUNCTIONS = Stream.of(
                    "core",
                    "batch",
                    "lock",
                    "commands",
                    "results",
                    "journal",
                    "cleanup",
                    "entries",
                    "files",
                    "path-records",
                    "path-holdings",
                    "path-staging",
                    "path-attributes",
                    "path-actions",
                    "path-undo",
                    "path-undo-attributes",
                    "path-retention",
                    "contents",
                    "trees",
                    "archives",
                    "transfer",
                    "download",
                    "services",
                    "reboot",
                    "probes",
                    "queries",
                    "plugins")
            .map(ShellLibrary::loadScript)
            .collect(Collectors.joining("\n"));
    private static final String START = loadScript("init");

    private ShellLibrary() {}

    static String functionDefinitions() {
        return FUNCTIONS;
    }

    /** Returns the initialization script for a new shell. */
    public static String buildInitScript(ShellSettings settings) {
        var tools = String.join(":", settings.toolDirectories());
        return FUNCTIONS
                + "\nrb_root=" + ShellQuoter.quote(settings.runDirectory())
                + "\nrb_config_paths=" + quoteAsLines(ConfigurationConventions::configurationPaths)
                + "\nrb_service_names=" + quoteAsLines(ConfigurationConventions::serviceNames)
                + (tools.isEmpty() ? "" : "\nPATH=" + ShellQuoter.quote(tools) + ":$PATH")
                + "\n" + START;
    }

    private static String quoteAsLines(Function<ConfigurationConventions, List<String>> values) {
        return ShellQuoter.quote(ConfigurationConventions.INSTALLED.stream()
                .map(values)
                .flatMap(List::stream)
                .collect(Collectors.joining("\n")));
    }

    /** Reads a script without its comment lines, which are a quarter of its size. Directives for ShellCheck stay. */
    private static String loadScript(String name) {
        return ShellScript.of(ShellLibrary.class, name + ".sh")
                .readText()
                .lines()
                .filter(line -> !line.stripLeading().startsWith("#") || line.contains("# shellcheck "))
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
