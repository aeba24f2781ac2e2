package dev.runbook.engine.interpreter.stage;

import dev.runbook.engine.language.expression.MissingValueException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Whether tasks have changed something. The engine can decide this between two steps, so neither a handler nor
 * {@code when: result is changed} has to end a stage.
 *
 * @param isCertain whether a change is already known
 * @param steps otherwise the steps of which at least one must change its host
 * @param doubt in a forecast, the unknown value that can also mean a change
 */
public record Trigger(boolean isCertain, List<HostStep> steps, Optional<String> doubt) {
    public static final Trigger ALWAYS = new Trigger(true, List.of(), Optional.empty());
    public static final Trigger NEVER = new Trigger(false, List.of(), Optional.empty());

    public static Trigger of(HostStep step) {
        return new Trigger(false, List.of(step), Optional.empty());
    }

    public static Trigger unknown(String subject) {
        return new Trigger(false, List.of(), Optional.of(subject));
    }

    public Trigger or(Trigger other) {
        return anyOf(List.of(this, other));
    }

    public static Trigger anyOf(List<Trigger> triggers) {
        var steps = new LinkedHashSet<HostStep>();
        Optional<String> doubt = Optional.empty();
        for (var trigger : triggers) {
            if (trigger.isCertain) {
                return ALWAYS;
            }
            steps.addAll(trigger.steps);
            doubt = doubt.or(trigger::doubt);
        }
        return new Trigger(false, List.copyOf(steps), doubt);
    }

    /** Returns this trigger without the steps that have run. */
    public Trigger resolve() {
        var open = new ArrayList<HostStep>();
        for (var step : steps) {
            if (!step.hasResult()) {
                open.add(step);
            } else if (step.getResult().status() == StepResult.Status.CHANGED) {
                return ALWAYS;
            }
        }
        return new Trigger(isCertain, open, doubt);
    }

    public boolean isNever() {
        var rest = resolve();
        return !rest.isCertain && rest.steps.isEmpty() && rest.doubt.isEmpty();
    }

    /** Returns whether something has changed, or throws a {@link MissingValueException}. */
    public boolean holds() {
        var rest = resolve();
        if (!rest.steps.isEmpty()) {
            throw rest.steps.getLast().createMissingResultError();
        }
        if (rest.doubt.isPresent()) {
            throw MissingValueException.unknown(rest.doubt.get());
        }
        return rest.isCertain;
    }
}
