package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.WatchedNamespace;
import dev.runbook.fleet.Login;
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
 * The negative control for {@link RestoreStackedTest}: the check of the watching client must fail after an unsafe
 * restore.
 */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class StaleCacheStackedTest {
    @Test
    void clientCacheStaysStaleWithoutRevisionBumpOrApiServerRestart(@TempDir Path directory)
            throws IOException, GeneralSecurityException {
        var cluster = ControlPlanes.stacked();
        var fleet = cluster.fleet();
        cluster.awaitSettled();
        var program = new CliRunner(directory.resolve("state"));
        try (var namespace = WatchedNamespace.create(fleet)) {
            var snapshot = cluster.backUp(program, directory.resolve("backup.db"), Login.ROOT);
            namespace.change();
            var later = cluster.writeUniqueObject("later");

            var restored = program.run(cluster.applyArguments(
                    unsafeRestoreRunbook().writeTo(directory), Login.ROOT, "snapshot=" + snapshot));

            assertThat(cluster.objectPresence(later)).as("%s", restored).isEqualTo(cluster.sameForAllNodes(false));
            assertThatThrownBy(
                            () -> namespace.watcher().awaitContent(WatchedNamespace.AT_BACKUP, Duration.ofSeconds(10)))
                    .hasMessageContaining("the cache is " + new TreeMap<>(WatchedNamespace.AFTER_BACKUP));
        } finally {
            // These processes hold resource versions that the restored cluster has not reached.
            fleet.node("cp1").exec("pkill -KILL '^kube-'");
            fleet.worker().exec("systemctl restart kubelet").requireSuccess("restart the worker's kubelet");
            cluster.awaitSettled();
        }
    }

    /**
     * Returns an unsafe restore runbook that stops once the API servers have started, because the later checks would
     * only time out.
     */
    private static RunbookText unsafeRestoreRunbook() {
        return RunbookText.shipped("restore.yml")
                .replace("    restore:\n", "    restore:\n      bump: none\n")
                .replace("    stop-apiserver:\n", """
                        when: host.name != "cp1"
                        allow: [{rule: RB202, reason: The test shows the damage.}]
                        stop-apiserver:
                    """)
                .truncateAt("Verify the API servers");
    }
}
