package dev.runbook.etcd.core.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import dev.runbook.LocalBinaries;
import dev.runbook.LocalPorts;
import dev.runbook.etcd.core.ExpectedRestore;
import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client against the real etcd on the PATH, which is 3.4.23 on Debian 12. */
@Tag("slow")
class EtcdReaderTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void requireEtcdBinaries() {
        LocalBinaries.require("etcd", "etcdctl");
    }

    @Test
    void readsStatusKeysAndHashesOfMember() throws Exception {
        String peerUrl = LocalEtcd.newPeerUrl();
        try (LocalEtcd etcd = LocalEtcd.start(directory, "data", peerUrl, "one").awaitReady();
                ReadOnlyEtcdClient reader = etcd.reader()) {
            etcd.etcdctl("put", "/a/1", "x");
            etcd.etcdctl("put", "/a/2", "y");
            etcd.etcdctl("put", "/b", "z");
            MemberStatus status = reader.getStatus();
            InitialCluster cluster = InitialCluster.of(Map.of("m1", peerUrl));

            assertThat(status.member())
                    .isEqualTo(cluster.computeClusterAndMemberIds("one").getMemberId("m1"));
            assertThat(status.cluster())
                    .isEqualTo(cluster.computeClusterAndMemberIds("one").clusterId());
            assertThat(status.leader()).contains(status.member());
            assertThat(status.revision()).isEqualTo(4);
            assertThat(reader.listMembers())
                    .containsExactly(new Member(
                            status.member(),
                            "m1",
                            List.of(peerUrl),
                            List.of("http://127.0.0.1:" + etcd.clientPort),
                            false));
            assertThat(reader.listAlarms()).isEmpty();
            assertThat(reader.getKeyEntry(bytes("/a/2")))
                    .get()
                    .extracting(KeyEntry::value, KeyEntry::modRevision)
                    .containsExactly(bytes("y"), 3L);
            assertThat(reader.getKeyEntry(bytes("/none"))).isEmpty();
            assertThat(reader.listKeys(bytes("/a/")))
                    .extracting(KeyEntry::key)
                    .containsExactly(bytes("/a/1"), bytes("/a/2"));
            assertThat(reader.listKeys(ByteString.EMPTY)).hasSize(3);
            assertThat(captureFailureReason(() -> reader.hashKv(99)))
                    .isEqualTo(new EtcdClientException.FutureRevisionReason(99));
            etcd.etcdctl("compact", "4");
            assertThat(captureFailureReason(() -> reader.hashKv(3)))
                    .isEqualTo(new EtcdClientException.CompactedRevisionReason(3));
            // etcd 3.5.16 returns a HashKV result that it cached during the compaction. That result still reports the
            // compact revision from before the compaction.
            assertThat(reader.hashKv(4))
                    .usingRecursiveComparison()
                    .ignoringFields("compactRevision")
                    .isEqualTo(reader.hashKv(0));
            etcd.etcdctl("put", "/b", "zz");
            etcd.etcdctl("put", "/b", "z");
            etcd.etcdctl("compact", "6");
            etcd.etcdctl("put", "/b", "zzz");
            assertThat(captureFailureReason(() -> reader.hashKv(5)))
                    .isEqualTo(new EtcdClientException.CompactedRevisionReason(5));
        }
    }

    @Test
    void countsObjectsPerResourceType() throws Exception {
        try (LocalEtcd etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "one")
                        .awaitReady();
                ReadOnlyEtcdClient reader = etcd.reader()) {
            for (String key : List.of(
                    "/other",
                    "/registry/apps.example.org/widgets/a/1",
                    "/registry/health",
                    "/registry/pods/a/1",
                    "/registry/pods/a/2",
                    "/registry/pods/odd/and/deep",
                    "/registry/pods/z",
                    "/registry/podtemplates/a/1",
                    "/registry/services/endpoints/a/1",
                    "/registry/services/specs/a/1",
                    "/registryx")) {
                etcd.etcdctl("put", key, "x");
            }
            assertThat(reader.countKeysByGroup(
                            0, bytes("/registry/"), key -> bytes(RegistryKey.getResourcePrefix(key.toStringUtf8()))))
                    .containsExactly(
                            Map.entry(bytes("/registry/apps.example.org/widgets/"), 1L),
                            Map.entry(bytes("/registry/health"), 1L),
                            Map.entry(bytes("/registry/pods/"), 4L),
                            Map.entry(bytes("/registry/podtemplates/"), 1L),
                            Map.entry(bytes("/registry/services/endpoints/"), 1L),
                            Map.entry(bytes("/registry/services/specs/"), 1L));
        }
    }

    /** Saves and verifies a snapshot, restores it, and compares the started member with the predicted state. */
    @Test
    void predictsStateOfRestoredMember() throws Exception {
        String peerUrl = LocalEtcd.newPeerUrl();
        Path file = directory.resolve("saved.db");
        List<Long> progress = new ArrayList<>();
        try (LocalEtcd etcd =
                        LocalEtcd.start(directory, "data", peerUrl, "before").awaitReady();
                ReadOnlyEtcdClient reader = etcd.reader()) {
            for (int key = 0; key < 40; key++) {
                etcd.etcdctl("put", "/k/" + key % 25, "v" + key);
            }
            etcd.etcdctl("del", "--prefix", "/k/1");
            etcd.etcdctl("compact", Long.toString(reader.getStatus().revision()));
            etcd.etcdctl("put", "/k/1", "again");
            try (var target = Files.newOutputStream(file)) {
                SnapshotTransferResult saved = reader.streamSnapshot(
                        DatabaseFile.UNREACHABLE, Duration.ofSeconds(20), target, (bytes, total) -> {
                            progress.add(bytes);
                            assertThat(total).isGreaterThanOrEqualTo(bytes);
                        });
                assertThat(saved.size()).isEqualTo(Files.size(file)).isEqualTo(progress.getLast());
            }
        }
        InitialCluster cluster = InitialCluster.of(Map.of("m1", peerUrl));
        ExpectedRestore expected;
        try (SnapshotFile snapshot = SnapshotFile.open(file)) {
            assertThat(snapshot.summarize().storage().trailer())
                    .isInstanceOf(SnapshotChecksumResult.TrailerVerified.class);
            expected = ExpectedRestore.of(
                    RestoredKeyspaceSummary.computeFromSnapshot(snapshot), cluster, "after", OptionalLong.empty());
        }
        LocalBinaries.run(
                directory,
                "etcdctl",
                "snapshot",
                "restore",
                "saved.db",
                "--name=m1",
                "--data-dir=restored",
                "--initial-cluster=" + cluster,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster-token=after");
        try (LocalEtcd etcd =
                        LocalEtcd.start(directory, "restored", peerUrl, "after").awaitReady();
                ReadOnlyEtcdClient reader = etcd.reader()) {
            assertThat(reader.getStatus().member())
                    .isEqualTo(expected.membership().getMemberId("m1"));
            assertThat(reader.getStatus().cluster())
                    .isEqualTo(expected.membership().clusterId());
            assertThat(reader.getStatus().revision()).isEqualTo(expected.hash().revision());
            HashKvResponse hash = reader.hashKv(expected.hash().revision());
            assertThat(hash.hash()).isEqualTo(expected.hash().hash());
            assertThat(hash.compactRevision()).isEqualTo(expected.hash().compactRevision());
        }
    }

    @Test
    void reportsUnreachableMemberAndLostQuorumWithinDeadline() throws Exception {
        InetSocketAddress unused = new InetSocketAddress(InetAddress.getLoopbackAddress(), LocalPorts.freePort());
        try (ReadOnlyEtcdClient reader =
                ReadOnlyEtcdClient.open(unused, Optional.empty(), "cp1:2379", Duration.ofSeconds(3))) {
            assertThat(new EtcdClientException(captureFailureReason(reader::getStatus)).getMessage())
                    .startsWith("etcd at cp1:2379 is unreachable: ")
                    .contains("Connection refused")
                    .doesNotContain("\n");
        }
        Map<String, String> peers =
                Map.of("a", LocalEtcd.newPeerUrl(), "b", LocalEtcd.newPeerUrl(), "c", LocalEtcd.newPeerUrl());
        try (LocalEtcd a = LocalEtcd.start(directory, "a", "a", peers, "three");
                LocalEtcd b = LocalEtcd.start(directory, "b", "b", peers, "three");
                LocalEtcd c = LocalEtcd.start(directory, "c", "c", peers, "three");
                ReadOnlyEtcdClient reader = a.awaitReady().reader()) {
            assertThat(reader.listMembers()).hasSize(3);
            b.awaitReady();
            b.kill();
            c.kill();
            assertThat(captureFailureReason(() -> reader.visitValues(bytes("/x"), _ -> {})))
                    .isInstanceOfAny(
                            EtcdClientException.QuorumLossReason.class, EtcdClientException.RequestTimeoutReason.class);
            assertThat(reader.getKeyEntry(bytes("/x"))).isEmpty();
        }
    }

    @Test
    void rejectsUnauthenticatedRequestWhenAuthIsEnabled() throws Exception {
        try (LocalEtcd etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "auth")
                        .awaitReady();
                ReadOnlyEtcdClient reader = etcd.reader()) {
            etcd.etcdctl("user", "add", "root:pw");
            etcd.etcdctl("user", "grant-role", "root", "root");
            etcd.etcdctl("auth", "enable");
            assertThat(captureFailureReason(() -> reader.visitValues(bytes("/x"), _ -> {})))
                    .isInstanceOf(EtcdClientException.PermissionDeniedReason.class);
        }
    }

    @Test
    void verifiesClientAndServerCertificates() throws Exception {
        LocalBinaries.require("openssl");
        TestPki pki = TestPki.create(directory);
        pki.openssl("rsa -in client.key -traditional -out client1.key");
        TlsMaterial good = TlsMaterial.forMutualTls(pki.pem("ca.crt"), pki.pem("client.crt"), pki.pem("client1.key"));
        try (LocalEtcd etcd = LocalEtcd.start(
                directory,
                "data",
                LocalEtcd.newPeerUrl(),
                "tls",
                "--cert-file=" + pki.path("server.crt"),
                "--key-file=" + pki.path("server.key"),
                "--trusted-ca-file=" + pki.path("ca.crt"),
                "--client-cert-auth")) {
            awaitStatus(etcd, good);
            assertThat(statusFailure(etcd, Optional.of(good), "elsewhere.test"))
                    .isInstanceOf(EtcdClientException.TlsHandshakeFailureReason.class);
            assertThat(statusFailure(
                            etcd,
                            Optional.of(TlsMaterial.forMutualTls(
                                    pki.pem("other-ca.crt"), pki.pem("client.crt"), pki.pem("client.key"))),
                            "etcd.test"))
                    .isInstanceOf(EtcdClientException.TlsHandshakeFailureReason.class);
            assertThat(statusFailure(etcd, Optional.of(TlsMaterial.forServerOnlyTls(pki.pem("ca.crt"))), "etcd.test"))
                    .isInstanceOf(EtcdClientException.TlsHandshakeFailureReason.class);
            assertThat(statusFailure(etcd, Optional.empty(), "etcd.test"))
                    .isInstanceOf(EtcdClientException.ConnectionFailureReason.class);
            assertThat(good).hasToString("TLS with client certificate CN=client");
        }
    }

    private static void awaitStatus(LocalEtcd etcd, TlsMaterial tls) throws Exception {
        for (int attempt = 0; ; attempt++) {
            try (ReadOnlyEtcdClient reader = ReadOnlyEtcdClient.open(
                    etcd.address(), Optional.of(tls), "etcd.test:2379", Duration.ofSeconds(3))) {
                assertThat(reader.getStatus().version()).startsWith("3.");
                return;
            } catch (EtcdClientException notYet) {
                if (attempt > 100) {
                    throw notYet;
                }
                Thread.sleep(100);
            }
        }
    }

    private static EtcdClientException.FailureReason statusFailure(
            LocalEtcd etcd, Optional<TlsMaterial> tls, String authority) throws Exception {
        try (ReadOnlyEtcdClient reader =
                ReadOnlyEtcdClient.open(etcd.address(), tls, authority, Duration.ofSeconds(3))) {
            return captureFailureReason(reader::getStatus);
        }
    }

    private static EtcdClientException.FailureReason captureFailureReason(ThrowingCallable call) {
        EtcdClientException[] thrown = new EtcdClientException[1];
        assertThatExceptionOfType(EtcdClientException.class).isThrownBy(call).satisfies(failure -> thrown[0] = failure);
        return thrown[0].reason();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
