package dev.runbook.engine.language.expression;

import dev.runbook.api.model.Problem;
import java.util.List;

/** The result of evaluating a step parameter for one host, which is either a value or a list of errors. */
public sealed interface ParameterBindingResult<T> {
    record BoundValue<T>(T value) implements ParameterBindingResult<T> {}

    record BindFailure<T>(List<Problem> problems) implements ParameterBindingResult<T> {
        public BindFailure {
            problems = List.copyOf(problems);
        }
    }
}
