package dev.runbook.etcd.cluster.downtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MeasuredOutageTest {
    private static final MeasuredApiDowntime OUTAGE = new MeasuredApiDowntime(
            "r1",
            Set.of("cp1", "cp2"),
            Map.of(
                    ApiDowntimePhase.STOP_API,
                    new MeasuredApiDowntime.PhaseMeasurement(
                            Duration.ofMillis(2305), Set.of("stop-apiserver Await", "stop container kube-apiserver")),
                    ApiDowntimePhase.SWITCH,
                    new MeasuredApiDowntime.PhaseMeasurement(Duration.ofNanos(7), Set.of())));

    @Test
    void preservesDowntimeMeasurementThroughSerialization() {
        assertThat(MeasuredApiDowntime.parse("r1", OUTAGE.serialize())).contains(OUTAGE);
    }

    /**
     * A downtime measurement file may be truncated by a full disk or written by another runbook version. The journal is
     * then read instead.
     */
    @Test
    void rejectsDowntimeFileThatIsTruncatedOrHasUnknownPhase() {
        var text = OUTAGE.serialize();
        for (int length = 0; length < text.length() - 1; length++) {
            assertThat(MeasuredApiDowntime.parse("r1", text.substring(0, length)))
                    .as("%s characters", length)
                    .isEmpty();
        }
        assertThat(MeasuredApiDowntime.parse("r1", text.replace("SWITCH", "SWAP")))
                .isEmpty();
    }
}
