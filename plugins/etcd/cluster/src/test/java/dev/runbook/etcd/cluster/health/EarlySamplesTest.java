package dev.runbook.etcd.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class EarlySamplesTest {
    private final ClusterFacts facts = SampleFacts.external();
    private final MemoryFleet fleet = new MemoryFleet(facts);
    private Instant now = SampleFacts.NOW;
    private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    private final EarlySamples samples = new EarlySamples(clock);

    private void sample(String... hosts) {
        for (var host : hosts) {
            samples.sample(fleet.node(host), facts.of(host).member().orElseThrow());
        }
    }

    @Test
    void beginsMeasurementWithLastMemberAndKeepsItsLength() {
        sample("etcd1", "etcd2");
        assertThat(samples.combine(facts, Map.of())).isEmpty();
        now = now.plusSeconds(3);
        sample("etcd3");
        now = now.plusMillis(1700);

        var first = samples.combine(facts, Map.of()).orElseThrow();
        assertThat(first.age()).isEqualTo(Duration.ofMillis(1700));
        var history = new HealthHistory(1, clock);
        long start = System.nanoTime();
        var health = history.continueMeasurement(
                first, new NodeSet(new LinkedHashMap<>(fleet.nodes)), facts, 1, new CountDownLatch(1));

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(300));
        assertThat(health).extracting(MemberHealth::host).containsExactly("etcd1", "etcd2", "etcd3");
        assertThat(history.intervals()).hasSize(1);
    }

    @Test
    void discardsSamplesOfAnotherMemberAndOldSamples() {
        sample("etcd1", "etcd2", "etcd3");
        assertThat(samples.combine(facts, Map.of())).isPresent();
        assertThat(samples.combine(facts, Map.of("etcd2", "etcd1"))).isEmpty();

        now = now.plusSeconds(11);
        assertThat(samples.combine(facts, Map.of())).isEmpty();
    }
}
