package dev.runbook.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.client.LocalEtcd;
import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.etcd.client.TestPki;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.EtcdAccess.TlsFiles;
import dev.runbook.model.Secret;
import dev.runbook.node.shell.MemberDialer;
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

/** The choice among real members that are reached without SSH, with client certificates. */
@Timeout(60)
class DirectMembersTest {
    @TempDir
    private Path folder;

    private final List<LocalEtcd> started = new ArrayList<>();
    private Optional<DirectMembers> reached = Optional.empty();

    @BeforeEach
    void makeCertificates() throws Exception {
        LocalPrograms.require("etcd", "openssl");
        TestPki.create(folder);
        reached = Optional.of(members("client"));
    }

    @AfterEach
    void stop() {
        started.forEach(LocalEtcd::close);
    }

    private DirectMembers members(String client) throws Exception {
        var identity = new MemberDialer.Identity(pem(client + ".crt"), new Secret(pem(client + ".key")));
        return new DirectMembers(
                new JetcdMembers(),
                Optional.of(new MemberDialer.Tls(Optional.of(pem("ca.crt")), Optional.of(identity))));
    }

    private String pem(String file) throws Exception {
        return Files.readString(folder.resolve(file));
    }

    private EtcdAccess start(String name, Map<String, String> peers) throws Exception {
        var etcd = LocalEtcd.start(
                folder,
                name,
                name,
                peers,
                "t",
                "--cert-file=server.crt",
                "--key-file=server.key",
                "--client-cert-auth",
                "--trusted-ca-file=ca.crt");
        started.add(etcd);
        return at(etcd.clientPort);
    }

    private static EtcdAccess at(int port) {
        return new EtcdAccess("127.0.0.1", port, Optional.of(new TlsFiles(Optional.empty(), Optional.empty())));
    }

    private DirectMembers.Chosen choose(EtcdAccess... endpoints) throws NoMember {
        return reached.orElseThrow().choose(List.of(endpoints));
    }

    /** Until all of them know their leader. */
    private DirectMembers.Chosen awaited(EtcdAccess... endpoints) throws Exception {
        var end = Instant.now().plusSeconds(20);
        while (true) {
            try {
                var chosen = choose(endpoints);
                if (chosen.notUsed().isEmpty() || Instant.now().isAfter(end)) {
                    return chosen;
                }
            } catch (NoMember notYet) {
                if (Instant.now().isAfter(end)) {
                    throw notYet;
                }
            }
            Thread.sleep(100);
        }
    }

    @Test
    void aFollowerIsChosenAndAMemberWithoutLeaderIsNot() throws Exception {
        var peers = Map.of("m1", LocalEtcd.newPeerUrl(), "m2", LocalEtcd.newPeerUrl(), "m3", LocalEtcd.newPeerUrl());
        var all = new EtcdAccess[] {start("m1", peers), start("m2", peers), start("m3", peers)};
        var chosen = awaited(all);
        try (var member =
                new DirectSource(reached.orElseThrow(), chosen, Duration.ofSeconds(10), (_, _) -> {}).openMember()) {
            var status = member.status();
            assertThat(status.leaderId()).isPresent().isNotEqualTo(Optional.of(status.memberId()));
            assertThat(member.members()).anySatisfy(each -> {
                assertThat(each.id()).isEqualTo(status.memberId());
                assertThat(each.name()).isEqualTo(chosen.name());
            });
        }

        started.get(1).kill();
        started.get(2).kill();
        var end = Instant.now().plusSeconds(15);
        Optional<NoMember> refused = Optional.empty();
        while (refused.isEmpty() && Instant.now().isBefore(end)) {
            try {
                choose(all);
            } catch (NoMember e) {
                refused = Optional.of(e);
            }
        }
        assertThat(refused.map(Throwable::getMessage).orElse(""))
                .contains(all[0].url() + " knows no leader", "Connection refused");
        assertThat(refused.map(NoMember::next).orElse("")).startsWith("start the other members");
    }

    @Test
    void membersOfTwoClustersAreRefused() throws Exception {
        var one = start("m1", Map.of("m1", LocalEtcd.newPeerUrl()));
        var other = start("m2", Map.of("m2", LocalEtcd.newPeerUrl()));
        awaited(one);
        awaited(other);
        assertThatThrownBy(() -> choose(one, other))
                .isInstanceOf(NoMember.class)
                .hasMessageContainingAll("members of 2 clusters", one.url(), other.url());

        var closed = at(LocalEtcd.freePort());
        assertThat(choose(closed, one).notUsed()).singleElement().asString().contains("Connection refused");
        assertThatThrownBy(() -> members("server-only").choose(List.of(one)))
                .isInstanceOfSatisfying(
                        NoMember.class, e -> assertThat(e.next()).contains("a client certificate that etcd trusts"));
    }
}
