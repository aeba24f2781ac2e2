package dev.runbook.etcd.operations.upgrade;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;

/** Checks that the latest Raft snapshot has no v2 keys, users or roles, which prevent etcd 3.6 from starting. */
@StoredName("probe.v2-store-empty")
record V2StoreEmptyProbe(String snapshots) implements RaftLogProbe {
    @Override
    public String describe() {
        return "the member's Raft snapshot contains no v2 data";
    }

    @Override
    public String describeProgress() {
        return "checking for etcd v2 API data";
    }

    @Override
    public ShellCall evaluation() {
        return UpgradeScript.SCRIPT.call("rb_has_no_v2_keys", normalizePath(snapshots));
    }
}
