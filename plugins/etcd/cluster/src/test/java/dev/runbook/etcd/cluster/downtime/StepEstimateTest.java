package dev.runbook.etcd.cluster.downtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StepEstimateTest {
    @Test
    void downtimeEstimateAssumesMembersLoadDataInParallel() {
        assertThat(estimateTwoGigabytesOnThreeHosts(true))
                .containsEntry(ApiDowntimePhase.START_MEMBERS, Duration.ofSeconds(20))
                .containsEntry(ApiDowntimePhase.VERIFY, Duration.ofSeconds(8));
    }

    @Test
    void estimatesLongerVerificationWhenBackupWasNotDownloaded() {
        assertThat(estimateTwoGigabytesOnThreeHosts(false))
                .containsEntry(ApiDowntimePhase.START_MEMBERS, Duration.ofSeconds(20))
                .containsEntry(ApiDowntimePhase.VERIFY, Duration.ofSeconds(24));
    }

    private static Map<ApiDowntimePhase, Duration> estimateTwoGigabytesOnThreeHosts(boolean downloaded) {
        List<Action> send = List.of(new TransferAction.SendFile(
                Path.of("/backup.db"),
                "/var/lib/etcd/snapshot.db",
                2_000_000_000,
                "0".repeat(64),
                PathAttributes.PRIVATE_FILE,
                Optional.of(new BackupStoreFile("s3://backups", "a.db.zst", Optional.of(downloaded))),
                Optional.empty()));
        return StepDurationEstimator.estimateDatabaseReadTimes(
                List.of(new DowntimeStepSummary(
                        "restore",
                        Set.of(ControlPlaneRoles.RESTORES_DATA),
                        Map.of("cp1", send, "cp2", send, "cp3", send))),
                List.of());
    }
}
