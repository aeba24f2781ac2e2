package dev.runbook.etcd.doctor.evidence;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExaminationScheduleTest {
    private final AtomicLong nanos = new AtomicLong();
    private final ExaminationSchedule schedule = new ExaminationSchedule(nanos::get);

    private long advance(long seconds) {
        return nanos.addAndGet(ofSeconds(seconds).toNanos());
    }

    @ParameterizedTest
    @CsvSource({"0, 5, 0", "3, 2, 3", "7, 0, 5"})
    void keepsFullPauseForReadsBeforeAndAfterProbes(long probeWait, long readDelay, long laterReadDelay) {
        assertThat(schedule.computeRemainingPause()).isZero();
        var _ = schedule.awaitProbes(() -> advance(probeWait));

        assertThat(schedule.beginPause(ofSeconds(5))).isEqualTo(ofSeconds(readDelay));
        var _ = advance(readDelay);
        assertThat(schedule.computeRemainingPause()).isEqualTo(ofSeconds(laterReadDelay));
    }
}
