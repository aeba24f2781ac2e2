package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.interpreter.stage.ActionStep;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.planfile.SavedEvaluation.Decision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What an evaluation has decided: which tasks have a step on which hosts, and with which arguments. */
record Decisions(List<Decision> all) {

    /** Leaves out the names of steps and the text of messages, which may quote any value. */
    static Decisions of(Progress.Stage first, Forecast forecast, Map<String, String> secrets) {
        var all = new ArrayList<Decision>();
        for (var step : Stream.concat(first.runbook().selectedSteps().stream(), forecast.steps().stream())
                .toList()) {
            if (!(step.when().orElse(null) instanceof TaskCondition(var hosts, var origin, var _))) {
                continue;
            }
            var call = step.call();
            new TreeMap<>(hosts).forEach((host, task) -> {
                var arguments = describe(
                        call.type().equals(ActionStep.MESSAGE) ? Optional.empty() : call.findParametersOf(host));
                var parts = List.of(
                        call.type(),
                        call.type().name(),
                        arguments,
                        new TreeMap<>(secrets)
                                .entrySet().stream()
                                        .filter(secret -> arguments.contains(describe(secret.getKey())))
                                        .toList(),
                        step.delegate(),
                        step.timeout(),
                        task.triggers().size(),
                        task.uncertainty().isPresent(),
                        task.plannedConditions());
                all.add(new Decision(
                        host,
                        origin.map(TaskOrigin::name).orElse(step.name()),
                        origin.map(TaskOrigin::location).orElse(step.position().toString()),
                        hash(parts)));
            });
        }
        return new Decisions(all);
    }

    /** Returns the decisions that follow the last one at any of the given locations. */
    Decisions skipTasks(Set<String> locations) {
        int from = all.size();
        while (from > 0 && !locations.contains(all.get(from - 1).location())) {
            from--;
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
        var changed = (all.size() > before.size() ? all : before).get(index);
        return Optional.of(new PlanChange(
                changed.host(),
                "a value that decides task \"" + changed.task() + "\" (" + changed.location() + ") has changed"));
    }

    private static boolean isSame(Decision first, Decision second) {
        return first.host().equals(second.host())
                && first.location().equals(second.location())
                && first.hash().equals(second.hash());
    }

    /** Returns a hash that is the same in every process. */
    static String hash(Object value) {
        return Sha256.hashText(describe(value));
    }

    /** Unlike {@code toString}, includes every component of a record, and depends on no hash code. */
    private static String describe(Object value) {
        return switch (value) {
            case Optional<?> optional -> describe(optional.stream().toList());
            case Map<?, ?> map -> describe(map.entrySet());
            case Map.Entry<?, ?> entry -> describe(List.of(entry.getKey(), entry.getValue()));
            case Set<?> set ->
                set.stream().map(Decisions::describe).sorted().toList().toString();
            case Collection<?> items ->
                items.stream().map(Decisions::describe).toList().toString();
            case byte[] bytes -> Arrays.toString(bytes);
            case Record record -> record.getClass().getName() + describe(listComponents(record));
            case Object _ -> {
                var text = value.toString();
                // An object without a text of its own, such as a step type or a function, has no state to compare.
                yield text.endsWith("@" + Integer.toHexString(value.hashCode())) ? "" : text.length() + ":" + text;
            }
        };
    }

    private static List<Optional<Object>> listComponents(Record record) {
        var values = new ArrayList<Optional<Object>>();
        for (var component : record.getClass().getRecordComponents()) {
            try {
                var accessor = component.getAccessor();
                accessor.setAccessible(true);
                values.add(Optional.ofNullable(accessor.invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("cannot read " + component, e);
            }
        }
        return values;
    }
}
