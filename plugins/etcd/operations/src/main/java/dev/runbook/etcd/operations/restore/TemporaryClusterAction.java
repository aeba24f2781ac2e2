package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.shell.EtcdToolScript;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;

/**
 * An action on a temporary single-host cluster, which verifies a snapshot or replays a write-ahead log. The cluster
 * keeps all its files in a temporary directory whose name contains the run ID. Its members have no network, and listen
 * only on Unix sockets in that directory, which no other user can enter. Removing the directory also stops the cluster.
 * The temporary directory is the only data that a run deletes.
 */
public sealed interface TemporaryClusterAction extends ControlPlaneAction
        permits CreateTemporaryDirectory,
                CopyMemberData,
                CopyDatabase,
                ReplaceLog,
                DisableAuthentication,
                StartTemporaryMember,
                AwaitTemporaryMembers,
                SaveTemporaryMemberData,
                AttemptForTrial,
                CheckTrialHost,
                ExamineTemporaryMember,
                RecordSnapshotOnHost,
                StartTrialApiServer,
                VerifyTrialApiServer,
                RemoveTemporaryDirectory {
    ShellScript SCRIPT =
            ShellScript.of(TemporaryClusterAction.class, "temporary-cluster.sh").requiring(EtcdToolScript.SCRIPT);

    RemoteTemporaryDirectory scratch();

    default String directory() {
        return scratch().path();
    }

    /** Returns no undo, because the undo of {@link CreateTemporaryDirectory} stops and deletes everything. */
    @Override
    default RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.NONE;
    }

    @Override
    default boolean requiresFreeDiskSpace() {
        return changesHostState();
    }

    /**
     * Simulates the action once it is known that the temporary directory belongs to the current run. By default, the
     * action succeeds, because a simulated member has no log and no authentication, and its API server reads no objects.
     */
    default ActionResult simulateInDirectory(SimulatedControlPlane host) {
        return createSuccessResult();
    }

    @Override
    default ActionResult simulateOn(SimulatedControlPlane host) {
        var node = host.node();
        if (!scratch().run().equals(node.currentRunId())) {
            return createPreconditionFailedResult(
                    directory() + " is not a temporary directory of run " + node.currentRunId());
        }
        if (node.fileSystem().exists(directory())
                && !host.cluster().temporaryClusters().hasDirectory(node.name(), directory())) {
            return createPreconditionFailedResult(directory() + " was not created by run " + node.currentRunId());
        }
        return simulateInDirectory(host);
    }
}
