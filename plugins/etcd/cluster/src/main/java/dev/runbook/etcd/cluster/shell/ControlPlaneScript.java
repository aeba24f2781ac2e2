package dev.runbook.etcd.cluster.shell;

import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import java.util.List;

/** The shell functions for etcd and the Kubernetes control plane. They call each other, so they form one script. */
public final class ControlPlaneScript {
    public static final ShellScript SCRIPT = ShellScript.of(
            ControlPlaneScript.class,
            "etcd.sh",
            "membership.sh",
            "maintenance.sh",
            "kubeadm.sh",
            "temporary-cluster.sh",
            "containers.sh",
            "prerequisites.sh",
            "control-plane-probes.sh",
            "container-queries.sh");

    private ControlPlaneScript() {}

    /** Returns the call that consists of a function name and its arguments. */
    public static ShellCall toCall(List<String> words) {
        return SCRIPT.call(words.getFirst(), words.subList(1, words.size()));
    }
}
