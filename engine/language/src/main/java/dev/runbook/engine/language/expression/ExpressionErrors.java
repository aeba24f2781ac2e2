package dev.runbook.engine.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.jinja.JinjaException;
import java.util.List;
import java.util.Optional;

/** Creates the error messages for expressions. */
public final class ExpressionErrors {
    private ExpressionErrors() {}

    /** Returns the error for a secret that is used in a plain-text parameter, a condition or a variable. */
    public static Problem createSecretMisuseProblem(SourcePosition position) {
        return Problem.at(
                position,
                "secret-use",
                "a secret cannot be used here, because it would be visible in the plan or in the process list",
                "use a secret only in \"environment\", in the content of a file, or in the url, headers or body of a"
                        + " uri step");
    }

    /** Returns the error for a condition whose value is not a boolean. */
    public static Problem createNotBooleanProblem(SourcePosition position, String summary) {
        return Problem.at(position, "wrong-type", summary, "use a comparison such as x == \"yes\", or `x | bool`");
    }

    /** Returns the error for a qualified name whose value is not known where the name is used. */
    static Optional<Problem> findUnavailableValueProblem(
            String name, VariableDeclarations.Declaration declared, SourcePosition position, int step) {

        if (declared.availableFrom() <= step) {
            return Optional.empty();
        }
        return Optional.of(Problem.at(
                position,
                "forward-reference",
                name + " is an output of the current step",
                "only outputs of earlier steps can be used"));
    }

    /** Returns the error for an unknown qualified name, or empty if its step is already reported as invalid. */
    static Optional<Problem> createUndeclaredNameProblem(
            List<String> path, SourcePosition position, VariableDeclarations declarations) {
        var root = path.getFirst();
        if (path.size() == 1) {
            return Optional.of(createUnknownNameProblem(
                    position, "\"" + root + "\" cannot be used as a value", "use " + root + ".NAME"));
        }
        if (root.equals("steps") && declarations.unknownSteps().contains(path.get(1))) {
            return Optional.empty();
        }
        if (root.equals("steps") && declarations.laterSteps().contains(path.get(1))) {
            return Optional.of(Problem.at(
                    position,
                    "forward-reference",
                    String.join(".", path) + " is an output of a later step",
                    "only outputs of earlier steps can be used"));
        }
        if (root.equals("steps")
                && path.size() > 2
                && path.get(2).matches("code|rc|stdout|stdout_lines|stderr|status|body")) {
            var field = path.get(2).replace("code", "rc").replace("body", "content");
            return Optional.of(createUnknownNameProblem(
                    position,
                    "the result of a command or a request is not available under \"steps\"",
                    "replace `id: %1$s` with `register: %1$s`, and use `%1$s.%2$s`".formatted(path.get(1), field)));
        }
        return Optional.of(createUnknownFieldProblem(path, position, declarations));
    }

    private static Problem createUnknownFieldProblem(
            List<String> path, SourcePosition position, VariableDeclarations declarations) {
        var root = path.getFirst();
        var name = path.get(1);
        var known = declarations.listNamesWithPrefix(root + ".");
        var fields = declarations.listNamesWithPrefix(root + "." + name + ".");

        if (root.equals("steps") && known.contains(name)) {
            return path.size() == 2
                    ? createUnknownNameProblem(
                            position,
                            "steps." + name + " cannot be used as a value",
                            "refer to one of the step's outputs")
                    : createUnknownNameProblem(
                            position,
                            "step " + name + " has no output named \"" + path.get(2) + "\"",
                            SpellingSuggester.buildHint(path.get(2), fields));
        }
        var summary = switch (root) {
            case "inputs" -> "unknown input \"" + name + "\"";
            case "steps" -> "step \"" + name + "\" does not exist or has no outputs";
            default -> "the variable " + root + " has no field \"" + name + "\"";
        };
        var ifNone = switch (root) {
            case "steps" -> "set an id on the step that has the output";
            default -> "declare the input in the \"inputs\" section";
        };
        return createUnknownNameProblem(
                position, summary, known.isEmpty() ? ifNone : SpellingSuggester.buildHint(name, known));
    }

    static Problem createUnknownNameProblem(SourcePosition position, String summary, String hint) {
        return Problem.at(position, "unknown-name", summary, hint);
    }

    /**
     * Describes a failure of Jinja.
     *
     * @param prefix names the host, for the failures that can differ between hosts
     * @param invalidCode the code for a mistake in the template
     * @param usage the position for a failure that has none
     */
    public static Problem translate(JinjaException failure, String prefix, String invalidCode, SourcePosition usage) {
        var position = failure.position().orElse(usage);
        var summary = failure.reason();
        var known = failure.problem();
        if (known.isPresent()) {
            return Problem.at(position, known.get().code(), summary, known.get().next());
        }
        return switch (failure.kind()) {
            case INVALID -> Problem.at(position, invalidCode, prefix + summary, "");
            case UNDEFINED ->
                Problem.at(
                        position,
                        "unknown-variable",
                        prefix + summary,
                        "define the variable in the inventory or under \"vars\", or add a fallback such as"
                                + " `| default('')`");
            case UNSUPPORTED ->
                Problem.at(
                        position,
                        "jinja-unsupported",
                        summary,
                        "set the value in the inventory or under \"vars\" instead. docs/reference/templates.md lists"
                                + " the supported constructs");
            case LIMIT ->
                Problem.at(
                        position,
                        "evaluation-limit",
                        summary,
                        "look for nested loops, a value that grows in each iteration, or a regular expression with"
                                + " nested repetitions");
            case SECRET ->
                Problem.at(
                        position,
                        "secret-use",
                        summary,
                        "print the secret, compare it, or pass it to a filter that returns text");
            case UNREADABLE -> Problem.at(position, "opaque-variable", summary, "");
        };
    }
}
