package dev.runbook.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.client.DatabaseFile;
import dev.runbook.etcd.client.LocalEtcd;
import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.etcd.client.SnapshotProgress;
import dev.runbook.etcd.client.StreamedSnapshot;
import dev.runbook.facts.Silence;
import dev.runbook.model.Connection;
import dev.runbook.model.EtcdAccess;
import dev.runbook.node.Claim;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.Node;
import dev.runbook.node.open.NodeFactory;
import dev.runbook.node.shell.MemberDialer;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.node.ssh.SshSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How many connections questions to a real member need. */
@Timeout(120)
class KeptConnectionTest {
    /** Counts connections. */
    private record Counted(MemberDialer members, AtomicInteger dials) implements MemberDialer {
        @Override
        public MemberReader dial(Route route) throws MemberUnreachable {
            dials.incrementAndGet();
            return members.dial(route);
        }

        @Override
        public StreamedSnapshot streamSnapshot(
                Route route, DatabaseFile file, OutputStream target, Duration deadline, SnapshotProgress progress)
                throws MemberUnreachable, IOException {
            return members.streamSnapshot(route, file, target, deadline, progress);
        }
    }

    private static String ask(Node node, EtcdAccess access) throws Exception {
        try (var member = node.openMember(access)) {
            return member.status().memberId();
        }
    }

    @Test
    void oneServesUntilTheNodeIsClaimedOrTheMemberIsGone(@TempDir Path folder) throws Exception {
        LocalPrograms.require("etcd");
        var shell = new ShellSettings(folder + "/state", List.of(), Duration.ofSeconds(10), Duration.ofSeconds(5));
        var counted = new Counted(new JetcdMembers(), new AtomicInteger());
        var factory = new NodeFactory(SshSettings.usual(folder), shell, counted);
        var local = new Connection.Local(new Connection.Become.No());
        try (var etcd = LocalEtcd.start(folder, "data", LocalEtcd.newPeerUrl(), "kept")
                        .ready();
                var reading = factory.node("reading", local);
                var acting = factory.node("acting", local)) {
            var access = new EtcdAccess("127.0.0.1", etcd.clientPort, Optional.empty());
            assertThat(ask(reading, access)).isEqualTo(ask(reading, access));
            assertThat(counted.dials()).hasValue(1);

            // A member that is told to stop waits for its clients.
            ask(acting, access);
            acting.claim(new Claim("r1", 1, "me@here", Instant.EPOCH));
            ask(acting, access);
            ask(acting, access);
            assertThat(counted.dials()).hasValue(4);

            ask(reading, access);
            etcd.kill();
            assertThatThrownBy(() -> ask(reading, access))
                    .isInstanceOfSatisfying(
                            MemberUnreachable.class,
                            gone -> assertThat(gone.silence()).isEqualTo(Silence.NOTHING_LISTENS));
        }
    }
}
