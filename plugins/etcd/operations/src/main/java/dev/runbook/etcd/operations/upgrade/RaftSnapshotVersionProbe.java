package dev.runbook.etcd.operations.upgrade;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;

/**
 * Checks that the Raft snapshot and WAL entries that a member reads at startup were written by etcd 3.6, as an
 * upgrade to etcd 3.7 requires.
 */
@StoredName("probe.raft-snapshot-version")
record RaftSnapshotVersionProbe(String snapshots, String log) implements RaftLogProbe {
    @Override
    public String describe() {
        return "the member is ready for etcd 3.7";
    }

    @Override
    public String describeProgress() {
        return "checking the member's Raft snapshot";
    }

    @Override
    public ShellCall evaluation() {
        return UpgradeScript.SCRIPT.call("rb_is_raft_snapshot_saved", normalizePath(snapshots), normalizePath(log));
    }
}
