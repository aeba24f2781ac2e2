package dev.runbook.etcd.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how long members take to stop, for each order in which the leader and the followers are stopped. */
class LeadershipTest {
    private static final Duration NOW = Duration.ofSeconds(100);

    private final SimulatedLeaderTracker leadership = new SimulatedLeaderTracker();
    private final Map<String, String> running = new HashMap<>(Map.of("h1", "a@c", "h2", "b@c", "h3", "d@c"));

    private SimulatedLeaderTracker.ShutdownTiming stop(String host, Duration from) {
        var member = running.remove(host);
        return leadership.recordStop(host, String.valueOf(member), from, running, 3);
    }

    @Test
    void stopsMembersWithoutDelayWhenLeaderStopsLast() {
        leadership.setLeader("c", "a");
        var at = NOW;
        for (var host : List.of("h2", "h3", "h1")) {
            var stop = stop(host, at);
            assertThat(stop.duration()).as(host).isEqualTo(ControlPlaneLatencies.MEMBER_SHUTDOWN);
            at = at.plus(stop.duration());
        }
    }

    @Test
    void transfersLeadershipWhenLeaderStopsAfterOneFollower() {
        leadership.setLeader("c", "b");
        assertThat(stop("h1", NOW).duration()).isEqualTo(ControlPlaneLatencies.MEMBER_SHUTDOWN);
        var later = NOW.plusSeconds(1);
        assertThat(stop("h2", later).duration()).isEqualTo(ControlPlaneLatencies.LEADER_TRANSFER);
        assertThat(leadership.findLeader("c", List.of("d"))).contains("d");
        assertThat(stop("h3", later.plus(ControlPlaneLatencies.LEADER_TRANSFER)).duration())
                .isEqualTo(ControlPlaneLatencies.MEMBER_SHUTDOWN);
    }

    /** Hosts stop their members on separate threads, so the stop requests may arrive in any order. */
    @Test
    void timesOutLeaderTransferWhenFollowerStopsSimultaneously() {
        leadership.setLeader("c", "a");
        assertThat(stop("h1", NOW).duration()).isEqualTo(ControlPlaneLatencies.LEADER_TRANSFER);
        assertThat(stop("h2", NOW).delayedStops())
                .containsEntry("h1", NOW.plus(ControlPlaneLatencies.LEADER_TRANSFER_TIMEOUT));
    }

    @Test
    void timesOutLeaderTransferWhenFollowersAreAlreadyStopping() {
        leadership.setLeader("c", "a");
        stop("h2", NOW);
        stop("h3", NOW);
        assertThat(stop("h1", NOW).duration()).isEqualTo(ControlPlaneLatencies.LEADER_TRANSFER_TIMEOUT);
    }
}
