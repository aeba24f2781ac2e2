package dev.runbook.etcd.cluster.health;

import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.health.HealthSample.MemberSample;
import dev.runbook.etcd.cluster.health.HealthSample.ReachableMemberSample;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The samples that a discovery takes of each host, so that a measurement begins before the cluster is known. */
public final class EarlySamples {
    /** An older sample, such as one from before a question to the user, would stretch the measured period. */
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    private final Map<String, ReachableMemberSample> byAddress = new ConcurrentHashMap<>();
    private final Clock clock;

    /** The first sample of a measurement. {@code age} is the time since the last member was sampled. */
    public record FirstSample(HealthSample sample, Duration age) {}

    public EarlySamples(Clock clock) {
        this.clock = clock;
    }

    /**
     * Samples a host that has no sample yet. Hosts may call in parallel.
     *
     * @param node a host whose name is its SSH address
     * @param member says how to reach the member. The settings of another member may be tried, because {@link #combine}
     *     checks which member has responded.
     */
    public void sample(Node node, MemberFacts member) {
        if (!byAddress.containsKey(node.name())
                && HealthSample.sampleMember(node, member, clock) instanceof ReachableMemberSample sample) {
            byAddress.put(node.name(), sample);
        }
    }

    /**
     * Returns empty unless every etcd host has a recent sample of the member that it runs now.
     *
     * @param addresses the SSH address of each host by name
     */
    public Optional<FirstSample> combine(ClusterFacts facts, Map<String, String> addresses) {
        var now = clock.instant();
        var latest = Instant.MIN;
        var members = new LinkedHashMap<String, MemberSample>();
        for (var host : facts.hostsInGroup("etcd")) {
            var sample = byAddress.get(addresses.getOrDefault(host, host));
            var status = Optional.ofNullable(facts.hosts().get(host)).flatMap(found -> found.memberStatus());
            if (sample == null
                    || status.isEmpty()
                    || !status.get().memberId().equals(sample.memberId())
                    || sample.at().isAfter(now)
                    || sample.at().isBefore(now.minus(MAX_AGE))) {
                return Optional.empty();
            }
            members.put(host, sample);
            latest = sample.at().isAfter(latest) ? sample.at() : latest;
        }
        return members.isEmpty()
                ? Optional.empty()
                : Optional.of(new FirstSample(new HealthSample(members), Duration.between(latest, now)));
    }
}
