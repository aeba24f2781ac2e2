package dev.runbook.etcd.cluster.client;

import dev.runbook.etcd.core.client.DatabaseFile;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/** An etcd connection factory that always fails, for tests that do not use etcd. */
public enum UnreachableMemberDialer implements MemberDialer {
    INSTANCE;

    @Override
    public EtcdMemberClient dial(MemberEndpoint route, Optional<MemberTunnel> tunnel)
            throws MemberUnreachableException {
        throw new MemberUnreachableException("there is no etcd in this test");
    }

    @Override
    public SnapshotTransferResult streamSnapshot(
            MemberEndpoint route,
            DatabaseFile file,
            OutputStream target,
            Duration deadline,
            SnapshotProgressListener progress)
            throws MemberUnreachableException {
        throw new MemberUnreachableException("there is no etcd in this test");
    }
}
