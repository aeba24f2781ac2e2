package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.RevertAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;
import java.util.List;
import java.util.Optional;

/**
 * Sets or removes the mark that prevents a second revert of a run. The mark is among the files of the reverted run, so
 * it exists as long as that run can be reverted.
 *
 * @param run the ID of the reverted run, or its directory on the controller for a host that keeps no files of runs
 * @param revert the ID of the run that reverts {@code run}
 */
@StoredName("run.mark-reverted")
public record MarkRevertedAction(String run, String revert, boolean isReverted) implements RevertAction {
    /** Returns the ID of the reverted run. */
    public String runId() {
        return run.substring(run.lastIndexOf('/') + 1);
    }

    @Override
    public String describe() {
        return "mark run " + runId() + (isReverted ? " as reverted" : " as applied");
    }

    @Override
    public List<Effect> effects() {
        return List.of();
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(new MarkRevertedAction(run, revert, !isReverted));
    }

    @Override
    public Optional<RevertAction> toRevert(String earlier, String record) {
        return Optional.of(this);
    }

    @Override
    public Execution execution(ActionId id) {
        return RevertPathAction.SCRIPT.call("revert_mark", run, isReverted ? revert : "");
    }

    @Override
    public ShellCall check() {
        return RevertPathAction.SCRIPT.call("revert_check_mark", run, isReverted ? revert : "");
    }
}
