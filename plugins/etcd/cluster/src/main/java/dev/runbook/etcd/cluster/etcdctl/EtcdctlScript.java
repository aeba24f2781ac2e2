package dev.runbook.etcd.cluster.etcdctl;

import dev.runbook.api.action.ShellScript;
import dev.runbook.etcd.cluster.shell.EtcdToolScript;

/** The shell functions of the actions in this package. */
final class EtcdctlScript {
    static final ShellScript SCRIPT =
            ShellScript.of(EtcdctlScript.class, "etcdctl.sh").requiring(EtcdToolScript.SCRIPT);

    private EtcdctlScript() {}
}
