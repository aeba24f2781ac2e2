package dev.runbook.etcd.backup.actions;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.ControlPlaneLatencies;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedAction;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Read-only actions that stream backup data from a host through the runbook controller to a backup store. */
public sealed interface BackupAction extends ControlPlaneAction, TimedAction permits BackUpSnapshot, BackUpFiles {
    BackupTarget target();

    BackupAction withTarget(BackupTarget other);

    /** Streams the data from a host to the writer. */
    BackupWriter.Result write(BackupWriter writer, RemoteShellNode node, String run, SnapshotProgressListener progress)
            throws IOException, NodeUnreachableException, MemberUnreachableException;

    @Override
    default String describeProgress() {
        return "writing the backup " + target();
    }

    @Override
    default List<Effect> effects() {
        return List.of(new Effect.UsesControllerCredentials());
    }

    @Override
    default boolean changesHostState() {
        return false;
    }

    @Override
    default Execution.ControllerTask execution(ActionId id) {
        return context -> writeBackup(context, id.run());
    }

    private ActionResult writeBackup(Execution.Context context, String run) {
        var watch = Stopwatch.createStarted();
        var node = TunnelledMemberConnector.of(context.host()).node();
        try {
            var writer = node.findService(BackupWriter.class)
                    .orElseThrow(() -> new IOException("writing backups to a store is not supported by this command"));
            var written = write(writer, node, run, context::reportTransfer);
            // A failure would keep the later steps from saving the host files, so the journal gets the loss as output.
            var loss = written.loss().map(report -> new CommandResult(0, BackupJsonCodec.write(report), "", false));
            return new ActionResult.SuccessResult(watch.elapsed(), Optional.of(written.summary()), loss);
        } catch (IOException | NodeUnreachableException | MemberUnreachableException e) {
            return ActionResultParser.createFailedResult(
                    "failed to write backup " + target() + ": " + e.getMessage(), watch);
        }
    }

    /** Simulates a backup without writing to a real store, because a backup of simulated data would be unusable. */
    @Override
    default ActionResult simulateOn(SimulatedControlPlane host) {
        host.node().recordAssumption(target() + " was not written because the hosts are simulated");
        return createSuccessResult();
    }

    @Override
    default Duration simulatedDuration() {
        return ControlPlaneLatencies.SAVE;
    }
}
