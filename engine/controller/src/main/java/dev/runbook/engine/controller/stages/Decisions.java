package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.interpreter.stage.ActionStep;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.planfile.SavedEvaluation.Decision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What an evaluation has decided: which tasks have a step on which hosts, and with which arguments. */
record Decisions(List<Decision> all) {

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
        for (var step : Stream.concat(first.runbook().selectedSteps().stream(), forecast.steps().stream())
                .toList()) {
            if (!(step.when().orElse(null) instanceof TaskCondition(var hosts, var origin, var _, var _))) {
                continue;
            }
            var call = step.call();
            new TreeMap<>(hosts).forEach((host, task) -> {
                boolean onlyObserves =
                        call.findParametersOf(host).orElse(null) instanceof ActionStep.Parameters(var actions)
                                && actions.stream().allMatch(Action::isObservation);
                if (onlyCertainChanges
                        && (onlyObserves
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
