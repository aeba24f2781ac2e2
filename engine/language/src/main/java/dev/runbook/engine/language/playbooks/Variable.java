package dev.runbook.engine.language.playbooks;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A variable whose value comes from the result of a task.
 *
 * @param value returns the value, or throws a {@link MissingValueException}
 * @param isPrivate whether the value derives from output that {@code no_log} hides, or from a private file
 * @param change for a registered result, the steps that decide whether the task has changed its host
 */
record Variable(Supplier<Object> value, BooleanSupplier isPrivate, Optional<Trigger> change) {

    static Variable ofPrivate(Object value) {
        return new Variable(() -> value, () -> true, Optional.empty());
    }

    /** Creates a variable that a forecast cannot evaluate, because it depends on {@code subject}. */
    static Variable unknown(String subject, boolean isPrivate) {
        return new Variable(
                () -> {
                    throw MissingValueException.unknown(subject);
                },
                () -> isPrivate,
                Optional.empty());
    }
}
