package dev.runbook.etcd.cluster.shell;

import dev.runbook.api.action.ShellScript;

/** The shell functions that find the kubelet's container runtime, and remove the containers of tools. */
public final class ContainerRuntimeScript {
    public static final ShellScript SCRIPT = ShellScript.of(ContainerRuntimeScript.class, "runtime.sh");

    private ContainerRuntimeScript() {}
}
