package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.Main;
import dev.runbook.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs command lines in a shell that has {@code runbook} on its PATH, so that a test can follow a hint as it was
 * printed. The shell only replaces placeholders such as {@code INVENTORY}, and answers confirmations with {@code -y}.
 *
 * <p>A single call of the CLI runs like {@link CliRunner#run}. A call in a pipeline or a list starts a process.
 */
public final class OperatorShell {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z]{2,}\\b");
    private static final Pattern ASKS_FOR_CONFIRMATION =
            Pattern.compile("^runbook (apply|resume|rollback|revert|unlock|runs clean|undelete|history undo)\\b");

    /** Matches one call of the CLI without redirections or command substitutions. */
    private static final Pattern SIMPLE_COMMAND = Pattern.compile("runbook ([^;&|<>()`\n]+)");

    private static final Pattern CALLS_CLI = Pattern.compile("(?<![\\w/.-])runbook\\s");

    private final Path directory;
    private final CliRunner runner;
    private final Map<String, String> placeholders = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();

    /** Creates a shell that works in the given directory and stores its runs there. */
    public OperatorShell(Path directory) throws IOException {

        this.directory = directory;
        this.runner = new CliRunner(directory.resolve("state"));
        export("PATH", Files.createDirectories(directory.resolve("bin")) + ":" + System.getenv("PATH"));
        export("RUNBOOK_HOME", CliRunner.home());
        export("RUNBOOK_STATE", directory.resolve("state"));
        export("RUNBOOK_CACHE", directory.resolve("cache"));
    }

    /** Sets the text that the operator types in place of a placeholder. */
    public void define(String placeholder, Object value) {
        placeholders.put(placeholder, value.toString());
    }

    public void export(String variable, Object value) {
        environment.put(variable, value.toString());
    }

    /** Prepares for commands that transfer hundreds of MB, which are several times slower with the default options. */
    public void expectLargeTransfers() {
        export("JAVA_OPTION", PackagedCli.OPTIMIZING_COMPILER);
    }

    public void writeFile(String name, String content) throws IOException {
        Files.writeString(directory.resolve(name), content);
    }

    /** Starts a command line in a process, for a test that sends signals to it. */
    public CliProcess start(String commandLine) {
        return startBash(replacePlaceholders(addConfirmation(commandLine)));
    }

    /** Runs a command line, and returns its result whatever the exit code is. */
    public CliResult execute(String commandLine) {
        var typed = replacePlaceholders(addConfirmation(commandLine));
        var simple = SIMPLE_COMMAND.matcher(typed);
        if (!simple.matches() || CliRunner.needsProcess(environment, List.of())) {
            return startBash(typed).awaitResult(CliRunner.TIMEOUT);
        }
        // A real shell still splits and expands the words, so that wrong quoting in a hint fails the test.
        var words = startBash("printf '%s\\n' " + simple.group(1))
                .awaitResult(CliRunner.TIMEOUT)
                .expect(ExitCode.DONE);
        return runner.run(directory, environment, words.stdout().lines().toList());
    }

    private CliProcess startBash(String typed) {
        if (CALLS_CLI.matcher(typed).find()) {
            writeLauncher();
        }
        var builder = new ProcessBuilder("env", "--default-signal=INT,TERM,HUP", "bash", "-ec", typed)
                .directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GITHUB_") || name.equals("SSH_AUTH_SOCK"));
        builder.environment().putAll(environment);
        return runner.startProcess(
                builder, CALLS_CLI.matcher(typed).find() ? List.of(typed.split(" ", -1)) : List.of());
    }

    /** Writes the launcher only when it is needed, because the CLI must be packaged for it. */
    private void writeLauncher() {
        var launcher = directory.resolve("bin/runbook");
        if (Files.exists(launcher)) {
            return;
        }
        try {
            Files.writeString(
                    launcher,
                    "#!/bin/sh\nexec '%s' ${JAVA_OPTION-} %s \"$@\"\n"
                            .formatted(String.join("' '", PackagedCli.command()), Main.class.getName()));
            Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + launcher, e);
        }
    }

    /** Adds {@code -y} to a command that would ask for confirmation. A repeated command may have it already. */
    public static String addConfirmation(String commandLine) {
        return List.of(commandLine.split(" ", -1)).contains("-y")
                ? commandLine
                : ASKS_FOR_CONFIRMATION.matcher(commandLine).replaceFirst("$0 -y");
    }

    public String replacePlaceholders(String commandLine) {
        return PLACEHOLDER
                .matcher(commandLine)
                .replaceAll(word -> Matcher.quoteReplacement(placeholders.getOrDefault(word.group(), word.group())));
    }

    /** Runs a command line that must succeed. */
    public CliResult run(String commandLine) {
        return run(commandLine, ExitCode.DONE);
    }

    public CliResult run(String commandLine, ExitCode expected) {
        var result = execute(commandLine);
        assertThat(result.exitCode())
                .as("exit code of %s%n%s", commandLine, result)
                .isEqualTo(expected.number());
        return result;
    }

    /** Runs a command line that must fail, with any exit code. */
    public CliResult runFailing(String commandLine) {
        var result = execute(commandLine);
        assertThat(result.exitCode())
                .as("exit code of %s%n%s", commandLine, result)
                .isNotIn(ExitCode.DONE.number(), ExitCode.INTERNAL.number());
        return result;
    }

    /** Runs a command line whose plan must be rejected with the given problem code. */
    public CliResult runRejected(String commandLine, String code) {
        var result = run(commandLine, ExitCode.PREFLIGHT);
        assertThat(result.toString()).contains("[" + code + "]");
        return result;
    }

    /** Runs the suggested command that contains the given text. The command must succeed. */
    public CliResult follow(CliResult printed, String text) {
        return run(findCommand(printed, text));
    }

    /**
     * Returns the first suggested command that contains the given text. A command is either enclosed in backticks, or
     * starts with that text and ends at a gap, at the end of a JSON string or at the end of the line.
     */
    public static String findCommand(CliResult printed, String text) {
        var output = printed.stdout() + printed.stderr();
        return Pattern.compile("`([^`\n]+)`")
                .matcher(output)
                .results()
                .map(span -> span.group(1))
                .filter(span -> span.contains(text))
                .findFirst()
                .or(() -> Pattern.compile("(?m)(" + Pattern.quote(text) + ".*?)(?: {2}|\"|$)")
                        .matcher(output)
                        .results()
                        .map(line -> line.group(1))
                        .findFirst())
                .orElseThrow(() -> new AssertionError("no hint contains " + text + " in\n" + printed));
    }
}
