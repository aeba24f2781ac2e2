package dev.runbook.engine.language;

import java.util.Optional;

/**
 * The task of a playbook to which a step belongs. All steps of a loop have the same origin.
 *
 * @param name the name of the task, without the label of an item
 * @param location the position as {@code FILE:LINE}
 */
public record TaskOrigin(String name, String location, Optional<Play> play) {
    /** A play, with its name or else its hosts. */
    public record Play(String name, String location) {}

    public TaskOrigin(String name, String location) {
        this(name, location, Optional.empty());
    }
}
