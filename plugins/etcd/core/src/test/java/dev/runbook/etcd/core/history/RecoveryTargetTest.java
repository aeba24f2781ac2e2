package dev.runbook.etcd.core.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryTargetTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-09T13:00:00Z",
                "2027-01-09t13:00z",
                "2027-01-09T13:00:00.000Z",
                "2027-01-09T14:00:00+01:00[Europe/Berlin]",
                "2027-01-09T18:30:00+0530",
                "2027-01-09 14:00:00+01",
                "2027-01-09 08:00:00 -0500",
                "2027-01-09 13:00 UTC",
                "2027-01-09 13:00:00 +0000 UTC",
                "2027-01-09\u00a013:00:00 utc ",
                "Sat 2027-01-09 13:00:00 UTC",
                "Sat Jan  9 13:00:00 UTC 2027",
                "Sat Jan  9 16:00:00 +03 2027",
                "Sat Jan  9 01:00:00 PM UTC 2027",
                "Sat 09 Jan 2027 01:00:00 PM UTC",
                "Sat, 09 Jan 2027 13:00:00 GMT",
                "Sat, 09 Jan 2027 14:00:00 +0100"
            })
    void readsTimeAsOtherToolsPrintIt(String text) {
        assertThat(RecoveryTarget.parse(text)).contains(new RecoveryTarget.Time(Instant.parse("2027-01-09T13:00:00Z")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-09 13:00:00 CST",
                "2027-01-09 13:00:00 +0100 UTC",
                "2027-01-09 13:00:00 UTC+1",
                "2027-01-09T13:00.5Z",
                "Sun 2027-01-09 13:00:00 UTC",
                "Jan 09 13:00:00 UTC",
                "2027-02-30T13:00:00Z",
                "2027-01-09",
                "2027-01-09 UTC",
                ""
            })
    void refusesTimeThatIsAmbiguousOrContradictsItself(String text) {
        assertThat(RecoveryTarget.parse(text)).isEmpty();
    }

    @Test
    void assumesNoZone() {
        assertThat(RecoveryTarget.parse("Sat 2027-01-09 13:00:00"))
                .contains(new RecoveryTarget.TimeWithoutOffset("2027-01-09T13:00:00"));
    }
}
