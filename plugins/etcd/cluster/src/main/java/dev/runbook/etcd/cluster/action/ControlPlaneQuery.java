package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.action.execution.ControlPlaneExecutions;
import dev.runbook.etcd.cluster.model.StartupRequirement;

/** A query about the containers or the configuration of a Kubernetes control plane. */
public sealed interface ControlPlaneQuery extends PluginQuery {
    @Override
    default ShellCall call() {
        return ControlPlaneExecutions.forQuery(this);
    }

    @Override
    default HostQueryResult parse(String output) {
        return ControlPlaneExecutions.parse(this, output);
    }

    @Override
    default HostQueryResult simulate(SimulatedHost host) {
        return host.model(ControlPlaneSimulation.class).answer(this);
    }

    /**
     * Reads the last log lines of the newest container with the given name in the namespace kube-system. The lines are
     * in the format of the container runtime. The result is {@link HostQueryResult.TextResult} or
     * {@link HostQueryResult.NotFoundResult}.
     */
    record ContainerLogQuery(String container) implements ControlPlaneQuery {}

    /**
     * Lists the WAL files that etcd processes hold open, as a {@link HostQueryResult.NameList}. The path of a deleted
     * file ends in {@code " (deleted)"}. The list is empty if the user may not inspect the processes.
     */
    record OpenWalFilesQuery() implements ControlPlaneQuery {}

    /** Checks a component's startup requirement. The result is {@link HostQueryResult.RequirementCheckResult}. */
    record StartupRequirementQuery(StartupRequirement requirement) implements ControlPlaneQuery {}

    /**
     * Lists the running containers of the kubelet's container runtime. The result is
     * {@link HostQueryResult.ContainerList}, or {@link HostQueryResult.NotFoundResult} if the host has no runtime.
     */
    record RunningContainersQuery() implements ControlPlaneQuery {}

    /**
     * Reads the ClusterConfiguration from the ConfigMap {@code kube-system/kubeadm-config} as a
     * {@link HostQueryResult.TextResult}. The result is {@link HostQueryResult.NotFoundResult} if {@code admin.conf} or
     * the ConfigMap is missing, and {@link HostQueryResult.QueryFailure} if kubectl is missing or fails.
     *
     * @param server the URL of the API server on the same host
     */
    record KubeadmConfigQuery(String server) implements ControlPlaneQuery {}
}
