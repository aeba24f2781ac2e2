package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.action.Action;
import dev.runbook.engine.runtime.simulator.SimulatedFault;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.etcd.cluster.model.MemberDataRestore;

/** The faults of etcd and the kubelet that can be injected after a simulated action. */
public enum ControlPlaneFault implements SimulatedFault.PluginFault {
    /** The action reports success, but the restored data is wrong. */
    SILENT_CORRUPTION,
    /** The action succeeds, and then an external actor restarts the kubelet, even if the kubelet was stopped. */
    KUBELET_RESTARTED,
    /** The action succeeds, and then another member becomes the leader. */
    LEADER_CHANGES,
    /** The action succeeds, and then the host's member ignores peers and clients until it is stopped. */
    MEMBER_HANGS;

    @Override
    public String describe() {
        return switch (this) {
            case SILENT_CORRUPTION -> "restored data corrupted";
            case KUBELET_RESTARTED -> "kubelet restarted";
            case LEADER_CHANGES -> "leader changes";
            case MEMBER_HANGS -> "member hangs";
        };
    }

    @Override
    public void occurAfter(Action action, SimulatedNode node) {
        var host = SimulatedControlPlane.of(node);
        switch (this) {
            case KUBELET_RESTARTED -> host.restartKubelet();
            case LEADER_CHANGES -> host.cluster().changeLeader();
            case MEMBER_HANGS -> {
                host.services.kubelet.syncPods();
                host.cluster().makeMemberUnresponsive(node.name());
            }
            case SILENT_CORRUPTION -> {
                if (action instanceof MemberDataRestore restore) {
                    SimulatedMemberData.tamperWithData(node.fileSystem(), restore.dataDir() + "/member");
                }
            }
        }
    }
}
