package dev.runbook.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.formats.jinja.JinjaException;
import dev.runbook.formats.text.SpellingSuggester;
import dev.runbook.inventory.InventoryHost;
import dev.runbook.inventory.InventoryLoader;
import dev.runbook.inventory.SecretResolver;
import dev.runbook.language.ansible.AnsibleEquivalents;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates the error messages for undeclared variables in expressions. */
final class UndeclaredVariableErrors {
    private static final List<String> ROOTS = List.of("inputs", "steps", "host", "vars", "run", "groups", "hostvars");

    private UndeclaredVariableErrors() {}

    /**
     * Returns the error for an unknown variable, or empty if the variable belongs to a step that is already reported as
     * invalid.
     */
    static Optional<Problem> createError(
            String qualifiedName, SourcePosition position, VariableDeclarations declarations) {
        var parts = qualifiedName.split("\\.", -1);
        if (parts[0].equals("steps")
                && parts.length > 1
                && declarations.unknownSteps().contains(parts[1])) {
            return Optional.empty();
        }
        if (parts[0].equals("steps")
                && parts.length > 1
                && declarations.laterSteps().contains(parts[1])) {
            return Optional.of(Problem.at(
                    position,
                    "forward-reference",
                    qualifiedName + " is an output of a later step",
                    "only outputs of earlier steps can be used"));
        }
        return Optional.of(
                switch (parts[0]) {
                    case "inputs", "host", "run", "steps", "probes", "result" ->
                        createUnknownFieldError(parts, position, declarations);
                    case "item" ->
                        createProblem(
                                position,
                                "the variable \"item\" is defined only in a loop",
                                "add a \"loop\" key to the step or to its block");
                    default -> createUnknownTopLevelNameError(parts[0], position, declarations);
                });
    }

    private static Problem createUnknownFieldError(
            String[] parts, SourcePosition position, VariableDeclarations declarations) {
        var known = declarations.listNamesWithPrefix(parts[0] + ".");
        if (parts.length == 1) {
            return createProblem(
                    position, "\"" + parts[0] + "\" cannot be used as a value", "use " + parts[0] + ".NAME");
        }
        if (parts[0].equals("probes") && known.contains(parts[1])) {
            return createProblem(
                    position,
                    "the name " + String.join(".", parts) + " does not refer to a field of the probe's result",
                    "use one of " + String.join(", ", declarations.listNamesWithPrefix("probes." + parts[1] + ".")));
        }
        if (parts[0].equals("steps") && known.contains(parts[1])) {
            if (parts.length == 2) {
                return createProblem(
                        position,
                        "steps." + parts[1] + " cannot be used as a value",
                        "refer to one of the step's outputs");
            }
            var hint =
                    SpellingSuggester.buildHint(parts[2], declarations.listNamesWithPrefix("steps." + parts[1] + "."));
            return createProblem(position, "step " + parts[1] + " has no output named \"" + parts[2] + "\"", hint);
        }
        var summary = switch (parts[0]) {
            case "inputs" -> "unknown input \"" + parts[1] + "\"";
            case "probes" -> "unknown probe \"" + parts[1] + "\"";
            case "steps" -> "step \"" + parts[1] + "\" does not exist or has no outputs";
            default -> "the variable " + parts[0] + " has no field \"" + parts[1] + "\"";
        };
        var ifNone = switch (parts[0]) {
            case "steps" -> "set an id on the step that has the output";
            case "probes" -> "declare the probe in the \"probes\" section";
            case "result" -> "\"result\" is defined only in an \"until\" condition; elsewhere, use `steps.ID`";
            default -> "declare the input in the \"inputs\" section";
        };
        return createProblem(
                position, summary, known.isEmpty() ? ifNone : SpellingSuggester.buildHint(parts[1], known));
    }

    private static Problem createUnknownTopLevelNameError(
            String root, SourcePosition position, VariableDeclarations declarations) {
        List<String> candidates = new ArrayList<>(ROOTS);
        candidates.addAll(declarations.values().keySet());
        var qualified = Stream.of("inputs." + root, "vars." + root)
                .filter(declarations.values()::containsKey)
                .findFirst();
        var hint = qualified.isPresent()
                ? "did you mean " + qualified.get() + "?"
                : SpellingSuggester.buildSuggestionOrFallback(
                        root,
                        candidates,
                        "start variable names with \"inputs\", \"steps\", \"host\", \"vars\", \"groups\", \"hostvars\""
                                + " or \"run\", and put string literals in quotes");
        return Problem.at(
                position,
                "unknown-name",
                "unknown name \"" + root + "\"",
                AnsibleEquivalents.findVariableHint(root).orElse(hint));
    }

    private static Problem createProblem(SourcePosition position, String summary, String hint) {
        return Problem.at(position, "unknown-name", summary, hint);
    }

    /** Creates the error for an inventory value that cannot be evaluated, at a path such as {@code peers[1]}. */
    static Problem createUnreadableValueProblem(
            String host, String path, JinjaException failure, SourcePosition usage) {
        var position = failure.position().orElse(usage);
        if (path.equals(InventoryHost.UNREADABLE_FILE)) {
            return Problem.at(
                    usage,
                    "opaque-variable",
                    "this expression needs a variable of host " + host + " that may be defined in " + position.file()
                            + ", which could not be decrypted",
                    "provide the password or key of the file, or define the variable in a file that is not encrypted");
        }
        if (InventoryLoader.isPassword(path)) {
            return Problem.at(
                    usage,
                    "opaque-variable",
                    path + " is a connection password and cannot be used in expressions",
                    "pass the value as an input of type \"secret\" instead");
        }
        return Problem.at(
                usage,
                "opaque-variable",
                "cannot evaluate variable " + path + " of host " + host + ": " + failure.reason(),
                failure.reason().contains("decrypt")
                        ? SecretResolver.DECRYPTION_HINT
                        : "change the value at " + position
                                + ", or override its variable in the inventory or under \"vars\"");
    }

    static Problem createUnavailableVariableProblem(String variable, ExpressionScope scope, SourcePosition position) {
        var host = scope.host().name();
        return Problem.at(
                position,
                "unknown-variable",
                "variable \"" + variable + "\" is not defined for host " + host,
                SpellingSuggester.buildSuggestionOrFallback(
                        variable,
                        scope.host().vars().keySet(),
                        "define the variable in the inventory, or check whether it exists with `has(vars." + variable
                                + ")`"));
    }
}
