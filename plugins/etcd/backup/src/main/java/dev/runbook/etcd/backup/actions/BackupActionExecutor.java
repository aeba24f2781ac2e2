package dev.runbook.etcd.backup.actions;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.engine.transport.shell.DownloadUrlProvider;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import java.io.IOException;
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
            var summary = action.write(writer, node, run, progress);
            return new ActionResult.SuccessResult(watch.elapsed(), Optional.of(summary));
        } catch (IOException | NodeUnreachableException | MemberUnreachableException e) {
            return ActionResultParser.createFailedResult(
                    "failed to write backup " + action.target() + ": " + e.getMessage(), watch);
        }
    }
}
