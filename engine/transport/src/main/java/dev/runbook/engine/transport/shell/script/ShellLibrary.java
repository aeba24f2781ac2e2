package dev.runbook.engine.transport.shell.script;

import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.ConfigurationConventions;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The library of shell functions that the generated scripts call. It is sent to every remote shell at startup. */
public final class ShellLibrary {
    /** The functions of a shell that only transfers files. They are less than a third of the library. */
    private static final String TRANSFER_FUNCTIONS = loadScripts(
            "core.sh",
            "session.sh",
            "batch.sh",
            "lock.sh",
            "entries.sh",
            "files.sh",
            "labels.sh",
            "transfer.sh",
            "download.sh");

    private static final String FUNCTIONS = TRANSFER_FUNCTIONS
            + loadScripts(
                    "commands.sh",
                    "results.sh",
                    "journal.sh",
                    "cleanup.sh",
                    "path-records.sh",
                    "path-holdings.sh",
                    "path-staging.sh",
                    "path-attributes.sh",
                    "path-actions.sh",
                    "path-users.sh",
                    "path-undo.sh",
                    "path-undo-attributes.sh",
                    "path-retention.sh",
                    "retained-versions.sh",
                    "write-groups.sh",
                    "contents.sh",
                    "trees.sh",
                    "archives.sh",
                    "services.sh",
                    "reboot.sh",
                    "probes.sh",
                    "queries.sh",
                    "plugins.sh");
    private static final String START = loadScript("init.sh");

    private static final String SUPERVISOR = loadScript("supervisor.sh");

    private ShellLibrary() {}

    static String functionDefinitions() {
        return FUNCTIONS;
    }

    /** Returns the initialization script for a new shell. */
    public static String buildInitScript(ShellSettings settings) {
        return buildInitScript(settings, List.of());
    }

    /** Returns an initialization script that also calls the given functions of {@code session.sh}. */
    public static String buildInitScript(ShellSettings settings, List<String> reports) {
        return buildInitScript(FUNCTIONS, settings, reports);
    }

    /** Like {@link #buildInitScript(ShellSettings, List)}, for a shell that runs no action and no script of a plugin. */
    public static String buildTransferInitScript(ShellSettings settings, List<String> reports) {
        return buildInitScript(TRANSFER_FUNCTIONS, settings, reports);
    }

    private static String buildInitScript(String functions, ShellSettings settings, List<String> reports) {
        var tools = String.join(":", settings.toolDirectories());
        return String.join(
                "\n",
                functions,
                "rb_root=" + ShellQuoter.quote(settings.runDirectory()),
                "rb_lock_name=" + ShellQuoter.quote(settings.lockName()),
                "rb_output_limit=" + CommandResult.MAX_STDOUT_BYTES,
                "# shellcheck disable=SC2016",
                "rb_supervisor=" + ShellQuoter.quote(SUPERVISOR),
                "rb_config_paths=" + quoteAsLines(ConfigurationConventions::configurationPaths),
                "rb_service_names=" + quoteAsLines(ConfigurationConventions::serviceNames),
                "rb_data_directories=" + quoteAsLines(ConfigurationConventions::dataDirectoryPatterns),
                "rb_data_files=" + quoteAsLines(ConfigurationConventions::dataFilePatterns),
                tools.isEmpty() ? "" : "PATH=" + ShellQuoter.quote(tools) + ":$PATH",
                START,
                String.join("\n", reports),
                "rb_print_mark prepared");
    }

    /** Returns a line that tells a shell under sudo how to give a command of the login user the PATH and the umask of the login. */
    public static String renderLoginSetup(String path, String umask) {
        var setup = "PATH=" + ShellQuoter.quote(path) + "; umask " + ShellQuoter.quote(umask)
                + "; unset SUDO_USER SUDO_UID SUDO_GID SUDO_HOME SUDO_COMMAND;";
        return "rb_login_setup=" + ShellQuoter.quote(setup) + "\n";
    }

    private static String quoteAsLines(Function<ConfigurationConventions, List<String>> values) {
        return ShellQuoter.quote(ConfigurationConventions.INSTALLED.stream()
                .map(values)
                .flatMap(List::stream)
                .collect(Collectors.joining("\n")));
    }

    private static String loadScripts(String... names) {
        return Stream.of(names).map(ShellLibrary::loadScript).collect(Collectors.joining());
    }

    /** Reads a script without its comment lines and indentation, which are a third of its size. Directives for ShellCheck stay. */
    private static String loadScript(String name) {
        return ShellScript.of(ShellLibrary.class, name)
                .readText()
                .lines()
                .map(String::stripLeading)
                .filter(line -> !line.startsWith("#") || line.contains("# shellcheck "))
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
