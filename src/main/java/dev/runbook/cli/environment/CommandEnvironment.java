package dev.runbook.cli.environment;

import dev.runbook.engine.transport.local.LocalEnvironment;
import java.io.Console;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The environment variables, working directory, streams and clock of one command. Commands with different environments
 * can run in one JVM at the same time.
 *
 * @param directory the working directory. The empty path stands for that of the process, and leaves relative paths in
 *     messages as the user typed them.
 * @param console the terminal on which the command can ask questions
 * @param ownsProcess whether the process exists only for this command, which may then handle signals
 * @param hosts records the command's use of hosts, so an environment must not be used for a second command
 */
public record CommandEnvironment(
        Map<String, String> variables,
        Path directory,
        PrintStream out,
        PrintStream err,
        Optional<Console> console,
        Clock clock,
        boolean ownsProcess,
        HostUsage hosts) {

    /** Returns the environment of this process, for its only command. */
    @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null without a terminal
    public static CommandEnvironment ofProcess() {
        var console = Optional.ofNullable(System.console()).filter(Console::isTerminal);
        return new CommandEnvironment(
                LocalEnvironment.INHERITED.readVariables(),
                Path.of(""),
                System.out,
                System.err,
                console,
                Clock.systemUTC(),
                true,
                new HostUsage());
    }

    /** Returns the environment of a command that shares its process with other code, and has no terminal. */
    public static CommandEnvironment of(
            Map<String, String> variables, Path directory, PrintStream out, PrintStream err, Clock clock) {
        return new CommandEnvironment(
                Map.copyOf(variables), directory, out, err, Optional.empty(), clock, false, new HostUsage());
    }

    /** Returns a copy of this environment that prints to other streams. */
    public CommandEnvironment withStreams(PrintStream otherOut, PrintStream otherErr) {
        return new CommandEnvironment(variables, directory, otherOut, otherErr, console, clock, ownsProcess, hosts);
    }

    /** Returns a copy of this environment with additional variables. */
    public CommandEnvironment withVariables(Map<String, String> others) {
        var all = new HashMap<>(variables);
        all.putAll(others);
        return new CommandEnvironment(Map.copyOf(all), directory, out, err, console, clock, ownsProcess, hosts);
    }

    /** Returns the value of a variable, or empty if the variable is unset or empty. */
    public Optional<String> findVariable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    /** Returns the file that a variable names, or empty if the variable is unset or empty. */
    public Optional<Path> findPathVariable(String name) {
        return findVariable(name).map(directory::resolve);
    }

    /** Returns a path with which the command can access a file that the user has named. */
    public Path resolve(Path path) {
        return directory.resolve(path);
    }

    /** Like {@link #resolve}, for an argument that is either a path or the URL of a backup store. */
    public String resolveLocation(String location) {
        if (location.contains("://")
                || location.startsWith("/")
                || directory.toString().isEmpty()) {
            return location;
        }
        return directory + "/" + location;
    }

    public Path home() {
        return Path.of(System.getProperty("user.home"));
    }

    /** Returns the environment of the command's child processes. */
    public LocalEnvironment forChildProcesses() {
        return ownsProcess && variables.equals(LocalEnvironment.INHERITED.readVariables())
                ? LocalEnvironment.INHERITED
                : new LocalEnvironment(Optional.of(variables), directory);
    }

    /** Prints a warning from a shutdown hook, which may run after the command has returned. */
    public void printWarningAtExit(String text) {
        err.println("runbook: " + text);
    }

    /** Omits the variables, which may contain secrets. */
    @Override
    public String toString() {
        return "CommandEnvironment[directory=" + directory + "]";
    }
}
