package dev.runbook.etcd.operations.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.LocalEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the wait for the leader Leases against a real etcd. */
@Timeout(60)
class LeadersActiveProbeTest {
    private static final String SCHEDULER = "/other/leases/kube-system/kube-scheduler";
    private static final String MANAGER = "/other/leases/kube-system/kube-controller-manager";
    private static final String ENCRYPTED = "k8s:enc:aescbc:v1:key1:unreadable";

    /** The member has no lease of an API server, because a long pause lets those leases expire too. */
    @Test
    void passesOnlyIfEveryExistingLeaseIsRenewed(@TempDir Path directory) throws Exception {
        try (var etcd = LocalEtcd.start(
                                directory,
                                "data",
                                LocalEtcd.newPeerUrl(),
                                "token",
                                "--heartbeat-interval=20",
                                "--election-timeout=200")
                        .awaitReady();
                var node = new RemoteShellNode(
                        "cp1",
                        "root",
                        new PrivilegeEscalation.NoPrivilegeEscalation(),
                        LocalTransport::new,
                        ShellSettings.forDirectory(directory + "/state"),
                        new JetcdMemberDialer())) {
            var probe = new LeadersActiveProbe(
                    new EtcdConnectionConfig("127.0.0.1", etcd.clientPort, Optional.empty()),
                    List.of(MANAGER, SCHEDULER));
            etcd.etcdctl("put", MANAGER + "-of-another-cluster", ENCRYPTED);
            assertThat(node.evaluateProbe(probe, Duration.ofSeconds(10))).isEqualTo(new ProbeResult.ProbeSuccess());

            etcd.etcdctl("put", SCHEDULER, ENCRYPTED);
            assertThat(node.evaluateProbe(probe, Duration.ofMillis(300)))
                    .isInstanceOfSatisfying(
                            ProbeResult.ProbeFailure.class,
                            failure -> assertThat(failure.observation())
                                    .startsWith("no controller is renewing " + SCHEDULER + ";"));

            var result = new FutureTask<>(() -> node.evaluateProbe(probe, Duration.ofSeconds(10)));
            Thread.startVirtualThread(result);
            while (!result.isDone()) {
                etcd.etcdctl("put", SCHEDULER, ENCRYPTED);
            }
            assertThat(result.get()).isEqualTo(new ProbeResult.ProbeSuccess());
        }
    }
}
