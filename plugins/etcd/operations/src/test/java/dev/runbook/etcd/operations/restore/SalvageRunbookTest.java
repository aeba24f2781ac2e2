package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.cluster.testing.SampleProofs.assertInvariantsHold;
import static dev.runbook.etcd.cluster.testing.SampleProofs.stacked;

import dev.runbook.etcd.cluster.simulation.files.QuorumLossScenario;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the recovery of a member's data satisfies the invariants in every scenario. */
@Tag("slow")
@Tag("sweep")
class SalvageRunbookTest {
    @TempDir
    private Path directory;

    @Test
    void recoversDatabaseWithoutWalInEveryScenario() throws Exception {
        assertInvariantsHold(
                directory,
                QuorumLossScenario.of(stacked()),
                "salvage.yml",
                "to=" + directory.resolve("salvaged.db"),
                "database_only=true");
    }
}
