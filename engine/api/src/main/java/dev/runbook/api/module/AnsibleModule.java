package dev.runbook.api.module;

import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * An Ansible module, such as {@code copy}. No Python runs: the module turns the arguments of a task into a call that
 * the engine can plan, run and undo.
 *
 * <p>An instance serves all tasks and hosts, so it must have no state. Its methods must change nothing, because the
 * engine repeats them when a value is missing, in a forecast, and in a resumed run. They must let every unchecked
 * exception of the context pass. An IllegalArgumentException is reported at the task.
 *
 * @param <A> the typed arguments
 */
public interface AnsibleModule<A extends Record> {
    /** Returns the names by which a task calls the module, without a collection. */
    List<String> names();

    /**
     * Turns the arguments of a task into typed arguments, usually with {@link ModuleContext#bind}. The engine refuses
     * any argument that this method leaves in {@link ModuleContext#arguments}.
     */
    A read(ModuleContext context);

    /** Returns what the task does for one item on one host. */
    ModuleCall call(A arguments, ModuleContext context);

    /** Returns what the task does with {@code check_mode: true}. By default, a step is only planned, and a read runs. */
    default ModuleCall callInCheckMode(A arguments, ModuleContext context) {
        var call = call(arguments, context);
        if (call instanceof ModuleCall.Step step) {
            return step.asPrediction();
        }
        if (call instanceof ModuleCall.Command command && command.purpose() != ModuleCall.Purpose.READ) {
            return ModuleCall.Skipped.NO_CHECK_MODE;
        }
        return call;
    }

    /** Returns the fields that a result has in check mode, apart from {@code changed}, given the plan of the step. */
    default Map<String, Object> describePrediction(StepPlan.PlannedActions plan, boolean wouldChange) {
        return Map.of();
    }

    /** Returns another implementation for a task that uses the module for a different job, and so has other arguments. */
    default Optional<AnsibleModule<?>> findVariant(ModuleContext context) {
        return Optional.empty();
    }

    /**
     * Returns what holds for every task of the module, even if a forecast does not know its arguments. A typed step has
     * the traits of the module with its name.
     */
    default Set<ModuleTrait> traits() {
        return Set.of();
    }

    /** Returns whether the step of a task with the given arguments may have no undo. A forecast asks if it lacks their values. */
    default boolean mayLackUndo(Set<String> argumentNames) {
        return false;
    }

    /** Returns the modules that Ansible selects instead of this one, and whose {@code module_defaults} it then applies too. */
    default Set<String> listDelegates(String calledName) {
        return Set.of();
    }

    default ModuleSyntax syntax() {
        return ModuleSyntax.USUAL;
    }

    /** Returns the result fields and the differences from Ansible, for the reference page and for error messages. */
    default ModuleReference reference() {
        return ModuleReference.EMPTY;
    }

    /** Returns the source of the registered result of the typed step that has the name of this module. */
    default StepReport reportTypedStep(Supplier<RawStepParameter> parameters) {
        return StepReport.NONE;
    }
}
