package dev.runbook.etcd.backup.writer;

import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.actions.BackupWriter;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.client.DatabaseFile;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/**
 * A backup source that reads from a member directly, without SSH and outside a run.
 *
 * @param deadline the timeout for the entire transfer
 * @param progress receives the number of bytes that the member has sent
 */
public record EtcdEndpointSnapshotSource(
        BackupEndpointSelector members,
        BackupEndpointSelector.SelectedMember chosen,
        Duration deadline,
        SnapshotProgressListener progress)
        implements BackupWriter.SnapshotStreamSource {
    @Override
    public String host() {
        return chosen.name();
    }

    @Override
    public String run() {
        return "";
    }

    @Override
    public SnapshotTransferResult stream(OutputStream target) throws IOException, MemberUnreachableException {
        return members.dialer()
                .streamSnapshot(
                        members.createDirectEndpoint(chosen.access()),
                        DatabaseFile.UNREACHABLE,
                        target,
                        deadline,
                        progress);
    }

    @Override
    public EtcdMemberClient openMember() throws MemberUnreachableException {
        return members.dialer().dial(members.createDirectEndpoint(chosen.access()), Optional.empty());
    }

    @Override
    public Optional<BackupSide> side() {
        return Optional.of(chosen.side());
    }
}
