package dev.runbook.etcd.history.protection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.ServiceFindings.Kind;
import dev.runbook.etcd.history.store.StoredLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the verdict, the audit of the log and pruning on a store that a generated clock fills as the service would. */
class ProtectedMonthTest {
    private static final Duration STEP = Duration.ofMinutes(30);

    /**
     * The cost of the time from one backup to the next.
     *
     * @param verdictRequests the requests of the verdicts
     * @param requests all reads, listings and deletions
     * @param memory the bytes that the service keeps between two verdicts
     * @param objects the size of a listing
     */
    private record Cost(long verdictRequests, long requests, long memory, long objects) {}

    private final ProtectedStore site = new ProtectedStore();
    private final Random random = new Random(1);

    ProtectedMonthTest() throws IOException {}

    private byte[] createContent(int size) {
        var content = new byte[size];
        random.nextBytes(content);
        return content;
    }

    @Test
    void costsNoMoreForEachDayAfterOneMonth() throws IOException {
        // The log has its full length after a week, and the weekly backups after four.
        var week = measureAfter(9);
        var month = measureAfter(20);
        var later = measureAfter(27);
        System.out.println(List.of(week, month, later));
        assertThat(later.verdictRequests()).isLessThanOrEqualTo(week.verdictRequests());
        assertThat(later.requests()).isLessThanOrEqualTo(month.requests());
        assertThat(later.objects()).isLessThanOrEqualTo(month.objects());
        // The numbers in a manifest gain a digit.
        assertThat(later.memory()).isLessThanOrEqualTo(month.memory() * 101 / 100);
    }

    /** Leaves what the days leave after their pruning. */
    private void skipDays(int days) throws IOException {
        for (int day = 0; day < days; day++) {
            shipHours(24);
            site.backUp();
        }
        site.recordCheck(site.open().readOwnCluster().backups().getFirst(), CheckLevel.DRILLED);
        site.prune();
    }

    private void shipHours(int hours) {
        IntStream.range(0, hours).forEach(_ -> site.ship(Duration.ofHours(1), createContent(8)));
    }

    /** Skips some days, and measures the first quarter of the next one, which has every duty of a day but the drill. */
    private Cost measureAfter(int days) throws IOException {
        skipDays(days);
        var _ = site.judge();
        long firstRequest = site.store.requests.get();
        long verdictRequests = 0;
        long hourStart = site.index();
        for (int step = 1; step <= 12; step++) {
            site.ship(STEP, createContent(8));
            long before = site.store.requests.get();
            var verdict = site.judge();
            verdictRequests += site.store.requests.get() - before;
            assertThat(verdict.store().gap()).isEmpty();
            var summary = verdict.store();
            if (Duty.BACKUP.isDue(summary, ProtectedStore.SETTINGS, site.store.now)) {
                site.backUp();
            } else if (Duty.VERIFICATION.isDue(summary, ProtectedStore.SETTINGS, site.store.now)) {
                site.recordCheck(summary.base().orElseThrow(), CheckLevel.VERIFIED);
            }
            if (step % 2 == 0) {
                site.putPiece(hourStart, createContent(16));
                hourStart = site.index();
                site.audit();
                site.prune();
            }
        }
        var cost = new Cost(
                verdictRequests,
                site.store.requests.get() - firstRequest,
                site.cache.countBytes(),
                site.store.list("").size());
        shipHours(18);
        return cost;
    }

    private void protect() throws IOException {
        site.recordCheck(site.open().readOwnCluster().backups().getFirst(), CheckLevel.DRILLED);
        assertThat(site.judge().risk()).isEmpty();
    }

    /** Damages a piece in a way that no listing shows. */
    private void damage(LogPiece piece) {
        var now = site.store.now;
        site.store.now = piece.time();
        site.store.overwrite(piece.name(), new byte[(int) piece.size()]);
        site.store.now = now;
    }

    /** Ships more than the 64 MB that a command reads back, since each piece counts as 64 kB, and returns the first piece. */
    private LogPiece shipMoreThanLimit() {
        var first = site.ship(Duration.ofSeconds(5), createContent(8));
        IntStream.range(0, 1030).forEach(_ -> site.ship(Duration.ofSeconds(5), createContent(8)));
        return first;
    }

    @Test
    void endsProtectionAfterAuditHasFoundDamageFarFromEndOfLog() throws IOException {
        var first = shipMoreThanLimit();
        byte[] intact = site.store.read(first.name()).readAllBytes();
        damage(first);
        protect();

        site.audit();

        assertThat(site.judge().risk().map(ProtectionVerdict.Risk::cause))
                .contains(ProtectionVerdict.Cause.LOG_HAS_GAP);
        assertThat(site.open()
                        .readOwnLog()
                        .checkNewestPieces(site.store, 0)
                        .findReasonForBackup(ClusterId.parse("c1"), site.index()))
                .isPresent();
        site.store.overwrite(first.name(), intact);
        assertThat(site.judge().risk()).as("after a repair of the piece").isEmpty();
    }

