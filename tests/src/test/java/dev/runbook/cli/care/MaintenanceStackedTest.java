package dev.runbook.cli.care;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests the maintain runbook on a kubeadm cluster. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class MaintenanceStackedTest {
    @TempDir
    private Path directory;

    @Test
    @Tag("thorough")
    void defragmentsEveryMember() {
        var cluster = ControlPlanes.stacked();
        cluster.awaitHealthy();
        var before = databaseInodes(cluster);

        new CliRunner(directory.resolve("state"))
                .run(cluster.applyArguments(
                        CliRunner.shippedRunbook("maintain.yml"), LoginAccount.OPS, "{\"rule\": \"db_size > 0\"}"))
                .expect(ExitCode.DONE);

        var after = databaseInodes(cluster);
        before.forEach((node, inode) -> assertThat(after.get(node)).as(node).isNotEqualTo(inode));
        assertThat(cluster.objectPresence(cluster.writeUniqueObject("accepted")))
                .isEqualTo(cluster.sameForAllNodes(true));
    }

    /** Returns the inode of each member's database, which changes when defragmentation replaces the file. */
    private static Map<String, String> databaseInodes(ControlPlane cluster) {
        return cluster.mapNodes(
                node -> node.exec("stat -c %i /var/lib/etcd/member/snap/db").requireSuccess("stat the database"));
    }
}
