package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.modules.TaskResults;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.interpreter.variables.Variable;
import dev.runbook.engine.language.TaskStatus;
import dev.runbook.engine.language.expression.Privacy;
import dev.runbook.engine.language.expression.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The result of one item, as far as it is known. */
final class ItemResult {
    /** The variables that the module sets. */
    final Map<String, Object> variables = new HashMap<>();

    final Map<String, Object> facts = new HashMap<>();

    /** The steps of all attempts, without those that a module adds before or after its own. */
    final List<HostStep> steps = new ArrayList<>();

    Trigger change = Trigger.NEVER;

    /** The status for the output, or empty if the interpreter leaves it to the last step. */
    Optional<TaskStatus> status = Optional.empty();

    /** Whether the output counts a change if the item runs, or empty if the last step decides. */
    Optional<Boolean> isChanged = Optional.empty();

    Optional<String> label = Optional.empty();

    /** Whether the item has failed, even if the task ignores that. */
    boolean hasFailed;

    /** The failure, unless the task ignores it. */
    Optional<Problem> failure = Optional.empty();

    /** In a forecast, the unknown value that decides whether the item fails. */
    Optional<String> possibleFailure = Optional.empty();

    boolean endsLoop;

    private Supplier<Map<Object, Object>> fields = () -> TaskResults.createSkipped(Optional.empty());

    /** Returns the fields, or throws a {@link MissingValueException}. */
    Map<Object, Object> get() {
        return fields.get();
    }

    /** Sets the source of the fields, which is called only if a task reads them. */
    void set(Supplier<Map<Object, Object>> source) {
        fields = source;
    }

    void setOutcome(TaskStatus decided, boolean hasChanged) {
        status = Optional.of(decided);
        isChanged = Optional.of(hasChanged);
    }

    /** Makes the result of a call unknown in a forecast, because it depends on {@code subject}. */
    void forget(ModuleCall call, String subject, boolean mayChange) {
        var unknown = TaskResults.createUnknown(call, subject);
        fields = () -> unknown;
        change = mayChange ? Trigger.unknown(subject) : Trigger.NEVER;
    }

    /** Lets the search for problems continue, without reports about the given variables, which the task has not set. */
    void suppressFollowOnErrors(Set<String> names) {
        var refused = Refusals.create(Refusals.FOLLOW_ON, "", "");
        hasFailed = false;
        failure = Optional.empty();
        fields = () -> {
            throw refused;
        };
        names.forEach(name -> variables.put(name, Variable.of(new Value.Failed<>(refused, Privacy.PUBLIC))));
    }
}
