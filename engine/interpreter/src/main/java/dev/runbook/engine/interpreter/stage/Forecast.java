package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What is known before the run about the stages after the first. A forecast is shown, but never executed.
 *
 * @param steps the steps after the first stage. The plan of a step that depends on a result has a note with the reason,
 *     and has no actions if its arguments are unknown.
 * @param boundaries the ends of stages, by the number of {@code steps} before them
 * @param hosts every host that any stage may use
 * @param problems the warnings, and the errors that must prevent the run
 * @param sources the files of tasks, variables and templates that the forecast has read
 * @param needsEscalation whether the request must be loaded again with {@code Interpreter.ESCALATION}
 * @param finallyVariables the names of the variables that tasks define for the {@code finally} section
 */
public record Forecast(
        List<Step> steps,
        Map<Integer, Progress.Boundary> boundaries,
        List<InventoryHost> hosts,
        List<Problem> problems,
        List<Path> sources,
        boolean needsEscalation,
        Set<String> finallyVariables) {
    /** The role of a command without an undo whose arguments are unknown. */
    public static final StepExecutionRole LACKS_UNDO = new StepExecutionRole("LACKS_UNDO");

    /** The role of a step of which only the run can tell whether it makes a change without an undo. */
    public static final StepExecutionRole MAY_LACK_UNDO = new StepExecutionRole("MAY_LACK_UNDO");

    /** The role of a command with {@code changed_when: false} whose arguments are unknown. */
    public static final StepExecutionRole DECLARED_UNCHANGED = new StepExecutionRole("DECLARED_UNCHANGED");

    /** The forecast of a run that has only one stage. */
    public static final Forecast NONE =
            new Forecast(List.of(), Map.of(), List.of(), List.of(), List.of(), false, Set.of());

    /** Returns whether a step stands for a task that may change its hosts, but whose arguments are unknown. */
    public static boolean isUnknownChange(Step step) {
        return ActionStep.UNKNOWN.equals(step.call().type());
    }
}
