package dev.runbook.etcd.operations.upgrade;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;

/** Checks that the WAL has no v2 requests after the latest Raft snapshot, because etcd 3.6 cannot replay them. */
@StoredName("probe.wal-v2-request")
record WalV2RequestProbe(String log) implements RaftLogProbe {
    @Override
    public String describe() {
        return "the member's WAL contains no v2 requests to replay";
    }

    @Override
    public String describeProgress() {
        return "checking for etcd v2 API data";
    }

    @Override
    public ShellCall evaluation() {
        return UpgradeScript.SCRIPT.call("rb_has_no_v2_requests", normalizePath(log));
    }
}
