package dev.runbook.etcd.cluster.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Certificates;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.ClientPolicy;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Protocols;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Setting;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.client.TestPki;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandshakeRulesTest {
    private static final ClientPolicy ANY_CLIENT =
            new ClientPolicy(true, Setting.ABSENT, Setting.ABSENT, Optional.empty());

    @TempDir
    private Path directory;

    @BeforeEach
    void createCertificates() throws IOException {
        TestPki.create(directory);
    }

    private Certificates read(String name) throws IOException {
        return new Certificates(name, PemCertificates.parseValid(Files.readString(directory.resolve(name))));
    }

    private TlsEndpoint peer(String authorities, ClientPolicy policy, Protocols protocols) throws IOException {
        Certificates own = read("server.crt");
        Instant now = own.content().first().getNotBefore().toInstant().plusSeconds(60);
        var identity = new HostQueryResult.NodeIdentity("root", 0, "etcd1", now);
        return new TlsEndpoint(
                HostFacts.fromLoginUserAndClockSkew("etcd1", identity, Duration.ZERO),
                TlsEndpoint.Role.PEER,
                Optional.of(own),
                Optional.of(own),
                Optional.of(read(authorities)),
                new EtcdConnectionConfig.TlsFiles(Optional.of(authorities), Optional.empty()),
                policy,
                protocols);
    }

    private static Setting setting(String... values) {
        return new Setting("flag", List.of(values), "settings");
    }

    /** Returns the two files that disagree when a peer with default settings connects to a server. */
    private List<String> findSuspects(TlsEndpoint server) throws IOException {
        return findSuspects(peer("ca.crt", ANY_CLIENT, Protocols.DEFAULT), server);
    }

    private static List<String> findSuspects(TlsEndpoint client, TlsEndpoint server) {
        return new HandshakeRules(client, server)
                .findDisagreement()
                .map(found -> List.of(found.first().file(), found.second().file()))
                .orElse(List.of());
    }

    private List<String> findSuspects(ClientPolicy policy) throws IOException {
        return findSuspects(peer("ca.crt", policy, Protocols.DEFAULT));
    }

    @Test
    void requiresCertificateFromTrustedCa() throws IOException {
        assertThat(findSuspects(ANY_CLIENT)).isEmpty();
        assertThat(findSuspects(peer("other-ca.crt", ANY_CLIENT, Protocols.DEFAULT)))
                .containsExactly("server.crt", "other-ca.crt");
    }

    @Test
    void appliesAllowedNamesAndRevocations() throws IOException {
        var revoked = new TlsEndpoint.Revocations(
                "peers.crl", Set.of(read("server.crt").content().first().getSerialNumber()));

        assertThat(findSuspects(new ClientPolicy(true, setting("a", "server"), setting("etcd.test"), Optional.empty())))
                .isEmpty();
        assertThat(findSuspects(new ClientPolicy(true, setting("a"), Setting.ABSENT, Optional.empty())))
                .containsExactly("server.crt", "settings");
        assertThat(findSuspects(new ClientPolicy(true, Setting.ABSENT, setting("a.test"), Optional.empty())))
                .containsExactly("server.crt", "settings");
        assertThat(findSuspects(new ClientPolicy(true, Setting.ABSENT, Setting.ABSENT, Optional.of(revoked))))
                .containsExactly("server.crt", "peers.crl");
    }

    @Test
    void comparesVersionsAndCipherSuites() throws IOException {
        Setting forOtherKey = setting("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
        var older = peer("ca.crt", ANY_CLIENT, new Protocols(Setting.ABSENT, setting("TLS1.2"), Setting.ABSENT));
        var newer = peer("ca.crt", ANY_CLIENT, new Protocols(setting("TLS1.3"), Setting.ABSENT, Setting.ABSENT));
        var restricted = peer("ca.crt", ANY_CLIENT, new Protocols(Setting.ABSENT, Setting.ABSENT, forOtherKey));

        assertThat(findSuspects(older, newer)).isNotEmpty();
        assertThat(findSuspects(newer, restricted)).isEmpty();
        assertThat(findSuspects(older, restricted)).isNotEmpty();
    }
}
