package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.ShellScript;
import dev.runbook.etcd.cluster.shell.EtcdToolScript;
import dev.runbook.etcd.cluster.shell.MemberDataScript;

/** The shell functions that create and remove a member's restored data. */
final class RestoreScript {
    static final ShellScript SCRIPT = ShellScript.of(RestoreScript.class, "restore.sh")
            .requiring(EtcdToolScript.SCRIPT)
            .requiring(MemberDataScript.SCRIPT);

    private RestoreScript() {}
}
