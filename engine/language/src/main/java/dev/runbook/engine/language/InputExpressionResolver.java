package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.expression.EvaluationResult;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ExpressionTemplateParser;
import dev.runbook.engine.language.expression.ScalarFormatter;
import dev.runbook.engine.language.expression.Template;
import dev.runbook.engine.language.expression.VariableDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Resolves expressions in keys such as {@code name}, {@code hosts} and {@code timeout}. These keys may use only values
 * that are the same on all hosts, because they are evaluated before any host is known.
 */
record InputExpressionResolver(
        ExpressionTemplateParser templates,
        List<InputDeclaration> declared,
        Map<String, Object> values,
        Consumer<Problem> problems) {
    static final Set<String> KEYS = Set.of("name", "hosts", "timeout", "serial", "delegate_to");

    /** Returns whether a YAML scalar contains a valid expression that depends on a value that is not known yet. */
    boolean dependsOnUnknownValue(Scalar scalar) {
        return scalar.isTemplate()
                && compileExpression(scalar)
                        .filter(template ->
                                listHostDependentReferences(template).isEmpty()
                                        && hasUnknownReference(template.references()))
                        .isPresent();
    }

    /** Evaluates the expressions in a YAML scalar. Returns empty on error, or if an input has no value yet. */
    Optional<Scalar> resolveExpression(String key, Scalar scalar) {
        return compileExpression(scalar).flatMap(template -> resolveExpression(key, scalar, template));
    }

    private static List<String> listHostDependentReferences(Template template) {
        return template.references().stream()
                .filter(name -> !isSameOnAllHosts(name))
                .map(name -> name.replaceFirst("^vars\\.", ""))
                .sorted()
                .toList();
    }

    private Optional<Template> compileExpression(Scalar scalar) {
        // Compile the expression as if it came after the last step. A reference to a step output is then reported as
        // not allowed here, instead of as a forward reference.
        return templates.parseTemplate(scalar, Integer.MAX_VALUE);
    }

    private Optional<Scalar> resolveExpression(String key, Scalar scalar, Template template) {
        var secret = template.findSecretUse();
        if (secret.isPresent()) {
            return reportProblem(ExpressionErrors.createSecretMisuseProblem(secret.get()));
        }
        var others = listHostDependentReferences(template);
        if (!others.isEmpty()) {
            var summary = "the \"%s\" field cannot refer to %s because it is evaluated before hosts are selected"
                    .formatted(key, String.join(", ", others));
            return reportProblem(Problem.at(
                    scalar.position(),
                    "expression-not-allowed",
                    summary,
                    "use only values that are the same on all hosts, such as inputs and groups"));
        }
        if (hasUnknownReference(template.references())) {
            return Optional.empty();
        }
        return switch (template.evaluate(createScope())) {
            case EvaluationResult.EvaluationFailure(var problem) -> reportProblem(problem);
            case EvaluationResult.MissingValue() ->
                reportProblem(Problem.at(
                        scalar.position(),
                        "missing-value",
                        "the \"" + key + "\" field requires a value, but its expression evaluates to null",
                        "set a default value for the input, or make the input required"));
            case EvaluationResult.EvaluatedValue(var value) ->
                ScalarFormatter.of(value)
                        .map(scalar::withText)
                        .or(() -> reportProblem(Problem.at(
                                scalar.position(),
                                "wrong-type",
                                "the expression in the \"" + key + "\" field must evaluate to a string",
                                "use an input of a different type")));
        };
    }

    /** Returns whether an expression that uses the given variables has the same value on every host. */
    boolean isSameOnAllHosts(Set<String> references) {
        return references.stream().allMatch(InputExpressionResolver::isSameOnAllHosts);
    }

    private static boolean isSameOnAllHosts(String reference) {
        return reference.startsWith("inputs.") || reference.equals(VariableDefinition.UNKNOWN_REFERENCE);
    }

    /** Returns whether any referenced variable is not known yet, such as a required input that has no value. */
    boolean hasUnknownReference(Set<String> references) {
        return references.contains(VariableDefinition.UNKNOWN_REFERENCE)
                || declared.stream()
                        .filter(input -> input.required() && !values.containsKey(input.name()))
                        .anyMatch(input -> references.contains("inputs." + input.name()));
    }

    ExpressionScope createScope() {
        return ExpressionScope.ofInputs(values);
    }

    private Optional<Scalar> reportProblem(Problem problem) {
        problems.accept(problem);
        return Optional.empty();
    }
}
