package dev.runbook.etcd.cluster.model;

import dev.runbook.api.step.StepExecutionRole;

/** The roles that only control plane steps have. */
public final class ControlPlaneRoles {

    /** The step starts or restarts the kubelet, which then starts the static pods. */
    public static final StepExecutionRole STARTS_KUBELET = new StepExecutionRole("STARTS_KUBELET");

    /** The step saves a snapshot of the cluster's current data. */
    public static final StepExecutionRole SAVES_SNAPSHOT = new StepExecutionRole("SAVES_SNAPSHOT");

    /** The step creates new data directories from a snapshot. */
    public static final StepExecutionRole RESTORES_DATA = new StepExecutionRole("RESTORES_DATA");

    /** The step replaces the static pod manifests with the manifests of an earlier Kubernetes or etcd version. */
    public static final StepExecutionRole SWITCHES_MANIFESTS = new StepExecutionRole("SWITCHES_MANIFESTS");

    /** The step changes the version of etcd that the members run. */
    public static final StepExecutionRole CHANGES_ETCD_VERSION = new StepExecutionRole("CHANGES_ETCD_VERSION");

    private ControlPlaneRoles() {}
}
