package dev.runbook.engine.runtime.execute;

import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.plan.Planner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes what the tasks of {@code always} have changed or left unfinished after a failure. */
final class CleanupDescriber {
    private CleanupDescriber() {}

    /** Returns sentences without a final period. Hosts with the same result in a step share a sentence. */
    static List<String> describe(RunState state) {
        var lines = new ArrayList<String>();
        var plan = state.plan().orElse(RunPlan.EMPTY);
        var verdicts = state.collectVerdicts();
        for (var step :
                plan.steps().subList(plan.countForwardSteps(), plan.steps().size())) {
            var hostsByResult = new LinkedHashMap<String, List<String>>();
            for (var host : step.actions().keySet()) {
                if (!step.actionsOn(host).isEmpty()) {
                    var verdict = verdicts.getOrDefault(step.index(), Map.of()).get(host);
                    boolean isAccepted = verdict != null && verdict.status() != StepVerdict.Status.FAILED;
                    describeResult(state.steps().get(step.index()), host, isAccepted)
                            .ifPresent(result -> hostsByResult
                                    .computeIfAbsent(result, _ -> new ArrayList<>())
                                    .add(host));
                }
            }
            hostsByResult.forEach((result, hosts) -> lines.add(step.describe()
                    + (step.roles().contains(Planner.HANDLER) ? ", a forced handler, on " : " of `always` on ")
                    + String.join(", ", hosts) + " " + result));
        }
        lines.addAll(state.failures().listCleanupProblems());
        return lines;
    }

    private static Optional<String> describeResult(@Nullable StepState step, String host, boolean isAccepted) {
        if (step == null) {
            return Optional.of("has not run");
        }
        if (!isAccepted) {
            if (hasStatus(step, host, ActionStatus.IN_DOUBT)) {
                return Optional.of("has an unknown outcome");
            }
            var failure = step.failures().get(host);
            if (hasStatus(step, host, ActionStatus.FAILED)
                    || (failure != null && hasStatus(step, host, ActionStatus.NOT_STARTED))) {
                return Optional.of(failure == null ? "failed" : "failed: " + failure.summary());
            }
            if (hasStatus(step, host, ActionStatus.NOT_STARTED)) {
                return Optional.of("has not run");
            }
        }
        return step.hasAction(host, (action, status) -> status.hasBegun() && StaleCheckFinder.isChange(action))
                ? Optional.of("has run, and stays in place")
                : Optional.empty();
    }

    private static boolean hasStatus(StepState step, String host, ActionStatus wanted) {
        return step.hasAction(
                host, (action, status) -> status == wanted && action.direction().appliesToNormalRun());
    }
}
