package dev.runbook.etcd.history.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.LocalBinaries;
import dev.runbook.Repository;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.history.metrics.ClusterBackupStatus.LatestBackup;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the backup metrics and their alerting rules with promtool. */
class BackupMetricsTest {
    private static final Instant TAKEN = Instant.parse("2026-12-18T02:00:05Z");

    private static final List<ClusterBackupStatus> CLUSTERS = List.of(
            new ClusterBackupStatus(
                    "prod",
                    Optional.of(new LatestBackup(new BackupName("prod", TAKEN, 81_234_567, ""), 9_876_543_210L)),
                    List.of(
                            check(CheckLevel.VERIFIED, "2026-12-17T04:00:00Z", true),
                            check(CheckLevel.VERIFIED, "2026-12-18T04:00:00Z", false),
                            check(CheckLevel.DRILLED, "2026-12-01T04:00:00Z", true)),
                    1,
                    Optional.of(TAKEN.plusSeconds(3600)),
                    true),
            new ClusterBackupStatus("never \"yet\"", Optional.empty(), List.of(), 0, Optional.empty(), false));

    private static BackupCheckResult check(CheckLevel kind, String at, boolean passed) {
        Optional<Duration> recovery =
                kind == CheckLevel.DRILLED ? Optional.of(Duration.ofSeconds(61)) : Optional.empty();
        return new BackupCheckResult(
                1,
                "prod-20261201T020005Z-r1",
                kind,
                Instant.parse(at),
                passed,
                "",
                recovery,
                recovery.map(_ -> BackupCheckResult.TrialResult.PASSED));
    }

    @Test
    void rendersMetricsThatMatchGoldenFile() throws Exception {
        GoldenFiles.assertMatches("backup/metrics.prom", BackupMetrics.render(CLUSTERS));
    }

    @Test
    void validatesMetricsAndAlertRulesWithPromtool() throws Exception {
        LocalBinaries.require("promtool");
        var resources = Path.of("src/test/resources/backup").toAbsolutePath();
        assertThat(LocalBinaries.run(resources, "sh", "-c", "promtool check metrics <metrics.prom"))
                .isEmpty();
        assertThat(LocalBinaries.run(
                        resources,
                        "promtool",
                        "check",
                        "rules",
                        Repository.ROOT.resolve("docs/alerts.yml").toString()))
                .contains("SUCCESS");
        assertThat(LocalBinaries.run(resources, "promtool", "test", "rules", "alerts-test.yml"))
                .contains("SUCCESS");
    }
}
