package dev.runbook.etcd.cluster.containers;

import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import java.time.Duration;
import java.util.List;

/** Actions that manage the kubelet's containers through the CRI. */
public sealed interface ContainerAction extends ControlPlaneAction
        permits KillLeaderlessMember, StopContainers, TerminateContainers {
    /**
     * The time allowed for restarting the kubelet, which is added to the time allowed for stopping containers. By
     * default, systemd waits at most 90 s for a unit to stop.
     */
    Duration KUBELET_RESTART_TIME = Duration.ofMinutes(2);

    @Override
    default boolean requiresRoot() {
        return true;
    }

    static String describeContainers(List<String> containers) {
        var names = containers.stream().sorted().toList();
        return (names.size() == 1 ? "container " : "containers ") + String.join(", ", names);
    }
}
