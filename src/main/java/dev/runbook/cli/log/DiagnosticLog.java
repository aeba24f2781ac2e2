package dev.runbook.cli.log;

import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The diagnostic log of this process. Logback starts with the first message, so a command that contacts nothing neither
 * loads Logback nor creates a file.
 */
public final class DiagnosticLog {
    /**
     * The settings that {@link LogConfigurator} applies.
     *
     * @param heading the first message, which identifies the build and the command
     */
    record Settings(Path directory, boolean printsToStandardError, String heading) {}

    private static volatile Optional<Settings> settings = Optional.empty();

    private DiagnosticLog() {}

    /** Enables the log. Call this method before any class creates a logger. Without this call, nothing is logged. */
    public static void enable(Path directory, boolean printsToStandardError, String heading) {
        settings = Optional.of(new Settings(directory, printsToStandardError, heading));
    }

    static Optional<Settings> settings() {
        return settings;
    }

    /** Logs an unexpected exception with its stack trace, and then tells the user where the log is. */
    public static void reportUnexpectedError(Throwable error) {
        LoggerFactory.getLogger(DiagnosticLog.class).error("unexpected error", error);
    }
}
