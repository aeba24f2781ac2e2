package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepSafeguards;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses where a stage ends. No stage may end during an outage or after the commit, but a value that a task needs
 * there may come from a step before it.
 */
public final class StageSplit {
    private StageSplit() {}

    /** Updates the conditions of the hosts with those that a step sets and clears. */
    public static void applyEffects(Set<HostStateFlag> flags, Step step, Map<String, Object> inputs) {
        var effects = step.call().resolvePreconditionsAndEffects(inputs);
        flags.addAll(effects.sets());
        flags.removeAll(effects.clears());
        if (step.call().type().hasRole(StepExecutionRole.CHECKPOINT)) {
            flags.removeIf(HostStateFlag::isClearedByCheckpoint);
        }
    }

    /** Returns whether the conditions forbid the end of a stage. */
    public static boolean bindsStage(Set<HostStateFlag> flags) {
        return flags.stream().anyMatch(HostStateFlag::mustChangeOnAllHostsTogether);
    }

    /** Returns how many of the pending steps to run in order to get a value. That is all of them if a stage may end there. */
    static int countStepsToRun(List<Step> pending, Map<String, Object> inputs) {
        var flags = new HashSet<HostStateFlag>();
        int lastSafe = 0;
        for (int index = 0; index < pending.size(); index++) {
            applyEffects(flags, pending.get(index), inputs);
            lastSafe = bindsStage(flags) ? lastSafe : index + 1;
        }
        if (lastSafe == 0 || lastSafe == pending.size()) {
            return pending.size();
        }
        // The steps of a plugin rely on each other's plans, so its checks stay in the stage of its changes if possible.
        for (int index = 1; index < lastSafe; index++) {
            if (StepSafeguards.mustSucceed(pending.get(index)) && !StepSafeguards.mustSucceed(pending.get(index - 1))) {
                return index;
            }
        }
        return lastSafe;
    }
}
