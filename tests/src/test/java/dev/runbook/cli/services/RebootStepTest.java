package dev.runbook.cli.services;

import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.engine.testkit.StepContract;
import dev.runbook.fleet.DebianSuite;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the test kit on the {@code reboot} step. A container that is started again stands in for a reboot. */
@Tag("fleet")
@Tag("thorough")
class RebootStepTest {
    @Test
    void passesTheStepContract(@TempDir Path directory) throws Exception {
        try (var fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3)) {
            var node = fleet.nodes().getFirst();
            node.enableContainerRestartOnReboot();
            var host = new SystemdHost(fleet, node, directory);
            // Without a running member, the plan consists of the reboot alone.
            host.exec("systemctl disable --now etcd");

            host.createContract(
                            "- reboot: {post_reboot_delay: 1, test_command: systemctl is-active ssh}",
                            "true",
                            "systemctl is-active ssh")
                    .changing(StepContract.Change.EVERY_RUN)
                    .verify();
        }
    }
}
