package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.Main;
import dev.runbook.cli.environment.CommandEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the CLI and stores its runs in the {@code state} directory.
 *
 * <p>A command runs in the test's JVM, because a new process costs seconds of CPU time. Use the methods that start a
 * process only to test the process itself:
 *
 * <ul>
 *   <li>signals, terminals and the launcher
 *   <li>other users and namespaces
 *   <li>the diagnostic log, and secrets in the arguments or files of a process
 *   <li>two controllers that differ only in their process ID
 * </ul>
 */
public record CliRunner(Path state) {
    /** The timeout for one command. On a busy machine, a restore that normally takes seconds can take minutes. */
    public static final Duration TIMEOUT = Duration.ofMinutes(15);

    /** Matches the variables that the JVM or the AWS SDK reads directly from the process. */
    private static final Pattern PROCESS_VARIABLE = Pattern.compile(
            "JDK_JAVA_OPTIONS|JAVA_TOOL_OPTIONS|RUNBOOK_PLUGINS|AWS_(?!ACCESS_KEY_ID|SECRET_ACCESS_KEY).*");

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

    /** Returns an environment for a test that calls the classes of the CLI directly. */
    public static CommandEnvironment createEnvironment() {
        var variables = new HashMap<>(System.getenv());
        isolateEnvironment(variables);
        return CommandEnvironment.of(variables, Path.of(""), System.out, System.err, Clock.systemUTC());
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
        return run(Path.of(""), Map.of(), arguments);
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

    /** Runs a command in a process, like {@link #run(Path, Map, List)}. */
    public CliResult runProcess(Path directory, Map<String, String> environment, List<String> arguments) {
        return start(directory, environment, arguments).awaitResult(TIMEOUT);
    }

    /** Starts a command in this JVM, for a test that acts while the command runs. */
    public RunningCommand startInBackground(List<String> arguments) {
        return startThread(Path.of(""), Map.of(), arguments, OptionalInt.empty());
    }

    /** Starts a process, for a test that sends signals to it. */
    public CliProcess start(List<String> arguments) {
        return start(Main.class, arguments);
    }

    /** Runs the CLI and kills it after it has written the given number of journal records. */
    public CliResult runAndKillAfter(int record, List<String> arguments) {
        return runAndKillAfter(Integer.toString(record), arguments);
    }

    /** Runs the CLI and kills it after the first journal record in which a regular expression is found. */
    public CliResult runAndKillAfter(String record, List<String> arguments) {
        var result = startWithCrashPoint(record, "kill", arguments).awaitResult(TIMEOUT);
        assertThat(result.exitCode())
                .as("exit code after kill -9 of%n%s", result)
                .isEqualTo(128 + 9);
        return result;
    }

    /**
     * Runs the CLI until it has written the given number of journal records. The command then pauses until
     * {@link RunningCommand#proceed} is called.
     */
    public RunningCommand startAndPauseAfter(int record, List<String> arguments) {
        return startThread(Path.of(""), Map.of(), arguments, OptionalInt.of(record))
                .awaitLine(TIMEOUT, RunningCommand.PAUSED_MESSAGE);
    }

    /** Like {@link #startAndPauseAfter}, but in a process. */
    public CliProcess startProcessAndPauseAfter(int record, List<String> arguments) {
        return startWithCrashPoint(Integer.toString(record), "hold", arguments)
                .awaitLine(TIMEOUT, RunningCommand.PAUSED_MESSAGE);
    }

    private CliProcess startWithCrashPoint(String record, String action, List<String> arguments) {
        var allArguments = new ArrayList<>(List.of(record, action));
        allArguments.addAll(arguments);
        return start(CrashPointMain.class, allArguments);
    }

    /**
     * Runs a command in the given working directory with additional environment variables. Starts a process if the
     * command has an option or a variable that applies to a whole JVM, such as {@code --plugin}.
     */
    public CliResult run(Path directory, Map<String, String> environment, List<String> arguments) {
        var command = needsProcess(environment, arguments)
                ? start(directory, environment, arguments)
                : startThread(directory, environment, arguments, OptionalInt.empty());
        return command.awaitResult(TIMEOUT);
    }

    static boolean needsProcess(Map<String, String> environment, List<String> arguments) {
        return arguments.stream().anyMatch(argument -> argument.matches("--debug|--plugin(=.*)?"))
                || environment.keySet().stream().anyMatch(PROCESS_VARIABLE.asMatchPredicate());
    }

    private RunningCommand startThread(
            Path directory, Map<String, String> environment, List<String> arguments, OptionalInt pauseAfter) {
        var variables = new HashMap<>(System.getenv());
        prepareEnvironment(variables, arguments);
        variables.putAll(environment);
        return new CliThread(directory, variables, arguments, CommandClock.forState(state), pauseAfter);
    }

    /** Starts a process in the given working directory with additional environment variables. */
    public CliProcess start(Path directory, Map<String, String> environment, List<String> arguments) {
        return start(Main.class, arguments, builder -> {
            builder.directory(directory.toAbsolutePath().toFile());
            builder.environment().putAll(environment);
        });
    }

    /** Starts the CLI as the leader of a new process group. */
    public CliProcess startInOwnProcessGroup(List<String> arguments) {
        return start(Main.class, arguments, builder -> builder.command().addFirst("setsid"));
    }

    /** Runs the CLI through a wrapper command that execs it. */
    public CliResult runUnder(List<String> wrapper, List<String> arguments) {
        return runUnder(wrapper, Main.class, arguments);
    }

    CliResult runUnder(List<String> wrapper, Class<?> main, List<String> arguments) {
        return start(main, arguments, builder -> {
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

        command.add(main.getName());
        command.addAll(arguments);
        var builder = new ProcessBuilder(command);
        prepareEnvironment(builder.environment(), arguments);
        customizer.accept(builder);
        return startProcess(builder, arguments);
    }

    CliProcess startProcess(ProcessBuilder builder, List<String> arguments) {
        var clock = CommandClock.forState(state);
        try {
            clock.awaitRealTimeFor(arguments);
            var process = builder.start();
            return new CliProcess(process, () -> clock.recordEndOf(arguments));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + builder.command(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while starting the CLI", e);
        }
    }

    /** Returns a modifiable command line, up to but excluding the main class. */
    private static List<String> buildJavaCommand() {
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
