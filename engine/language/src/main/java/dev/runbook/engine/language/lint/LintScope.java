package dev.runbook.engine.language.lint;

import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.expression.VariableDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The steps that the linter checks and the hosts on which they are expected to run.
 *
 * @param knowsHosts whether an inventory provides the hosts. Otherwise, two placeholders represent all hosts.
 * @param stepsWithoutHosts the steps that run on no host
 */
public record LintScope(
        Catalog catalog,
        RunbookLoadResult.LoadedRunbook loaded,
        boolean knowsHosts,
        List<LintTargetStep> steps,
        List<LintTargetStep> stepsWithoutHosts) {

    private static final String FIRST_HOST = "the first host";

    /** The names that represent all hosts when there is no inventory. */
    public static final Set<String> PLACEHOLDERS =
            Collections.unmodifiableSet(new LinkedHashSet<>(List.of(FIRST_HOST, "the other hosts")));

    static LintScope of(Catalog catalog, RunbookLoadResult.LoadedRunbook loaded) {
        var inventory = loaded.inventory();
        var knowsHosts = !inventory.hosts().isEmpty();
        List<LintTargetStep> steps = new ArrayList<>();
        List<LintTargetStep> stepsWithoutHosts = new ArrayList<>();
        for (var step : loaded.selectedSteps()) {
            var hosts = knowsHosts ? selectHosts(loaded, step) : selectPlaceholderHosts(loaded, step);
            var effect = new LintTargetStep(step, step.call().resolvePreconditionsAndEffects(loaded.inputs()), hosts);
            (hosts.isEmpty() ? stepsWithoutHosts : steps).add(effect);
        }
        return new LintScope(catalog, loaded, knowsHosts, List.copyOf(steps), List.copyOf(stepsWithoutHosts));
    }

    private static Set<String> selectPlaceholderHosts(RunbookLoadResult.LoadedRunbook loaded, Step step) {
        if (!canConditionBeTrue(step, ExpressionScope.ofInputs(loaded.inputs()), "host.", "vars")) {
            return Set.of();
        }
        return step.runOnce() ? Set.of(FIRST_HOST) : PLACEHOLDERS;
    }

    private static Set<String> selectHosts(RunbookLoadResult.LoadedRunbook loaded, Step step) {
        Set<String> names = new LinkedHashSet<>();
        loaded.selectHostsOf(step).stream()
                .filter(host -> canConditionBeTrue(step, new ExpressionScope(host, loaded.inputs(), Map.of(), "")))
                .limit(step.runOnce() ? 1 : Long.MAX_VALUE)
                .forEach(host ->
                        names.add(loaded.findDelegateHost(step).orElse(host).name()));
        return names;
    }

    /** Returns whether a step's condition may be true. A condition with unknown values is treated as true. */
    private static boolean canConditionBeTrue(Step step, ExpressionScope scope, String... alsoUnknown) {
        if (step.when().isEmpty()) {
            return true;
        }
        var condition = step.when().get();
        var isUnknown = condition.references().stream()
                .anyMatch(name -> name.startsWith("steps.")
                        || name.startsWith("run.")
                        || name.equals(VariableDefinition.UNKNOWN_REFERENCE)
                        || List.of(alsoUnknown).stream().anyMatch(name::startsWith));
        if (isUnknown) {
            return true;
        }
        return switch (condition.evaluate(scope)) {
            case ParameterBindingResult.BoundValue<Boolean>(Boolean holds) -> holds;
            case ParameterBindingResult.BindFailure<Boolean> unknown -> true;
        };
    }
}
