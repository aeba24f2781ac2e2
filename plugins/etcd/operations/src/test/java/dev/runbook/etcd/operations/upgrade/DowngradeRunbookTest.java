package dev.runbook.etcd.operations.upgrade;

import static dev.runbook.etcd.cluster.testing.SampleProofs.assertInvariantsHold;
import static dev.runbook.etcd.cluster.testing.SampleProofs.stacked;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a downgrade satisfies the invariants in every scenario. */
@Tag("slow")
@Tag("sweep")
class DowngradeRunbookTest {
    @TempDir
    private Path directory;

    @Test
    void downgradesOneMinorVersionSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(directory, stacked("3.7.1"), "downgrade-etcd.yml", "version=3.6.14");
    }
}
