package dev.runbook.language.expression;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SourcePosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Takes the place of a value that exists but cannot be evaluated, such as a Jinja template with a lookup. The
 * placeholder keeps the value's key or index, so the value counts as defined. {@link UnreadableValueFinder} ensures
 * that no expression reads it.
 *
 * @param problem creates the error for the position at which a runbook uses the value
 */
record UnreadableValue(Function<SourcePosition, Problem> problem) {
    /** Returns the first unreadable value at any depth of a value. */
    static Optional<UnreadableValue> findIn(Object value) {
        return streamLeaves(value)
                .filter(UnreadableValue.class::isInstance)
                .map(UnreadableValue.class::cast)
                .findFirst();
    }

    /** Like {@link #findIn}, but also finds secrets, on which CEL cannot operate. */
    static Optional<UnreadableValue> findInOperand(Object value) {
        return findIn(value)
                .or(() -> streamLeaves(value)
                        .filter(SecretText.class::isInstance)
                        .findFirst()
                        .map(_ -> new UnreadableValue(ExpressionCompiler::createSecretMisuseProblem)));
    }

    private static Stream<Object> streamLeaves(Object value) {
        return switch (value) {
            case Map<?, ?> map -> map.values().stream().flatMap(UnreadableValue::streamLeaves);
            case List<?> list -> list.stream().flatMap(UnreadableValue::streamLeaves);
            default -> Stream.of(value);
        };
    }

    EvaluationResult toFailure(SourcePosition usage) {
        return new EvaluationResult.EvaluationFailure(problem.apply(usage));
    }
}
