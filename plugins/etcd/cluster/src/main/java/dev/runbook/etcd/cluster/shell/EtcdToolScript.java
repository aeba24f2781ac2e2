package dev.runbook.etcd.cluster.shell;

import dev.runbook.api.action.ShellScript;

/** The shell functions with which the scripts of other packages run and retry etcd's tools. */
public final class EtcdToolScript {
    public static final ShellScript SCRIPT =
            ShellScript.of(EtcdToolScript.class, "etcd-tools.sh").requiring(ContainerRuntimeScript.SCRIPT);

    private EtcdToolScript() {}
}
