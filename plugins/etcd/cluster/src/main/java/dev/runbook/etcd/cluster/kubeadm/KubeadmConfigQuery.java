package dev.runbook.etcd.cluster.kubeadm;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;

/**
 * Reads the ClusterConfiguration from the ConfigMap {@code kube-system/kubeadm-config} as a
 * {@link HostQueryResult.TextResult}. The result is {@link HostQueryResult.NotFoundResult} if {@code admin.conf} or
 * the ConfigMap is missing, and {@link HostQueryResult.QueryFailure} if kubectl is missing or fails.
 *
 * @param server the URL of the API server on the same host
 */
public record KubeadmConfigQuery(String server) implements PluginQuery {
    /** The error of a simulated kubectl whose API server is not running. */
    static final String API_DOWN = "the connection to the API server was refused";

    @Override
    public ShellCall call() {
        return KubeadmScript.SCRIPT.call("rb_print_kubeadm_config", server);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        var controlPlane = SimulatedControlPlane.of(host);
        var text = controlPlane.cluster().kubeadmConfig().text();
        if (text.isEmpty()) {
            return new HostQueryResult.NotFoundResult();
        }
        return controlPlane.runningContainerNames().contains("kube-apiserver")
                ? new HostQueryResult.TextResult(text.get())
                : new HostQueryResult.QueryFailure(API_DOWN);
    }
}
