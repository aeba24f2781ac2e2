package dev.runbook.api.model;

/**
 * A step parameter that is written as a Jinja condition, with or without braces.
 *
 * @param source the condition as written
 * @param holds the value of the condition on the step's host
 */
public record EvaluatedCondition(String source, boolean holds) {
    /** Returns the condition and its outcome, as a note of a plan or the message of a failure states them. */
    public String describe() {
        return "`" + source + "` is " + holds;
    }
}
