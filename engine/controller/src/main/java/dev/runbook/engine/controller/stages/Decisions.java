package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.interpreter.stage.ActionStep;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.planfile.SavedEvaluation.Decision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What an evaluation has decided: which tasks have a step on which hosts, and with which arguments. */
record Decisions(List<Decision> all) {
    /** A step that may change its host, with the reading tasks that may decide it. */
    record Guarded(Decision decision, Set<TaskOrigin> guards, boolean isUncertain) {
        /** Replaces {@link TaskCondition#ANY_READ} with the given reads. */
        Guarded resolve(Set<TaskOrigin> allReads) {
            return guards.contains(TaskCondition.ANY_READ) ? new Guarded(decision, allReads, isUncertain) : this;
        }
    }

    /** Returns the steps with guards that the run has not passed. */
    static List<Guarded> listGuarded(Progress.Stage first, Forecast forecast, FinishedTasks finished, RunState state) {
        var all = new ArrayList<Guarded>();
        for (var step : listSteps(first, forecast)) {
            if (step.when().orElse(null) instanceof TaskCondition(var hosts, var origin, var _, var _, var guards)) {
                var task = origin.orElse(
                        new TaskOrigin(step.name(), step.position().toString()));
                boolean isUnread = guards.contains(TaskCondition.ANY_READ);
                new TreeMap<>(hosts)
                        .forEach((host, own) -> all.add(new Guarded(
                                new Decision(host, task.name(), task.location(), ""),
                                !isUnread && own.uncertainty().isEmpty() && onlyObserves(step, host)
                                        ? Set.of()
                                        : guards,
                                isUnread || own.uncertainty().isPresent())));
            }
        }
        int remaining = new Decisions(all.stream().map(Guarded::decision).toList())
                .skipTasks(finished)
                .all
                .size();
        var rest = all.subList(all.size() - remaining, all.size());
        // The run has skipped the tasks between the last finished step and the next step.
        var next = state.findNextStep()
                .flatMap(RunPlan.Step::location)
                .filter(_ -> !finished.hosts().isEmpty());
        int from =
                rest.stream().map(task -> task.decision().location()).toList().indexOf(next.orElse(""));
        return rest.stream()
                .skip(Math.max(0, from))
                .filter(task -> !task.guards().isEmpty())
                .toList();
    }

    private static List<Step> listSteps(Progress.Stage first, Forecast forecast) {
        return Stream.concat(first.runbook().selectedSteps().stream(), forecast.steps().stream())
                .toList();
    }

    private static boolean onlyObserves(Step step, String host) {
        return step.call().findParametersOf(host).orElse(null) instanceof ActionStep.Parameters(var actions)
                && actions.stream().allMatch(Action::isObservation);
    }

    /** Leaves out the names of steps and the text of messages, which may quote any value. */
    static Decisions of(Progress.Stage first, Forecast forecast, Optional<Map<String, SensitiveString>> secrets) {
        return of(first, forecast, secrets, /* onlyCertainChanges= */ false);
    }

    /** With {@code onlyCertainChanges}, leaves out the steps that only observe, and those that depend on another step. */
    static Decisions of(
            Progress.Stage first,
            Forecast forecast,
            Optional<Map<String, SensitiveString>> secrets,
            boolean onlyCertainChanges) {
        var all = new ArrayList<Decision>();
        for (var step : listSteps(first, forecast)) {
            if (!(step.when().orElse(null) instanceof TaskCondition(var hosts, var origin, var _, var _, var _))) {
                continue;
            }
            var call = step.call();
            new TreeMap<>(hosts).forEach((host, task) -> {
                if (onlyCertainChanges
                        && (onlyObserves(step, host)
                                || !task.triggers().isEmpty()
                                || task.uncertainty().isPresent())) {
                    return;
                }
                var arguments = call.type().equals(ActionStep.MESSAGE) ? Optional.empty() : call.findParametersOf(host);
                var parts = List.of(
                        call.type(),
                        call.type().name(),
                        arguments,
                        step.delegate(),
                        step.timeout(),
                        task.triggers().size(),
                        task.uncertainty().isPresent(),
                        task.plannedConditions());
                all.add(new Decision(
                        host,
                        origin.map(TaskOrigin::name).orElse(step.name()),
                        origin.map(TaskOrigin::location).orElse(step.position().toString()),
                        new WorkDigest(parts, secrets).hash()));
            });
        }
        return new Decisions(all);
    }

    /** Returns the decisions that follow the last finished one. */
    Decisions skipTasks(FinishedTasks finished) {
        int from = 0;
        var passed = new HashSet<String>();
        var counts = new HashMap<List<String>, Integer>();
        for (int index = 0; index < all.size(); index++) {
            var location = all.get(index).location();
            var host = all.get(index).host();
            int count = counts.merge(List.of(location, host), 1, Integer::sum);
            if (index > 0 && !all.get(index - 1).location().equals(location)) {
                passed.add(all.get(index - 1).location());
            }
            // The journal has the delegate instead of the host, so only a task that recurs is matched by its host.
            if (finished.locations().contains(location)
                    && (!passed.contains(location) || finished.hasReached(location, host, count))) {
                from = index + 1;
            }
        }
        return new Decisions(all.subList(from, all.size()));
    }

    Optional<PlanChange> findChangeFrom(Decisions earlier) {
        var before = earlier.all;
        int index = 0;
        while (index < Math.min(all.size(), before.size()) && isSame(all.get(index), before.get(index))) {
            index++;
        }
        if (all.size() == before.size() && index == all.size()) {
            return Optional.empty();
        }
        return Optional.of(describeChange((all.size() > before.size() ? all : before).get(index)));
    }

    static PlanChange describeChange(Decision changed) {
        return new PlanChange(
                changed.host(),
                "a value that decides task \"" + changed.task() + "\" (" + changed.location() + ") has changed");
    }

    private static boolean isSame(Decision first, Decision second) {
        return first.host().equals(second.host())
                && first.location().equals(second.location())
                && first.hash().equals(second.hash());
    }
}
