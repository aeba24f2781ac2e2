package dev.runbook.engine.runtime.plan;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.expression.ExpressionScope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Decides the guards of Ansible tasks as far as the plan can, and leaves the others to the run. */
final class GuardPlanner {
    private static final Pattern WORD = Pattern.compile("\\w+");

    /** The parts of a step's result that are known during planning. */
    private record Result(HandlerTrigger step, Optional<Boolean> hasChanged, Optional<CommandResult> sample) {}

    /** What the plan knows about a guard. */
    sealed interface Decision {
        record Runs() implements Decision {}

        /** The step is not needed. {@code plan} has a check if that rests on something that the run reads again. */
        record Skipped(HostPlan plan) implements Decision {}

        /** The run decides. {@code holdsNow} says that the guard is true for what the hosts have answered. */
        record Open(StepGuard guard, String description, boolean holdsNow) implements Decision {
            HostPlan applyTo(HostPlan plan) {
                return plan.actions().isEmpty()
                        ? plan
                        : addGuard(plan, guard, description.isEmpty() ? "" : "runs only if " + description);
            }
        }
    }

    private final Map<String, Result> results = new HashMap<>();

    static Optional<HostTask> findTask(Step step, ExpressionScope scope) {
        return step.when().orElse(null) instanceof StepWhenCondition.TaskCondition(var hosts)
                ? Optional.ofNullable(hosts.get(scope.host().name()))
                : Optional.empty();
    }

    /** Records the results of a planned step, given the predicted state of the hosts before the step. */
    void recordResults(
            Step step,
            PlannedStep planned,
            Map<String, ExpressionScope> scopes,
            Map<String, PredictedHostState> before) {
        // A read on one host may see what an earlier step has done on another host.
        boolean isUnchanged = before.values().stream().allMatch(PredictedHostState::hasInitialFiles);
        planned.hosts()
                .forEach((host, plan) -> Optional.ofNullable(scopes.get(host))
                        .flatMap(scope -> findTask(step, scope))
                        .ifPresent(task -> results.put(
                                task.result(),
                                new Result(
                                        new HandlerTrigger(planned.index(), host),
                                        predictChange(plan, host, before),
                                        isUnchanged ? task.sample() : Optional.empty()))));
    }

    /** Returns whether the plan changes the host, or empty if that is known only during the run. */
    private static Optional<Boolean> predictChange(HostPlan plan, String host, Map<String, PredictedHostState> before) {
        if (plan.actions().stream().noneMatch(HostPlan::notifiesHandlers)) {
            return Optional.of(false);
        }
        if (plan.isCertainToChange(Objects.requireNonNull(before.get(host)))) {
            return Optional.of(true);
        }
        return Optional.empty();
    }

    Decision decide(HostTask task) {
        if (task.guard().isEmpty()) {
            return new Decision.Runs();
        }
        var steps = new HashMap<String, HandlerTrigger>();
        WORD.matcher(task.guard().get())
                .results()
                .map(MatchResult::group)
                .filter(results::containsKey)
                .forEach(name -> steps.put(name, getResult(name).step()));
        var guard = new StepGuard(task.guard().get(), steps);
        var reads = new HashSet<String>();
        boolean holds;
        try {
            holds = guard.holds(name -> getResult(name).hasChanged().orElseThrow(), name -> {
                reads.add(name);
                return getResult(name).sample().orElseThrow();
            });
        } catch (NoSuchElementException | JinjaException | IllegalArgumentException onlyTheRunCanTell) {
            return new Decision.Open(guard, task.description(), /* holdsNow= */ false);
        }
        if (holds) {
            return reads.isEmpty()
                    ? new Decision.Runs()
                    : new Decision.Open(guard, task.description(), /* holdsNow= */ true);
        }
        var note = task.description().isEmpty() ? "" : "skipped: this step runs only if " + task.description();
        if (reads.isEmpty()) {
            return new Decision.Skipped(
                    new HostPlan(List.of(), List.of(note.isEmpty() ? "the check passes" : note), List.of()));
        }
        if (note.isEmpty()) {
            // The step is itself a check.
            return new Decision.Open(guard, "", /* holdsNow= */ false);
        }
        var check = HostTask.createSkipCheck();
        return new Decision.Skipped(addGuard(new HostPlan(List.of(check), List.of(), List.of()), guard, note));
    }

    private Result getResult(String name) {
        return Objects.requireNonNull(results.get(name));
    }

    private static HostPlan addGuard(HostPlan plan, StepGuard guard, String note) {
        return plan.withNote(note)
                .withCondition(Optional.of(List.copyOf(guard.results().values())), Optional.of(guard));
    }
}
