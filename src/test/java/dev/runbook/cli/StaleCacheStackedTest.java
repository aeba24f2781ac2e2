package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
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

/** The negative control of {@link RestoreStackedTest}: its check of the watching client fails after a careless restore. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class StaleCacheStackedTest {
    @Test
    void clientKeepsDiscardedDataWithoutRevisionBumpAndWithAnApiServerLeftRunning(@TempDir Path folder)
            throws IOException, GeneralSecurityException {
        var cluster = ControlPlanes.stacked();
        var fleet = cluster.fleet();
        cluster.awaitSettled();
        var program = new Program(folder.resolve("state"));
        try (var namespace = WatchedNamespace.create(fleet)) {
            var snapshot = cluster.backUp(program, folder.resolve("backup.db"), Login.ROOT);
            namespace.change();
            var later = cluster.writeNew("later");

            var restored =
                    program.run(cluster.apply(carelessRestore().writeTo(folder), Login.ROOT, "snapshot=" + snapshot));

            assertThat(cluster.have(later)).as("%s", restored).isEqualTo(cluster.all(false));
            assertThatThrownBy(
                            () -> namespace.watcher().awaitContent(WatchedNamespace.AT_BACKUP, Duration.ofSeconds(10)))
                    .hasMessageContaining("the cache is " + new TreeMap<>(WatchedNamespace.AFTER_BACKUP));
        } finally {
            // These processes hold resource versions that the restored cluster has not reached.
            fleet.node("cp1").exec("pkill -KILL '^kube-'");
            fleet.worker().exec("systemctl restart kubelet").require("restart the worker's kubelet");
            cluster.awaitSettled();
        }
    }

    /** Ends when the API servers have started, because the later checks would only wait for their time limits. */
    private static RunbookText carelessRestore() {
        return RunbookText.shipped("restore.yml")
                .replace("    restore:\n", "    restore:\n      bump: none\n")
                .replace("    stop-apiserver:\n", """
                        when: host.name != "cp1"
                        allow: [{rule: RB202, reason: The test shows the damage.}]
                        stop-apiserver:
                    """)
                .upTo("Verify the API servers");
    }
}
