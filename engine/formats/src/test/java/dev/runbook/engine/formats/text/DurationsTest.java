package dev.runbook.engine.formats.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({"90s,PT1M30S", "10m,PT10M", "1h30m,PT1H30M", "500ms,PT0.5S", "2d,PT48H", "0s,PT0S", "1m1ms,PT1M0.001S"})
    void parsesValidDurations(String text, Duration expected) {
        assertThat(Durations.parse(text)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"''", "90", "5 minutes", "m", "-1s", "1.5h", "1s1m", "PT1S"})
    void rejectsInvalidDurations(String text) {
        assertThat(Durations.parse(text)).isEmpty();
    }

    @Property
    void parsesEveryFormattedDuration(@ForAll @LongRange(min = 0, max = 1_000_000_000_000L) long milliseconds) {
        var duration = Duration.ofMillis(milliseconds);
        assertThat(Durations.parse(Durations.format(duration))).contains(duration);
    }

    @ParameterizedTest
    @CsvSource({"PT-5S, 0 s", "PT0.4S, 0 s", "PT59.6S, 1 min", "PT125S, 2 min 5 s", "PT6H30S, 6 h", "PT76H5M, 3 d 4 h"})
    void describesDurationInItsTwoLargestUnits(Duration duration, String expected) {
        assertThat(Durations.describe(duration)).isEqualTo(expected);
    }
}
