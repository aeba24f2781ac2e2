package dev.runbook.cli.salvage;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests recovery from quorum loss on etcd 3.4. {@code SystemdLifeTest} does the same on etcd 3.5. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class LostQuorumTest {
    @Test
    @Tag("thorough")
    void restoresAllAcknowledgedWritesOnEtcd34(@TempDir Path directory) {
        QuorumLoss.assertAcknowledgedWritesAreRestored(
                ControlPlanes.external(DebianSuite.BOOKWORM), new CliRunner(directory.resolve("state")), directory);
    }
}
