package dev.runbook.engine.interpreter.run;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.modules.SupportCheck;
import dev.runbook.engine.interpreter.modules.TaskResults;
import dev.runbook.engine.interpreter.modules.TypedTask;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.PlannedCondition;
import dev.runbook.engine.language.expression.Privacy;
import dev.runbook.engine.language.expression.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Whether one item runs. The engine can decide some conditions between two steps, so they need not end a stage. */
final class ItemCondition {
    private final VariableSources sources;
    private final Task task;
    private final List<PlannedCondition> planned = new ArrayList<>();
    private Trigger trigger;

    /** The condition that is false, or that the trigger stands for. */
    private Optional<YamlValue> decisive = Optional.empty();

    private Optional<String> doubt;

    /** Starts from the notification of a handler, and from the doubt of a forecast about the host or the loop. */
    ItemCondition(VariableSources sources, Task task, Trigger notification, Optional<String> doubt) {
        this.sources = sources;
        this.task = task;
        this.doubt = doubt;
        trigger = notification;
    }

    /** Returns the steps of which one must change its host for the item to run. */
    Trigger trigger() {
        return trigger;
    }

    /** Returns the conditions that the planner evaluates, because they use planned outputs. */
    List<PlannedCondition> listPlanned() {
        return List.copyOf(planned);
    }

    /** Returns the unknown value that decides in a forecast whether the item runs. */
    Optional<String> doubt() {
        return doubt;
    }

    Map<Object, Object> createSkippedResult() {
        return TaskResults.createSkipped(decisive.map(YamlValue::toJavaValue));
    }

    void addDoubt(String subject) {
        if (doubt.isEmpty()) {
            doubt = Optional.of(subject);
        }
    }

    /** Evaluates {@code when}. Returns false if the item is certain to be skipped. */
    boolean check(TaskScope scope, ItemSecrecy secrecy) {
        var privacy = Privacy.PUBLIC;
        for (var written : task.listConditions()) {
            if (trigger.isNever()) {
                return false;
            }
            // The scope caches the private variables of the earlier conditions.
            var holds = sources.privacy()
                    .resolve(task, () -> evaluate(scope, written))
                    .derivedFrom(privacy);
            privacy = holds.privacy();
            if (holds instanceof Value.Unknown<Boolean> unknown) {
                // The run evaluates the condition whatever its value, so that value puts only the task in doubt.
                SupportCheck.checkCondition(scope, written);
                addDoubt(unknown.subject());
            } else if (!secrecy.useCondition(holds)) {
                decisive = Optional.of(written);
                return false;
            }
        }
        return !trigger.isNever();
    }

    /** Evaluates one condition, or leaves it to the planner or the engine and returns true. */
    private boolean evaluate(TaskScope scope, YamlValue written) {
        var changes = trigger.isCertain() ? scope.findChangeTest(written) : Optional.<Trigger>empty();
        var forPlanner = sources.typedSteps()
                .find(task)
                .flatMap(step -> new TypedTask(sources, scope, step).findPlannedCondition(written));
        if (forPlanner.isPresent()) {
            planned.add(forPlanner.get());
        } else if (changes.isPresent()) {
            trigger = changes.get();
            decisive = Optional.of(written);
        } else {
            return scope.holds(List.of(written));
        }
        return true;
    }

    /** Waits for the steps on which the item depends. Returns false if the item is skipped. */
    boolean decide() {
        var open = trigger;
        trigger = Trigger.ALWAYS;
        var holds = sources.stages().resolve(task, () -> Value.of(open::holds));
        if (holds instanceof Value.Unknown<Boolean> unknown) {
            addDoubt(unknown.subject());
            return true;
        }
        return holds.get();
    }
}
