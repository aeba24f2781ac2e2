package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.WatchedNamespace;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Verifies that a client's cache is stale after an unsafe restore, which shows that {@code KubeadmOperationsTest} can
 * detect a stale cache.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class StaleCacheStackedTest {
    private static final int KUBEADM_THRESHOLD = 8;
    private static final int UNREACHABLE_THRESHOLD = 800;

    @Test
    void leavesClientCacheStaleWithoutRevisionBumpOrApiServerRestart(@TempDir Path directory)
            throws IOException, GeneralSecurityException {
        var cluster = ControlPlanes.stacked();
        var fleet = cluster.fleet();
        // Without etcd, the API server fails its liveness probe after 80 s. A restart would empty its watch cache.
        restartWithLivenessThreshold(fleet.node("cp1"), KUBEADM_THRESHOLD, UNREACHABLE_THRESHOLD);
        cluster.awaitSettled();
        var program = new CliRunner(directory.resolve("state"));
        try (var namespace = WatchedNamespace.create(fleet)) {
            var snapshot = cluster.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
            namespace.change();
            var later = cluster.writeUniqueObject("later");

            var restored = program.run(cluster.applyArguments(
                    unsafeRestoreRunbook().writeTo(directory), LoginAccount.ROOT, "snapshot=" + snapshot));

            assertThat(cluster.objectPresence(later)).as("%s", restored).isEqualTo(cluster.sameForAllNodes(false));
            assertThatThrownBy(
                            () -> namespace.watcher().awaitContent(WatchedNamespace.AT_BACKUP, Duration.ofSeconds(10)))
                    .hasMessageContaining("the cache is " + new TreeMap<>(WatchedNamespace.AFTER_BACKUP));
        } finally {
            // Restart the Kubernetes components, because their caches hold resource versions that are higher than the
            // revision of the restored cluster.
            restartWithLivenessThreshold(fleet.node("cp1"), UNREACHABLE_THRESHOLD, KUBEADM_THRESHOLD);
            fleet.worker().exec("systemctl restart kubelet").requireSuccess("restart the worker's kubelet");
            cluster.awaitSettled();
        }
    }

    /** Changes the failure threshold of the API server's liveness probe, and restarts the Kubernetes components. */
    private static void restartWithLivenessThreshold(TestClusterNode node, int from, int to) {
        node.exec("""
            systemctl stop kubelet
            sed -i 's/failureThreshold: %d$/failureThreshold: %d/' /etc/kubernetes/manifests/kube-apiserver.yaml
            pkill -KILL '^kube-' || :
            systemctl start kubelet
            """.formatted(from, to)).requireSuccess("restart the Kubernetes components");
    }

    /**
     * Returns an unsafe restore runbook that ends after the API servers have started. The later checks are omitted,
     * because they would time out.
     */
    private static RunbookText unsafeRestoreRunbook() {
        return RunbookText.shipped("restore.yml")
                .replace("    restore:\n", "    restore:\n      bump: none\n")
                .replace("    stop-apiserver:\n", """
                        when: inventory_hostname != "cp1"
                        allow: [{rule: RB202, reason: The test demonstrates the stale cache.}]
                        stop-apiserver:
                    """)
                .truncateAt("Verify the API servers");
    }
}
