package dev.runbook.engine.interpreter.stage;

import dev.runbook.engine.language.expression.MissingValueException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The part of a step that belongs to one host. It gets its result when its stage ends. */
public final class HostStep {
    /**
     * What the step does, so that a corrected playbook can be compared with the work that has finished.
     *
     * @param arguments the values that decide the actions
     * @param destination present if the step only writes at or below this path
     * @param notifiers for a handler, the steps of the tasks that have notified it
     */
    public record Content(
            String name,
            List<?> arguments,
            Optional<String> destination,
            boolean isReadOnly,
            List<HostStep> notifiers) {}

    private Content content = new Content("", List.of(), Optional.empty(), false, List.of());
    private Optional<HostReader.Read> skipCheck = Optional.empty();
    private final String host;
    private final String task;

    private OptionalInt index = OptionalInt.empty();
    private boolean isPending = true;
    private Optional<StepResult> result = Optional.empty();

    public HostStep(String host, String task) {
        this.host = host;
        this.task = task;
    }

    public Content content() {
        return content;
    }

    /** Returns the check of {@code creates} or {@code removes} that guards this command. */
    public Optional<HostReader.Read> skipCheck() {
        return skipCheck;
    }

    public void setSkipCheck(HostReader.Read check) {
        skipCheck = Optional.of(check);
    }

    public void setContent(Content value) {
        content = value;
    }

    void assignTo(int step) {
        index = OptionalInt.of(step);
    }

    /** Returns false until the entries of the task have become steps. */
    public boolean hasKey() {
        return index.isPresent();
    }

    public StepResult.Key key() {
        return new StepResult.Key(index.orElseThrow(), host);
    }

    /** Records the end of the stage. A forecast has no result. */
    public void finish(Optional<StepResult> found) {
        isPending = false;
        result = found;
    }

    public boolean isPending() {
        return isPending;
    }

    public boolean hasResult() {
        return result.isPresent();
    }

    public StepResult getResult() {
        return result.orElseThrow(this::createMissingResultError);
    }

    public MissingValueException createMissingResultError() {
        var subject = "the result of " + task;
        return isPending ? MissingValueException.pending(subject) : MissingValueException.unknown(subject);
    }

    public String host() {
        return host;
    }

    /** Names the task and its position. */
    public String task() {
        return task;
    }

    /** Returns the result if the step has run. */
    public Optional<StepResult> findResult() {
        return result;
    }
}
