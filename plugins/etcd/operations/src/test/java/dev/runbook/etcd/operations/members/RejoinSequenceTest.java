package dev.runbook.etcd.operations.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RejoinSequenceTest {
    @ParameterizedTest
    @CsvSource({
        "before,  false, clock-skew,      true",
        "unknown, false, clock-skew,      true",
        "after,   false, clock-skew,      false",
        "before,  true,  clock-skew,      false",
        "before,  false, old-writes-lost, false"
    })
    void dropsWritesFromBeforeOutageOnlyIfOperatorAccepts(
            String time, boolean isConfirmed, String code, boolean isRefused) {
        var group =
                new ObsoleteWrites.Group(time.equals("after"), ObsoleteWrites.Difference.CREATED, 1, List.of("key"));
        ObsoleteWrites writes = time.equals("unknown")
                ? new ObsoleteWrites.NotCompared("cp2", "the database is corrupt")
                : new ObsoleteWrites.Compared("cp2", List.of(group));

        assertThat(RejoinSequence.hasUnacceptedLoss(List.of(writes), isConfirmed, List.of(code)))
                .isEqualTo(isRefused);
    }
}
