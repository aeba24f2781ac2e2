package dev.runbook.api.model;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A Jinja condition or template that is evaluated during the run, because it may use the results of commands.
 *
 * @param source the expression as written in the runbook
 * @param constants a Jinja mapping with the variables whose values were known at planning time
 * @param results maps each remaining variable to the command result that supplies its value. List items have the suffix
 *     {@code [INDEX]}.
 * @param plannedValue the value computed at planning time, if the expression is a condition that uses no command
 *     results
 * @param original the condition as the author of a playbook wrote it, if {@code source} is its translation
 */
public record RunTimeExpression(
        String source,
        String constants,
        Map<String, ResultField> results,
        Optional<Boolean> plannedValue,
        Optional<String> original) {
    /** The condition that never holds. */
    public static final RunTimeExpression FALSE = new RunTimeExpression("false", "{}", Map.of(), Optional.of(false));

    /**
     * A field of a command's result.
     *
     * @param host the host that runs the command and stores its result
     * @param result the name under which the host stores the result
     * @param field the field, as in {@link CommandResult#getField}
     */
    public record ResultField(String host, String result, String field) {
        /**
         * Creates a reference to a result field of a command's latest attempt, for use in an {@code until} condition.
         */
        public static ResultField ofCurrentAttempt(String field) {
            return new ResultField("", "", field);
        }

        public boolean refersToCurrentAttempt() {
            return result.isEmpty();
        }
    }

    public RunTimeExpression(
            String source, String constants, Map<String, ResultField> results, Optional<Boolean> plannedValue) {
        this(source, constants, results, plannedValue, Optional.empty());
    }

    public RunTimeExpression {
        results = Collections.unmodifiableSortedMap(new TreeMap<>(results));
    }
}
