package dev.runbook.engine.transport.local;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The environment variables and the working directory of the processes that start on the controller.
 *
 * @param variables all variables, or empty to inherit those of this process. Only inherited variables keep bytes that
 *     are invalid in the JVM's character set.
 * @param directory the working directory. The empty path stands for that of this process.
 */
public record LocalEnvironment(Optional<Map<String, String>> variables, Path directory) {
    /** The environment of this process. */
    public static final LocalEnvironment INHERITED = new LocalEnvironment(Optional.empty(), Path.of(""));

    /**
     * The launchers replace {@code LC_ALL} to make the JVM use UTF-8. This property has the caller's value after an equals
     * sign, or is empty if the caller had none.
     */
    private static final Optional<String> CALLER_LOCALE =
            Optional.ofNullable(System.getProperty("runbook.callerLocale"));

    /** Returns a builder for a process that starts in this environment. */
    public ProcessBuilder createProcessBuilder(String... command) {
        var builder = new ProcessBuilder(command);
        if (!directory.equals(INHERITED.directory)) {
            builder.directory(directory.toFile());
        }
        if (variables.isPresent()) {
            builder.environment().clear();
            builder.environment().putAll(variables.get());
        } else {
            CALLER_LOCALE.ifPresent(saved ->
                    builder.environment().compute("LC_ALL", (_, _) -> saved.isEmpty() ? null : saved.substring(1)));
        }
        return builder;
    }

    /** Returns the variables that a process gets in this environment. */
    public Map<String, String> readVariables() {
        return Map.copyOf(createProcessBuilder().environment());
    }

    /** Omits the variables, which may contain secrets. */
    @Override
    public String toString() {
        return "LocalEnvironment[directory=" + directory + "]";
    }
}
