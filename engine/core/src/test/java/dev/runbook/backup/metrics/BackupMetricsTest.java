package dev.runbook.backup.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Golden;
import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupCheck.Kind;
import dev.runbook.backup.BackupName;
import dev.runbook.backup.metrics.ClusterBackups.Latest;
import dev.runbook.etcd.client.LocalPrograms;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The metrics and the alerts on them, as Prometheus' own tool reads them. */
class BackupMetricsTest {
    private static final Instant TAKEN = Instant.parse("2026-12-18T02:00:05Z");

    private static final List<ClusterBackups> CLUSTERS = List.of(
            new ClusterBackups(
                    "prod",
                    Optional.of(new Latest(
                            new BackupName("prod", TAKEN, 81_234_567),
                            9_876_543_210L,
                            Optional.of(Duration.ofMillis(8_250)))),
                    List.of(
                            check(Kind.VERIFIED, "2026-12-17T04:00:00Z", true),
                            check(Kind.VERIFIED, "2026-12-18T04:00:00Z", false),
                            check(Kind.DRILLED, "2026-12-01T04:00:00Z", true)),
                    1),
            new ClusterBackups("never \"yet\"", Optional.empty(), List.of(), 0));

    private static BackupCheck check(Kind kind, String at, boolean passed) {
        var recovery = Optional.of(Duration.ofSeconds(61)).filter(_ -> kind == Kind.DRILLED);
        return new BackupCheck(1, "prod-20261201T020005Z-r1", kind, Instant.parse(at), passed, "", recovery);
    }

    @Test
    void theTextIsAsExpected() throws Exception {
        Golden.assertMatches("backup/metrics.prom", BackupMetrics.text(CLUSTERS));
    }

    @Test
    void prometheusReadsTheTextAndTheAlertsFire() throws Exception {
        LocalPrograms.require("promtool");
        var resources = Path.of("src/test/resources/backup").toAbsolutePath();
        assertThat(LocalPrograms.run(resources, "sh", "-c", "promtool check metrics <metrics.prom"))
                .isEmpty();
        assertThat(LocalPrograms.run(resources, "promtool", "check", "rules", "../../../../../../docs/alerts.yml"))
                .contains("SUCCESS");
        assertThat(LocalPrograms.run(resources, "promtool", "test", "rules", "alerts-test.yml"))
                .contains("SUCCESS");
    }
}
