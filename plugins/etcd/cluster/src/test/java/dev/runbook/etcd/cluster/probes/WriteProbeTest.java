package dev.runbook.etcd.cluster.probes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.model.HashAtRevision;
import dev.runbook.etcd.core.client.LocalEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the probes that depend on writes against a real etcd. */
@Timeout(120)
class WriteProbeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    @Test
    void writeCheckLeavesKeysLeasesAndRevisionUnchanged() throws Exception {
        try (var etcd = start();
                var node = createNode()) {
            etcd.etcdctl("put", "/registry/a", "1");
            var before = etcd.etcdctl("endpoint", "hashkv", "-w", "json");

            assertThat(node.evaluateProbe(new MemberWritableProbe(access(etcd), List.of()), TIMEOUT))
                    .isEqualTo(new ProbeResult.ProbeSuccess());

            assertThat(etcd.etcdctl("endpoint", "hashkv", "-w", "json")).isEqualTo(before);
            assertThat(etcd.etcdctl("lease", "list")).contains("found 0 leases");
        }
    }

    @Test
    void detectsFullDatabaseBeforeAlarmIsRaised() throws Exception {
        try (var etcd = start("--quota-backend-bytes=4096");
                var node = createNode()) {
            assertThat(etcd.etcdctl("alarm", "list")).isBlank();
            node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
            var wait = new WaitForProbeAction(
                    new MemberWritableProbe(access(etcd), List.of()), TIMEOUT, ActionExecutionPhase.FORWARD);

            var result = node.execute(new ActionBatch("r1", 1, 1, List.of(wait)), (_, _) -> {})
                    .results()
                    .getFirst();

            assertThat(result)
                    .isInstanceOfSatisfying(
                            ActionResult.FailedResult.class,
                            failed -> assertThat(failed.failure().summary())
                                    .startsWith("etcd rejects writes because alarm NOSPACE")
                                    .contains("runbook apply make-room"));
            assertThat(probeWarning(node, new MemberWritableProbe(access(etcd), List.of("NOSPACE"))))
                    .startsWith("etcd still rejects writes");
            assertThat(probeWarning(
                            node,
                            new LeaseRenewalProbe(
                                    access(etcd), 1, Optional.empty(), Optional.empty(), Optional.empty())))
                    .startsWith("leases cannot be renewed because alarm NOSPACE")
                    .doesNotContain("kubelet");
        }
    }

    /** This is the verification of a resumed restore whose members have served clients in the meantime. */
    @Test
    void comparesHashOfRestoreUnlessClientsHaveCompactedItsRevision() throws Exception {
        try (var etcd = start();
                var node = createNode()) {
            var wrongHash = Optional.of(new HashAtRevision(2, 1));
            var probe = new MemberStateProbe(
                    access(etcd),
                    new ExpectedMemberState(Optional.empty(), Optional.empty(), OptionalLong.of(2), wrongHash, true));
            etcd.etcdctl("put", "/registry/a", "restored");
            etcd.etcdctl("put", "/registry/a", "acknowledged");
            assertThat(node.evaluateProbe(probe, TIMEOUT)).isInstanceOf(ProbeResult.ProbeFailure.class);

            etcd.etcdctl("compact", "3");

            assertThat(probeWarning(node, probe)).startsWith("the KV hash was not compared with the snapshot");
        }
    }

    private static String probeWarning(Node node, Probe probe) throws Exception {
        return ((ProbeResult.ProbeSuccess) node.evaluateProbe(probe, TIMEOUT))
                .warning()
                .orElseThrow();
    }

    private LocalEtcd start(String... flags) throws Exception {
        return LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "writes", flags)
                .awaitReady();
    }

    private Node createNode() {
        var shell = ShellSettings.forDirectory(directory + "/state");
        return new NodeFactory(SshSettings.defaults(directory), shell, new JetcdMemberDialer())
                .createNode(
                        "here",
                        new HostConnectionConfig.LocalConnection(
                                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()));
    }

    private static EtcdConnectionConfig access(LocalEtcd etcd) {
        return new EtcdConnectionConfig("127.0.0.1", etcd.clientPort, Optional.empty());
    }
}
