package dev.runbook.etcd.cluster.planning;

import dev.runbook.etcd.cluster.facts.HostFacts;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Chooses the host on which extra work disturbs the etcd cluster the least. */
public final class LeastDisruptiveHostSelector {
    public static final int NONE = 0;

    /**
     * The selection priority of a host whose etcd member has no leader. The kubelet restarts such a member repeatedly.
     */
    public static final int LEADERLESS = 1;

    /** The selection priority of a member whose database was deleted. Its snapshot never finishes (etcd 3.5.16). */
    private static final int WITHOUT_DATABASE = 2;

    private static final int LEADER = 3;

    /** The selection priority of a host with a follower. It ranks above the leader, which is busy with writes. */
    public static final int FOLLOWER = 4;

    private LeastDisruptiveHostSelector() {}

    /** Returns a host's selection priority, where higher is better, or {@link #NONE} if it has no reachable member. */
    public static int computeHostPriority(HostFacts host) {
        var status = host.memberStatus();
        if (status.isEmpty()) {
            return NONE;
        }
        if (status.get().leaderId().isEmpty()) {
            return LEADERLESS;
        }
        if (host.isRunningWithoutDatabase()) {
            return WITHOUT_DATABASE;
        }
        return status.get().leaderId().get().equals(status.get().memberId()) ? LEADER : FOLLOWER;
    }

    /** Returns the host with the highest positive priority. The first host wins a tie, so plans are deterministic. */
    public static Optional<String> choosePreferredHost(List<String> hosts, ToIntFunction<String> preference) {
        return hosts.reversed().stream()
                .filter(host -> preference.applyAsInt(host) > NONE)
                .reduce((one, other) -> preference.applyAsInt(other) >= preference.applyAsInt(one) ? other : one);
    }
}
