package dev.runbook.etcd.cluster.availability;

import static dev.runbook.etcd.cluster.facts.ControlPlaneService.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneService.ETCD;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.model.DowntimeCodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Checks that a step of any type preserves etcd's quorum and at least one API server. */
public record ControlPlaneAvailabilityCheck(
        ControlPlaneAvailability before, Map<String, PredictedHostState> nodes, Map<String, List<Action>> actions) {

    /** Returns whether the step restarts a healthy member or API server and so must run on one host at a time. */
    public boolean needsRollingRestart() {
        return !actions.isEmpty()
                && Arrays.stream(ControlPlaneService.values())
                        .anyMatch(service -> before.isServicePossiblyAvailable(service)
                                && !findHostsWithMatchingDisruption(service, ServiceDisruptionTracker::restartsService)
                                        .isEmpty());
    }

    /**
     * Returns the order of hosts in a rolling restart. Unhealthy hosts restart first, because the service depends on
     * the healthy hosts until the unhealthy hosts have recovered. The etcd leader restarts last.
     */
    public Comparator<String> buildRestartOrder(ClusterFacts facts) {
        return Comparator.<String, Boolean>comparing(host -> !isUnhealthyServiceRestartedOnHost(host)
                        && !facts.of(host).hasUnresponsiveMember())
                .thenComparing(host -> facts.of(host).isLeader());
    }

    /** Returns whether the step restarts an etcd member or API server whose health is bad or unknown on the host. */
    private boolean isUnhealthyServiceRestartedOnHost(String host) {
        return Arrays.stream(ControlPlaneService.values())
                .anyMatch(service -> !before.getServiceState(host, service).isServing()
                        && computeServiceDisruption(host, service).after().isServing());
    }

    public ControlPlaneAvailability predictAvailabilityAfterStep() {
        var after = before;
        for (var host : actions.keySet()) {
            if (!actions.getOrDefault(host, List.of()).isEmpty()) {
                after = after.predictAfterActions(host, getNodeState(host), actions.getOrDefault(host, List.of()));
            }
        }
        return after;
    }

    /**
     * Returns errors if the named step would lose etcd quorum or the last API server, and warnings for downtime that a
     * cluster of this size cannot avoid. All hosts of the step are assumed to act at the same time.
     */
    List<Problem> findAvailabilityProblems(String name, OutagePolicy policy) {
        if (actions.isEmpty()) {
            return List.of();
        }
        var problems = new ArrayList<Problem>();
        for (var service : ControlPlaneService.values()) {
            if (before.isServicePossiblyAvailable(service)) {
                findHostsWithMatchingDisruption(
                                service, impact -> impact.restartsService() && impact.leavesRestartToKubelet())
                        .forEach(host -> problems.add(createKubeletRestartProblem(name, host, service)));
                findHostsWithMatchingDisruption(
                                service,
                                impact -> impact.restartsService()
                                        && !impact.leavesRestartToKubelet()
                                        && !impact.awaitsHealth())
                        .forEach(host -> problems.add(createMissingHealthCheckProblem(name, host, service)));
            }
        }
        if (problems.isEmpty() && !before.areAllApiServersStopped()) {
            findAvailabilityLoss(name, ETCD, policy)
                    .or(() -> findAvailabilityLoss(name, API_SERVER, policy))
                    .ifPresent(problems::add);
        }
        return List.copyOf(problems);
    }

    /** Returns whether the step leaves etcd without quorum, or the cluster without an API server. */
    boolean causesOutage() {
        return Arrays.stream(ControlPlaneService.values())
                .anyMatch(service ->
                        findAvailabilityLoss("", service, OutagePolicy.ALLOWED).isPresent());
    }

    private Optional<Problem> findAvailabilityLoss(String name, ControlPlaneService service, OutagePolicy policy) {
        var interrupted = findHostsWithMatchingDisruption(service, ServiceDisruptionTracker::interrupts);
        var stopped =
                findHostsWithMatchingDisruption(service, impact -> impact.interrupts() && !impact.restartsService());
        if (service == API_SERVER) {
            for (var host : findHostsWithMatchingDisruption(ETCD, ServiceDisruptionTracker::interrupts)) {
                if (before.usesOnlyLocalMember(host)
                        && before.getServiceState(host, API_SERVER).mayBeServing()) {
                    interrupted.add(host);
                    if (!computeServiceDisruption(host, ETCD).restartsService()) {
                        stopped.add(host);
                    }
                }
            }
        }
        interrupted.retainAll(new HashSet<>(before.listHostsWithService(service)));
        int remaining = before.countHealthyInstancesExcept(service, interrupted);
        if (interrupted.isEmpty()
                || !before.isServicePossiblyAvailable(service)
                || remaining >= before.countRequiredInstances(service)) {
            return Optional.empty();
        }
        if (!before.canTolerateInstanceRestart(service) && stopped.isEmpty()) {
            return Optional.of(createDowntimeProblem(name, service).asWarning());
        }
        var action = "step \"" + name + "\" " + (stopped.isEmpty() ? "restarts " : "stops ") + service.description()
                + " on " + String.join(", ", interrupted);
        var unhealthy = before.listHostsWithService(service).stream()
                .filter(host -> !interrupted.contains(host)
                        && before.countHealthyInstancesExcept(service, Set.of(host))
                                == before.countHealthyInstancesExcept(service, Set.of()))
                .toList();
        var details = unhealthy.isEmpty() ? "" : " (not known to be healthy: " + String.join(", ", unhealthy) + ")";
        if (policy == OutagePolicy.ALLOWED) {
            return Optional.of(Problem.onCommandLine(
                            service == ETCD ? DowntimeCodes.ETCD_DOWNTIME : DowntimeCodes.API_DOWNTIME,
                            "outage: " + action + details + ", so "
                                    + (service == ETCD ? "etcd and the Kubernetes API are" : "the Kubernetes API is")
                                    + " unavailable until "
                                    + (stopped.isEmpty()
                                            ? "the restart has finished"
                                            : "a later task starts the service"),
                            stopped.isEmpty()
                                    ? ""
                                    : "if a failure stops the rollback at a command without an undo, the service stays stopped")
                    .asWarning());
        }
        var hint = policy == OutagePolicy.NEEDS_OPTION
                ? buildHintForTask(service, !unhealthy.isEmpty())
                : buildHint(service, !unhealthy.isEmpty(), !stopped.isEmpty());
        return Optional.of(
                switch (service) {
                    case ETCD ->
                        Problem.onCommandLine(
                                "quorum-would-be-lost",
                                action + ", so only " + remaining + " of "
                                        + CountFormatter.format(before.countServiceInstances(ETCD), "voting member")
                                        + " would remain, but quorum requires " + before.countRequiredInstances(ETCD)
                                        + details,
                                hint);
                    case API_SERVER ->
                        Problem.onCommandLine(
                                "api-would-be-lost", action + ", which leaves no API server available" + details, hint);
                });
    }

    private String buildHintForTask(ControlPlaneService service, boolean hasUnhealthyHosts) {
        var accept = "if the outage is intended, pass --allow-outage";
        if (before.countServiceInstances(service)
                > before.listHostsWithService(service).size()) {
            return accept
                    + ". Hosts outside the run are not counted as healthy, so otherwise run the play on all hosts, and select hosts with `when`";
        }
        return hasUnhealthyHosts ? accept + ". Otherwise, repair the unhealthy hosts first" : accept;
    }

    private String buildHint(ControlPlaneService service, boolean hasUnhealthyHosts, boolean stops) {
        var outage = switch (service) {
            case ETCD ->
                "to accept downtime, add the steps `stop-apiserver` and `stop-etcd` before the change, and"
                        + " `start-etcd` and `start-apiserver` after it";
            case API_SERVER ->
                "to accept downtime, add a `stop-apiserver` step before the change and a `start-apiserver` step after"
                        + " it";
        };
        if (before.countServiceInstances(service)
                > before.listHostsWithService(service).size()) {
            return "hosts that are excluded from the run are not counted as healthy. To include them, run without"
                    + " --limit and add a `verify` step for "
                    + (service == ETCD ? "the etcd group" : "the kube_control_plane group")
                    + ". Then use `when` to select the hosts to change. Alternatively, " + outage;
        }
        if (hasUnhealthyHosts) {
            return "repair the unhealthy hosts first, or limit the step to those hosts with `when`. Alternatively, "
                    + outage;
        }
        return (stops ? "use `state: restarted`, which restarts one host at a time. Alternatively, " : "") + outage;
    }

    private Problem createDowntimeProblem(String name, ControlPlaneService service) {
        var hint = "run this step in a maintenance window";
        return switch (service) {
            case ETCD ->
                Problem.onCommandLine(
                        DowntimeCodes.ETCD_DOWNTIME,
                        "downtime: etcd and the Kubernetes API are unavailable during step \"" + name
                                + "\", because a cluster of "
                                + (before.countServiceInstances(ETCD) == 1 ? "one member" : "two members")
                                + " has no quorum while a member restarts",
                        hint);
            case API_SERVER ->
                Problem.onCommandLine(
                        DowntimeCodes.API_DOWNTIME,
                        "downtime: the Kubernetes API is unavailable during step \"" + name
                                + "\", because the cluster has only one API server",
                        hint);
        };
    }

    private static Problem createKubeletRestartProblem(String name, String host, ControlPlaneService service) {
        return Problem.onHost(
                host,
                "unchecked-restart",
                "step \"" + name
                        + "\" leaves a manifest change that the kubelet has not applied yet. The kubelet would restart "
                        + service.description()
                        + " at an unpredictable time, so the run cannot check that the restart succeeded",
                "change the manifest with a `patch-manifest` or `copy` step while kubelet.service is running."
                        + " Alternatively, first stop the pod with a `"
                        + (service == ETCD ? "stop-etcd" : "stop-apiserver") + "` step");
    }

    private static Problem createMissingHealthCheckProblem(String name, String host, ControlPlaneService service) {
        return Problem.onHost(
                host,
                "unchecked-restart",
                "step \"" + name + "\" restarts " + service.description() + " without waiting until it is healthy",
                "use a " + (service == ETCD ? "`restart-etcd`" : "`restart-apiserver`") + " step for the restart");
    }

    private Set<String> findHostsWithMatchingDisruption(
            ControlPlaneService service, Predicate<ServiceDisruptionTracker> filter) {
        var hosts = new LinkedHashSet<>(actions.keySet());
        hosts.removeIf(host -> !filter.test(computeServiceDisruption(host, service)));
        return hosts;
    }

    private ServiceDisruptionTracker computeServiceDisruption(String host, ControlPlaneService service) {
        return before.computeServiceDisruption(
                host, service, getNodeState(host), actions.getOrDefault(host, List.of()));
    }

    private PredictedHostState getNodeState(String host) {
        return nodes.getOrDefault(host, PredictedHostState.withUnknownState());
    }
}
