package dev.runbook.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.inventory.InventoryHost;
import java.util.Optional;
import java.util.Set;

/** An expression that has been parsed and type-checked. */
public sealed interface Expression permits Expression.NameReference, Expression.HostVariable, CelExpression {
    ExpressionType type();

    SourcePosition position();

    /**
     * Returns the variables on which the expression depends, directly or indirectly. All host variables are reported as
     * {@code vars}.
     */
    Set<String> references();

    EvaluationResult evaluate(ExpressionScope scope);

    /** An expression that is a single variable name. Most expressions have this form and do not need CEL. */
    record NameReference(String name, VariableDefinition definition, SourcePosition position) implements Expression {
        @Override
        public ExpressionType type() {
            return definition.type();
        }

        @Override
        public Set<String> references() {
            return definition.references();
        }

        @Override
        public EvaluationResult evaluate(ExpressionScope scope) {
            var result = definition.evaluate(scope, position);
            var unreadable = result instanceof EvaluationResult.EvaluatedValue(var value)
                    ? UnreadableValue.findIn(value)
                    : Optional.<UnreadableValue>empty();
            if (unreadable.isPresent()) {
                return unreadable.get().toFailure(position);
            }
            return result instanceof EvaluationResult.MissingValue
                            && name.startsWith("inputs.")
                            && !type().mayBeMissing()
                    ? new EvaluationResult.EvaluationFailure(createMissingValueProblem(name, scope, position))
                    : result;
        }
    }

    /** An expression that consists of a single host variable. */
    record HostVariable(String variable, JinjaContext jinja, SourcePosition position) implements Expression {
        @Override
        public ExpressionType type() {
            return new ExpressionType.DynamicType();
        }

        @Override
        public Set<String> references() {
            return jinja.listVariableReferences(Set.of(variable));
        }

        @Override
        public EvaluationResult evaluate(ExpressionScope scope) {
            var variables = jinja.createVariables(scope, position);
            return ExpressionScope.findVariable(variables, variable)
                    .or(() -> ExpressionScope.findVariable(variables, InventoryHost.UNREADABLE_FILE))
                    .map(value -> UnreadableValue.findIn(value)
                            .map(unreadable -> unreadable.toFailure(position))
                            .orElseGet(() -> new EvaluationResult.EvaluatedValue(value)))
                    .orElseGet(() -> new EvaluationResult.EvaluationFailure(
                            UndeclaredVariableErrors.createUnavailableVariableProblem(variable, scope, position)));
        }
    }

    static Problem createMissingValueProblem(String name, ExpressionScope scope, SourcePosition position) {
        return Problem.at(
                position,
                "missing-value",
                name + " has no value on host " + scope.host().name(),
                name.startsWith("steps.")
                        ? "the referenced step was skipped; change its \"hosts\" or \"when\" field, or use"
                                + " the same \"when\" condition for this step"
                        : "");
    }
}
