package dev.runbook.api.step;

import dev.runbook.api.action.PathAction;
import java.util.List;

/**
 * A step type that only writes, edits, links and removes files. The engine supplies the facts, the diffs, the undo and the
 * simulation, and omits the changes that are not needed.
 *
 * @param <P> the parameter record, as described in {@link StepType}
 */
public abstract class FileStepType<P extends Record> extends AbstractStepType<P> {
    protected FileStepType(String name, Class<P> parameters, String summary) {
        super(name, parameters, summary);
    }

    /**
     * Returns the changes in order, whatever the state of the host is.
     *
     * @throws IllegalArgumentException if a parameter is invalid, which fails the plan
     */
    protected abstract List<PathAction> listChanges(P parameters);

    @Override
    public final List<FactRequest> listFactRequests(P parameters) {
        try {
            return FilePlanner.listFactRequests(listChanges(parameters));
        } catch (IllegalArgumentException e) {
            // Planning reports the error.
            return List.of();
        }
    }

    @Override
    public StepPlan plan(P parameters, StepContext context) {
        try {
            return FilePlanner.plan(listChanges(parameters), context);
        } catch (IllegalArgumentException e) {
            return context.createPlanningFailure(
                    "invalid-value", name() + ": " + e.getMessage(), "correct the parameters of the step");
        }
    }
}
