package dev.runbook.etcd.history.select;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import dev.runbook.etcd.history.select.RetentionEvaluator.RetentionDecision;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests individual retention rules against a fixed backup history. */
class RetentionTest {
    private static final Instant NOW = Instant.parse("2026-12-18T12:00:00Z");

    private static final List<StoredBackup> HISTORY = Stream.of(
                    "2024-02-01T05:00",
                    "2024-02-29T23:00",
                    "2025-06-01T00:10",
                    "2025-12-31T22:00",
                    "2026-01-01T02:00",
                    "2026-11-30T02:00",
                    "2026-12-06T23:59",
                    "2026-12-07T00:01",
                    "2026-12-13T02:00",
                    "2026-12-14T02:00",
                    "2026-12-16T02:00",
                    "2026-12-17T02:00",
                    "2026-12-17T14:00",
                    "2026-12-17T14:59",
                    "2026-12-18T02:00",
                    "2026-12-18T02:30")
            .map(time -> backup(time, IntegrityStatus.COMPLETE))
            .toList();

    private static StoredBackup backup(String time, IntegrityStatus condition) {
        return new StoredBackup(new BackupName("prod", Instant.parse(time + ":00Z"), 7, ""), 100, condition, true);
    }

    /** The expected values come from {@code forget --keep-INTERVAL COUNT --dry-run --json} in restic 0.18. */
    @ParameterizedTest
    @CsvSource({
        "LAST,     3, 12-17T14:59 12-18T02:00 12-18T02:30",
        "HOURLY,   4, 12-16T02:00 12-17T02:00 12-17T14:59 12-18T02:30",
        "DAILY,    3, 12-16T02:00 12-17T14:59 12-18T02:30",
        "WEEKLY,   3, 12-06T23:59 12-13T02:00 12-18T02:30",
        "MONTHLY,  3, 01-01T02:00 11-30T02:00 12-18T02:30",
        "YEARLY,   2, 2025-12-31T22:00 12-18T02:30",
        "YEARLY,   3, 2024-02-29T23:00 2025-12-31T22:00 12-18T02:30",
        // The oldest backup is also kept, because the policy keeps more yearly backups than the history contains.
        "YEARLY,   4, 2024-02-01T05:00 2024-02-29T23:00 2025-12-31T22:00 12-18T02:30"
    })
    void keepsSameBackupsAsRestic(RetentionInterval interval, int count, String times) {
        assertThat(formatRetained(
                        new RetentionPolicy(Map.of(interval, count), Optional.empty(), Optional.empty()), HISTORY))
                .isEqualTo(times);
    }

    @ParameterizedTest
    @CsvSource({
        "P1D,   12-17T14:00 12-17T14:59 12-18T02:00 12-18T02:30",
        "PT12H, 12-17T14:59 12-18T02:00 12-18T02:30",
    })
    void measuresKeepWithinFromNewestBackup(Duration within, String times) {
        var policy = new RetentionPolicy(Map.of(), Optional.of(within), Optional.empty());
        assertThat(formatRetained(policy, HISTORY)).isEqualTo(times);
    }

    @Test
    void keepsBackupsSelectedByAnyRule() {
        var policy = new RetentionPolicy(
                Map.of(RetentionInterval.LAST, 1, RetentionInterval.WEEKLY, 2, RetentionInterval.YEARLY, 2),
                Optional.empty(),
                Optional.empty());
        assertThat(formatRetained(policy, HISTORY)).isEqualTo("2025-12-31T22:00 12-13T02:00 12-18T02:30");
    }

    @Test
    void deletesOldestBackupsToMeetSizeLimit() {
        var policy = new RetentionPolicy(Map.of(RetentionInterval.YEARLY, 4), Optional.empty(), Optional.of(250L));
        assertThat(formatRetained(policy, HISTORY)).isEqualTo("2025-12-31T22:00 12-18T02:30");
    }

    @Test
    void deletesCorruptBackupsBeforeOlderGoodBackupsToMeetSizeLimit() {
        var policy = new RetentionPolicy(Map.of(), Optional.empty(), Optional.of(300L));
        var history = List.of(
                backup("2026-12-13T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-14T02:00", IntegrityStatus.VERIFIED),
                backup("2026-12-15T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-16T02:00", IntegrityStatus.CHECK_FAILED),
                backup("2026-12-17T02:00", IntegrityStatus.CHECK_FAILED),
                backup("2026-12-18T02:00", IntegrityStatus.VERIFIED));

        assertThat(formatRetained(policy, history)).isEqualTo("12-14T02:00 12-15T02:00 12-18T02:00");
    }

