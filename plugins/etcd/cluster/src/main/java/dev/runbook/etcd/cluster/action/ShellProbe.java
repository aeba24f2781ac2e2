package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.ShellCall;

/** A probe that is evaluated by a short shell script on the host. */
public interface ShellProbe extends ControlPlaneProbe {
    @Override
    ShellCall evaluation();

    @Override
    default boolean runsOnController() {
        return false;
    }
}
