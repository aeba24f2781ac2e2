package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.RevertAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Takes back a change of a path that a finished run has recorded. The action writes the same kind of record as any other
 * change of a path, so it has the same undo.
 *
 * @param path the path that the recorded action names, for display
 * @param record the {@link ActionId#record} of the recorded action
 * @param retainsData whether the version that the action removes or overwrites must outlast the files of the revert
 */
@StoredName("path.revert")
public record RevertPathAction(String path, String run, String record, Optional<Boolean> retainsData)
        implements RevertAction {
    static final ShellScript SCRIPT = ShellScript.of(RevertPathAction.class, "reverts.sh");

    @Override
    public String describe() {
        return "revert " + path;
    }

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.ChangesPath(path));
    }

    @Override
    public Duration deadline() {
        return PathAction.SLOW_DEADLINE;
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(new FileAction.RestorePath(path));
    }

    @Override
    public RevertPathAction retainingData() {
        return new RevertPathAction(path, run, record, Optional.of(true));
    }

    @Override
    public Execution execution(ActionId id) {
        return SCRIPT.call("revert_path", id.record(), run, record, retainsData.orElse(false) ? "retain" : "");
    }

    /** Returns a query that prints a line if a file has been changed by anything but the given records of a run. */
    public static ShellCall checkContent(String run, String path, List<String> records) {
        return SCRIPT.call("revert_check_content", run, path, String.join(" ", records));
    }

    @Override
    public ShellCall check() {
        return SCRIPT.call("revert_check_path", run, record);
    }
}
