package dev.runbook.etcd.cluster.simulation;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the leader of each simulated cluster and computes how long members take to stop. A stopping leader first
 * transfers leadership to a connected peer. If that peer is also stopping or cannot win the election, the leader waits
 * until the transfer times out (etcd: server/etcdserver/server.go, {@code TryTransferLeadershipOnShutdown}).
 */
final class SimulatedLeaderTracker {

    private record StopRequest(String member, Duration from, Duration end, Optional<String> successor) {}

    /** The duration of a member's shutdown, and the new end times of the other shutdowns that it delays. */
    record ShutdownTiming(Duration duration, Map<String, Duration> delayedStops) {}

    private final Map<String, String> leaders = new TreeMap<>();
    private final Map<String, StopRequest> stops = new TreeMap<>();

    /** Makes the member the leader of its cluster. This takes effect only while the member is running. */
    void setLeader(String cluster, String member) {
        leaders.put(cluster, member);
    }

    /**
     * Returns the leader among members that have a quorum. The previous leader is preferred. Otherwise the member with
     * the lowest ID is chosen instead of simulating an election.
     */
    Optional<String> findLeader(String cluster, Collection<String> members) {
        return Optional.ofNullable(leaders.get(cluster))
                .filter(members::contains)
                .or(() -> members.stream().min(String::compareTo));
    }

    void recordStart(String host) {
        stops.remove(host);
    }

    /**
     * Records a stop request for a member and returns how long the shutdown takes.
     *
     * @param member the member, formatted as {@code id@cluster} like the other members
     * @param running the running members by host, excluding members that have already received a stop request
     * @param size the number of members in the cluster
     */
    ShutdownTiming recordStop(String host, String member, Duration from, Map<String, String> running, int size) {
        var cluster = extractClusterId(member);
        var peers = new TreeSet<String>();
        running.forEach((other, otherMember) -> {
            if (!other.equals(host) && extractClusterId(otherMember).equals(cluster)) {
                peers.add(otherMember);
            }
        });
        // Also count the etcd members that are still shutting down as peers, because hosts stop their members in
        // parallel.
        stops.forEach((other, stop) -> {
            if (!other.equals(host)
                    && extractClusterId(stop.member()).equals(cluster)
                    && stop.end().compareTo(from) > 0) {
                peers.add(stop.member());
            }
        });
        var all = new TreeSet<>(peers);
        all.add(member);
        boolean leads = findLeader(
                        cluster,
                        all.stream()
                                .map(SimulatedLeaderTracker::extractMemberId)
                                .toList())
                .filter(extractMemberId(member)::equals)
                .isPresent();
        var successor = leads ? peers.stream().findFirst() : Optional.<String>empty();
        var duration = successor
                .map(next -> 2 * all.size() > size && !isMemberStoppedDuringLeaderTransfer(next, from)
                        ? ControlPlaneLatencies.LEADER_TRANSFER
                        : ControlPlaneLatencies.LEADER_TRANSFER_TIMEOUT)
                .orElse(ControlPlaneLatencies.MEMBER_SHUTDOWN);
        successor.ifPresent(next -> setLeader(cluster, extractMemberId(next)));
        stops.put(host, new StopRequest(member, from, from.plus(duration), successor));
        return new ShutdownTiming(duration, delayPendingLeaderTransfers(member, from));
    }

    private boolean isMemberStoppedDuringLeaderTransfer(String member, Duration from) {
        var transferEnd = from.plus(ControlPlaneLatencies.LEADER_TRANSFER);
        return stops.values().stream()
                .anyMatch(stop -> stop.member().equals(member) && stop.from().compareTo(transferEnd) < 0);
    }

    /**
     * Delays the shutdown of any leader that is transferring leadership to the given member. That member is stopping,
     * so the transfer will time out.
     */
    private Map<String, Duration> delayPendingLeaderTransfers(String member, Duration from) {
        var delayedStops = new TreeMap<String, Duration>();
        stops.replaceAll((host, stop) -> {
            boolean isTransferring = stop.successor().filter(member::equals).isPresent()
                    && from.compareTo(stop.from()) >= 0
                    && from.compareTo(stop.end()) < 0;
            if (!isTransferring) {
                return stop;
            }
            var end = stop.from().plus(ControlPlaneLatencies.LEADER_TRANSFER_TIMEOUT);
            delayedStops.put(host, end);
            return new StopRequest(stop.member(), stop.from(), end, stop.successor());
        });
        return delayedStops;
    }

    private static String extractClusterId(String member) {
        return member.substring(member.indexOf('@') + 1);
    }

    private static String extractMemberId(String member) {
        return member.substring(0, member.indexOf('@'));
    }
}
