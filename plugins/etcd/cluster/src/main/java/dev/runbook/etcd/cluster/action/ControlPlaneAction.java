package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.cluster.action.execution.ControlPlaneExecutions;
import java.util.stream.Stream;

/** An action on etcd or on a Kubernetes control plane component. */
public sealed interface ControlPlaneAction extends PluginAction
        permits BackupAction,
                ContainerAction,
                EtcdDataAction,
                MembershipAction,
                MaintenanceAction,
                TemporaryClusterAction,
                AdvanceRaftIndexAction,
                EncryptionAction,
                ReplaceKubeadmConfigAction,
                StreamSnapshot,
                VerifyLogUnchangedAction,
                VerifyReplayAction {
    @Override
    default Execution execution(ActionId id) {
        return ControlPlaneExecutions.forAction(this, id);
    }

    @Override
    default Stream<String> streamSecretNames() {
        return Stream.empty();
    }

    @Override
    default ActionResult simulate(SimulatedHost host) {
        return host.model(ControlPlaneSimulation.class).apply(this);
    }

    @Override
    default String describeProgress() {
        return ProgressDescriptions.describe(this);
    }
}
