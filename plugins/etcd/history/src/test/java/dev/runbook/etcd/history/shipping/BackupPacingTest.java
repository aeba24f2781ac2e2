package dev.runbook.etcd.history.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.runbook.etcd.history.shipping.BackupNeed.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackupPacingTest {
    private final BackupPacing pacing = new BackupPacing();
    private Instant now = Instant.parse("2027-01-09T00:00:00Z");

    private boolean hasTurn(Kind kind) {
        return catchThrowable(() -> pacing.requireTurn(new BackupNeed(kind, "of a test"), now)) == null;
    }

    /** Tries in every minute of a day, as the service does, and returns the number of attempts. */
    private int failForOneDay(Kind kind, boolean stores) {
        int attempts = 0;
        for (int minute = 0; minute < 24 * 60; minute++) {
            now = now.plusSeconds(60);
            if (hasTurn(kind)) {
                attempts++;
                pacing.record(kind, now, now, stores, Optional.of("a file is missing"));
            }
        }
        return attempts;
    }

    @Test
    void storesFewSnapshotsForMissingHostFilesAndDelaysNoOtherBackup() {
        assertThat(failForOneDay(Kind.HOST_FILES, /* stores= */ true)).isEqualTo(8);

        assertThat(catchThrowable(() -> pacing.requireTurn(new BackupNeed(Kind.HOST_FILES, "of a test"), now)))
                .hasMessageContainingAll("waits until", "a file is missing");
        assertThat(Stream.of(Kind.values()).filter(kind -> !hasTurn(kind))).containsExactly(Kind.HOST_FILES);
    }

    @Test
    void repeatsAttemptThatStoresNothingWithinTwoMinutes() {
        assertThat(failForOneDay(Kind.NEW_KEYS, /* stores= */ false)).isGreaterThanOrEqualTo(24 * 30);
    }

    @Test
    void beginsWithShortPauseAfterQuietTime() {
        assertThat(failForOneDay(Kind.REPAIR, /* stores= */ true)).isLessThan(35);
        now = now.plus(Duration.ofHours(3));
        pacing.record(Kind.REPAIR, now, now, /* hasStored= */ true, Optional.empty());
        now = now.plusSeconds(10);

        assertThat(hasTurn(Kind.REPAIR)).isTrue();
    }
}
