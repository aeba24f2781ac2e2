package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the shipped runbook switches a member to the restored WAL, wherever the WAL directory is located. */
class WalDirectoryPlanTest {
    private static final String DATA = "/var/lib/etcd/default";
    private static final String WORK = DATA + ".runbook-" + SamplePlans.RUN.id();

    @TempDir
    private Path directory;

    private List<FileAction> planSwitchActions(String wal, UnaryOperator<DataDirectoryFacts> edit) throws IOException {
        var facts = editAllHosts(SampleFacts.external(), FactEdits.withWalDir(edit.apply(SampleFacts.data(wal, 104))));
        var plans = new SamplePlans(directory, facts);
        return SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput())).steps().stream()
                .filter(step -> step.type().equals("switch-data"))
                .flatMap(step -> step.actionsOn("etcd1").stream())
                .flatMap(action -> action instanceof FileAction file ? Stream.of(file) : Stream.empty())
                .toList();
    }

    @Test
    void movesNestedWalDirectoryWithDataDirectory() throws IOException {
        assertThat(planSwitchActions(DATA + "/wal", wal -> wal))
                .containsExactly(
                        new FileAction.MovePath(WORK + "/new-wal", WORK + "/new/wal"),
                        new FileAction.MovePath(DATA, WORK + "/old"),
                        new FileAction.MovePath(WORK + "/new", DATA));
    }

    /** A mount point cannot be moved, so the configuration is changed to point to the new directories. */
    @Test
    void updatesConfigurationInsteadOfMovingMountedDirectory() throws IOException {
        var file = "/etc/default/etcd";
        assertThat(planSwitchActions("/wal", FactEdits::asMountPoint))
                .noneMatch(FileAction.MovePath.class::isInstance)
                .filteredOn(action -> action.describe().startsWith("edit "))
                .singleElement()
                .satisfies(edit -> {
                    assertThat(((PathAction) edit).path()).isEqualTo(file);
                    assertThat(((PathAction.Text) ((PathAction) edit).goal())
                                    .content()
                                    .toString())
                            .contains(
                                    "ETCD_DATA_DIR=" + WORK + "/new\n",
                                    "ETCD_WAL_DIR=/wal/.runbook-" + SamplePlans.RUN.id() + "/new\n");
                });
    }
}
