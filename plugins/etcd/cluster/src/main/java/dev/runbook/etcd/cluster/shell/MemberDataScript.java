package dev.runbook.etcd.cluster.shell;

import dev.runbook.api.action.ShellScript;

/** The shell functions that move a member's data, and that check whether a process uses the data. */
public final class MemberDataScript {
    public static final ShellScript SCRIPT = ShellScript.of(MemberDataScript.class, "member-data.sh");

    private MemberDataScript() {}
}
