package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.OperationFailure;
import java.util.Map;
import java.util.Optional;

/**
 * What one step has done for one host.
 *
 * @param failure present if the step has failed
 * @param command the complete result of the step's command, also if its exit status has failed the step
 * @param outputs the step's planned outputs
 */
public record StepResult(
        Status status,
        Optional<OperationFailure> failure,
        Optional<CommandResult> command,
        Map<String, Object> outputs) {

    /** The outcome of the step's actions, before any keyword of the task is applied. */
    public enum Status {
        /** The step did not run, because none of the steps that trigger it has changed anything. */
        SKIPPED,
        UNCHANGED,
        CHANGED,
        /** The step has failed in planning or in execution. The outcome is known. */
        FAILED
    }

    /**
     * Identifies a result.
     *
     * @param step the step's {@code index()}, which is unique in the run
     * @param host the host of the task, even if the step is delegated to another host
     */
    public record Key(int step, String host) {}

    static final StepResult NOT_RUN = new StepResult(Status.SKIPPED, Optional.empty(), Optional.empty(), Map.of());

    public StepResult {
        outputs = Map.copyOf(outputs);
    }

    /** Returns the cause of a failure, and otherwise an empty string. */
    public String message() {
        return failure.map(OperationFailure::summary).orElse("");
    }

    public boolean hasFailedToStart() {
        return failure.isPresent() && failure.get().hasKind(OperationFailure.Kind.NOT_STARTED);
    }

    /** Returns whether a secret has been replaced in the output of the command. */
    public boolean hasMaskedSecret() {
        return command.filter(CommandResult::hasMaskedSecret).isPresent();
    }

    public static StepResult ofRead(CommandResult output) {
        return new StepResult(Status.UNCHANGED, Optional.empty(), Optional.of(output), Map.of());
    }
}
