package dev.runbook.engine.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.language.inventory.HostVariables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The values that one evaluation of a template sees. The variables of the runbook, and then its inputs, override those
 * of the host, also inside the templates of the inventory.
 */
final class JinjaContext {
    private final VariableDeclarations declarations;
    private final Set<String> usedNames;
    private final ExpressionScope scope;
    private final SourcePosition usage;
    private final HostVariables variables;

    /** Creates the values for a template that uses the given qualified names and variables. */
    JinjaContext(
            VariableDeclarations declarations, Set<String> usedNames, ExpressionScope scope, SourcePosition usage) {
        this.declarations = declarations;
        this.usedNames = usedNames;
        this.scope = scope;
        this.usage = usage;
        variables = new HostVariables(
                declarations.index().inventory(),
                scope.host(),
                name -> scope.taskVariables().apply(name).or(() -> declarations.findValue(name, scope, usage)));
    }

    /** Returns the value of a variable, of a qualified name or of a prefix of qualified names. */
    Object lookUp(String name) {
        if (usedNames.stream().anyMatch(used -> used.startsWith(name + "."))) {
            return JinjaValue.Attributes.of(key -> lookUp(name + "." + key));
        }
        if (!name.contains(".")) {
            return variables.lookUp(name);
        }
        var result = declarations.definitionOf(name).evaluate(scope, usage);
        return toValue(
                result instanceof EvaluationResult.MissingValue && name.startsWith("inputs.")
                        ? new EvaluationResult.EvaluationFailure(Problem.at(
                                usage,
                                "missing-value",
                                name + " is not set",
                                "set the input, or add a fallback such as `| default('')`"))
                        : result,
                usage);
    }

    /**
     * Converts the result of a variable for Jinja, or throws its failure. As in Ansible, a variable that uses an
     * undefined value is itself undefined.
     */
    static Object toValue(EvaluationResult result, SourcePosition usage) {
        return switch (result) {
            case EvaluationResult.EvaluatedValue(Duration duration) -> Durations.format(duration);
            case EvaluationResult.EvaluatedValue(Path path) -> path.toString();
            case EvaluationResult.EvaluatedValue(SensitiveString secret) ->
                new JinjaValue.Secret(SecretText.join(List.of(secret)), secret::reveal);
            case EvaluationResult.EvaluatedValue(var value) -> value;
            case EvaluationResult.MissingValue() -> JinjaValue.None.NONE;
            case EvaluationResult.EvaluationFailure(var problem) -> {
                var kind = switch (problem.code()) {
                    case "unknown-variable", "missing-value" -> JinjaException.Kind.UNDEFINED;
                    case "evaluation-limit" -> JinjaException.Kind.LIMIT;
                    default -> JinjaException.Kind.UNREADABLE;
                };
                var failure = JinjaException.of(kind, problem);
                // The interpreter knows the position of the name, which is more exact than that of the template.
                if (problem.where() instanceof Problem.ProblemLocation.FileLocation(var at) && !at.equals(usage)) {
                    failure = failure.at(at);
                }
                if (kind != JinjaException.Kind.UNDEFINED) {
                    throw failure;
                }
                yield new JinjaValue.Undefined(failure);
            }
        };
    }

    /** Describes a failure of the evaluation. {@code invalidCode} is the code for a mistake in the template. */
    Problem explain(JinjaException failure, String invalidCode) {
        var host = scope.host().name();
        var problem =
                ExpressionErrors.translate(failure, host.isEmpty() ? "" : "on host " + host + ": ", invalidCode, usage);
        var undefined = failure.undefinedVariable();
        if (undefined.isEmpty()) {
            return problem;
        }
        var known = new TreeSet<>(scope.host().vars().keySet());
        known.addAll(declarations.listNamesWithPrefix("vars."));
        known.add("inventory_hostname");
        return problem.withHint(SpellingSuggester.buildSuggestionOrFallback(undefined.get(), known, problem.next()));
    }
}
