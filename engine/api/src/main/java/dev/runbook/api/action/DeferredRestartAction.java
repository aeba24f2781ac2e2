package dev.runbook.api.action;

import dev.runbook.api.model.StoredName;
import java.util.List;
import java.util.Optional;

/**
 * One action of a restart that a rollback performs after it has restored a service's files. The action belongs to the
 * step that changed the files. It runs only if the later step that restarts the service has changed the host.
 *
 * @param restartStep the index of the step that restarts the service in normal execution
 * @param undo the action that the rollback performs
 * @param position the index of the step that changed the files, if that step is in an earlier stage. The action then belongs to the restart step instead.
 */
@StoredName("restart.deferred")
public record DeferredRestartAction(int restartStep, Action undo, Optional<Integer> position) implements Action {
    public DeferredRestartAction(int restartStep, Action undo) {
        this(restartStep, undo, Optional.empty());
    }

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.RepeatsRestart(restartStep, position));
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
