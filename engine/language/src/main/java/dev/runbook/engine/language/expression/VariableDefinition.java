package dev.runbook.engine.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaType;
import dev.runbook.engine.jinja.LazyMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
                                : new EvaluationResult.EvaluationFailure(Problem.at(
                                        usage,
                                        "missing-value",
                                        writtenName + " has no value on host "
                                                + scope.host().name(),
                                        "the referenced step was skipped; change its \"hosts\" or \"when\" field, or use"
                                                + " the same \"when\" condition for this step"))));
    }

    public static VariableDefinition ofTemplate(Template template) {
        return new VariableDefinition(
                template.type(), template.references(), (scope, _) -> template.evaluateAsVariable(scope));
    }

    /** Defines a list variable. As in Ansible, an undefined item is an error only where the item is used. */
    public static VariableDefinition ofList(List<VariableDefinition> items) {
        return new VariableDefinition(ExpressionType.of(JinjaType.LIST), collectReferences(items), (scope, usage) -> {
            var results =
                    items.stream().map(item -> item.evaluate(scope, usage)).toList();
            try {
                return new EvaluationResult.EvaluatedValue(results.stream()
                        .map(result -> JinjaContext.toValue(result, usage))
                        .toList());
            } catch (JinjaException e) {
                return new EvaluationResult.EvaluationFailure(
                        ExpressionErrors.translate(e, "", "expression-failed", usage));
            }
        });
    }

    /** Defines a mapping variable, whose entries are evaluated when they are used. */
    public static VariableDefinition ofMapping(Map<Object, VariableDefinition> entries) {
        return new VariableDefinition(
                new ExpressionType.MappingType(),
                collectReferences(entries.values()),
                (scope, usage) -> new EvaluationResult.EvaluatedValue(new LazyMap(
                        entries.keySet(),
                        key -> JinjaContext.toValue(
                                Objects.requireNonNull(entries.get(key)).evaluate(scope, usage), usage))));
    }

    private static Set<String> collectReferences(Collection<VariableDefinition> parts) {
        return parts.stream().flatMap(part -> part.references().stream()).collect(Collectors.toSet());
    }
}
