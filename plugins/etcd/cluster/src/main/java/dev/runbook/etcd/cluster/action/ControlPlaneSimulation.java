package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;

/** The model of etcd and the Kubernetes control plane on one simulated host. */
public interface ControlPlaneSimulation {
    ActionResult apply(ControlPlaneAction action);

    ProbeResult check(ControlPlaneProbe probe);

    HostQueryResult answer(ControlPlaneQuery query);
}
