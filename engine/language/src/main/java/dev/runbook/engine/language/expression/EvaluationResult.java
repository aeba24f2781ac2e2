package dev.runbook.engine.language.expression;

import dev.runbook.api.model.Problem;

/** The result of evaluating an expression for one host. */
public sealed interface EvaluationResult {
    /** A value of Jinja, or the unchanged Duration, Path or SensitiveString of a typed input. */
    record EvaluatedValue(Object value) implements EvaluationResult {}

    /** The expression evaluated to null or to an optional input that was not provided. */
    record MissingValue() implements EvaluationResult {}

    record EvaluationFailure(Problem problem) implements EvaluationResult {}
}
