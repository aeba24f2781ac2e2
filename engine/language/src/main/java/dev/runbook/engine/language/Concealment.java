package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import java.util.Set;

/** What the author of a task has asked to keep out of all output. */
public enum Concealment {
    NONE,
    /** The content of files, as requested by {@code diff: false}. */
    FILE_CONTENT,
    /** Also command lines, URLs, output and messages, as requested by {@code no_log}. */
    ALL_VALUES;

    /** Replaces a message that may quote the values of a task. */
    public static final String HIDDEN_FAILURE = "the task failed, and `no_log` hides its message";

    /** The codes of the problems whose messages name only constructs and paths, or are already concealed. */
    private static final Set<String> CODES_WITHOUT_VALUES = Set.of(
            "ansible-construct", "task-failed", "unknown-function", "secret-use", "no-such-path", "no-such-directory");

    /** Returns a problem of the task without the source line and the values that must be hidden. */
    public Problem applyTo(Problem problem) {
        if (this == NONE) {
            return problem;
        }
        var where = problem.where() instanceof Problem.ProblemLocation.FileLocation(var at)
                ? new Problem.ProblemLocation.FileLocation(
                        new SourcePosition(at.file(), at.line(), at.column(), at.length(), ""))
                : problem.where();
        return this == FILE_CONTENT || CODES_WITHOUT_VALUES.contains(problem.code())
                ? new Problem(problem.severity(), problem.code(), where, problem.summary(), problem.next())
                : new Problem(
                        problem.severity(),
                        problem.code(),
                        where,
                        HIDDEN_FAILURE,
                        "to see the message, plan again with `no_log: false` on the task, in a terminal that is not recorded");
    }
}
