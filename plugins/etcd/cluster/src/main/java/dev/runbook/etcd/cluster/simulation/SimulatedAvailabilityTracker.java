package dev.runbook.etcd.cluster.simulation;

import dev.runbook.engine.runtime.execute.ActionSequenceNumbers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records every service stop that causes the simulated cluster to lose quorum or its last API server. A started service
 * counts as available only once it is ready. This detects runs that do not wait for a service to become ready.
 */
public final class SimulatedAvailabilityTracker {
    public enum AvailabilityLossType {
        QUORUM,
        API
    }

    /**
     * A loss of etcd quorum or API availability that occurred while a step was being executed or undone. The cluster
     * was still available when that step started.
     */
    public record AvailabilityLoss(AvailabilityLossType kind, int step, String description) {}

    private static final Duration EVENTUALLY = Duration.ofSeconds(Long.MAX_VALUE);

    private record AvailabilitySample(boolean hasQuorum, boolean hasApi) {}

    private final SimulatedCluster cluster;
    private final List<AvailabilityLoss> losses = new ArrayList<>();
    private final Map<Integer, AvailabilitySample> samplesAtStepStart = new HashMap<>();

    /** The hosts whose API server connects only to the etcd member on the same host. */
    private final Set<String> usingLocalMember = new TreeSet<>();

    private final Map<String, Long> currentAction = new HashMap<>();

    SimulatedAvailabilityTracker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    public List<AvailabilityLoss> availabilityLosses() {
        return List.copyOf(losses);
    }

    void markAsUsingOnlyLocalMember(String host) {
        usingLocalMember.add(host);
    }

    /** Returns false if the host's API server depends on a single etcd member that is stopped or unresponsive. */
    public boolean canReachEtcd(String host) {
        return !usingLocalMember.contains(host)
                || (cluster.members().containsKey(host) && !cluster.isMemberUnresponsive(host));
    }

    /** Records the action that a host is about to execute. */
    void onActionStart(String host, long number) {
        currentAction.put(host, number);
        samplesAtStepStart.computeIfAbsent(toStepIndex(number), _ -> sampleAvailability(EVENTUALLY));
    }

    /** Stops a service and records any loss of availability. {@code service} is a noun such as "member". */
    void stop(String host, String service, Duration now, Runnable stop) {
        var before = sampleAvailability(now);
        stop.run();
        var number = currentAction.get(host);
        if (number == null) {
            return;
        }
        var after = sampleAvailability(now);
        var atStepStart = samplesAtStepStart.getOrDefault(toStepIndex(number), before);
        var action =
                host + " stops its " + service + (ActionSequenceNumbers.isUndo(number) ? " during the rollback" : "");
        // Without an API server, clients cannot notice that etcd has no quorum.
        boolean hasClients = atStepStart.hasApi() || !cluster.hasApiServers();
        if (atStepStart.hasQuorum() && hasClients && before.hasQuorum() && !after.hasQuorum()) {
            losses.add(new AvailabilityLoss(
                    AvailabilityLossType.QUORUM, toStepIndex(number), "etcd loses quorum when " + action));
        } else if (atStepStart.hasApi() && before.hasApi() && !after.hasApi()) {
            losses.add(new AvailabilityLoss(
                    AvailabilityLossType.API, toStepIndex(number), "no API server is ready when " + action));
        }
    }

    private AvailabilitySample sampleAvailability(Duration now) {
        var ready = cluster.members().keySet().stream()
                .filter(host -> !cluster.isMemberUnresponsive(host) && isReady(host, ControlPlaneServices.MEMBER, now))
                .toList();
        boolean hasQuorum = cluster.formsQuorum(ready);
        boolean hasApi = (hasQuorum || !cluster.hasMembers())
                && cluster.apiServers().stream()
                        .filter(host -> isReady(host, ControlPlaneServices.SERVES, now))
                        .anyMatch(host -> !usingLocalMember.contains(host) || ready.contains(host));
        return new AvailabilitySample(hasQuorum, hasApi);
    }

    private boolean isReady(String host, String service, Duration now) {
        return cluster.virtualClock().getEventTime(host + "/" + service).compareTo(now) <= 0;
    }

    /** Returns the index of the step that an action or an undo action belongs to. */
    private static int toStepIndex(long number) {
        return ActionSequenceNumbers.isUndo(number)
                ? ActionSequenceNumbers.toUndoStepIndex(number)
                : ActionSequenceNumbers.toStepIndex(number);
    }
}
