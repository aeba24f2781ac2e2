package dev.runbook.system;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;

/** Makes a command reversible by saving a file that the command is about to create, change or remove. */
sealed interface CommandFileAction extends PluginAction {
    String path();

    @Override
    default Duration deadline() {
        return PathAction.SLOW_DEADLINE;
    }

    @Override
    default List<Effect> effects() {
        return List.of(new Effect.ChangesPath(path()));
    }

    /** Copies a file to the run's directory , or records that the file is missing. */
    @StoredName("command.save-file")
    record SaveFile(String path) implements CommandFileAction {
        @Override
        public String describe() {
            return "save " + path + " for a rollback";
        }

        @Override
        public boolean requiresFreeDiskSpace() {
            return true;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RestoreFile(path));
        }

        @Override
        public Execution execution(ActionId id) {
            return SystemChange.SCRIPT.call("system_save_command_file", path, "system-command-file-" + id.record());
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            host.record()
                    .putIfAbsent(
                            path, host.readFile(path).map(text -> "+" + text).orElse(""));
            return new ActionResult.SuccessResult(Duration.ZERO);
        }
    }

    /** Records what the command has left, so that {@link RestoreFile} can recognize a later edit. */
    @StoredName("command.record-file")
    record RecordFile(String path) implements CommandFileAction {
        @Override
        public String describe() {
            return "record the new version of " + path;
        }

        /** Returns no undo, because the action writes only to the run's directory. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }

        @Override
        public Execution execution(ActionId id) {
            return SystemChange.SCRIPT.call("system_record_command_files");
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            return new ActionResult.SuccessResult(Duration.ZERO);
        }
    }

    /** Returns a file to the state that {@link SaveFile} recorded, and retains a later edit. */
    @StoredName("command.restore-file")
    record RestoreFile(String path) implements CommandFileAction, RevertRecordedChange.RecordedUndo {
        @Override
        public String describe() {
            return "restore " + path;
        }

        @Override
        public Execution execution(ActionId id) {
            return SystemChange.SCRIPT.call("system_restore_command_file", "system-command-file-" + id.record());
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            var saved = host.record().remove(path);
            if ("".equals(saved)) {
                host.readFile(path).ifPresent(_ -> host.removeFile(path));
            } else if (saved != null) {
                host.writeFile(path, saved.substring(1));
            }
            return new ActionResult.SuccessResult(Duration.ZERO);
        }
    }
}
