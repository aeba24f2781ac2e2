package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;

/**
 * Reads the last log lines of the newest container with the given name in the namespace kube-system. The lines are
 * in the format of the container runtime. The result is {@link HostQueryResult.TextResult} or
 * {@link HostQueryResult.NotFoundResult}.
 */
public record ContainerLogQuery(String container) implements PluginQuery {

    @Override
    public ShellCall call() {
        return ContainerScript.SCRIPT.call("rb_read_container_log", container);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.NotFoundResult();
    }
}
