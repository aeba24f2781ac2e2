package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.LocalPorts;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.TestSshd;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.model.HashAtRevision;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.probes.KeyExistenceProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.probes.MetricThresholdProbe;
import dev.runbook.etcd.cluster.probes.PeerPortClosedProbe;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.client.TestPki;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import dev.runbook.etcd.core.metrics.PrometheusMetrics;
import dev.runbook.etcd.operations.members.MemberListContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests tunneled member access, snapshots and restores against a real etcd behind a real sshd. */
@Timeout(90)
@Tag("slow")
class EtcdNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private TestSshd sshd;
    private TestPki pki;
    private LocalEtcd etcd;
    private Node node;
    private String peerUrl = "";
    private long number = 1;

    @BeforeEach
    void start() throws Exception {
        LocalBinaries.require("etcd", "etcdctl", "openssl");
        sshd = TestSshd.start(directory.resolve("sshd"));
        // Simulate the etcdctl variables that a login profile might set for interactive use.
        sshd.configure("SetEnv ETCDCTL_ENDPOINTS=localhost:2379 ETCDCTL_CACERT=/ca.crt ETCDCTL_WRITE_OUT=table"
                + " PATH=" + installRecordingSync() + ":" + System.getenv("PATH"));
        pki = TestPki.create(directory);
        peerUrl = LocalEtcd.newPeerUrl();
        etcd = startEtcd("data", "before");
        var shell = ShellSettings.forDirectory(directory + "/state");
        node = new NodeFactory(sshd.settings(), shell, new JetcdMemberDialer()).createNode("cp1", sshd.connection());
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
        assertSucceeds(new WaitForProbeAction(
                new MemberStateProbe(access(), ExpectedMemberState.anyHealthyMember()),
                TIMEOUT,
                ActionExecutionPhase.FORWARD));
    }

    /**
     * Returns a directory with a {@code sync} that records its arguments. Killing a process cannot show a missing sync,
     * because the page cache survives.
     */
    private Path installRecordingSync() throws IOException {
        var bin = Files.createDirectory(directory.resolve("bin"));
        Files.writeString(
                bin.resolve("sync"),
                "#!/bin/sh\necho \"$*\" >>" + directory.resolve("synced") + "\nexec /bin/sync \"$@\"\n");
        Files.setPosixFilePermissions(bin.resolve("sync"), PosixFilePermissions.fromString("rwxr-xr-x"));
        return bin;
    }

    /**
     * Stops the processes that the test started. The fields that refer to them are null if a required binary was
     * missing.
     */
    @AfterEach
    void stop() {
        Stream.of(node, etcd, sshd).filter(Objects::nonNull).forEach(EtcdNodeTest::close);
    }

    private static void close(AutoCloseable started) {
        try {
            started.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private LocalEtcd startEtcd(String dataDir, String token) throws Exception {
        return LocalEtcd.start(
                directory,
                dataDir,
                peerUrl,
                token,
                "--cert-file=" + pki.path("server.crt"),
                "--key-file=" + pki.path("server.key"),
                "--client-cert-auth",
                "--trusted-ca-file=" + pki.path("ca.crt"));
    }

    private EtcdConnectionConfig access() {
        var identity = new EtcdConnectionConfig.ClientCertificate(pki.path("client.crt"), pki.path("client.key"));
        var tls = new EtcdConnectionConfig.TlsFiles(Optional.of(pki.path("ca.crt")), Optional.of(identity));
        return new EtcdConnectionConfig("127.0.0.1", etcd.clientPort, Optional.of(tls));
    }

    private List<ActionResult> execute(Action... actions) {
        var batch = new ActionBatch("r1", 1, number, List.of(actions));
        number += actions.length;
        return node.execute(batch, (index, result) -> {}).results();
    }

    private void assertSucceeds(Action... actions) {
        assertThat(execute(actions))
                .hasSize(actions.length)
                .allSatisfy(ended ->
                        assertThat(ended.succeeded()).as(ended.toString()).isTrue());
    }

    private String probeFailure(Probe probe) throws Exception {
        return node.evaluateProbe(probe, TIMEOUT) instanceof ProbeResult.ProbeFailure(var found, var _, var _)
                ? found
                : "passed";
    }

    private static ExpectedMemberState expectedMember(String id) {
        return new ExpectedMemberState(Optional.of(id), Optional.empty(), OptionalLong.empty(), Optional.empty(), true);
    }

    @Test
    void appliesMembershipChangesIdempotently() throws Exception {
        try (var member = EtcdMemberClient.open(node, access())) {
            var through = new EtcdctlConnection(new EtcdTool.HostBinary("etcdctl", ""), List.of(access()));
            MemberListContract.check(
                    action -> execute(action).getFirst(),
                    through,
                    member.readStatus().memberId());
        }
    }

    @Test
    void queriesMembersThroughSshTunnel() throws Exception {
        try (var member = EtcdMemberClient.open(node, access())) {
            var status = member.readStatus();
            assertThat(node.evaluateProbe(new MemberStateProbe(access(), expectedMember(status.memberId())), TIMEOUT))
                    .isEqualTo(new ProbeResult.ProbeSuccess());
            var hash = new HashAtRevision(
                    status.revision(), member.computeHashAt(status.revision()).hash() + 1);
            var wrong = new ExpectedMemberState(
                    Optional.empty(), Optional.empty(), OptionalLong.empty(), Optional.of(hash), true);
            assertThat(probeFailure(new MemberStateProbe(access(), wrong))).contains("KV hash");
            assertThat(probeFailure(new MemberStateProbe(access(), expectedMember("1234"))))
                    .contains(status.memberId());
            var otherCluster = new ExpectedMemberState(
                    Optional.empty(), Optional.of("1234"), OptionalLong.empty(), Optional.empty(), true);
            assertThat(probeFailure(new MemberStateProbe(access(), otherCluster)))
                    .contains("the cluster ID is " + status.clusterId());
        }
        assertThat(node.evaluateProbe(new MemberConsistencyProbe(List.of(access(), access())), TIMEOUT))
                .isEqualTo(new ProbeResult.ProbeSuccess());
        assertThat(node.evaluateProbe(new KeyExistenceProbe(access(), "/none", false), TIMEOUT))
                .isEqualTo(new ProbeResult.ProbeSuccess());
        assertThat(probeFailure(new KeyExistenceProbe(access(), "/none", true))).contains("does not exist");
    }

    private MetricThresholdProbe limitProbe(String condition, boolean warn) {
        return new MetricThresholdProbe(
                access(), Optional.empty(), List.of(new MetricThresholdProbe.MetricThreshold(condition, warn)));
    }

    @Test
    void checksEtcdMetricsAgainstThresholds() throws Exception {
        try (var member = EtcdMemberClient.open(node, access())) {
            var page = PrometheusMetrics.parse(member.fetchMetrics());
            // Peer metrics are absent because a single member has no peers, and etcd has no metric for alarms.
            assertThat(Stream.of(EtcdMetric.values())
                            .filter(metric -> metric.readFrom(page).isEmpty()))
                    .containsExactly(EtcdMetric.PEER_RTT_P99, EtcdMetric.ALARMS);
        }
        var good = limitProbe("db_in_use < 0.8 * quota and fsync_p99 < duration('1m') and alarms == 0", false);
        assertThat(node.evaluateProbe(good, TIMEOUT)).isEqualTo(new ProbeResult.ProbeSuccess());

        assertThat(probeFailure(limitProbe("fsync_p99 < duration('0ms')", false)))
                .matches("condition `fsync_p99 < duration\\('0ms'\\)` is not met: fsync_p99 is [\\d.]+ ms \\(the disk"
                        + " is .*");
        assertThat(probeWarning(limitProbe("quota < 1.0", true))).contains("quota < 1.0` is not met: quota is 2 GiB");
        assertThat(probeWarning(limitProbe("peer_rtt_p99 < duration('1s')", false)))
                .contains("was not checked: the member does not report etcd_network_peer_round_trip_time_seconds");
    }

    private String probeWarning(Probe probe) throws Exception {
        return node.evaluateProbe(probe, TIMEOUT) instanceof ProbeResult.ProbeSuccess(var reservation)
                ? reservation.orElse("none")
                : "not met";
    }

    @Test
    void detectsWhetherPeerPortResponds() throws Exception {
        var peers = java.net.URI.create(peerUrl);
        assertThat(probeFailure(new PeerPortOpenProbe(peers.getHost(), peers.getPort(), false)))
                .isEqualTo("passed");
        // The member responds with a TLS alert because the probe has no client certificate. The probe must accept this
        // alert as a response.
        assertThat(probeFailure(new PeerPortOpenProbe("127.0.0.1", etcd.clientPort, true)))
                .isEqualTo("passed");
        try (var silent = new java.net.ServerSocket(0, 5, java.net.InetAddress.getLoopbackAddress())) {
            for (var tls : List.of(true, false)) {
                assertThat(probeFailure(new PeerPortOpenProbe("127.0.0.1", silent.getLocalPort(), tls)))
                        .contains("not responding yet");
            }
        }
        for (var tls : List.of(true, false)) {
            assertThat(probeFailure(new PeerPortOpenProbe("127.0.0.1", LocalPorts.freePort(), tls)))
                    .containsIgnoringCase("refused");
        }
    }

    @Test
    void detectsWhetherMemberHasStopped() throws Exception {
        var peers = java.net.URI.create(peerUrl);
        var stopped = new PeerPortClosedProbe(peers.getHost(), peers.getPort());
        assertThat(probeFailure(stopped)).isEqualTo("the peer port is open");
        etcd.kill();
        assertSucceeds(new WaitForProbeAction(stopped, TIMEOUT, ActionExecutionPhase.FORWARD));
        assertThat(probeFailure(new PeerPortClosedProbe("127.0.0.1", LocalPorts.freePort())))
                .isEqualTo("passed");
    }

    @Test
    void detectsMemberOutageAndRecovery() throws Exception {
        etcd.kill();
        var probe = new MemberStateProbe(access(), ExpectedMemberState.anyHealthyMember());
        assertThat(probeFailure(probe)).containsIgnoringCase("refused");
        var back = LocalPorts.freePort();
        assertThat(back).isPositive();
        etcd = startEtcd("data", "before");
        assertSucceeds(new WaitForProbeAction(
                new MemberStateProbe(access(), ExpectedMemberState.anyHealthyMember()),
                TIMEOUT,
                ActionExecutionPhase.FORWARD));
    }

    @Test
    void savesAndRestoresSnapshotAndStartsMember() throws Exception {
        var snapshot = directory + "/snap.db";
        var tool = new EtcdTool.HostBinary("etcdctl", "etcdctl");
        var save = new SaveSnapshot(tool, access(), snapshot, TIMEOUT, Optional.empty());
        assertSucceeds(
                save,
                new StreamSnapshot(
                        access(), Optional.empty(), directory.resolve("streamed.db"), TIMEOUT, Optional.empty()));
        // Repeat the same action, as after a lost connection, and then run a new action that requests the same
        // membership change.
        number -= 2;
        assertThat(execute(save).getFirst()).isInstanceOf(ActionResult.UnchangedResult.class);
        number += 1;
        var saved = Files.getLastModifiedTime(Path.of(snapshot));
        assertThat(execute(save).getFirst()).isInstanceOf(ActionResult.PreconditionFailedResult.class);
        assertThat(Files.getLastModifiedTime(Path.of(snapshot))).isEqualTo(saved);
        assertThat(Files.size(directory.resolve("streamed.db")) % 512).isEqualTo(32);

        var restore = restoreAction(tool, snapshot);
        Files.createDirectories(directory.resolve("new.part/member"));
        assertSucceeds(restore);
        assertThat(execute(restore).getFirst()).isInstanceOf(ActionResult.UnchangedResult.class);
        assertThat(directory.resolve("new.part")).doesNotExist();
        assertThat(directory.resolve("wal")).isDirectory();
        // A rollback compares the files with the marker.
        var database = directory.resolve("new/member/snap/db");
        assertThat(Files.readString(directory.resolve("new.restored")))
                .contains("\n" + Files.getAttribute(database, "unix:ino") + " " + Files.size(database) + " ");
        // The data reaches the disk under its temporary name, and before the marker that declares it complete.
        assertThat(Files.readString(directory.resolve("synced")))
                .containsPattern("-f \\S*new.part\n-f \\S*wal\n\\S*new.restored\n\\.\n");

        etcd.kill();
        etcd = LocalEtcd.start(
                directory,
                "new",
                peerUrl,
                "ignored",
                "--cert-file=" + pki.path("server.crt"),
                "--key-file=" + pki.path("server.key"),
                "--client-cert-auth",
                "--trusted-ca-file=" + pki.path("ca.crt"),
                "--wal-dir=" + directory + "/wal");
        var id = restore.member().memberId();
        assertSucceeds(new WaitForProbeAction(
                new MemberStateProbe(access(), expectedMember(id)), TIMEOUT, ActionExecutionPhase.FORWARD));
    }

    private RestoreSnapshot restoreAction(EtcdTool tool, String snapshot) {
        var cluster = dev.runbook.etcd.core.identity.InitialCluster.of(Map.of("m1", peerUrl));
        var spec = new RestoredMemberSpec(
                "m1",
                List.of(peerUrl),
                "m1=" + peerUrl,
                "after",
                OptionalLong.empty(),
                cluster.computeClusterAndMemberIds("after").getMemberId("m1").toString(),
                cluster.computeClusterAndMemberIds("after").clusterId().toString(),
                1,
                OptionalLong.empty(),
                Optional.empty());
        return new RestoreSnapshot(
                tool,
                snapshot,
                directory + "/new",
                Optional.of(directory + "/wal"),
                spec,
                PathAttributes.PRIVATE_DIRECTORY,
                false,
                TIMEOUT,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    @Test
    void rejectsRestoreIntoExistingDirectory() throws Exception {
        Files.createDirectories(directory.resolve("new"));
        Files.writeString(directory.resolve("snap.db"), "x");
        var restore = restoreAction(new EtcdTool.HostBinary("etcdctl", "etcdctl"), directory + "/snap.db");
        assertThat(execute(restore).getFirst()).isInstanceOf(ActionResult.PreconditionFailedResult.class);
        Files.delete(directory.resolve("new"));
        assertThat(execute(restore).getFirst())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().exitCode()).isPresent());
        assertThat(directory.resolve("new")).doesNotExist();
    }

    @Test
    void verifiesCertificateAgainstDialedAddress() throws Exception {
        var port = LocalPorts.freePort();
        var server = new ProcessBuilder(
                        "openssl",
                        "s_server",
                        "-quiet",
                        "-accept",
                        "127.0.0.1:" + port,
                        "-cert",
                        pki.path("server.crt"),
                        "-key",
                        pki.path("server.key"),
                        "-www")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("s_server.log").toFile())
                .start();
        try {
            var ca = Optional.of(pki.path("ca.crt"));
            assertSucceeds(new WaitForProbeAction(
                    new Probe.HttpsHealthProbe("127.0.0.1", port, "/", ca), TIMEOUT, ActionExecutionPhase.FORWARD));
            assertThat(probeFailure(new Probe.HttpsHealthProbe("localhost", port, "/", ca)))
                    .contains("localhost");
            var other = Optional.of(pki.path("other-ca.crt"));
            assertThat(probeFailure(new Probe.HttpsHealthProbe("127.0.0.1", port, "/", other)))
                    .contains("PKIX");
            assertThat(probeFailure(
                            new Probe.HttpsHealthProbe("127.0.0.1", port, "/", Optional.of(directory + "/none"))))
                    .contains("does not exist on cp1");
        } finally {
            server.destroy();
        }
        assertThat(probeFailure(new Probe.HttpsHealthProbe("127.0.0.1", LocalPorts.freePort(), "/", Optional.empty())))
                .containsIgnoringCase("refused");
    }

    @Test
    void connectsToEtcdOnLocalhostWithoutSshTunnel() throws Exception {
        var shell = ShellSettings.forDirectory(directory + "/local");
        try (var local = new NodeFactory(sshd.settings(), shell, new JetcdMemberDialer())
                .createNode(
                        "here",
                        new HostConnectionConfig.LocalConnection(
                                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()))) {
            assertThat(local.evaluateProbe(
                            new MemberStateProbe(access(), ExpectedMemberState.anyHealthyMember()), TIMEOUT))
                    .isEqualTo(new ProbeResult.ProbeSuccess());
        }
    }
}
