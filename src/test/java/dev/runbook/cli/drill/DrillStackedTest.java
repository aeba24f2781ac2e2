package dev.runbook.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.fleet.Login;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A rehearsal on a kubeadm node, which has etcd and its tools in an image only. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class DrillStackedTest {
    @Test
    void runsInContainersOfEtcdsImage(@TempDir Path folder) {
        var controlPlane = ControlPlanes.stacked();
        var program = new Program(folder.resolve("state"));
        controlPlane.awaitHealthy();
        var snapshot = controlPlane.backUp(program, folder.resolve("backup.db"), Login.ROOT);
        var before = ControlPlaneState.of(controlPlane);

        var drill = program.run(controlPlane.apply(
                        Program.shipped("drill.yml"), Login.ROOT, "snapshot=" + snapshot, "--details"))
                .expect(ExitCode.DONE);

        assertThat(drill.stdout()).contains("ctr run registry.k8s.io/etcd", "start drill1 at https://", "recovered in");
        assertThat(Leftovers.on(controlPlane)).isEqualTo(controlPlane.all(Leftovers.NONE));
        before.assertUnchanged(controlPlane);
    }
}
