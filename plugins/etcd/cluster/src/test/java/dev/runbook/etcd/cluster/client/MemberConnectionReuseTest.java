package dev.runbook.etcd.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.DatabaseFile;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that connections to a real member are reused across queries. */
@Timeout(120)
class MemberConnectionReuseTest {
    /** An etcd connection factory that counts the connections it opens. */
    private record CountingDialer(MemberDialer members, AtomicInteger dials) implements MemberDialer {
        @Override
        public EtcdMemberClient dial(MemberEndpoint route, Optional<MemberTunnel> tunnel)
                throws MemberUnreachableException {
            dials.incrementAndGet();
            return members.dial(route, tunnel);
        }

        @Override
        public SnapshotTransferResult streamSnapshot(
                MemberEndpoint route,
                DatabaseFile file,
                OutputStream target,
                Duration deadline,
                SnapshotProgressListener progress)
                throws MemberUnreachableException, IOException {
            return members.streamSnapshot(route, file, target, deadline, progress);
        }
    }

    private static String queryMemberId(Node node, EtcdConnectionConfig access) throws Exception {
        try (var member = EtcdMemberClient.open(node, access)) {
            return member.readStatus().memberId();
        }
    }

    @Test
    void reusesEtcdConnectionUntilHostIsLockedOrMemberStops(@TempDir Path directory) throws Exception {
        LocalBinaries.require("etcd");
        var shell = ShellSettings.forDirectory(directory + "/state");
        var counted = new CountingDialer(new JetcdMemberDialer(), new AtomicInteger());
        var factory = new NodeFactory(SshSettings.defaults(directory), shell, counted);
        var local = new HostConnectionConfig.LocalConnection(
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation());
        try (var etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "kept")
                        .awaitReady();
                var reading = factory.createNode("reading", local);
                var acting = factory.createNode("acting", local)) {
            var access = new EtcdConnectionConfig("127.0.0.1", etcd.clientPort, Optional.empty());
            assertThat(queryMemberId(reading, access)).isEqualTo(queryMemberId(reading, access));
            assertThat(counted.dials()).hasValue(1);

            // Once a run holds a host's lock, the run may stop the host's etcd member. etcd connections must then not
            // be reused, because open connections delay the member's shutdown.
            queryMemberId(acting, access);
            acting.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
            queryMemberId(acting, access);
            queryMemberId(acting, access);
            assertThat(counted.dials()).hasValue(4);

            queryMemberId(reading, access);
            etcd.kill();
            assertThatThrownBy(() -> queryMemberId(reading, access))
                    .isInstanceOfSatisfying(
                            MemberUnreachableException.class,
                            gone -> assertThat(gone.reason()).isEqualTo(MemberUnreachableReason.NOTHING_LISTENS));
        }
    }
}
