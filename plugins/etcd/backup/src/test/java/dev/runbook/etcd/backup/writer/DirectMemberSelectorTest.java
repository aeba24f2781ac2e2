package dev.runbook.etcd.backup.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.LocalPorts;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig.TlsFiles;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.client.TestPki;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests member selection against real members, using direct connections with client certificates. */
@Timeout(60)
class DirectMemberSelectorTest {
    @TempDir
    private Path directory;

    private final List<LocalEtcd> started = new ArrayList<>();
    private Optional<BackupEndpointSelector> selector = Optional.empty();

    @BeforeEach
    void createCertificates() throws Exception {
        LocalBinaries.require("etcd", "openssl");
        TestPki.create(directory);
        selector = Optional.of(createSelector("client"));
    }

    @AfterEach
    void stop() {
        started.forEach(LocalEtcd::close);
    }

    private BackupEndpointSelector createSelector(String client) throws Exception {
        var identity = new MemberDialer.ClientIdentity(
                readPem(client + ".crt"), new SensitiveString(readPem(client + ".key")));
        return new BackupEndpointSelector(
                new JetcdMemberDialer(),
                Optional.of(new MemberDialer.TlsCredentials(Optional.of(readPem("ca.crt")), Optional.of(identity))));
    }

    private String readPem(String file) throws Exception {
        return Files.readString(directory.resolve(file));
    }

    private EtcdConnectionConfig start(String name, Map<String, String> peers) throws Exception {
        var etcd = LocalEtcd.start(
                directory,
                name,
                name,
                peers,
                "t",
                "--cert-file=server.crt",
                "--key-file=server.key",
                "--client-cert-auth",
                "--trusted-ca-file=ca.crt");
        started.add(etcd);
        return endpointForPort(etcd.clientPort);
    }

    private static EtcdConnectionConfig endpointForPort(int port) {
        return new EtcdConnectionConfig(
                "127.0.0.1", port, Optional.of(new TlsFiles(Optional.empty(), Optional.empty())));
    }

    private BackupEndpointSelector.SelectedMember choose(EtcdConnectionConfig... endpoints)
            throws NoSuitableMemberException {
        return selector.orElseThrow()
                .selectMembersForBackup(List.of(endpoints), new EmptyStore())
                .getFirst();
    }

    /** Retries the selection until every member has a leader. */
    private BackupEndpointSelector.SelectedMember chooseWhenReady(EtcdConnectionConfig... endpoints) throws Exception {
        var end = Instant.now().plusSeconds(20);
        while (true) {
            try {
                var chosen = choose(endpoints);
                if (chosen.warnings().isEmpty() || Instant.now().isAfter(end)) {
                    return chosen;
                }
            } catch (NoSuitableMemberException notYet) {
                if (Instant.now().isAfter(end)) {
                    throw notYet;
                }
            }
            Thread.sleep(100);
        }
    }

    @Test
    void prefersFollowerAndRejectsMemberWithoutLeader() throws Exception {
        var peers = Map.of("m1", LocalEtcd.newPeerUrl(), "m2", LocalEtcd.newPeerUrl(), "m3", LocalEtcd.newPeerUrl());
        var all = new EtcdConnectionConfig[] {start("m1", peers), start("m2", peers), start("m3", peers)};
        var chosen = chooseWhenReady(all);
        try (var member = new EtcdEndpointSnapshotSource(
                        selector.orElseThrow(), chosen, Duration.ofSeconds(10), (_, _) -> {})
                .openMember()) {
            var status = member.readStatus();
            assertThat(status.leaderId()).isPresent().isNotEqualTo(Optional.of(status.memberId()));
            assertThat(member.listMembers()).anySatisfy(each -> {
                assertThat(each.id()).isEqualTo(status.memberId());
                assertThat(each.name()).isEqualTo(chosen.name());
            });
        }

        started.get(1).kill();
        started.get(2).kill();
        var end = Instant.now().plusSeconds(15);
        Optional<NoSuitableMemberException> refused = Optional.empty();
        while (refused.isEmpty() && Instant.now().isBefore(end)) {
            try {
                choose(all);
            } catch (NoSuitableMemberException e) {
                refused = Optional.of(e);
            }
        }
        assertThat(refused.map(Throwable::getMessage).orElse(""))
                .contains(all[0].url() + " has no leader", "Connection refused");
        assertThat(refused.map(NoSuitableMemberException::advice).orElse("")).startsWith("start the other members");
    }

    @Test
    void selectsOneMemberOfEachCluster() throws Exception {
        var one = start("m1", Map.of("m1", LocalEtcd.newPeerUrl()));
        var other = start("m2", Map.of("m2", LocalEtcd.newPeerUrl()));
        chooseWhenReady(one);
        chooseWhenReady(other);
        for (var member : List.of(one, other)) {
            LocalBinaries.run(
                    directory,
                    List.of(
                            "etcdctl",
                            "--endpoints=" + member.url(),
                            "--cacert=ca.crt",
                            "--cert=client.crt",
                            "--key=client.key",
                            "put",
                            "/key",
                            "value"));
        }
        var selected = selector.orElseThrow().selectMembersForBackup(List.of(one, other), new EmptyStore());
        assertThat(selected)
                .extracting(BackupEndpointSelector.SelectedMember::access)
                .containsExactly(one, other);
        assertThat(selected).allMatch(member -> member.side().standing() == BackupSide.Standing.UNKNOWN);
        var closed = endpointForPort(LocalPorts.freePort());
        assertThat(choose(closed, one).warnings()).singleElement().asString().contains("Connection refused");
        assertThatThrownBy(() -> createSelector("server-only")
                        .selectMembersForBackup(List.of(one), new EmptyStore())
                        .getFirst())
                .isInstanceOfSatisfying(
                        NoSuitableMemberException.class,
                        e -> assertThat(e.advice()).contains("a client certificate and key that etcd trusts"));
    }
}