    /**
     * A corrupt backup must not displace a good backup, and a check that failed by mistake must not cause a deletion.
     */
    @Test
    void keepsGoodBackupWhenNewerBackupFailedVerification() {
        var policy = new RetentionPolicy(Map.of(RetentionInterval.LAST, 1), Optional.empty(), Optional.empty());
        var history = List.of(
                backup("2026-12-15T02:00", IntegrityStatus.VERIFIED),
                backup("2026-12-16T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-17T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-18T02:00", IntegrityStatus.CHECK_FAILED));
        assertThat(formatRetained(policy, history)).isEqualTo("12-15T02:00 12-17T02:00 12-18T02:00");
    }

    @ParameterizedTest
    @EnumSource(names = {"LAST", "DAILY"})
    void keepsRequestedNumberOfGoodBackupsNextToCorruptBackups(RetentionInterval interval) {
        var policy = new RetentionPolicy(Map.of(interval, 2), Optional.empty(), Optional.empty());
        var history = List.of(
                backup("2026-12-14T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-15T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-16T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-17T02:00", IntegrityStatus.CHECK_FAILED),
                backup("2026-12-18T02:00", IntegrityStatus.CHECK_FAILED));
        assertThat(formatRetained(policy, history)).isEqualTo("12-15T02:00 12-16T02:00 12-17T02:00 12-18T02:00");
    }

    @Test
    void keepsOldIncompleteBackupUntilNewerGoodBackupExists() {
        var policy = new RetentionPolicy(Map.of(RetentionInterval.LAST, 1), Optional.empty(), Optional.empty());
        var incomplete = backup("2026-12-10T02:00", IntegrityStatus.INCOMPLETE);
        var corrupt = backup("2026-12-11T02:00", IntegrityStatus.CHECK_FAILED);
        var good = backup("2026-12-12T02:00", IntegrityStatus.COMPLETE);

        assertThat(formatRetained(policy, List.of(incomplete, corrupt))).isEqualTo("12-10T02:00 12-11T02:00");
        assertThat(formatRetained(policy, List.of(incomplete, corrupt, good))).isEqualTo("12-12T02:00");
    }

    @Test
    void keepsBackupThatNoLaterBackupContinuesDespiteSizeLimit() {
        var policy = new RetentionPolicy(Map.of(RetentionInterval.YEARLY, 4), Optional.empty(), Optional.of(1L));
        var uncontinued = HISTORY.getFirst();

        assertThat(RetentionEvaluator.decideRetention(policy, HISTORY, Set.of(uncontinued.name()), NOW))
                .filteredOn(RetentionDecision::kept)
                .extracting(RetentionDecision::backup)
                .containsExactly(HISTORY.getLast(), uncontinued);
    }

    @Test
    void givesReasonForEveryRetentionDecision() {
        var policy = new RetentionPolicy(Map.of(RetentionInterval.DAILY, 2), Optional.empty(), Optional.of(350L));
        var history = List.of(
                backup("2026-12-10T02:00", IntegrityStatus.INCOMPLETE),
                backup("2026-12-15T02:00", IntegrityStatus.VERIFIED),
                backup("2026-12-16T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-17T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-18T02:00", IntegrityStatus.COMPLETE),
                backup("2026-12-18T11:55", IntegrityStatus.INCOMPLETE),
                backup("2027-01-01T02:00", IntegrityStatus.COMPLETE));
        assertThat(RetentionEvaluator.decideRetention(policy, history, Set.of(), NOW))
                .extracting(decision ->
                        (decision.kept() ? "keep " : "remove ") + label(decision.backup()) + ": " + decision.reason())
                .containsExactly(
                        "keep 2027-01-01T02:00: the backup's timestamp is in the future (incorrect clock)",
                        "keep 12-18T11:55: the upload may still be in progress",
                        "keep 12-18T02:00: newest complete, newest backup without a known integrity problem",
                        "remove 12-17T02:00: the backups exceed the total size limit",
                        "remove 12-16T02:00: the backup does not match any retention rule",
                        "keep 12-15T02:00: newest verified",
                        "remove 12-10T02:00: the backup is incomplete, and a newer complete backup exists");
    }

    @Test
    void rejectsRetentionCountBelowOne() {
        assertThatThrownBy(() ->
                        new RetentionPolicy(Map.of(RetentionInterval.DAILY, 0), Optional.empty(), Optional.empty()))
                .hasMessage("the number of daily backups to keep must be at least 1, but got 0");
    }

    private static String formatRetained(RetentionPolicy policy, List<StoredBackup> history) {
        return String.join(
                " ",
                RetentionEvaluator.decideRetention(policy, history, Set.of(), NOW).reversed().stream()
                        .filter(RetentionDecision::kept)
                        .map(decision -> label(decision.backup()))
                        .toList());
    }

    /** Returns the time of a backup, omitting the year if it is the year of {@link #NOW}. */
    private static String label(StoredBackup backup) {
        return backup.name().taken().toString().replace("2026-", "").replace(":00Z", "");
    }
}
