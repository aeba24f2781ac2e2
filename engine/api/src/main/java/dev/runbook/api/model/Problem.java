package dev.runbook.api.model;

import java.util.Optional;

/**
 * An error, warning or note with its location and a hint for fixing it.
 *
 * @param code a stable name in kebab case, such as {@code unknown-field}, or a rule code, such as {@code RB101}
 * @param where the location in a file, on a host or on the command line
 * @param summary a one-line description without a final period
 * @param next a hint for fixing the problem, or an empty string if the summary makes the fix obvious
 * @param subject what is at fault. Decisions use the code and the subject, and never the summary.
 */
public record Problem(
        Severity severity,
        String code,
        ProblemLocation where,
        String summary,
        String next,
        Optional<ProblemSubject> subject) {
    public Problem(Severity severity, String code, ProblemLocation where, String summary, String next) {
        this(severity, code, where, summary, next, Optional.empty());
    }

    /** What is at fault, for a decision that needs more than the code of the problem. */
    public sealed interface ProblemSubject {
        /** A file on the host. */
        @StoredName("subject.file")
        record HostFileSubject(String path) implements ProblemSubject {}

        /** The network connection to the host. No server has answered, so the host may be down. */
        @StoredName("subject.connection")
        record ConnectionSubject() implements ProblemSubject {}
    }

    public sealed interface ProblemLocation {
        /** The location of a problem in a runbook, an inventory or an input value. */
        @StoredName("location.file")
        record FileLocation(SourcePosition position) implements ProblemLocation {}

        /** The host on which a problem occurred, and the step if it is known. */
        @StoredName("location.host")
        record HostLocation(String host, Optional<String> step) implements ProblemLocation {}

        /** The location of a problem in the command-line arguments, such as an option or a missing file. */
        @StoredName("location.command-line")
        record CommandLineLocation() implements ProblemLocation {}
    }

    public static Problem at(SourcePosition position, String code, String summary, String next) {
        return new Problem(Severity.ERROR, code, new ProblemLocation.FileLocation(position), summary, next);
    }

    public static Problem onHost(String host, String code, String summary, String next) {
        return new Problem(
                Severity.ERROR, code, new ProblemLocation.HostLocation(host, Optional.empty()), summary, next);
    }

    public static Problem onCommandLine(String code, String summary, String next) {
        return new Problem(Severity.ERROR, code, new ProblemLocation.CommandLineLocation(), summary, next);
    }

    /** Downgrades an error to a warning. A note stays a note. */
    public Problem asWarning() {
        return isError() ? new Problem(Severity.WARNING, code, where, summary, next, subject) : this;
    }

    public Problem asNote() {
        return new Problem(Severity.NOTE, code, where, summary, next, subject);
    }

    public Problem withSummary(String other) {
        return new Problem(severity, code, where, other, next, subject);
    }

    public Problem withHint(String other) {
        return new Problem(severity, code, where, summary, other, subject);
    }

    public Problem withSubject(ProblemSubject other) {
        return new Problem(severity, code, where, summary, next, Optional.of(other));
    }

    public boolean concerns(ProblemSubject other) {
        return subject.equals(Optional.of(other));
    }

    public boolean isError() {
        return severity == Severity.ERROR;
    }
}
