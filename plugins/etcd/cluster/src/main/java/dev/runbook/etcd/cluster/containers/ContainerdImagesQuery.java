package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;

/** Lists the images of containerd with ctr. The result is a {@link HostQueryResult.NameList} if ctr can do that. */
public record ContainerdImagesQuery() implements PluginQuery {
    @Override
    public ShellCall call() {
        return ContainerScript.SCRIPT.call("rb_print_containerd_images");
    }

    @Override
    public HostQueryResult parse(String output) {
        return new HostQueryResult.NameList(output.lines().toList());
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.NotFoundResult();
    }
}
