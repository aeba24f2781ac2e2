package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.ShellScript;
import dev.runbook.etcd.cluster.shell.EtcdToolScript;

/** The shell functions that change the member list. */
final class MembershipScript {
    static final ShellScript SCRIPT =
            ShellScript.of(MembershipScript.class, "membership.sh").requiring(EtcdToolScript.SCRIPT);

    private MembershipScript() {}
}
