package dev.runbook.etcd.cluster.availability;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A temporary state that earlier steps have created and that a later step must end. The run must neither pause nor
 * reboot a host in such a state.
 *
 * @param description a clause that completes "while ..."
 * @param hint tells the user where to move the step in the runbook
 */
record UnsafeToPauseCondition(String description, String hint) {
    private static final String AFTER_START = "move this step so that it runs after the service is started again";

    /**
     * Checks whether any host has restored etcd data that can still be rolled back, or has a stopped etcd member, API
     * server or kubelet.
     */
    static Optional<UnsafeToPauseCondition> findConditionOnAnyHost(ControlPlaneContext context) {
        return findUncommittedRestore(context)
                .or(() -> context.cluster().hosts().keySet().stream()
                        .flatMap(host -> findStoppedService(context, host, "kubelet.service"::equals).stream())
                        .findFirst());
    }

    /**
     * Checks whether any host has restored etcd data that can still be rolled back. Also checks whether the run has
     * stopped a service on the step's own host.
     */
    static Optional<UnsafeToPauseCondition> findConditionOnCurrentHost(ControlPlaneContext context) {
        return findUncommittedRestore(context).or(() -> findStoppedService(context, context.host(), _ -> true));
    }

    /** Returns whether the etcd steps have stopped a service, or have switched to data that is not yet committed. */
    static boolean isInsideOutage(ControlPlaneContext context) {
        return context.isStateFlagSetByEarlierStep(ControlPlaneFlag.API_STOPPED)
                || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.MEMBER_STOPPED)
                || findUncommittedRestore(context).isPresent();
    }

    /** Like {@link #isInsideOutage}, but describes the state. Needs no facts. */
    static Optional<UnsafeToPauseCondition> findOutage(ControlPlaneContext context) {
        return findUncommittedRestore(context)
                .or(() -> Optional.of(new UnsafeToPauseCondition(
                                "an earlier step keeps etcd or the API servers stopped", AFTER_START))
                        .filter(_ -> isInsideOutage(context)));
    }

    static Optional<UnsafeToPauseCondition> findUncommittedRestore(ControlPlaneContext context) {
        return context.isStateFlagSetByEarlierStep(ControlPlaneFlag.SWITCHED)
                        && !context.isStateFlagSetByEarlierStep(HostStateFlag.COMMITTED)
                ? Optional.of(new UnsafeToPauseCondition(
                        "the etcd members use restored data and the run is not yet committed",
                        "move this step before the `switch-data` step, which replaces the etcd data directories"))
                : Optional.empty();
    }

    private static Optional<UnsafeToPauseCondition> findStoppedService(
            ControlPlaneContext context, String host, Predicate<String> isRelevantUnit) {
        var initial = ControlPlaneAvailability.fromClusterFacts(context.cluster());
        var services = Stream.of(ControlPlaneService.values())
                .filter(service -> initial.getServiceState(host, service).mayBeServing()
                        && !ControlPlaneAvailability.beforeStep(context)
                                .getServiceState(host, service)
                                .mayBeServing())
                .map(ControlPlaneService::description);
        var units = context.getPredictedStateOf(host).units().entrySet().stream()
                .filter(unit -> !unit.getValue() && context.cluster().of(host).isUnitActive(unit.getKey()))
                .map(Map.Entry::getKey)
                .filter(isRelevantUnit);
        return Stream.concat(services, units)
                .findFirst()
                .map(service -> new UnsafeToPauseCondition(service + " on " + host + " is stopped", AFTER_START));
    }
}
