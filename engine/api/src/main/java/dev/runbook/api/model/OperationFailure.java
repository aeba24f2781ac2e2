package dev.runbook.api.model;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Describes why an operation failed on a host.
 *
 * @param summary a one-line description
 * @param command the external command that failed, with secrets masked, or empty if none was run
 * @param stderr the last lines of the command's standard error, at most 4 KiB, with secrets masked
 * @param mismatches the unexpected values that a failed probe found, by name, or empty if the probe reported none
 * @param kind present if a program has failed without an exit status of its own
 */
public record OperationFailure(
        String summary,
        Optional<String> command,
        OptionalInt exitCode,
        String stderr,
        Optional<Map<String, String>> mismatches,
        Optional<Kind> kind) {
    /** The reasons for a missing exit status that the engine must tell apart. */
    public enum Kind {
        /** The program or its working directory is missing or inaccessible, so the program has changed nothing. */
        NOT_STARTED,
        /** The program was terminated by something other than the run, and may have done its work. */
        EXIT_STATUS_LOST,

        /** The run has terminated the program at its time limit. */
        TIMED_OUT
    }

    public OperationFailure(
            String summary,
            Optional<String> command,
            OptionalInt exitCode,
            String stderr,
            Optional<Map<String, String>> mismatches) {
        this(summary, command, exitCode, stderr, mismatches, Optional.empty());
    }

    public OperationFailure(String summary, Optional<String> command, OptionalInt exitCode, String stderr) {
        this(summary, command, exitCode, stderr, Optional.empty());
    }

    public static OperationFailure of(String summary) {
        return new OperationFailure(summary, Optional.empty(), OptionalInt.empty(), "");
    }

    public boolean hasKind(Kind wanted) {
        return kind.equals(Optional.of(wanted));
    }

    public OperationFailure withSummary(String other) {
        return new OperationFailure(other, command, exitCode, stderr, mismatches, kind);
    }
}
