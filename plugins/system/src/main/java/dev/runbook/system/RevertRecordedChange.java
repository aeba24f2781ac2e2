package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RevertAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs an undo action on the record of a finished run, and writes a record that the same undo action understands. For the
 * undo function {@code NAME}, {@code finished.sh} has the functions {@code NAME_earlier} and {@code NAME_check}.
 *
 * @param record the {@link ActionId#record} of the action in the finished run
 */
@StoredName("system.revert-change")
record RevertRecordedChange(Action undo, String run, String record) implements RevertAction {
    /** An undo action of this plugin that can also revert a finished run. */
    interface RecordedUndo extends PluginAction {
        @Override
        default Optional<RevertAction> toRevert(String run, String record) {
            return Optional.of(new RevertRecordedChange(this, run, record));
        }
    }

    @Override
    public String describe() {
        return undo.describe();
    }

    @Override
    public List<Effect> effects() {
        return undo.effects();
    }

    @Override
    public Duration deadline() {
        return undo.deadline();
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(undo);
    }

    @Override
    public PredictedHostState applyToPredictedState(PredictedHostState before) {
        return undo.applyToPredictedState(before);
    }

    @Override
    public RevertRecordedChange retainingData() {
        return new RevertRecordedChange(undo.retainingData(), run, record);
    }

    @Override
    public Execution execution(ActionId id) {
        return call("_earlier", id, run, record);
    }

    @Override
    public ShellCall check() {
        return call("_check", new ActionId(run, 0, record), run);
    }

    private ShellCall call(String suffix, ActionId id, String... first) {
        if (!(undo instanceof RecordedUndo recorded && recorded.execution(id) instanceof ShellCall call)) {
            throw new IllegalArgumentException("cannot revert with the action " + undo.kind());
        }
        return SystemChange.SCRIPT.call(
                call.function() + suffix,
                Stream.concat(Stream.of(first), call.arguments().stream()).toList());
    }
}
