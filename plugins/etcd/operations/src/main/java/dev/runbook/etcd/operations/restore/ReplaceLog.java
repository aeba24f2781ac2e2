package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.core.wal.ReplayLogWriter;

/**
 * Replaces the write-ahead log of a restored temporary member that has not started yet.
 *
 * @param path the new log, in the temporary directory
 */
@StoredName("temporary.replace-log")
public record ReplaceLog(RemoteTemporaryDirectory scratch, String name, String path) implements TemporaryClusterAction {
    @Override
    public String describe() {
        return "use " + path + " as the write-ahead log of temporary member " + name;
    }

    @Override
    public String describeProgress() {
        return "installing the write-ahead log";
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call("rb_replace_temporary_log", directory(), name, normalizePath(path), ReplayLogWriter.SEGMENT);
    }
}
