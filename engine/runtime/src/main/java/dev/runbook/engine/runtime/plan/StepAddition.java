package dev.runbook.engine.runtime.plan;

/**
 * Something that a step adds to a host, and that its undo takes away. A later stage cannot learn this from its own facts.
 *
 * @param step the index of the step in the plan
 * @param name the path, or the name of the unit
 */
public record StepAddition(int step, String host, Kind kind, String name) {
    public enum Kind {
        FILE,
        DIRECTORY,
        RUNNING_UNIT
    }
}
