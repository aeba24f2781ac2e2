package dev.runbook.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests a restore drill on a kubeadm node, where etcd and its tools exist only in a container image. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Tag("thorough")
class DrillStackedTest {
    @Test
    void runsRestoreDrillInContainersFromEtcdImage(@TempDir Path directory) {
        var controlPlane = ControlPlanes.stacked();
        var program = new CliRunner(directory.resolve("state"));
        controlPlane.awaitHealthy();
        var snapshot = controlPlane.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
        var before = ControlPlaneState.of(controlPlane);

        var drill = program.run(controlPlane.applyArguments(
                        CliRunner.shippedRunbook("drill.yml"), LoginAccount.ROOT, "snapshot=" + snapshot, "--details"))
                .expect(ExitCode.DONE);

        assertThat(drill.stdout())
                .contains(
                        "ctr run registry.k8s.io/etcd",
                        "start temporary member drill1 without network access",
                        "recovered in");
        assertThat(DrillLeftovers.findOn(controlPlane)).isEqualTo(controlPlane.sameForAllNodes(DrillLeftovers.NONE));
        before.assertUnchanged(controlPlane);
    }
}
