package dev.runbook.etcd.history.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import dev.runbook.etcd.history.select.RetentionEvaluator.RetentionDecision;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Tests the properties that must hold for every backup history and retention policy. */
class RetentionPropertyTest {
    private static final Instant NOW = Instant.parse("2026-12-18T12:00:00Z");

    @Property(tries = 3000)
    void alwaysKeepsNewestCompleteAndNewestVerifiedBackups(
            @ForAll("histories") List<StoredBackup> backups, @ForAll("policies") RetentionPolicy policy) {
        var kept = retainedBackups(policy, backups);
        for (var filter : List.<Predicate<StoredBackup>>of(
                backup -> backup.condition() != IntegrityStatus.INCOMPLETE,
                backup -> backup.condition() == IntegrityStatus.COMPLETE
                        || backup.condition() == IntegrityStatus.VERIFIED,
                backup -> backup.condition() == IntegrityStatus.VERIFIED)) {
            backups.stream()
                    .filter(backup -> !backup.name().taken().isAfter(NOW))
                    .filter(filter)
                    .max(Comparator.comparing(backup -> backup.name().taken()))
                    .ifPresent(newest -> assertThat(kept).contains(newest));
        }
    }

    @Property(tries = 1000)
    void keepsRecentUploadsAndFutureDatedBackups(
            @ForAll("histories") List<StoredBackup> backups, @ForAll("policies") RetentionPolicy policy) {
        assertThat(retainedBackups(policy, backups))
                .containsAll(backups.stream()
                        .filter(backup -> backup.name().taken().isAfter(NOW)
                                || (backup.condition() == IntegrityStatus.INCOMPLETE
                                        && backup.name().taken().isAfter(NOW.minus(Duration.ofDays(1)))))
                        .toList());
    }

    @Property(tries = 3000)
    void keepsSameBackupsWhenPolicyIsAppliedTwice(
            @ForAll("histories") List<StoredBackup> backups, @ForAll("policies") RetentionPolicy policy) {
        var kept = retainedBackups(policy, backups);
        assertThat(retainedBackups(policy, kept)).isEqualTo(kept);
    }

    @Property(tries = 200)
    void keepsAllBackupsWhenPolicyIsEmpty(@ForAll("histories") List<StoredBackup> backups) {
        assertThat(retainedBackups(RetentionPolicy.EMPTY, backups)).containsExactlyInAnyOrderElementsOf(backups);
    }

    @Property(tries = 1000)
    void returnsOneDecisionWithReasonPerBackup(
            @ForAll("histories") List<StoredBackup> backups, @ForAll("policies") RetentionPolicy policy) {
        var decisions = RetentionEvaluator.decideRetention(policy, backups, Set.of(), NOW);
        assertThat(decisions).extracting(RetentionDecision::backup).containsExactlyInAnyOrderElementsOf(backups);
        assertThat(decisions).extracting(RetentionDecision::reason).noneMatch(String::isBlank);
    }

    private static List<StoredBackup> retainedBackups(RetentionPolicy policy, List<StoredBackup> backups) {
        return RetentionEvaluator.decideRetention(policy, backups, Set.of(), NOW).stream()
                .filter(RetentionDecision::kept)
                .map(RetentionDecision::backup)
                .toList();
    }

    /**
     * Generates random sets of backups with timestamps between three years ago and one day from now. Backups are at
     * least half an hour apart.
     */
    @Provide
    Arbitrary<List<StoredBackup>> histories() {
        var halfHoursAgo = Arbitraries.oneOf(
                Arbitraries.integers().between(-48, 200), Arbitraries.integers().between(0, 3 * 365 * 48));
        return Combinators.combine(
                        halfHoursAgo, Arbitraries.longs().between(0, 1000), Arbitraries.of(IntegrityStatus.class))
                .as((ago, size, condition) -> new StoredBackup(
                        new BackupName("prod", NOW.minus(Duration.ofMinutes(30L * ago)), 1000, ""),
                        size,
                        condition,
                        true))
                .list()
                .uniqueElements(StoredBackup::name)
                .ofMaxSize(40);
    }

    @Provide
    Arbitrary<RetentionPolicy> policies() {
        return Combinators.combine(
                        Arbitraries.maps(
                                        Arbitraries.of(RetentionInterval.class),
                                        Arbitraries.integers().between(1, 12))
                                .ofMaxSize(4),
                        Arbitraries.integers()
                                .between(1, 2000)
                                .map(hours -> Duration.ofHours(hours))
                                .optional(),
                        Arbitraries.longs().between(1, 20_000).optional())
                .as(RetentionPolicy::new);
    }
}
