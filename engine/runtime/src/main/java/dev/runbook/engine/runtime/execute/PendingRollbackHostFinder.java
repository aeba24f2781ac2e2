package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Finds the hosts that still have actions to undo, or may have some. */
public final class PendingRollbackHostFinder {
    private PendingRollbackHostFinder() {}

    public static Set<String> findHostsToRollBack(RunState state) {
        return findHosts(state, StepRollbackActions::hasAnythingToUndo);
    }

    /** Returns the hosts that have more to undo than starting their services and waiting for them. A new run may take over the other hosts. */
    public static Set<String> findHostsWithChanges(RunState state) {
        return findHosts(
                state,
                actions -> actions.irreversible().isPresent()
                        || !UndoPostponement.STARTS_AND_WAITS
                                .selectImmediate(actions.undos())
                                .isEmpty());
    }

    /** Returns the hosts that have something to undo, by the index of the step, in the order of the rollback. */
    public static SequencedMap<Integer, Set<String>> findHostsByStep(RunState state) {
        var steps = new LinkedHashMap<Integer, Set<String>>();
        for (var work : RollbackOrder.listWork(state)) {
            if (work.actions().hasAnythingToUndo()) {
                steps.computeIfAbsent(work.number(), _ -> new TreeSet<>()).add(work.host());
            }
        }
        return steps;
    }

    private static Set<String> findHosts(RunState state, Predicate<StepRollbackActions> isPending) {
        var hosts = new TreeSet<String>();
        for (var work : RollbackOrder.listWork(state)) {
            if (isPending.test(work.actions())) {
                hosts.add(work.host());
            }
        }
        // In a retry, every host records the start of each step, so no host can be ahead of the others.
        if (state.attempt() == 1) {
            state.plan().ifPresent(plan -> hosts.addAll(findHostsThatMayBeAhead(plan, state)));
        }
        return hosts;
    }

    /** A host that a takeover could not reach may have started steps that no other host has recorded. */
    private static Set<String> findHostsThatMayBeAhead(RunPlan plan, RunState state) {
        var hosts = new TreeSet<String>();
        int lastStarted = state.steps().keySet().stream().max(Integer::compare).orElse(-1);
        boolean isReachableHostBehind = false;
        for (var step : plan.steps().subList(lastStarted + 1, plan.steps().size())) {
            if (isAnnouncedToAllHosts(step)
                    || (isReachableHostBehind && step.barrier().isEmpty())) {
                break;
            }
            for (var host : step.actions().keySet()) {
                var actions = step.actionsOn(host).stream();
                if (!plan.isWithheldFor(host)) {
                    isReachableHostBehind |= step.triggersOn(host).isEmpty()
                            && !step.toleratesFailure()
                            && actions.anyMatch(ReconstructedJournal::isAlwaysRecorded);
                } else if (actions.anyMatch(Action::hasEffectToUndo)) {
                    hosts.add(host);
                }
            }
        }
        return hosts;
    }

    private static boolean isAnnouncedToAllHosts(RunPlan.Step step) {
        return step.commits()
                || step.isCheckpoint()
                || RunProgressJournalEntries.shouldRecordStepStartOnAllHosts(step.roles());
    }
}
