package dev.runbook.engine.language.playbooks;

import java.util.Optional;
import java.util.OptionalInt;

/** The part of a step that belongs to one host. It gets its result when its stage ends. */
final class HostStep {
    final String host;

    /** Names the task and its position. */
    final String task;

    private OptionalInt index = OptionalInt.empty();
    private boolean isPending = true;
    private Optional<StepResult> result = Optional.empty();

    HostStep(String host, String task) {
        this.host = host;
        this.task = task;
    }

    void assignTo(int step) {
        index = OptionalInt.of(step);
    }

    StepResult.Key key() {
        return new StepResult.Key(index.orElseThrow(), host);
    }

    /** Records the end of the stage. A forecast has no result. */
    void finish(Optional<StepResult> found) {
        isPending = false;
        result = found;
    }

    boolean isPending() {
        return isPending;
    }

    boolean hasResult() {
        return result.isPresent();
    }

    StepResult getResult() {
        return result.orElseThrow(this::createMissingResultError);
    }

    MissingValueException createMissingResultError() {
        var subject = "the result of " + task;
        return isPending ? MissingValueException.pending(subject) : MissingValueException.unknown(subject);
    }
}
