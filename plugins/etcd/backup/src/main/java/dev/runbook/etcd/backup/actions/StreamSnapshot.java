package dev.runbook.etcd.backup.actions;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.DownloadedFileWriter;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.ControlPlaneLatencies;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.SimulatedSnapshotWriter;
import dev.runbook.etcd.cluster.simulation.TimedAction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Streams a snapshot from an etcd member to the runbook controller, and verifies the trailing SHA-256 checksum.
 *
 * @param database the path of the member's database file on the host, if known
 */
@StoredName("transfer.stream-snapshot")
public record StreamSnapshot(
        EtcdConnectionConfig access,
        Optional<String> database,
        Path target,
        Duration deadline,
        Optional<BackupSide> side)
        implements ControlPlaneAction, TimedAction, SnapshotAction {

    @Override
    public boolean isTransfer() {
        return true;
    }

    @Override
    public String describe() {
        return "stream a snapshot of " + access.url() + " to " + target;
    }

    @Override
    public String describeProgress() {
        return "streaming a snapshot of " + access.url();
    }

    @Override
    public boolean changesHostState() {
        return false;
    }

    @Override
    public Execution.ControllerTask execution(ActionId id) {
        return this::downloadSnapshot;
    }

    private ActionResult downloadSnapshot(Execution.Context context) {
        var watch = Stopwatch.createStarted();
        var members = TunnelledMemberConnector.of(context.host());
        try {
            DownloadedFileWriter.replaceAtomically(
                    target, file -> members.streamSnapshot(access, database, file, deadline, context::reportTransfer));
            return new ActionResult.SuccessResult(watch.elapsed());
        } catch (IOException | NodeUnreachableException | MemberUnreachableException e) {
            return ActionResultParser.createFailedResult(
                    "failed to take a snapshot from " + access.url() + ": " + e.getMessage(), watch);
        }
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        try {
            var store = host.findStore(access);
            if (host.node().simulation().context().writesFiles()) {
                SimulatedSnapshotWriter.write(target, store);
            }
            return createSuccessResult();
        } catch (MemberUnreachableException e) {
            return createFailedResult("cannot take a snapshot from " + access.url() + ": " + e.getMessage());
        } catch (IOException e) {
            return createFailedResult("cannot write " + target + ": " + e.getMessage());
        }
    }

    @Override
    public Duration simulatedDuration() {
        return ControlPlaneLatencies.SAVE;
    }
}
