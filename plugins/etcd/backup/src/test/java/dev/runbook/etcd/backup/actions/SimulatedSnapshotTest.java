package dev.runbook.etcd.backup.actions;

import static dev.runbook.etcd.cluster.testing.SampleClusters.stackedCluster;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the snapshots of simulated members. */
class SimulatedSnapshotTest {
    @TempDir
    private Path directory;

    @Test
    void writesSnapshotInEtcdFormat() throws Exception {
        var sim = stackedCluster();
        for (int number = 0; number < 300; number++) {
            SimulatedCluster.of(sim).putKey("/registry/key" + number, "value " + number);
        }
        var target = directory.resolve("snapshot.db");
        var access = new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty());
        var result = sim.node("cp1")
                .execute(
                        new ActionBatch(
                                "run",
                                1,
                                1,
                                List.of(new StreamSnapshot(
                                        access, Optional.empty(), target, Duration.ofMinutes(1), Optional.empty()))),
                        (index, ended) -> {});
        assertThat(result.results()).first().isInstanceOf(ActionResult.SuccessResult.class);
        try (var file = SnapshotFile.open(target)) {
            var summary = file.summarize();
            assertThat(summary.storage().trailer().getClass().getSimpleName()).isEqualTo("TrailerVerified");
            assertThat(summary.members()).hasSize(3);
            assertThat(summary.clusterVersion()).contains("3.5.0");
            assertThat(summary.revisions().latest()).isEqualTo(305);
            var keys = new ArrayList<String>();
            KeyspaceView.openAtLatestRevision(file)
                    .forEachKey(
                            key -> key.keyAsString().startsWith("/registry/key"), key -> keys.add(key.keyAsString()));
            assertThat(keys).hasSize(300).isSorted();
        }
    }
}
