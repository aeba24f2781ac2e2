package dev.runbook.etcd.cluster.action.execution;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.engine.transport.shell.DownloadUrlProvider;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.TaskWatchdog;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.ProgressOutputStream;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.action.BackupAction;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Executes backup actions by streaming data from a host through this process to a backup store. */
record BackupActionExecutor(RemoteShellNode node, BackupWriter writer) implements DownloadUrlProvider {
    @Override
    public Optional<DownloadUrl> createDownloadUrl(BackupStoreFile file) {
        return writer.createDownloadUrl(file);
    }

    /** Executes a backup action. Only snapshots report progress, because file backups are small. */
    ActionResult execute(BackupAction action, String run, Stopwatch watch, SnapshotProgressListener progress) {
        try {
            var summary = switch (action) {
                case BackupAction.BackUpSnapshot snapshot ->
                    writer.write(snapshot, new SnapshotSource(node, run, snapshot, progress));
                case BackupAction.BackUpFiles files -> writer.write(files, new RemoteFileSource(node, run, files));
            };
            return new ActionResult.SuccessResult(watch.elapsed(), Optional.of(summary));
        } catch (IOException | NodeUnreachableException | MemberUnreachableException e) {
            return ActionResultParser.createFailedResult(
                    "failed to write backup " + action.target() + ": " + e.getMessage(), watch);
        }
    }

    private record SnapshotSource(
            RemoteShellNode node, String run, BackupAction.BackUpSnapshot action, SnapshotProgressListener progress)
            implements BackupWriter.SnapshotStreamSource {
        @Override
        public String host() {
            return node.name();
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
    }

    private record RemoteFileSource(RemoteShellNode node, String run, BackupAction.BackUpFiles action)
            implements BackupWriter.HostFileSource {
        @Override
        public String host() {
            return node.name();
        }

        @Override
        public void stream(OutputStream target) throws IOException, NodeUnreachableException {
            var call = new ArrayList<>(
                    List.of("rb_archive_files", Integer.toString(action.paths().size())));
            call.addAll(action.paths());
            call.addAll(action.optional());
            try (var shell = node.openBulkShell()) {
                var outcome = TaskWatchdog.runUntilStalled(node.stallLimit(), watchdog -> {
                    shell.sendDataTo(new ProgressOutputStream(target, _ -> watchdog.recordProgress()));
                    shell.sendScript(BatchScriptRenderer.renderQuery(0, call));
                    return shell.awaitResult(0, Deadline.after(action.deadline()));
                });
                if (outcome.status() != 0) {
                    throw new IOException(outcome.describeFailure());
                }
            } catch (ShellDisconnectedException e) {
                throw new IOException("lost connection to " + node.name() + ": " + e.getMessage(), e);
            }
        }
    }
}
