package dev.runbook.etcd.cluster.health;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import dev.runbook.etcd.core.metrics.PrometheusMetrics;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The health of all members and their hosts at one point in time. Sampling fetches each member's metrics and reads no
 * keys. The alarm request goes through the Raft log, so disk latency is measured even in an idle cluster.
 */
public record HealthSample(Map<String, MemberSample> members) {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final double P99 = 0.99;

    sealed interface MemberSample {}

    private record UnreachableMemberSample(String reason) implements MemberSample {}

    /**
     * The measurements of a reachable member.
     *
     * @param cpuWaitNanos the time spent waiting for a CPU, in nanoseconds
     */
    record ReachableMemberSample(
            Instant at,
            String memberId,
            PrometheusMetrics page,
            int peers,
            Optional<Long> alarms,
            Optional<Long> cpuWaitNanos,
            long freeBytes)
            implements MemberSample {}

    public static HealthSample collect(NodeSet fleet, ClusterFacts facts, Clock clock) {
        return new HealthSample(NodeSet.runInParallel(
                facts.groups().getOrDefault("etcd", List.copyOf(fleet.nodes().keySet())),
                host -> Optional.ofNullable(facts.hosts().get(host))
                        .map(found -> found.member()
                                .map(member -> member.live() instanceof MemberStatusResult.UnreachableMemberStatus down
                                        ? new UnreachableMemberSample(down.reason())
                                        : sampleMember(fleet.node(host), member, clock))
                                .orElse(new UnreachableMemberSample("no etcd member is configured on the host")))
                        .orElse(new UnreachableMemberSample("the host is unreachable"))));
    }

    static MemberSample sampleMember(Node node, MemberFacts member, Clock clock) {
        try (var reader = EtcdMemberClient.open(node, member.access());
                var metrics = EtcdMemberClient.open(
                        node, member.findMetricsConnectionConfig().orElse(member.access()))) {

            var responses = node.query(
                    List.of(
                            new HostQuery.CpuWaitTimeQuery("etcd"),
                            new HostQuery.FreeSpaceQuery(member.data().path())),
                    DEADLINE);
            // The query may have waited for another query of the host, so the time is read afterwards.
            var time = clock.instant();
            var page = PrometheusMetrics.parse(metrics.fetchMetrics());
            var status = reader.readStatus();
            return new ReachableMemberSample(
                    time,
                    status.memberId(),
                    page,
                    reader.listMembers().size() - 1,
                    countAlarms(reader, status),
                    responses.get(0) instanceof HostQueryResult.TextResult(var text)
                            ? Optional.of(Long.parseLong(text))
                            : Optional.empty(),
                    responses.get(1) instanceof HostQueryResult.ByteCount(var freeBytes) ? freeBytes : 0);
        } catch (NodeUnreachableException | MemberUnreachableException e) {
            return new UnreachableMemberSample(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the number of alarms that the member has raised, or empty if the query fails, for example without quorum.
     */
    private static Optional<Long> countAlarms(EtcdMemberClient reader, EtcdMemberClient.MemberStatusReport status) {
        try {
            return status.leaderId().isEmpty()
                    ? Optional.empty()
                    : Optional.of(reader.listAlarms().stream()
                            .filter(alarm -> alarm.endsWith(" " + status.memberId()))
                            .count());
        } catch (MemberUnreachableException tooSlow) {
            // Report the alarms as unknown. The member's other health indicators show why the query failed.
            return Optional.empty();
        }
    }

    private static double secondsBetween(Instant from, Instant to) {
        return Duration.between(from, to).toMillis() / 1000.0;
    }

    /**
     * Returns the health of each member since an earlier sample. Totals since the member started are not used, because
     * months of history would hide a disk that became slow recently.
     */
    public List<MemberHealth> computeHealthSince(HealthSample earlier) {
        return members.entrySet().stream()
                .map(each -> switch (each.getValue()) {
                    case UnreachableMemberSample(var reason) -> MemberHealth.unreachable(each.getKey(), reason);
                    case ReachableMemberSample now ->
                        computeHealth(
                                each.getKey(),
                                earlier.members.get(each.getKey()) instanceof ReachableMemberSample before
                                        ? before
                                        : now,
                                now);
                })
                .toList();
    }

    private MemberHealth computeHealth(String host, ReachableMemberSample before, ReachableMemberSample now) {
        var page = now.page();
        var delta = page.computeDeltaSince(before.page());
        var indicators = new EnumMap<HealthIndicator, Double>(HealthIndicator.class);
        delta.estimateQuantile(EtcdMetric.FSYNC_P99.prometheusSeriesName(), P99)
                .ifPresent(time -> indicators.put(HealthIndicator.FSYNC, 1000 * time));
        delta.estimateQuantile(EtcdMetric.FSYNC_P99.prometheusSeriesName(), 0.5)
                .ifPresent(time -> indicators.put(HealthIndicator.FSYNC_MEDIAN, 1000 * time));
        delta.estimateQuantile(EtcdMetric.COMMIT_P99.prometheusSeriesName(), P99)
                .ifPresent(time -> indicators.put(HealthIndicator.COMMIT, 1000 * time));
        // etcd probes its peers twice a minute. If no probe fell between the two samples, use the median round-trip
        // time since the member started.
        for (var source : List.of(page, delta)) {
            source.estimateQuantiles(EtcdMetric.PEER_RTT_P99.prometheusSeriesName(), 0.5)
                    .min()
                    .ifPresent(time -> indicators.put(HealthIndicator.ROUND_TRIP, 1000 * time));
        }
        // Treat a member as partitioned if it has no leader while another member has one. When packets are dropped, the
        // member loses its leader within seconds but still counts its peers as active (observed with etcd 3.5.16).
        boolean isolated = !hasLeader(now) && members.values().stream().anyMatch(HealthSample::hasLeader);
        indicators.put(
                HealthIndicator.PEERS_LOST,
                Math.max(0, now.peers() - (isolated ? 0 : page.sumAcrossLabels("etcd_network_active_peers"))));
        now.cpuWaitNanos()
                .flatMap(all -> before.cpuWaitNanos().map(then -> all - then))
                .filter(cpuWaitNanos -> cpuWaitNanos >= 0 && now.at().isAfter(before.at()))
                .ifPresent(cpuWaitNanos -> indicators.put(
                        HealthIndicator.PROCESSOR_WAIT, cpuWaitNanos / 1e7 / secondsBetween(before.at(), now.at())));
        now.alarms().ifPresent(count -> indicators.put(HealthIndicator.ALARMS, (double) count));
        double size = page.sumAcrossLabels(EtcdMetric.DB_SIZE.prometheusSeriesName());
        page.findValue(EtcdMetric.QUOTA.prometheusSeriesName()).stream()
                .filter(quota -> quota > 0)
                .forEach(quota -> indicators.put(HealthIndicator.QUOTA_USED, 100 * size / quota));
        return new MemberHealth(
                host,
                Optional.empty(),
                page.sumAcrossLabels("etcd_server_is_leader") > 0,
                Math.round(delta.sumAcrossLabels(EtcdMetric.LEADER_CHANGES.prometheusSeriesName())),
                Math.round(size),
                now.freeBytes(),
                indicators);
    }

    private static boolean hasLeader(MemberSample member) {
        return member instanceof ReachableMemberSample shown
                && shown.page().sumAcrossLabels("etcd_server_has_leader") > 0;
    }
}
