package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the plans for a large backup that stays in its store, so that the controller knows only its manifest. */
class NoDownloadPlanTest {
    private static final long SIZE = 2L * BestEffortConsistencyProbe.MAX_HASHED_BYTES;
    private static final BackupStoreFile STORED =
            new BackupStoreFile("s3://backups/prod", "prod.db.zst", Optional.of(false));

    @TempDir
    private Path directory;

    /** The plan cannot predict the KV hash, so this comparison is the only check of the restored data. */
    @Test
    void comparesHashesOfRestoredMembersDespiteSizeOfDatabase() throws IOException {
        var plan = planRestore();

        assertThat(findActions(plan, WaitForProbeAction.class).map(WaitForProbeAction::probe))
                .anyMatch(probe -> probe instanceof MemberConsistencyProbe(var members) && members.size() == 3);
        assertThat(plan.warnings()).map(Problem::code).containsOnlyOnce("snapshot-not-read");
    }

    @Test
    void makesEachHostDownloadBackupAndVerifyItsChecksum() throws IOException {
        var plan = planRestore();

        assertThat(findActions(plan, TransferAction.SendFile.class)).hasSize(3).allSatisfy(transfer -> {
            assertThat(transfer.stored()).contains(STORED);
            assertThat(transfer.sharedAt()).isEmpty();
        });
        assertThat(findActions(plan, RestoreSnapshot.class)).hasSize(3).noneMatch(RestoreSnapshot::skipHashCheck);
    }

    @Test
    void keepsSafetySnapshotOnHost() throws IOException {
        var plan = planRestore();

        assertThat(findActions(plan, SaveSnapshot.class)).hasSize(1);
        assertThat(findActions(plan, StreamSnapshot.class)).isEmpty();
    }

    @Test
    void refusesRestoreThatForbidsHostsToDownload() throws IOException {
        var plans = createPlans();

        assertRefused(
                plans.planBundled("restore.yml", plans.snapshotInput(), "share=false"),
                "conflicts with `share: false`");
    }

    @Test
    void refusesDrill() throws IOException {
        var plans = createPlans();

        assertRefused(plans.planBundled("drill.yml", plans.snapshotInput()), "drill must download the snapshot");
    }

    private static void assertRefused(Planner.PlanningResult result, String summary) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.problems())
                                .filteredOn(problem -> problem.code().equals("not-downloaded"))
                                .anyMatch(problem -> problem.summary().contains(summary)));
    }

    private Plan planRestore() throws IOException {
        var plans = createPlans();
        return SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));
    }

    private SamplePlans createPlans() throws IOException {
        return new SamplePlans(directory, SampleFacts.stacked()).withBackup(new ManifestOnlyBackup());
    }

    private static <T extends Action> Stream<T> findActions(Plan plan, Class<T> type) {
        return plan.steps().stream()
                .flatMap(step -> step.hosts().values().stream())
                .flatMap(host -> host.actions().stream())
                .filter(type::isInstance)
                .map(type::cast);
    }

    /** Describes every snapshot as {@code --no-download} describes a backup in S3. */
    private static final class ManifestOnlyBackup implements RemoteFileResolver, BackupResolver {
        @Override
        public Optional<Path> resolveLocalPath(String text) {
            return Optional.empty();
        }

        @Override
        public Optional<Problem> fetch(Path local) {
            return Optional.empty();
        }

        @Override
        public FetchedFile describe(Path local) {
            return new FetchedFile(
                    local,
                    local.toString(),
                    Optional.of(STORED),
                    Optional.of(new SnapshotFacts(
                            local,
                            SIZE,
                            "0".repeat(64),
                            /* trailer= */ true,
                            /* revision= */ 272,
                            Optional.of("3.5.0"),
                            /* peerUrls= */ List.of(),
                            /* alarms= */ List.of(),
                            /* usedBytes= */ SIZE,
                            /* storageVersion= */ Optional.empty(),
                            /* keys= */ 100,
                            new SnapshotFacts.AuthAndMembershipState(Optional.empty(), false, List.of(), List.of()))));
        }
    }
}
