package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** What the author of a task has asked to keep out of all output. */
public enum Concealment {
    NONE,
    /** The content of files, as requested by {@code diff: false}. */
    FILE_CONTENT,
    /** Also command lines, URLs, output and messages, as requested by {@code no_log}. */
    ALL_VALUES;

    /** Replaces a message that may quote the values of a task. */
    public static final String HIDDEN_FAILURE = "the task failed, and `no_log` hides its message";

    private static final List<String> CONTENT_PARAMETERS =
            List.of("content", "line", "block", "replace", "regexp", "search_string");

    /**
     * Returns whether the item of a loop may be the content of a file, and so must not be in the name of a step. The
     * name is needed before the mode of the file is known. An item that is part of the path is visible anyway.
     *
     * @param parameters the parameters of the step as YAML, by name
     * @param variable the name of the loop variable
     */
    public static boolean mayWriteLoopItem(Map<String, ?> parameters, String variable) {
        var reference = Pattern.compile("\\{\\{\\s*" + Pattern.quote(variable) + "\\s*}}");
        for (var name : List.of("path", "dest")) {
            if (parameters.get(name) instanceof YamlValue.Scalar path
                    && reference.matcher(path.text()).find()) {
                return false;
            }
        }
        return CONTENT_PARAMETERS.stream()
                .anyMatch(name -> parameters.get(name) instanceof YamlValue.Scalar text && text.isTemplate());
    }

    /** Returns a problem of the task without the source line and the values that must be hidden. */
    public Problem applyTo(Problem problem) {
        if (this == NONE) {
            return problem;
        }
        var where = problem.where() instanceof Problem.ProblemLocation.FileLocation(var at)
                ? new Problem.ProblemLocation.FileLocation(
                        new SourcePosition(at.file(), at.line(), at.column(), at.length(), ""))
                : problem.where();
        return this == FILE_CONTENT || quotesNoValue(problem)
                ? new Problem(problem.severity(), problem.code(), where, problem.summary(), problem.next())
                : new Problem(
                        problem.severity(),
                        problem.code(),
                        where,
                        HIDDEN_FAILURE,
                        "to see the message, plan again with `no_log: false` on the task, in a terminal that is not recorded");
    }

    private static boolean quotesNoValue(Problem problem) {
        return problem.code()
                        .matches(
                                "ansible-construct|task-failed|unknown-function|secret-use|no-such-path|no-such-directory")
                || problem.summary().matches("variable \"\\w+\" is undefined");
    }
}
