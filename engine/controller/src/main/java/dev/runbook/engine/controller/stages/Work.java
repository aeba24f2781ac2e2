package dev.runbook.engine.controller.stages;

import dev.runbook.engine.interpreter.stage.StepResult;
import java.util.Map;
import java.util.Optional;

/**
 * What one step does for one host, in a form that can be compared after the playbook has been edited.
 *
 * @param task the name of the task
 * @param item what the name of the step adds to that of the task, such as the label of an item
 * @param location the position of the task as {@code FILE:LINE}
 * @param digest see {@link WorkDigest}
 * @param sources the SHA-256 of each file or directory that the step copies from the controller, by absolute path
 * @param path present for a file task
 * @param check identifies the check of {@code creates} or {@code removes} that guards a command
 * @param isTriggered whether the step runs only after a change, as a handler does
 */
record Work(
        StepResult.Key key,
        String task,
        String item,
        String location,
        String type,
        String digest,
        Map<String, String> sources,
        Optional<String> path,
        Optional<String> check,
        boolean isReadOnly,
        boolean isTriggered) {

    /**
     * The work of a stage, as the results file stores it.
     *
     * @param earlier the result that the work had before a correction
     * @param replaces the position of that result in {@link Correction.Header#finished}
     */
    record Recorded(Work work, Optional<StepResult> earlier, Optional<Integer> replaces) {}

    /** Work that a correction has found finished. */
    record Finished(Work work, StepResult result, Position position, boolean hasChangedSource) {}

    /** Where finished work is, compared with the task that has failed. */
    enum Position {
        BEFORE,
        FAILED_TASK,
        AFTER,
        /** The work has made a change, but runs again in any case, as a task of {@code always} does. */
        REPEATED
    }

    String host() {
        return key.host();
    }

    /** Identifies a task within one version of a playbook. A lookup can add a task at the location of another. */
    static String toTaskKey(String location, String name) {
        return location + " " + name;
    }

    String describe() {
        return "task \"" + task + item + "\"";
    }

    Work withSources(Map<String, String> hashes) {
        return new Work(key, task, item, location, type, digest, hashes, path, check, isReadOnly, isTriggered);
    }
}
