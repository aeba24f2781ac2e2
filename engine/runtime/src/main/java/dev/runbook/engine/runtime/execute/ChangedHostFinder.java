package dev.runbook.engine.runtime.execute;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.Collection;
import java.util.List;

/** Finds the hosts that a run changed in the steps that it has not undone. */
public final class ChangedHostFinder {
    private ChangedHostFinder() {}

    /** Returns the changed hosts, in the order of their first change. Steps with delegate_to are ignored. */
    public static List<String> findChangedHosts(Collection<StepState> steps) {
        return steps.stream()
                .filter(step -> !step.roles().contains(StepExecutionRole.DELEGATED))
                .flatMap(step -> step.actions().keySet().stream().sorted().filter(host -> hasChanged(step, host)))
                .distinct()
                .toList();
    }

    private static boolean hasChanged(StepState step, String host) {
        return step.hasAction(
                host,
                (action, status) -> (StaleCheckFinder.isChange(action) && status == ActionStatus.DONE)
                        || (action.canPreventRollback() && status.hasBegun()));
    }
}
