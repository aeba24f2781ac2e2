package dev.runbook.api.module;

import dev.runbook.api.model.CommandResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Supplies the fields that the registered result of a step has, apart from {@code changed}, {@code failed} and the
 * outputs of the step. An instance belongs to one call, so it can remember the state before the step.
 */
public interface StepReport {
    StepReport NONE = new StepReport() {};

    /**
     * How a step has ended.
     *
     * @param hasRunCommand whether the step has a command, and that command has ended
     * @param outputs the planned outputs of the step
     */
    record Ending(boolean hasFailed, boolean hasRunCommand, Map<String, Object> outputs) {}

    /** Returns the names of the fields that {@link #addFields} can add, or empty if a plan must accept any name. */
    default Optional<Set<String>> listFields() {
        return Optional.of(Set.of());
    }

    /** Returns whether {@link #addFields} reads from the host, so that the stage must end after the step. */
    default boolean readsHost() {
        return false;
    }

    /** Returns the fields that Ansible's result may have although most results lack them, such as {@code stdout}. Reading them is refused. */
    default List<String> listUnavailableFields() {
        return List.of();
    }

    /** Returns whether the stage must end before the step too, for {@link #prepare}. */
    default boolean needsEarlierState() {
        return false;
    }

    /** Reads the state before the step. It may be called several times, and only the last call counts. */
    default void prepare() {}

    /** Returns the fields for the result of the step's command, if it has one. */
    default Map<String, Object> describeCommand(CommandResult output) {
        return describeOutput(output);
    }

    /**
     * Adds the fields of a step that has run or failed. It may be called several times.
     */
    default void addFields(Ending ending, Map<Object, Object> result) {}

    /** Returns the fields {@code rc}, {@code stdout}, {@code stdout_lines}, {@code stderr} and {@code stderr_lines}. */
    static Map<String, Object> describeOutput(CommandResult output) {
        return Map.of(
                "rc",
                (long) output.code(),
                "stdout",
                output.stdout(),
                "stdout_lines",
                new OutputLines(output.stdout()),
                "stderr",
                output.stderr(),
                "stderr_lines",
                new OutputLines(output.stderr()));
    }
}
