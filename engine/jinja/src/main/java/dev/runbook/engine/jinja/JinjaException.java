package dev.runbook.engine.jinja;

import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import java.util.Optional;
import java.util.regex.Pattern;

/** A template is invalid, or its result could differ from Ansible's. The message never contains a secret. */
public final class JinjaException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Pattern IDENTIFIER = Pattern.compile("\\w+");

    /** The cause of the failure. */
    public enum Kind {
        /** The template has a mistake. */
        INVALID,
        /** The template uses an undefined value. */
        UNDEFINED,
        /** The template may be valid for Ansible, but is outside the supported subset. */
        UNSUPPORTED,
        /** The template needs too much time or memory. */
        LIMIT,
        /** The operation would reveal a secret. */
        SECRET,

        /** A variable exists, but its value is not available. */
        UNREADABLE
    }

    private final Kind kind;
    private final transient Optional<SourcePosition> position;

    private final transient Optional<Problem> problem;
    private final transient Optional<String> undefinedVariable;

    public JinjaException(Kind kind, String message) {
        this(kind, message, Optional.empty(), Optional.empty(), Optional.empty());
    }

    private JinjaException(
            Kind kind,
            String message,
            Optional<SourcePosition> position,
            Optional<Problem> problem,
            Optional<String> undefinedVariable) {
        // Every test for an undefined variable creates an instance, so stack traces would be expensive.
        super(message, null, false, false);
        this.kind = kind;
        this.position = position;
        this.problem = problem;
        this.undefinedVariable = undefinedVariable;
    }

    /** Creates a failure that carries the problem of a variable through the template that uses the variable. */
    public static JinjaException of(Kind kind, Problem problem) {
        return new JinjaException(kind, problem.summary(), Optional.empty(), Optional.of(problem), Optional.empty());
    }

    static JinjaException forUndefinedVariable(String name) {
        // A template can look up any value as a name, but only an identifier can be the name of a variable.
        var identifier = Optional.of(name).filter(IDENTIFIER.asMatchPredicate());
        return new JinjaException(
                Kind.UNDEFINED,
                "variable \"" + name + "\" is undefined",
                Optional.empty(),
                Optional.empty(),
                identifier);
    }

    public static JinjaException unsupported(String construct) {
        return new JinjaException(Kind.UNSUPPORTED, construct + " is not supported");
    }

    public static JinjaException invalid(String message) {
        return new JinjaException(Kind.INVALID, message);
    }

    /** Creates the failure for a variable whose value is not available. */
    public static JinjaException unreadable(String message, String hint) {
        return of(Kind.UNREADABLE, Problem.onCommandLine("opaque-variable", message, hint));
    }

    /** Creates a failure whose reason continues a sentence about the template. */
    static JinjaException limitExceeded(LimitExceededException cause) {
        return new JinjaException(Kind.LIMIT, "the template " + cause.getMessage());
    }

    /** Returns the problem that was passed to {@link #of}. */
    public Optional<Problem> problem() {
        return problem;
    }

    /** Returns the name of the variable if the failure is only that this variable is undefined. */
    public Optional<String> undefinedVariable() {
        return undefinedVariable;
    }

    public Kind kind() {
        return kind;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }

    /** Returns the innermost position, which may be in a variable that the template uses. */
    public Optional<SourcePosition> position() {
        return position;
    }

    /** Returns this failure with the given position, unless it already has a position. */
    public JinjaException at(SourcePosition where) {
        return position.isPresent()
                ? this
                : new JinjaException(kind, reason(), Optional.of(where), problem, undefinedVariable);
    }
}
