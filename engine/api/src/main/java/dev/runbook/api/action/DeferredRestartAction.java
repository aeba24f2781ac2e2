package dev.runbook.api.action;

import dev.runbook.api.model.StoredName;
import java.util.List;

/**
 * One action of a restart that a rollback performs after it has restored a service's files. The action belongs to the
 * step that changed the files. It runs only if the later step that restarts the service has changed the host.
 *
 * @param restartStep the index of the step that restarts the service in normal execution
 * @param undo the action that the rollback performs
 */
@StoredName("restart.deferred")
public record DeferredRestartAction(int restartStep, Action undo) implements Action {
    @Override
    public List<Effect> effects() {
        return List.of(new Effect.RepeatsRestart(restartStep));
    }

    @Override
    public String describe() {
        return undo.describe();
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(undo);
    }

    @Override
    public boolean changesHostState() {
        return undo.changesHostState();
    }

    @Override
    public ActionExecutionPhase direction() {
        return ActionExecutionPhase.BACKWARD;
    }

    @Override
    public List<String> command() {
        return undo.command();
    }
}
