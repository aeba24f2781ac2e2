package dev.runbook.etcd.backup.actions;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.shell.DownloadUrlProvider;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/** Writes the parts of a backup to a backup store. Hosts only supply the data. Implementations are thread-safe. */
public interface BackupWriter extends HostService.Factory, DownloadUrlProvider {
    interface SnapshotStreamSource {
        /** Returns the host's name in the inventory. */
        String host();

        /** Returns the ID of the run that creates the backup, or an empty string if there is no run. */
        String run();

        /** Returns the side that the member belongs to, or empty in a plan of an earlier version. */
        Optional<BackupSide> side();

        /** Streams a snapshot from the etcd member to the target and verifies the trailing SHA-256 checksum. */
        SnapshotTransferResult stream(OutputStream target)
                throws IOException, NodeUnreachableException, MemberUnreachableException;

        /** Opens a client for the etcd member that is backed up. The caller must close the client. */
        EtcdMemberClient openMember() throws NodeUnreachableException, MemberUnreachableException;

        /** Looks for a shipped entry in the member's log, which only a connection to its host can read. */
        default RemoteWal.Presence findEntry(EndOfLog end) {
            return RemoteWal.Presence.UNKNOWN;
        }
    }

    interface HostFileSource {
        String host();

        String run();

        /** Streams a tar archive of the files that are backed up to the target. */
        void stream(OutputStream target) throws IOException, NodeUnreachableException;
    }

    /**
     * The result of a backup.
     *
     * @param summary one line for the user
     * @param loss present if the backup was saved, but lacks writes of earlier backups
     */
    record Result(String summary, Optional<LossReport> loss) {}

    /**
     * Writes the complete snapshot, verifies it by reading it back, and then writes the backup manifest.
     *
     * @throws IOException if the store fails. The message names the store and contains no secrets.
     */
    Result write(BackUpSnapshot action, SnapshotStreamSource source)
            throws IOException, NodeUnreachableException, MemberUnreachableException;

    /** Backs up files in the same way as a snapshot, and returns one line for the user. */
    String write(BackUpFiles action, HostFileSource source) throws IOException, NodeUnreachableException;

    @Override
    default HostService createService(RemoteShellNode node) {
        return this;
    }
}
