package dev.runbook.etcd.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.snapshot.ExpectedHashKv;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpectedRestoreTest {
    @TempDir
    private Path directory;

    /** The expected IDs and hash come from the real members described in the README.md of the sample snapshots. */
    @Test
    void predictsIdsRevisionAndHashOfRestoredCluster() throws Exception {
        try (SnapshotFile snapshot = SnapshotFile.open(SampleSnapshots.writeTo("etcd-3.5.16-mixed", directory))) {
            ExpectedRestore expected = ExpectedRestore.of(
                    RestoredKeyspaceSummary.computeFromSnapshot(snapshot),
                    InitialCluster.parse("m1=http://127.0.0.1:33380"),
                    "fresh",
                    OptionalLong.of(1000));

            assertThat(Long.toUnsignedString(
                            expected.membership().getMemberId("m1").value()))
                    .isEqualTo("3924266865524833352");
            assertThat(Long.toUnsignedString(expected.membership().clusterId().value()))
                    .isEqualTo("16271852812973530920");
            assertThat(expected.hash()).isEqualTo(new ExpectedHashKv(1272, 1272, 3_454_779_380L));
        }
    }
}
