package dev.runbook.engine.runtime.plan;

import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.RunTimeEvaluator;
import dev.runbook.engine.jinja.Values;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A condition that the controller evaluates just before a step. If it is false, the host skips the step.
 *
 * @param condition a Jinja expression. A result has the field {@code changed}, and that of a command also has the fields
 *     of {@link CommandResult#getField}.
 * @param results the steps that the condition reads, by the names that it uses
 */
public record StepGuard(String condition, Map<String, HandlerTrigger> results) {
    public StepGuard {
        results = Collections.unmodifiableSortedMap(new TreeMap<>(results));
    }

    /**
     * Evaluates the condition. Throws a {@link JinjaException} if it cannot be evaluated.
     *
     * @param hasChanged returns whether the result with the given name has changed its host
     * @param commands returns the result of the command with the given name
     */
    public boolean holds(Predicate<String> hasChanged, Function<String, CommandResult> commands) {
        return Values.isTrue(RunTimeEvaluator.evaluate(
                condition,
                results.keySet(),
                (name, field) -> field.equals("changed")
                        ? hasChanged.test(name)
                        : commands.apply(name).getField(field)));
    }
}
