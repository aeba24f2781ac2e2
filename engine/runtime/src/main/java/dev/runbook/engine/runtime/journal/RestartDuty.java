package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A deferred restart that follows the undo of a step of an earlier stage. That step can no longer be edited, so the restart step stores the actions.
 *
 * @param step the index of the restart step
 * @param position the index of the step whose undo the restart follows
 * @param indexes the actions among those of the restart step on the host, which a rollback performs from last to first
 */
public record RestartDuty(int step, String host, int position, List<Integer> indexes) {
    public RestartDuty {
        indexes = List.copyOf(indexes);
    }

    /** Returns the position of the duty to which an action belongs, or empty for any other action. */
    public static Optional<Integer> findPosition(Action action) {
        for (var effect : action.effects()) {
            if (effect instanceof Effect.RepeatsRestart restart) {
                return restart.position();
            }
        }
        return Optional.empty();
    }

    /** Returns the duties that a step stores. */
    public static List<RestartDuty> listIn(int number, StepState step) {
        var duties = new ArrayList<RestartDuty>();
        step.actions().forEach((host, actions) -> {
            var byPosition = new TreeMap<Integer, List<Integer>>();
            for (int index = 0; index < actions.size(); index++) {
                var position = findPosition(actions.get(index));
                if (position.isPresent()) {
                    byPosition
                            .computeIfAbsent(position.get(), _ -> new ArrayList<>())
                            .add(index);
                }
            }
            byPosition.forEach((position, indexes) -> duties.add(new RestartDuty(number, host, position, indexes)));
        });
        return duties;
    }

    /** Returns the restart step with the given status for all actions of this duty. */
    public StepState withStatus(StepState restart, ActionStatus status) {
        var changed = restart;
        for (int index : indexes) {
            changed = changed.withStatus(host, index, status);
        }
        return changed;
    }
}
