package dev.runbook.etcd.cluster.probes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.LocalEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the check for Kubernetes lease renewals against a real etcd. */
@Timeout(120)
class RenewedLeasesTest {
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    private static final List<String> RESTORED = List.of(
            "minions/n1", "minions/gone", "minions/excluded", "leases/kube-node-lease/gone", "masterleases/10.0.0.1");
    private static final List<String> RENEWED =
            List.of("leases/kube-node-lease/n1", "leases/kube-system/kube-scheduler");

    @Test
    void reportsStaleLeasesWithoutFailingCheck(@TempDir Path directory) throws Exception {
        LocalBinaries.require("etcd", "etcdctl");
        var shell = ShellSettings.forDirectory(directory + "/state");
        try (var etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "leases")
                        .awaitReady();
                var node = new NodeFactory(SshSettings.defaults(directory), shell, new JetcdMemberDialer())
                        .createNode(
                                "here",
                                new HostConnectionConfig.LocalConnection(
                                        new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()))) {
            node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
            put(etcd, RESTORED);
            put(etcd, RENEWED);
            var access = new EtcdConnectionConfig("127.0.0.1", etcd.clientPort, Optional.empty());
            var wait = new WaitForProbeAction(
                    new LeaseRenewalProbe(
                            access,
                            1 + RESTORED.size(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.of(List.of("excluded"))),
                    SHORT_TIMEOUT,
                    ActionExecutionPhase.FORWARD);

            var result = node.execute(new ActionBatch("r1", 1, 1, List.of(wait)), (index, ended) -> {})
                    .results()
                    .getFirst();

            assertThat(result)
                    .isInstanceOfSatisfying(
                            ActionResult.SuccessResult.class,
                            done -> assertThat(done.note().orElse("nothing"))
                                    .startsWith("leases were not renewed by nodes gone (restart")
                                    .contains("; API servers 10.0.0.1 (")
                                    .doesNotContain("controllers"));
            put(etcd, List.of("leases/kube-node-lease/excluded"));
            assertThat(node.evaluateProbe(
                            new LeaseRenewalProbe(access, 1, Optional.empty(), Optional.empty(), Optional.empty()),
                            Duration.ofMinutes(1)))
                    .isEqualTo(new ProbeResult.ProbeSuccess());

            // A lease that the run has released must be acquired again.
            var leaders = Optional.of(List.of("kube-controller-manager", "kube-scheduler"));
            assertThat(node.evaluateProbe(
                                    new LeaseRenewalProbe(access, 1, leaders, Optional.empty(), Optional.empty()),
                                    SHORT_TIMEOUT)
                            .toString())
                    .contains("leases were not renewed by controllers kube-controller-manager (");

            // Waiting cannot help a component that no host runs.
            var onlyScheduler = new LeaseRenewalProbe(
                    access, 1, Optional.of(List.of("kube-scheduler")), Optional.empty(), Optional.empty());
            put(etcd, List.of("leases/kube-system/kube-controller-manager"));
            assertThat(node.evaluateProbe(onlyScheduler, SHORT_TIMEOUT))
                    .isInstanceOf(ProbeResult.ProbeSuccess.class)
                    .asString()
                    .contains("kube-controller-manager was not checked");

            // Another control plane in the same etcd has its own leases.
            etcd.etcdctl("put", "/prod/leases/kube-system/kube-controller-manager", "x");
            var other = new LeaseRenewalProbe(access, 1, leaders, Optional.of("/prod/"), Optional.empty());
            assertThat(node.evaluateProbe(other, SHORT_TIMEOUT).toString())
                    .contains("leases were not renewed by controllers kube-scheduler (");
        }
    }

    private static void put(LocalEtcd etcd, List<String> keys) throws Exception {
        for (var key : keys) {
            etcd.etcdctl("put", "/registry/" + key, "x");
        }
    }
}
