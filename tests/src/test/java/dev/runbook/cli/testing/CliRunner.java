package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the CLI in a separate process with the test class path, like {@code ./runbook}. Runs are stored in the
 * {@code state} directory.
 *
 * @param isResident see {@link #resident}
 */
public record CliRunner(Path state, boolean isResident) {
    /** The timeout for one process. On a busy machine, a restore that normally takes seconds can take minutes. */
    public static final Duration TIMEOUT = Duration.ofMinutes(15);

    /** Creates a runner that starts a new process for every command. */
    public CliRunner(Path state) {
        this(state, false);
    }

    /**
     * Returns a runner whose {@link #run(List)} reuses the process of an earlier command, which saves most of the CPU
     * time. The methods that take a wrapper or a crash point, or that return the process, still
     * start a new one.
     *
     * <p>Do not use this runner to test plugins, the diagnostic log, leaks of secrets, the cleanup at the start and the
     * exit of a process, or two controllers that differ only in their process ID.
     */
    public static CliRunner resident(Path state) {
        return new CliRunner(state, true);
    }

    /** Returns the project directory, which contains the shipped runbooks. */
    public static Path home() {
        return Path.of("..").toAbsolutePath().normalize();
    }

    public static Path shippedRunbook(String runbook) {
        return home().resolve("runbooks").resolve(runbook);
    }

    /** Copies the shipped runbooks, with their shared parts, to a new directory {@code runbooks} and returns it. */
    public static Path copyShippedRunbooks(Path parent) throws IOException {
        var source = home().resolve("runbooks");
        var copy = parent.resolve("runbooks");
        try (var files = Files.walk(source)) {
            for (var file : files.toList()) {
                Files.copy(file, copy.resolve(source.relativize(file)));
            }
        }
        return copy;
    }

    /** Returns the command that starts the CLI, for tests in which a shell runs it. */
    public List<String> buildLaunchCommand() {
        var command = new ArrayList<>(List.of("env", "RUNBOOK_STATE=" + state, "RUNBOOK_HOME=" + home()));
        command.addAll(PackagedCli.command());
        command.add(Main.class.getName());
        return command;
    }

    /** Runs a command and waits for its result. */
    public CliResult run(List<String> arguments) {
        return run(Path.of("").toAbsolutePath(), Map.of(), arguments);
    }

    /** Returns the command that starts the CLI, for use in a shell script. */
    public static List<String> launcher() {
        var command = new ArrayList<>(PackagedCli.command());
        command.add(Main.class.getName());
        return command;
    }

    /** Runs a command. If it refuses a stored plan as untrusted, follows the hint and repeats the command. */
    public CliResult runTrustingStoredPlan(List<String> arguments) {
        var result = run(arguments);
        var hint = Pattern.compile("repeat this command with --trust-plan (\\p{XDigit}{64})")
                .matcher(result.stderr());
        return hint.find()
                ? run(Stream.concat(arguments.stream(), Stream.of("--trust-plan", hint.group(1)))
                        .toList())
                : result;
    }

    public CliResult run(String... arguments) {
        return run(List.of(arguments));
    }

    public CliProcess start(List<String> arguments) {
        return start(Main.class, arguments);
    }

    /** Runs the CLI and kills it after it has written the given number of journal records. */
    public CliResult runAndKillAfter(int record, List<String> arguments) {
        var result = startWithCrashPoint(record, "kill", arguments).awaitResult(TIMEOUT);
        assertThat(result.exitCode())
                .as("exit code after kill -9 of%n%s", result)
                .isEqualTo(128 + 9);
        return result;
    }

    /**
     * Runs the CLI until it has written the given number of journal records. The process then pauses until
     * {@link CliProcess#proceed} is called.
     */
    public CliProcess startAndPauseAfter(int record, List<String> arguments) {
        return startWithCrashPoint(record, "hold", arguments).awaitLine(TIMEOUT, CrashPointMain.PAUSED_MESSAGE);
    }

    private CliProcess startWithCrashPoint(int record, String action, List<String> arguments) {
        var allArguments = new ArrayList<>(List.of(Integer.toString(record), action));
        allArguments.addAll(arguments);
        return start(CrashPointMain.class, allArguments);
    }

    /** Runs the CLI in the given working directory with additional environment variables. */
    public CliResult run(Path directory, Map<String, String> environment, List<String> arguments) {
        if (isResident) {
            var variables = new HashMap<>(System.getenv());
            prepareEnvironment(variables, arguments);
            variables.putAll(environment);
            return ResidentCli.run(directory, arguments, variables);
        }
        return start(directory, environment, arguments).awaitResult(TIMEOUT);
    }

    /** Starts the CLI in the given working directory with additional environment variables. */
    public CliProcess start(Path directory, Map<String, String> environment, List<String> arguments) {
        return start(Main.class, arguments, builder -> {
            builder.directory(directory.toFile());
            builder.environment().putAll(environment);
        });
    }

    /** Runs the CLI through a wrapper command that execs it. */
    public CliResult runUnder(List<String> wrapper, List<String> arguments) {
        return start(Main.class, arguments, builder -> {
                    var command = new ArrayList<>(wrapper);
                    command.addAll(
                            builder.command().subList(2, builder.command().size()));
                    builder.command(command);
                })
                .awaitResult(TIMEOUT);
    }

    /** Starts the CLI on a pseudo-terminal, where it can ask for confirmation, and writes its PID to a file. */
    public CliProcess startOnTerminal(Path pidFile, List<String> arguments) {
        return start(
                Main.class,
                arguments,
                builder -> builder.command(
                        "script",
                        "-qefc",
                        "echo $$ >'" + pidFile + "'; exec '" + String.join("' '", builder.command()) + "'",
                        "/dev/null"));
    }

    private CliProcess start(Class<?> main, List<String> arguments) {
        return start(main, arguments, _ -> {});
    }

    private CliProcess start(Class<?> main, List<String> arguments, Consumer<ProcessBuilder> customizer) {
        var command = buildJavaCommand();
        if (arguments.contains("prove")) {
            command.add(PackagedCli.OPTIMIZING_COMPILER);
        }
        command.add(main.getName());
        command.addAll(arguments);
        var builder = new ProcessBuilder(command);
        prepareEnvironment(builder.environment(), arguments);
        customizer.accept(builder);
        try {
            return new CliProcess(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the CLI", e);
        }
    }

    /** Returns a modifiable command line, up to but excluding the main class. */
    static List<String> buildJavaCommand() {
        // Reset the signals, because a build that runs as a background job of a script would pass an ignored SIGINT to
        // the CLI.
        var command = new ArrayList<>(List.of("env", "--default-signal=INT,TERM,HUP"));
        command.addAll(PackagedCli.command());
        return command;
    }

    private void prepareEnvironment(Map<String, String> environment, List<String> arguments) {
        isolateEnvironment(environment);
        environment.put("RUNBOOK_STATE", state.toString());
        if (arguments.contains("history") || arguments.contains("undelete")) {
            environment.put("RUNBOOK_CACHE", state.resolve("cache").toString());
        }
    }

    static void isolateEnvironment(Map<String, String> environment) {
        environment.put("RUNBOOK_HOME", home().toString());
        environment
                .keySet()
                .removeAll(List.of("SSH_AUTH_SOCK", "RUNBOOK_BECOME_PASSWORD", "RUNBOOK_BECOME_PASSWORD_COMMAND"));
        // Hide the environment variables of the CI server that runs these tests, because some tests simulate a
        // different CI server.
        environment.keySet().removeIf(name -> name.startsWith("GITHUB_"));
    }
}
