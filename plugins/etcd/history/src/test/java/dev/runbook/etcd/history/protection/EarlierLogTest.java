package dev.runbook.etcd.history.protection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.history.protection.ProtectedStore.Keys;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.store.StoredLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the audit checks, and the verdict reports, the log that is older than the newest backup. */
class EarlierLogTest {
    private final ProtectedStore site = new ProtectedStore();

    EarlierLogTest() throws IOException {}

    private List<LogPiece> ship(int count) {
        var pieces = new ArrayList<LogPiece>();
        for (int number = 0; number < count; number++) {
            pieces.add(site.ship(Duration.ofSeconds(5), ("piece " + number).getBytes(US_ASCII)));
        }
        return pieces;
    }

    /** Makes the existing pieces of the log older than the newest backup, and too old to count as recently written. */
    private void backUpAndWait() throws IOException {
        site.backUp();
        site.ship(StoredLog.AUDIT_INTERVAL.multipliedBy(3), new byte[] {1});
    }

    private int countDamageAfterAudit() throws IOException {
        site.ship(StoredLog.AUDIT_INTERVAL, new byte[] {1});
        site.audit();
        return site.store.list(LogPiece.DIRECTORY + "damaged-").size();
    }

    @Test
    void findsEveryRewrittenPieceInNextAuditWithoutReadingWholeLog() throws IOException {
        // Each piece counts as 64 kB, so an audit reads half of these pieces.
        var pieces = ship(1030);
        backUpAndWait();
        pieces.subList(0, 20).forEach(piece -> site.store.overwrite(piece.name(), new byte[(int) piece.size()]));
        long requests = site.store.requests.get();

        assertThat(countDamageAfterAudit()).isEqualTo(20);
        assertThat(site.store.requests.get() - requests).isLessThan(700);
    }

    @Test
    void readsPiecesThatReplaceDamagedPiece() throws IOException {
        long start = site.index();
        var small = ship(3).getFirst();
        var merged = site.putPiece(start, new byte[] {2});
        backUpAndWait();
        site.store.overwrite(merged.name(), new byte[1]);
        site.store.overwrite(small.name(), new byte[(int) small.size()]);

        assertThat(countDamageAfterAudit()).isEqualTo(2);
    }

    @Test
    void findsTruncatedSignatureButAcceptsEarlierKeys() throws IOException {
        ship(1);
        site.keys = new Keys(site.keys.recipients(), ProtectedStore.createSigner());
        ship(1);
        site.keys = new Keys(site.keys.recipients(), ProtectedStore.createSigner());
        var piece = ship(1).getFirst();
        backUpAndWait();
        assertThat(countDamageAfterAudit()).isZero();

        var stored = site.store.read(piece.name()).readAllBytes();
        site.store.overwrite(piece.name(), Arrays.copyOf(stored, stored.length - 50));

        assertThat(countDamageAfterAudit()).isOne();
    }

    private List<String> listPeriodLines() throws IOException {
        return new VerdictFormatter(site.judge(), site.store.url())
                .formatLines(site.store.now).stream()
                        .filter(line -> line.contains("2026-"))
                        .toList();
    }

    @Test
    void printsOnlyPeriodOfNewestBackupAsRecoverable() throws IOException {
        site.ship(Duration.ofHours(6), new byte[] {1});
        assertThat(listPeriodLines())
                .containsExactly("  Recoverable period: 2026-06-01T00:00:00Z to 2026-06-01T06:00:00Z");

        site.backUp();
        site.ship(Duration.ofHours(1), new byte[] {1});

        assertThat(listPeriodLines())
                .containsExactly(
                        "  Recoverable period: 2026-06-01T06:00:00Z to 2026-06-01T07:00:00Z",
                        "  Earlier points: stored since 2026-06-01T00:00:00Z, but not verified every hour");
    }
}
