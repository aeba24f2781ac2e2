package dev.runbook.language;

import dev.runbook.language.expression.ExpressionScope;
import dev.runbook.language.expression.ParameterBindingResult;
import dev.runbook.language.expression.Template;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The condition under which a step runs on a host. */
public sealed interface StepWhenCondition
        permits StepWhenCondition.NestedCondition,
                StepWhenCondition.LiteralCondition,
                StepWhenCondition.ExpressionCondition,
                LoopReader.LoopIndexInRangeCondition {
    ParameterBindingResult<Boolean> evaluate(ExpressionScope scope);

    /** Returns the qualified names of the variables that the step's {@code when} condition refers to. */
    Set<String> references();

    /** Returns the source text of the condition, for display in the plan. */
    String text();

    /** Returns the logical AND of two optional conditions, or empty if both are absent. */
    static Optional<StepWhenCondition> combineWithAnd(
            Optional<StepWhenCondition> outer, Optional<StepWhenCondition> inner) {
        return outer.isPresent() && inner.isPresent()
                ? Optional.of(new NestedCondition(outer.get(), inner.get()))
                : outer.or(() -> inner);
    }

    /** Two conditions that must both hold. The inner condition is evaluated only if the outer condition holds. */
    record NestedCondition(StepWhenCondition outer, StepWhenCondition inner) implements StepWhenCondition {
        @Override
        public ParameterBindingResult<Boolean> evaluate(ExpressionScope scope) {
            var result = outer.evaluate(scope);
            return result.equals(new ParameterBindingResult.BoundValue<>(true)) ? inner.evaluate(scope) : result;
        }

        @Override
        public Set<String> references() {
            return Stream.concat(outer.references().stream(), inner.references().stream())
                    .collect(Collectors.toUnmodifiableSet());
        }

        @Override
        public String text() {
            return "(" + outer.text() + ") and (" + inner.text() + ")";
        }
    }

    /** A condition that is the literal {@code true} or {@code false}. */
    record LiteralCondition(boolean value) implements StepWhenCondition {
        @Override
        public ParameterBindingResult<Boolean> evaluate(ExpressionScope scope) {
            return new ParameterBindingResult.BoundValue<>(value);
        }

        @Override
        public Set<String> references() {
            return Set.of();
        }

        @Override
        public String text() {
            return Boolean.toString(value);
        }
    }

    record ExpressionCondition(Template expression, String text) implements StepWhenCondition {
        @Override
        public ParameterBindingResult<Boolean> evaluate(ExpressionScope scope) {
            return expression.evaluateCondition(scope);
        }

        @Override
        public Set<String> references() {
            return expression.references();
        }
    }
}
