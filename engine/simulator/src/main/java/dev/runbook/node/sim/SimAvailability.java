package dev.runbook.node.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records every stop that costs the simulated cluster its quorum or its last API server. A service that has been started
 * counts only from the virtual time at which it is ready, so a run that does not wait for it is noticed.
 */
public final class SimAvailability {
    /** What the cluster lost. */
    public enum Kind {
        QUORUM,
        API
    }

    /**
     * A loss of something that the cluster had when the step began.
     *
     * @param step the index of the step that was being performed or undone
     */
    public record Loss(Kind kind, int step, String description) {}

    private static final Duration EVENTUALLY = Duration.ofSeconds(Long.MAX_VALUE);

    private record Sample(boolean hasQuorum, boolean hasApi) {}

    private final SimCluster cluster;
    private final List<Loss> losses = new ArrayList<>();
    private final Map<Integer, Sample> atBeginOfStep = new HashMap<>();

    /** Hosts whose API server cannot serve without the member on the same host. */
    private final Set<String> usingLocalMember = new TreeSet<>();

    private final Map<String, Long> currentAction = new HashMap<>();

    SimAvailability(SimCluster cluster) {
        this.cluster = cluster;
    }

    public List<Loss> losses() {
        return List.copyOf(losses);
    }

    void usesOnlyLocalMember(String host) {
        usingLocalMember.add(host);
    }

    /** Returns false if the host's API server uses only a member that is stopped or hangs. */
    boolean reachesEtcd(String host) {
        return !usingLocalMember.contains(host) || (cluster.members().containsKey(host) && !cluster.isHanging(host));
    }

    /** Notes the action that a host performs next. */
    void actionBegins(String host, long number) {
        currentAction.put(host, number);
        atBeginOfStep.computeIfAbsent(SimNode.step(number), _ -> sample(EVENTUALLY));
    }

    /**
     * Performs a stop and records what it costs.
     *
     * @param service a noun for the description, such as "member"
     */
    void stop(String host, String service, Duration now, Runnable stop) {
        var before = sample(now);
        stop.run();
        var number = currentAction.get(host);
        if (number == null) {
            return;
        }
        var after = sample(now);
        var atBegin = atBeginOfStep.getOrDefault(SimNode.step(number), before);
        var action = host + " stops its " + service + (SimNode.isUndo(number) ? " during the rollback" : "");
        // Without an API server, clients cannot notice that etcd has no quorum.
        boolean hasClients = atBegin.hasApi() || !cluster.hasApiServers();
        if (atBegin.hasQuorum() && hasClients && before.hasQuorum() && !after.hasQuorum()) {
            losses.add(new Loss(Kind.QUORUM, SimNode.step(number), "etcd loses its quorum when " + action));
        } else if (atBegin.hasApi() && before.hasApi() && !after.hasApi()) {
            losses.add(new Loss(Kind.API, SimNode.step(number), "no API server is ready when " + action));
        }
    }

    private Sample sample(Duration now) {
        var ready = cluster.members().keySet().stream()
                .filter(host -> !cluster.isHanging(host) && isReady(host, SimServices.MEMBER, now))
                .toList();
        boolean hasQuorum = cluster.isQuorum(ready);
        boolean hasApi = (hasQuorum || !cluster.hasMembers())
                && cluster.apiServers().stream()
                        .filter(host -> isReady(host, SimServices.SERVES, now))
                        .anyMatch(host -> !usingLocalMember.contains(host) || ready.contains(host));
        return new Sample(hasQuorum, hasApi);
    }

    private boolean isReady(String host, String service, Duration now) {
        return cluster.time().settled(host + "/" + service).compareTo(now) <= 0;
    }
}
