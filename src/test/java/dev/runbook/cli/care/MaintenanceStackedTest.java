package dev.runbook.cli.care;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.fleet.Login;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The runbooks that restart nothing, on a kubeadm cluster. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class MaintenanceStackedTest {
    @TempDir
    private Path folder;

    @Test
    void defragmentsEveryMember() {
        var cluster = ControlPlanes.stacked();
        cluster.awaitHealthy();
        var before = databaseInodes(cluster);

        new Program(folder.resolve("state"))
                .run(cluster.apply(Program.shipped("maintain.yml"), Login.OPS, "{\"rule\": \"db_size > 0\"}"))
                .expect(ExitCode.DONE);

        var after = databaseInodes(cluster);
        before.forEach((node, inode) -> assertThat(after.get(node)).as(node).isNotEqualTo(inode));
        assertThat(cluster.have(cluster.writeNew("accepted"))).isEqualTo(cluster.all(true));
    }

    /** Defragmentation replaces the file. */
    private static Map<String, String> databaseInodes(ControlPlane cluster) {
        return cluster.onEach(
                node -> node.exec("stat -c %i /var/lib/etcd/member/snap/db").require("stat the database"));
    }

    @Test
    void sendsTheRestoreTool() throws IOException {
        var cluster = ControlPlanes.stacked();
        var tool = Files.writeString(folder.resolve("etcdutl"), "#!/bin/sh\necho sent\n");
        try {
            new Program(folder.resolve("state"))
                    .run(cluster.apply(Program.shipped("etcd-tools.yml"), Login.OPS, "program=" + tool))
                    .expect(ExitCode.DONE);

            assertThat(cluster.onEach(node -> node.exec("etcdutl").stdout())).isEqualTo(cluster.all("sent\n"));
        } finally {
            cluster.onEach(node -> node.exec("rm -f /usr/local/bin/etcdutl").require("remove the tool"));
        }
    }
}
