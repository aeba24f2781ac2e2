package dev.runbook.etcd.backup.steps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.backup.actions.BackUpSnapshot;
import dev.runbook.etcd.backup.actions.BackupAction;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStepTest {
    @TempDir
    private Path directory;

    private Planner.PlanningResult plan(ClusterFacts facts, String runbook, String target) throws IOException {
        var plans = new SamplePlans(directory, facts);
        new BackupCapability().steps().forEach(plans::withStepType);
        return plans.planBundled(runbook, "to=" + target);
    }

    @Test
    void refusesBackupOnlyIfEveryMemberLacksItsDatabase() throws IOException {
        var deletion = FactEdits.editData(data -> FactEdits.copy(data, Map.of("databaseBytes", 0L)));

        SamplePlans.requirePlan(
                plan(FactEdits.editHost(SampleFacts.external(), "etcd2", deletion), "backup.yml", "/backups/etcd.db"));
        assertThat(plan(FactEdits.editAllHosts(SampleFacts.external(), deletion), "backup.yml", "/backups/etcd.db"))
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        refused -> assertThat(refused.problems().toString())
                                .contains("database-deleted", "runbook doctor"));
    }

    @Test
    void treatsDirectoryAsStoreInUnencryptedBackupOfShipper() throws IOException {
        var plan = SamplePlans.requirePlan(
                plan(SampleFacts.external(), "parts/back-up-unencrypted.yml", "/srv/backups/prod"));

        assertThat(plan.steps().stream().flatMap(PlannedStep::streamForwardActions))
                .filteredOn(BackupAction.class::isInstance)
                .extracting(action -> ((BackupAction) action).target().store())
                .singleElement()
                .asString()
                .endsWith("/srv/backups/prod");
    }

    /** Only that log shows whether the member still has the last shipped entry. */
    @Test
    void comparesBackupWithLogInSeparateWalDirectory() throws IOException {
        var wal = FactEdits.copy(SampleFacts.external().members().getFirst().data(), Map.of("path", "/mnt/wal"));
        var facts = FactEdits.editAllHosts(SampleFacts.external(), FactEdits.withWalDir(wal));

        var plan = SamplePlans.requirePlan(plan(facts, "parts/back-up-unencrypted.yml", "/srv/backups/prod"));

        assertThat(plan.steps().stream().flatMap(PlannedStep::streamForwardActions))
                .filteredOn(BackUpSnapshot.class::isInstance)
                .map(action -> ((BackUpSnapshot) action).walDirectory().orElseThrow())
                .containsExactly("/mnt/wal");
    }
}
