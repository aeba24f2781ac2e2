package dev.runbook.health;

import dev.runbook.etcd.metrics.Metric;
import dev.runbook.etcd.metrics.MetricsPage;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.Query;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.Node;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What all members and their hosts show at one moment. It costs a member its page of metrics, and no key is read. The
 * question for alarms passes the log, so disks are measured in an idle cluster too. */
public final class Look {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final double RANK = 0.99;

    private sealed interface Seen {}

    private record Silent(String why) implements Seen {}

    /**
     * @param skew seconds that the host's clock is ahead of this machine's
     * @param doubt seconds by which that may be wrong
     * @param waited nanoseconds without a processor
     */
    private record Shown(
            Instant at,
            MetricsPage page,
            int peers,
            Optional<Long> alarms,
            double skew,
            double doubt,
            Optional<Long> waited,
            long free)
            implements Seen {}

    private final Map<String, Seen> members;

    private Look(Map<String, Seen> members) {
        this.members = members;
    }

    public static Look at(NodeSet fleet, ClusterFacts facts, Clock clock) {
        return new Look(NodeSet.onEach(
                fleet.nodes().keySet(),
                host -> Optional.ofNullable(facts.hosts().get(host))
                        .map(found -> found.member()
                                .map(member -> see(fleet.node(host), member, clock))
                                .orElse(new Silent("no member is configured there")))
                        .orElse(new Silent("its host is not reached"))));
    }

    private static Seen see(Node node, MemberFacts member, Clock clock) {
        try (var reader = node.openMember(member.access());
                var metrics = node.openMember(member.metricsPage().orElse(member.access()))) {
            var asked = clock.instant();
            var answers = node.ask(
                    List.of(
                            new Query.WhoAmI(),
                            new Query.ProcessorWait("etcd"),
                            new Query.FreeSpace(member.data().path())),
                    DEADLINE);
            double doubt = seconds(asked, clock.instant()) / 2;
            return new Shown(
                    asked,
                    MetricsPage.parse(metrics.metrics()),
                    reader.members().size() - 1,
                    alarms(reader),
                    answers.get(0) instanceof Answer.Identity own ? seconds(asked, own.clock()) - doubt : 0,
                    doubt,
                    answers.get(1) instanceof Answer.Text(var text)
                            ? Optional.of(Long.parseLong(text))
                            : Optional.empty(),
                    answers.get(2) instanceof Answer.Bytes(var free) ? free : 0);
        } catch (NodeUnreachable | MemberUnreachable e) {
            return new Silent(String.valueOf(e.getMessage()));
        }
    }

    /** Its own ones; they cannot be asked for without quorum. */
    private static Optional<Long> alarms(MemberReader reader) throws MemberUnreachable {
        var status = reader.status();
        try {
            return status.leaderId().isEmpty()
                    ? Optional.empty()
                    : Optional.of(reader.alarms().stream()
                            .filter(alarm -> alarm.endsWith(" " + status.memberId()))
                            .count());
        } catch (MemberUnreachable tooSlow) {
            // Shown as not measured: its other signs tell why.
            return Optional.empty();
        }
    }

    private static double seconds(Instant from, Instant to) {
        return Duration.between(from, to).toMillis() / 1000.0;
    }

    /** Since then and not since a member's start, because months hide a disk that became slow yesterday. */
    public List<MemberHealth> since(Look earlier) {
        return members.entrySet().stream()
                .map(each -> switch (each.getValue()) {
                    case Silent(var why) -> MemberHealth.silent(each.getKey(), why);
                    case Shown now ->
                        health(
                                each.getKey(),
                                earlier.members.get(each.getKey()) instanceof Shown before ? before : now,
                                now);
                })
                .toList();
    }

    private MemberHealth health(String host, Shown before, Shown now) {
        var page = now.page();
        var counted = page.since(before.page());
        var signs = new EnumMap<Sign, Double>(Sign.class);
        counted.quantile(Metric.FSYNC_P99.series(), RANK).ifPresent(time -> signs.put(Sign.FSYNC, 1000 * time));
        counted.quantile(Metric.COMMIT_P99.series(), RANK).ifPresent(time -> signs.put(Sign.COMMIT, 1000 * time));
        // Peers are probed twice a minute: until then, the usual time since the start.
        for (var source : List.of(page, counted)) {
            source.quantiles(Metric.PEER_RTT_P99.series(), 0.5)
                    .min()
                    .ifPresent(time -> signs.put(Sign.ROUND_TRIP, 1000 * time));
        }
        // A member whose packets are dropped still counts its peers as active (seen with 3.5.16); it loses its leader
        // within seconds.
        boolean alone = !hasLeader(now) && members.values().stream().anyMatch(Look::hasLeader);
        signs.put(Sign.PEERS_LOST, Math.max(0, now.peers() - (alone ? 0 : page.sum("etcd_network_active_peers"))));
        now.waited()
                .flatMap(all -> before.waited().map(then -> all - then))
                .filter(waited -> waited >= 0 && now.at().isAfter(before.at()))
                .ifPresent(waited -> signs.put(Sign.PROCESSOR_WAIT, waited / 1e7 / seconds(before.at(), now.at())));
        now.alarms().ifPresent(count -> signs.put(Sign.ALARMS, (double) count));
        var middle = middleClock();
        signs.put(Sign.CLOCK, Math.max(0, Math.abs(now.skew() - middle.skew()) - now.doubt() - middle.doubt()));
        double size = page.sum(Metric.DB_SIZE.series());
        page.value(Metric.QUOTA.series()).stream()
                .filter(quota -> quota > 0)
                .forEach(quota -> signs.put(Sign.QUOTA_USED, 100 * size / quota));
        return new MemberHealth(
                host,
                Optional.empty(),
                page.sum("etcd_server_is_leader") > 0,
                Math.round(counted.sum(Metric.LEADER_CHANGES.series())),
                Math.round(size),
                now.free(),
                signs);
    }

    private static boolean hasLeader(Seen member) {
        return member instanceof Shown shown && shown.page().sum("etcd_server_has_leader") > 0;
    }

    /** This machine's clock may be the wrong one: it only decides between two. */
    private Shown middleClock() {
        var all = members.values().stream()
                .filter(Shown.class::isInstance)
                .map(Shown.class::cast)
                .sorted(Comparator.comparingDouble(Shown::skew))
                .toList();
        return Stream.of(all.get(all.size() / 2), all.get((all.size() - 1) / 2))
                .min(Comparator.comparingDouble(shown -> Math.abs(shown.skew())))
                .orElseThrow();
    }
}
