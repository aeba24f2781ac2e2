package dev.runbook.etcd.core.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.runbook.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class MetricsPageTest {
    /** Sample metrics with counts reported by etcd 3.4.23, plus two peers with different latencies. */
    private static final PrometheusMetrics PAGE = PrometheusMetrics.parse("""
        # TYPE fsync histogram
        fsync_bucket{le="0.001"} 3
        fsync_bucket{le="0.002"} 5
        fsync_bucket{le="0.004"} 5
        fsync_bucket{le="0.008"} 6
        fsync_bucket{le="0.016"} 8
        fsync_bucket{le="+Inf"} 8
        fsync_sum 0.032130917
        fsync_count 8
        rtt_bucket{To="a",le="0.1"} 100
        rtt_bucket{To="a",le="+Inf"} 100
        rtt_bucket{To="b",le="0.1"} 0
        rtt_bucket{To="b",le="0.2"} 100
        rtt_bucket{To="b",le="+Inf"} 100
        slowest_bucket{le="8.192"} 1
        slowest_bucket{le="+Inf"} 2
        none_bucket{le="0.1"} 0
        none_bucket{le="+Inf"} 0
        quota 2.147483648e+09 1734537247000
        version{server_version="a } b"} 1
        broken 1 2 3
        unknown NaN
        """);

    @ParameterizedTest
    @CsvSource({
        // The 0.99 quantile of 8 observations has the rank 7.92. That rank lies 96% of the way through the 2
        // observations in the histogram bucket from 8 to 16 ms.
        "fsync, 0.99, 0.01568",
        // The median of 8 observations has the rank 4. That rank lies halfway through the 2 observations in the
        // histogram bucket from 1 to 2 ms.
        "fsync, 0.5, 0.0015",
        // The peer with the higher latency determines the quantile. Its 100 observations are all between 100 and 200
        // ms.
        "rtt, 0.99, 0.199",
        // A quantile above the last finite bound is reported as that bound.
        "slowest, 0.99, 8.192"
    })
    void estimatesQuantilesLikePrometheus(String histogram, double rank, double expected) {
        assertThat(PAGE.estimateQuantile(histogram, rank).orElseThrow()).isCloseTo(expected, within(1e-9));
    }

    @Test
    void returnsNoValueForMissingOrMalformedMetrics() {
        assertThat(PAGE.estimateQuantile("none", 0.99)).isEmpty();
        assertThat(PAGE.estimateQuantile("other", 0.99)).isEmpty();
        assertThat(PAGE.findValue("unknown")).isEmpty();
        assertThat(PAGE.findValue("broken")).isEmpty();
        assertThat(PAGE.findValue("quota")).isEqualTo(OptionalDouble.of(2147483648.0));
    }

    @ParameterizedTest
    @EnumSource
    void referenceDocumentationListsEveryMetric(EtcdMetric metric) throws IOException {
        assertThat(Files.readAllLines(Repository.ROOT.resolve("docs/reference/metrics.md")))
                .filteredOn(line -> line.startsWith("| `" + metric.label() + "` |"))
                .hasSize(1);
    }
}
