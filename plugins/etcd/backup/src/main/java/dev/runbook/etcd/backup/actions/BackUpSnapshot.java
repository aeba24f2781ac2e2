package dev.runbook.etcd.backup.actions;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/** Streams an etcd snapshot to a backup store. The paths are those of the member's database and log, if known. */
@StoredName("backup.snapshot")
public record BackUpSnapshot(
        EtcdConnectionConfig access,
        Optional<String> database,
        BackupTarget target,
        Duration deadline,
        Optional<BackupSide> side,
        Optional<String> walDirectory)
        implements BackupAction, SnapshotAction {
    @Override
    public String describe() {
        return "back up a snapshot of " + access.url() + " to " + target;
    }

    @Override
    public BackUpSnapshot withTarget(BackupTarget other) {
        return new BackUpSnapshot(access, database, other, deadline, side, walDirectory);
    }

    @Override
    public BackupWriter.Result write(
            BackupWriter writer, RemoteShellNode node, String run, SnapshotProgressListener progress)
            throws IOException, NodeUnreachableException, MemberUnreachableException {
        return writer.write(this, new SnapshotSource(node, run, this, progress));
    }

    /** Returns the loss that the result of such an action reports. */
    public static Optional<LossReport> findLoss(ActionResult result) {
        return result.findOutput().map(output -> BackupJsonCodec.parseLossReport(output.stdout()));
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        try {
            host.findStore(access);
        } catch (MemberUnreachableException e) {
            return createFailedResult("cannot take a snapshot from " + access.url() + ": " + e.getMessage());
        }
        return BackupAction.super.simulateOn(host);
    }

    private record SnapshotSource(
            RemoteShellNode node, String run, BackUpSnapshot action, SnapshotProgressListener progress)
            implements BackupWriter.SnapshotStreamSource {
        @Override
        public String host() {
            return node.name();
        }

        @Override
        public Optional<BackupSide> side() {
            return action.side();
        }

        @Override
        public SnapshotTransferResult stream(OutputStream target)
                throws IOException, NodeUnreachableException, MemberUnreachableException {
            return node.service(TunnelledMemberConnector.class)
                    .streamSnapshot(action.access(), action.database(), target, action.deadline(), progress);
        }

        @Override
        public EtcdMemberClient openMember() throws NodeUnreachableException, MemberUnreachableException {
            return EtcdMemberClient.open(node, action.access());
        }

        @Override
        public RemoteWal.Presence findEntry(EndOfLog end) {
            return action.walDirectory()
                    .map(directory -> new RemoteWal(node, directory).findEntry(end))
                    .orElse(RemoteWal.Presence.UNKNOWN);
        }
    }
}
