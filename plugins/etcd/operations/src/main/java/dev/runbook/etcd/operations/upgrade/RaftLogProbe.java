package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.etcd.cluster.action.ShellProbe;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;

/** A check of a member's Raft snapshot or WAL, which a simulated member does not have. */
interface RaftLogProbe extends ShellProbe {
    @Override
    default ProbeResult simulateOn(SimulatedControlPlane host) {
        host.node().recordAssumption("a simulated member has no raft log; assuming that " + describe());
        return new ProbeResult.ProbeSuccess();
    }
}
