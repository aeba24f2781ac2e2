package dev.runbook.etcd.backup.actions;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.TaskWatchdog;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.ProgressOutputStream;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Streams files from the host to a backup store as one archive, preserving modes, owners and links.
 *
 * @param profile the host profile, such as {@code kubeadm}
 * @param paths the absolute paths of the required files and directories. The backup fails if any is missing.
 * @param optional additional files and directories that may be missing
 */
@StoredName("backup.files")
public record BackUpFiles(
        String profile, List<String> paths, List<String> optional, BackupTarget target, Duration deadline)
        implements BackupAction {
    public BackUpFiles {
        paths = List.copyOf(paths);
        optional = List.copyOf(optional);
    }

    @Override
    public String describe() {
        return "back up the host files to " + target;
    }

    @Override
    public BackUpFiles withTarget(BackupTarget other) {
        return new BackUpFiles(profile, paths, optional, other, deadline);
    }

    /**
     * Returns this action with the selection of an earlier backup of the host, or else of a similar host. The files of
     * that backup are saved if they still exist, and the files that it lacks are not required.
     *
     * @param earlier the host files in the store, newest first
     * @param included the paths that the operator has asked for, which stay required
     */
    public BackUpFiles withFilesOf(List<BackupManifest.Files> earlier, List<String> included) {
        var saved = earlier.stream()
                .filter(files -> files.profile().equals(profile))
                .min(Comparator.comparing(files -> !files.host().equals(target.part())))
                .map(files -> files.files().keySet())
                .orElse(null);
        if (saved == null) {
            return this;
        }
        var required = new ArrayList<String>();
        var others = new ArrayList<>(optional);
        for (var path : paths) {
            (included.contains(path) || saved.stream().anyMatch(file -> isWithin(file, path)) ? required : others)
                    .add(path);
        }
        for (var file : saved) {
            if (Stream.concat(paths.stream(), optional.stream()).noneMatch(path -> isWithin(file, path))) {
                others.add(file);
            }
        }
        return new BackUpFiles(profile, required, others, target, deadline);
    }

    private static boolean isWithin(String file, String path) {
        return (file + "/").startsWith(path + "/");
    }

    @Override
    public BackupWriter.Result write(
            BackupWriter writer, RemoteShellNode node, String run, SnapshotProgressListener progress)
            throws IOException, NodeUnreachableException {
        return new BackupWriter.Result(writer.write(this, new RemoteFileSource(node, run, this)), Optional.empty());
    }

    private record RemoteFileSource(RemoteShellNode node, String run, BackUpFiles action)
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
