package dev.runbook.etcd.history.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.LocalBinaries;
import dev.runbook.Repository;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RecoverablePoints;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the backup metrics and their alerting rules with promtool. */
class BackupMetricsTest {
    private static final Instant TAKEN = Instant.parse("2026-12-18T02:00:05Z");

    private static final Instant NOW = Instant.parse("2026-12-19T00:00:00Z");
    private static final BackupName LATEST = new BackupName("prod", TAKEN, 81_234_567, "");

    private static final List<RecoverablePoints> CLUSTERS = List.of(
            new RecoverablePoints(
                    ClusterBackups.of(
                            "prod",
                            List.of(
                                    backup(new BackupName("prod", NOW.plusSeconds(3600), 2, ""), List.of()),
                                    backup(
                                            new BackupName("prod", TAKEN.plusSeconds(7200), 1, ""),
                                            List.of(LATEST.baseName())),
                                    backup(LATEST, List.of()),
                                    new Backup(
                                            "",
                                            new BackupName("prod", Instant.EPOCH, 1, ""),
                                            List.of(),
                                            List.of(
                                                    check(CheckLevel.VERIFIED, "2026-12-17T04:00:00Z", true),
                                                    check(CheckLevel.VERIFIED, "2026-12-18T04:00:00Z", false),
                                                    check(CheckLevel.DRILLED, "2026-12-01T04:00:00Z", true)),
                                            List.of(),
                                            false,
                                            Optional.empty()))),
                    List.of(new LogPiece(
                            new LogPiece.History(TAKEN, new ClusterId(1)),
                            new LogPiece.Position(1, 0),
                            new LogPiece.Position(1, 0),
                            LATEST.revision(),
                            TAKEN.plusSeconds(3600),
                            1,
                            "",
                            true)),
                    Set.of(),
                    List.of(),
                    NOW),
            new RecoverablePoints(ClusterBackups.of("never \"yet\"", List.of()), List.of(), Set.of(), List.of(), NOW));

    private static Backup backup(BackupName name, List<String> lost) {
        var data = new StoredObject(name.baseName() + ".db.zst", 9_876_543_210L, name.taken());
        var loss = new BackupManifest.Loss(lost, List.of(), Optional.empty(), new TreeMap<>());
        var snapshot = new BackupManifest.Snapshot(
                "cp1",
                "3.6.0",
                "1",
                List.of(),
                name.revision(),
                Optional.empty(),
                new TreeMap<>(),
                Optional.empty(),
                Optional.of(lost),
                Optional.empty(),
                Optional.of(1L),
                Optional.of(loss));
        var manifest = new BackupManifest(
                1,
                name.baseName(),
                "db",
                name.taken(),
                new BackupManifest.StoredObjectInfo(data.name(), data.size(), "", 0, "", List.of()),
                snapshot,
                new BackupManifest.CreatorInfo("", "", ""),
                Optional.empty());
        var part =
                new BackupPart("db", Optional.of(data), new BackupPart.ManifestState.ParsedManifest(manifest), false);
        return new Backup(
                "", name, List.of(part), List.of(), List.of(data), name.taken().isAfter(NOW), Optional.empty());
    }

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
