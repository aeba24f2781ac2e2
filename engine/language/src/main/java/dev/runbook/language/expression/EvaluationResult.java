package dev.runbook.language.expression;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import java.util.function.Supplier;

/** The result of evaluating an expression for one host. */
public sealed interface EvaluationResult {
    /** A value of type String, Long, Double, Boolean, List, Map, Duration, Path or Secret. */
    record EvaluatedValue(Object value) implements EvaluationResult {}

    /** The expression evaluated to null or to an optional input that was not provided. */
    record MissingValue() implements EvaluationResult {}

    record EvaluationFailure(Problem problem) implements EvaluationResult {}

    /** Runs an evaluation, and reports an exceeded limit at the given position. */
    static EvaluationResult withinLimits(
            EvaluationGuard guard, SourcePosition position, Supplier<EvaluationResult> evaluation) {
        try {
            return guard.run(evaluation);
        } catch (LimitExceededException e) {
            return new EvaluationFailure(JinjaContext.createLimitProblem(position, "the expression " + e.getMessage()));
        }
    }
}
