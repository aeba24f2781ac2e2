package dev.runbook.system;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Adds Ansible's {@code update_cache} to a step. The update needs no undo, because it changes no installed package.
 *
 * @param maxAge the age up to which the lists stay as they are
 * @param environment the variables for the package manager, each as one line {@code NAME=VALUE} without a secret
 * @param <P> the parameters of the step
 */
public record ListUpdateStep<P extends Record>(
        StepType<P> type, PackageStep.Manager use, Duration maxAge, Timing timing, List<String> environment)
        implements StepType.Decorator<P> {
    /** When the lists are updated. */
    public enum Timing {
        /** Before the other actions, which decide whether the step counts as a change. */
        FIRST,
        /** After the other actions. A retry repeats the update, even if those actions are done. */
        LAST,
        /** As the only action, which counts as a change if it renews the lists. */
        ALONE
    }

    private SystemChange toChange() {
        var options =
                Map.of("use", SystemChange.toWord(use), "name", "", "max_list_age", Long.toString(maxAge.toSeconds()));
        return new SystemChange(SystemChange.Kind.LISTS, "update the package lists", options)
                .withEnvironment(environment);
    }

    @Override
    public List<FactRequest> listOwnFactRequests() {
        return maxAge.isZero()
                ? List.of()
                : List.of(new FactRequest.QueryRequest(new SystemChange.DifferenceQuery(toChange())));
    }

    @Override
    public StepPlan.PlannedActions amend(StepPlan.PlannedActions planned, StepContext context) {
        boolean isCurrent = !maxAge.isZero()
                && context.findResult(new SystemChange.DifferenceQuery(toChange()))
                                .orElse(null)
                        instanceof HostQueryResult.TextResult(var text)
                && text.isBlank();
        if (isCurrent) {
            return planned;
        }
        var update = new SystemChangeAction.UpdateLists(
                toChange(), context.timeoutOrDefault(Duration.ofMinutes(10)), timing == Timing.ALONE);
        if (planned.actions().isEmpty() && planned.warnings().isEmpty()) {
            return StepPlan.PlannedActions.of(List.of(update));
        }
        var actions = new ArrayList<>(planned.actions());
        actions.add(timing == Timing.LAST ? actions.size() : 0, update);
        return planned.withActions(actions);
    }
}
