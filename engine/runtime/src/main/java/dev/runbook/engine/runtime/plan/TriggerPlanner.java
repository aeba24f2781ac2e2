package dev.runbook.engine.runtime.plan;

import dev.runbook.api.model.PredictedHostState;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.expression.ExpressionScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether a handler, or a task with {@code when: result is changed}, runs. What the plan cannot tell is left to the run. */
final class TriggerPlanner {
    /** A planned step that may change its host. */
    private record Change(HandlerTrigger step, boolean isCertain) {}

    /** What the plan knows about a task on one host. */
    sealed interface Decision {
        /** The step runs. {@code note} names the changes that trigger it, if it has triggers. */
        record Runs(String note) implements Decision {}

        record Skipped(String note) implements Decision {}

        /** The run decides. Only a step of a forecast has no triggers. */
        record Open(Optional<List<HandlerTrigger>> triggers, String note) implements Decision {}
    }

    private final Map<StepResult.Key, Change> changes = new HashMap<>();

    static Optional<HostTask> findTask(Step step, ExpressionScope scope) {
        return step.when().orElse(null)
                        instanceof StepWhenCondition.TaskCondition(var hosts, var _, var _, var _, var _)
                ? Optional.ofNullable(hosts.get(scope.host().name()))
                : Optional.empty();
    }

    /**
     * Records the changes of a planned step.
     *
     * @param before the predicted states of the hosts before the step
     * @param unplanned the hosts for which a forecast could not plan the step
     */
    void recordChanges(
            Step step,
            PlannedStep planned,
            Map<String, ExpressionScope> scopes,
            Map<String, PredictedHostState> before,
            Set<String> unplanned) {
        planned.hosts().forEach((host, plan) -> {
            var scope = scopes.get(host);
            if (scope != null
                    && (unplanned.contains(host) || plan.actions().stream().anyMatch(HostPlan::notifiesHandlers))) {
                changes.put(
                        new StepResult.Key(step.index(), scope.host().name()),
                        new Change(
                                new HandlerTrigger(planned.index(), host),
                                plan.isCertainToChange(Objects.requireNonNull(before.get(host)))));
            }
        });
    }

    Decision decide(HostTask task) {
        if (task.triggers().isEmpty() && task.uncertainty().isEmpty()) {
            return new Decision.Runs("");
        }
        var certain = new LinkedHashSet<String>();
        var triggers = new ArrayList<HandlerTrigger>();
        for (var cause : task.triggers()) {
            var change = changes.get(new StepResult.Key(cause.step(), cause.host()));
            if (change != null) {
                if (change.isCertain()) {
                    certain.add(cause.task());
                }
                triggers.add(change.step());
            }
        }
        boolean isTriggered = task.triggers().isEmpty() || !certain.isEmpty();
        var condition = task.triggers().stream()
                .map(HostTask.Cause::task)
                .distinct()
                .collect(Collectors.joining(" or ", "runs only if ", " changes something"));
        if (!isTriggered && triggers.isEmpty()) {
            return new Decision.Skipped("skipped: this step " + condition);
        }
        if (task.uncertainty().isPresent()) {
            return new Decision.Open(Optional.empty(), task.uncertainty().get());
        }
        return isTriggered
                ? new Decision.Runs(certain.isEmpty() ? "" : "triggered by " + String.join(" and ", certain))
                : new Decision.Open(Optional.of(triggers), condition);
    }
}
