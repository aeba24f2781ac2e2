package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.ShellScript;
import dev.runbook.etcd.cluster.shell.ContainerRuntimeScript;

/** The shell functions for the container runtime. They call each other, so they form one script. */
public final class ContainerScript {
    public static final ShellScript SCRIPT = ShellScript.of(
                    ContainerScript.class,
                    "containers.sh",
                    "prerequisites.sh",
                    "container-probes.sh",
                    "container-queries.sh")
            .requiring(ContainerRuntimeScript.SCRIPT);

    private ContainerScript() {}
}
