package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.shell.result.QueryResultParser;
import dev.runbook.etcd.cluster.simulation.ControlPlaneServices;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the running containers of the kubelet's container runtime. The result is
 * {@link HostQueryResult.ContainerList}, or {@link HostQueryResult.NotFoundResult} if the host has no runtime.
 */
public record RunningContainersQuery() implements PluginQuery {
    private static final Pattern IMAGE = Pattern.compile("(?m)^\\s*image: (\\S+)");

    @Override
    public ShellCall call() {
        return ContainerScript.SCRIPT.call("rb_list_running_containers");
    }

    @Override
    public HostQueryResult parse(String output) {
        return new HostQueryResult.ContainerList(ContainerListParser.parse(QueryResultParser.splitFields(output)));
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        var controlPlane = SimulatedControlPlane.of(host);
        if (controlPlane
                .node()
                .serviceManager()
                .properties(ControlPlaneServices.KUBELET)
                .isEmpty()) {
            return new HostQueryResult.NotFoundResult();
        }
        return new HostQueryResult.ContainerList(controlPlane.runningContainerNames().stream()
                .map(pod -> new HostQueryResult.ContainerInfo(
                        pod + "-id", pod, pod + "-" + host.name(), findImage(controlPlane, pod)))
                .toList());
    }

    private static String findImage(SimulatedControlPlane host, String pod) {
        return host.fileSystem()
                .findContent(host.services().manifestPath(pod))
                .map(IMAGE::matcher)
                .filter(Matcher::find)
                .map(matcher -> matcher.group(1))
                .orElse("");
    }
}
