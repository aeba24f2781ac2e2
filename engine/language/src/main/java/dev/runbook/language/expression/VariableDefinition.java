package dev.runbook.language.expression;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.ValueType;
import dev.runbook.formats.cel.CelEvaluator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The definition of an expression variable, such as a runbook variable, a loop item or an input of an included file.
 * The definition is evaluated at each use, so its value can differ between hosts.
 *
 * @param references the names in {@link ExpressionScope} on which the value depends
 */
public record VariableDefinition(ExpressionType type, Set<String> references, Evaluator evaluator) {
    /** Marks a dependency on a value that is not known yet, such as a host group when there is no inventory. */
    public static final String UNKNOWN_REFERENCE = "<unknown>";

    private static final ExpressionType DYNAMIC = new ExpressionType.DynamicType();

    /** Computes the value of an expression variable. */
    @FunctionalInterface
    public interface Evaluator {
        /**
         * Evaluates the variable for one host. An error without its own source position is reported at {@code usage}.
         */
        EvaluationResult evaluate(ExpressionScope scope, SourcePosition usage);
    }

    public VariableDefinition {
        references = Set.copyOf(references);
    }

    public EvaluationResult evaluate(ExpressionScope scope, SourcePosition usage) {
        return evaluator.evaluate(scope, usage);
    }

    /** Defines a variable that has the same value on every host. An empty Optional represents null. */
    public static VariableDefinition ofConstant(ExpressionType type, Optional<Object> value) {
        var result = value.<EvaluationResult>map(EvaluationResult.EvaluatedValue::new)
                .orElseGet(EvaluationResult.MissingValue::new);
        return new VariableDefinition(type, Set.of(), (_, _) -> result);
    }

    /** Defines a placeholder variable, so that expressions can be type-checked before the value is known. */
    public static VariableDefinition ofUnknownValue(ExpressionType type) {
        return new VariableDefinition(
                type,
                Set.of(UNKNOWN_REFERENCE),
                (_, usage) -> new EvaluationResult.EvaluationFailure(
                        Problem.at(usage, "missing-value", "the value of the variable is not known yet", "")));
    }

    /**
     * Defines a variable whose value is looked up in the {@link ExpressionScope}.
     *
     * @param writtenName the name as written in the runbook, for messages
     */
    public static VariableDefinition ofScopeVariable(ExpressionType type, String name, String writtenName) {
        return new VariableDefinition(
                type,
                Set.of(name),
                (scope, usage) -> scope.find(name)
                        .<EvaluationResult>map(EvaluationResult.EvaluatedValue::new)
                        .orElseGet(() -> name.startsWith("inputs.")
                                ? new EvaluationResult.MissingValue()
                                : new EvaluationResult.EvaluationFailure(
                                        Expression.createMissingValueProblem(writtenName, scope, usage))));
    }

    public static VariableDefinition ofTemplate(Template template) {
        var type = template instanceof Template.SingleExpression single
                ? single.expression().type()
                : new ExpressionType.StaticType(ValueType.STRING, false);
        // A variable is evaluated at each use, so a chain of variables can double in size and in time with each link.
        var guard = new EvaluationGuard();
        return new VariableDefinition(
                type,
                template.references(),
                (scope, _) ->
                        EvaluationResult.withinLimits(guard, template.scalar().position(), () -> {
                            var result = template.evaluate(scope);
                            if (result instanceof EvaluationResult.EvaluatedValue(var value)) {
                                var _ = CelEvaluator.checkSize(value);
                            }
                            return result;
                        }));
    }

    /** Defines a list variable from the given items, omitting the items that evaluate to null. */
    public static VariableDefinition ofList(List<VariableDefinition> items) {
        return new VariableDefinition(DYNAMIC, collectReferences(items), (scope, usage) -> {
            List<Object> values = new ArrayList<>();
            for (var item : items) {
                var result = item.evaluate(scope, usage);
                if (result instanceof EvaluationResult.EvaluationFailure) {
                    return result;
                }
                if (result instanceof EvaluationResult.EvaluatedValue(var value)) {
                    values.add(value);
                }
            }
            return new EvaluationResult.EvaluatedValue(values);
        });
    }

    /** Defines a map variable from the given entries, omitting the entries that evaluate to null. */
    public static VariableDefinition ofMapping(Map<String, VariableDefinition> entries) {
        return new VariableDefinition(DYNAMIC, collectReferences(entries.values()), (scope, usage) -> {
            Map<String, Object> values = new LinkedHashMap<>();
            for (var entry : entries.entrySet()) {
                var result = entry.getValue().evaluate(scope, usage);
                if (result instanceof EvaluationResult.EvaluationFailure) {
                    return result;
                }
                if (result instanceof EvaluationResult.EvaluatedValue(var value)) {
                    values.put(entry.getKey(), value);
                }
            }
            return new EvaluationResult.EvaluatedValue(values);
        });
    }

    /**
     * Returns a copy of this variable definition that evaluates to null instead of failing, for example when the step
     * that sets the variable was skipped.
     */
    public VariableDefinition withNullIfEvaluationFails() {
        return new VariableDefinition(type, references, (scope, usage) -> {
            var result = evaluate(scope, usage);
            return result instanceof EvaluationResult.EvaluationFailure ? new EvaluationResult.MissingValue() : result;
        });
    }

    private static Set<String> collectReferences(Collection<VariableDefinition> parts) {
        return parts.stream().flatMap(part -> part.references().stream()).collect(Collectors.toSet());
    }
}