    @Test
    void shortensPeriodAfterAuditsHaveFoundDamageBeforeNewestBackup() throws IOException {
        var start = site.store.now;
        damage(shipMoreThanLimit());
        site.backUp();
        site.ship(Duration.ofSeconds(5), createContent(8));
        assertThat(site.judge().store().period().orElseThrow().start()).isEqualTo(start);

        for (int share = 0; share < 2; share++) {
            site.ship(StoredLog.AUDIT_INTERVAL, createContent(8));
            site.audit();
        }

        protect();
        assertThat(site.judge().store().period().orElseThrow().start()).isAfter(start);
        assertThat(site.store.list(LogPiece.DIRECTORY + "damaged-")).hasSize(1);
        skipDays(16);
        assertThat(site.store.list(LogPiece.DIRECTORY + "damaged-"))
                .as("after the piece has expired")
                .isEmpty();
    }

    @Test
    void keepsBackupThatFollowsGapAsLongAsItsLog() throws IOException {
        site.store.delete(site.ship(Duration.ofHours(1), createContent(8)).name());
        site.backUp();
        var afterGap = site.store.now;
        shipHours(6);
        site.backUp();
        shipHours(1);

        site.prune();

        assertThat(site.judge().store().period().orElseThrow().start()).isEqualTo(afterGap);
        skipDays(8);
        assertThat(site.open().readOwnCluster().backups())
                .noneMatch(backup -> backup.name().taken().equals(afterGap));
    }

    private Optional<ProtectionVerdict.Cause> findCause() throws IOException {
        return site.judge().risk().map(ProtectionVerdict.Risk::cause);
    }

    private void shipRounds(int count) {
        IntStream.range(0, count).forEach(_ -> site.ship(Duration.ofSeconds(5), createContent(8)));
    }

    @Test
    void remembersDamageThatVerdictHasFoundUntilNextBackup() throws IOException {
        shipRounds(1);
        protect();
        damage(site.ship(Duration.ofSeconds(5), createContent(8)));
        shipRounds(1);
        assertThat(site.record(Map.of()).store().gap()).isPresent();

        shipRounds(12);

        assertThat(findCause()).contains(ProtectionVerdict.Cause.LOG_HAS_GAP);
        site.backUp();
        shipRounds(1);
        assertThat(findCause()).isEmpty();
    }

    @Test
    void keepsBackupDamagedAfterDrillThatReadsNoHostFiles() throws IOException {
        shipRounds(1);
        site.backUp();
        shipRounds(1);
        protect();
        assertThat(Duty.VERIFICATION.isDue(site.judge().store(), ProtectedStore.SETTINGS, site.store.now))
                .as("a drill replaces no verification")
                .isTrue();
        var newest = site.judge().store().newest().orElseThrow();

        site.recordCheck(newest, CheckLevel.VERIFIED, /* passed= */ false);
        site.recordCheck(newest, CheckLevel.DRILLED);

        assertThat(findCause()).contains(ProtectionVerdict.Cause.BACKUP_DAMAGED);
        site.recordCheck(newest, CheckLevel.VERIFIED);
        assertThat(findCause()).isEmpty();
    }

    @Test
    void keepsFindingUntilServiceHasSeenItsCure() throws IOException {
        shipRounds(1);
        protect();

        // The numbers pass 9, where their order differs from that of the names.
        for (int fault = 0; fault < 6; fault++) {
            assertThat(site.record(Map.of(Kind.LOGIN, true, Kind.AUDIT, false)).risk())
                    .isPresent();
            var _ = site.record(Map.of(Kind.LOGIN, true));
            var _ = site.record(Map.of());
            site.prune();
            assertThat(findCause()).contains(ProtectionVerdict.Cause.LOGIN_REFUSED);

            assertThat(site.record(Map.of(Kind.LOGIN, false)).risk()).isEmpty();
            assertThat(findCause()).isEmpty();
        }

        site.prune();
        assertThat(site.store.list(LogPiece.DIRECTORY + "finding-"))
                .extracting(StoredObject::name)
                .containsExactly("log/finding-login-12-closed");
    }

    @Test
    void separatesServicesOfReplacedSiteAndNewSite() throws IOException {
        var current = site.judge().store().newest().orElseThrow().name();
        shipHours(6);
        assertThat(site.judge().store().mayBelongToOtherService(site.store.now)).isTrue();
        site.store.now = site.store.now.plusSeconds(120);
        assertThat(site.judge().store().mayBelongToOtherService(site.store.now)).isFalse();

        site.backUpReplacedSite();

        var summary = site.judge().store();
        assertThat(summary.mayBelongToOtherService(site.store.now)).isTrue();
        assertThat(summary.newest().orElseThrow().name()).isEqualTo(current);
        assertThat(Duty.BACKUP.isDue(summary, ProtectedStore.SETTINGS, site.store.now))
                .isTrue();
    }
}
