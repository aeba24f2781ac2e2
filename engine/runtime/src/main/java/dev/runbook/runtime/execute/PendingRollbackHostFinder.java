package dev.runbook.runtime.execute;

import dev.runbook.runtime.journal.RunPlan;
import dev.runbook.runtime.journal.RunState;
import dev.runbook.runtime.journal.WithheldAction;
import java.util.Set;
import java.util.TreeSet;

/** Finds the hosts that still have actions to undo, or may have some. */
public final class PendingRollbackHostFinder {
    private PendingRollbackHostFinder() {}

    public static Set<String> findHostsToRollBack(RunState state) {
        var hosts = new TreeSet<String>();
        DeferredRestartSelector.listStepsToUndo(state)
                .values()
                .forEach(step -> step.actions().keySet().stream()
                        .filter(host -> StepRollbackActions.of(step, host).hasAnythingToUndo())
                        .forEach(hosts::add));
        // A host that a takeover could not reach may have started steps that no other host has recorded.
        state.plan().stream()
                .flatMap(plan -> plan.steps().stream())
                .filter(step -> step.index()
                        > state.steps().keySet().stream().max(Integer::compare).orElse(-1))
                .takeWhile(step -> !isAnnouncedToAllHosts(step))
                .forEach(step -> step.actions().forEach((host, actions) -> {
                    if (actions.stream()
                            .anyMatch(action -> WithheldAction.isWithheld(action) && action.hasEffectToUndo())) {
                        hosts.add(host);
                    }
                }));
        return hosts;
    }

    private static boolean isAnnouncedToAllHosts(RunPlan.Step step) {
        return step.commits()
                || step.isCheckpoint()
                || RunProgressJournalEntries.shouldRecordStepStartOnAllHosts(step.roles());
    }
}
