package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks whether a host can be part of a control plane, without contacting a container runtime. Only the result
 * {@link HostQueryResult.NotFoundResult} rules that out.
 *
 * @param manifests the static pod directory that applies if the kubelet's configuration names none
 * @param units the systemd units that start a part of a control plane
 */
record ControlPlaneDetectionQuery(String kubeletConfig, String manifests, List<String> units) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(ControlPlaneDetectionQuery.class, "detection.sh");

    @Override
    public ShellCall call() {
        return SCRIPT.call(
                "rb_detect_control_plane",
                Stream.concat(Stream.of(kubeletConfig, manifests), units.stream())
                        .toList());
    }

    /** Rules nothing out, because the complete facts of a simulated host cost no time. */
    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.TextResult("");
    }
}
