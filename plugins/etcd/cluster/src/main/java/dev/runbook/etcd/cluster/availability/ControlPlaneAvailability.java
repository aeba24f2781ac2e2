package dev.runbook.etcd.cluster.availability;

import static dev.runbook.etcd.cluster.facts.ControlPlaneService.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneService.ETCD;

import dev.runbook.api.action.Action;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.etcd.cluster.availability.ServiceState.Status;
import dev.runbook.etcd.cluster.etcdctl.MembershipAction;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Tracks which etcd members and API servers are serving requests at one point in a plan. Instances are immutable. */
public final class ControlPlaneAvailability implements PluginFacts {
    private static final String ETCD_GROUP = "etcd";
    private static final String CONTROL_PLANE_GROUP = "kube_control_plane";

    private record ServiceInstance(String host, ControlPlaneService service) {}

    private final ClusterFacts facts;
    private final Map<ServiceInstance, ServiceState> states;
    private final Set<String> votingHosts;
    private final int voters;

    private ControlPlaneAvailability(
            ClusterFacts facts, Map<ServiceInstance, ServiceState> states, Set<String> votingHosts, int voters) {
        this.facts = facts;
        this.states = states;
        this.votingHosts = votingHosts;
        this.voters = voters;
    }

    /** Returns the availability of etcd members and API servers before the first step of a plan. */
    public static ControlPlaneAvailability fromClusterFacts(ClusterFacts facts) {
        var listed = selectPreferredMemberList(facts);
        var states = new HashMap<ServiceInstance, ServiceState>();
        var votingHosts = new HashSet<String>();
        facts.hosts().forEach((name, host) -> {
            states.put(
                    new ServiceInstance(name, ControlPlaneService.ETCD), ServiceState.of(determineMemberStatus(host)));
            states.put(
                    new ServiceInstance(name, ControlPlaneService.API_SERVER),
                    ServiceState.of(determineApiServerStatus(host, facts)));
            host.member()
                    .filter(member -> listed.isEmpty()
                            || member.findInMemberList(listed)
                                    .filter(peer -> !peer.learner())
                                    .isPresent())
                    .ifPresent(_ -> votingHosts.add(name));
        });
        int voters = listed.isEmpty()
                ? votingHosts.size() + findHostsWithoutFacts(facts, ETCD_GROUP).size()
                : (int) listed.stream().filter(peer -> !peer.learner()).count();
        return new ControlPlaneAvailability(facts, states, votingHosts, voters);
    }

    /** Returns the members and API servers that are predicted to be serving requests when a step starts. */
    public static ControlPlaneAvailability beforeStep(ControlPlaneContext context) {
        return context.general()
                .facts()
                .find(ControlPlaneAvailability.class)
                .orElseGet(() -> fromClusterFacts(context.cluster()));
    }

    /** Returns the member list, preferably from a member that has a leader, or an empty list if no member responded. */
    private static List<MemberStatusResult.ClusterMember> selectPreferredMemberList(ClusterFacts facts) {
        return facts.listServingHosts().stream()
                .flatMap(host -> host.memberStatus().stream())
                .findFirst()
                .or(() -> facts.memberStatuses().findFirst())
                .map(MemberStatusResult.ReachableMemberStatus::members)
                .orElse(List.of());
    }

    private static Status determineMemberStatus(HostFacts host) {
        if (host.member().isEmpty()) {
            return Status.STOPPED;
        }
        var member = host.member().get();
        return switch (member.live()) {
            case MemberStatusResult.ReachableMemberStatus response ->
                response.leaderId().isPresent() ? Status.SERVING : Status.FAILED;
            case MemberStatusResult.UnreachableMemberStatus silent ->
                host.isMemberRunning(member) && silent.cause() != MemberUnreachableReason.NOTHING_LISTENS
                        ? Status.UNKNOWN
                        : Status.FAILED;
        };
    }

    /**
     * Determines the status of the host's API server. A running API server counts as healthy, unless it has no endpoint
     * lease in etcd while other API servers do.
     */
    private static Status determineApiServerStatus(HostFacts host, ClusterFacts facts) {
        var service = ControlPlaneService.API_SERVER;
        if (!service.isConfiguredOn(host)) {
            return Status.STOPPED;
        }
        if (!service.findUnit(host).map(host::isUnitActive).orElse(host.runsContainer(service.component()))) {
            return Status.FAILED;
        }
        var leases = listApiServerLeases(facts);
        boolean areLeasesUsable = facts.hosts().values().stream().anyMatch(other -> holdsApiServerLease(other, leases));
        return !areLeasesUsable || holdsApiServerLease(host, leases) ? Status.SERVING : Status.UNKNOWN;
    }

    private static List<String> listApiServerLeases(ClusterFacts facts) {
        return facts.memberStatuses()
                .filter(response -> response.leaderId().isPresent())
                .flatMap(response -> response.apiServers().stream())
                .distinct()
                .toList();
    }

    private static boolean holdsApiServerLease(HostFacts host, List<String> leases) {
        return ApiServerFacts.of(host)
                .filter(server -> leases.stream().anyMatch(server::hasAddress))
                .isPresent();
    }

    private static List<String> findHostsWithoutFacts(ClusterFacts facts, String group) {
        return facts.groups().getOrDefault(group, List.of()).stream()
                .filter(host -> !facts.hosts().containsKey(host))
                .toList();
    }

    /** Returns a copy that uses the given cluster facts, which include the hosts that earlier steps add. */
    @SuppressWarnings("ReferenceEquality") // A comparison of the values would read the facts of all hosts.
    public ControlPlaneAvailability withFacts(ClusterFacts predicted) {
        return predicted == facts ? this : new ControlPlaneAvailability(predicted, states, votingHosts, voters);
    }

    /**
     * Returns how a host's actions disrupt etcd or the API server. {@code node} is the host's state before the actions.
     */
    public ServiceDisruptionTracker computeServiceDisruption(
            String host, ControlPlaneService service, PredictedHostState node, List<Action> actions) {
        return ServiceDisruptionTracker.simulateActions(
                service, facts.of(host), getServiceState(host, service), node, actions);
    }

    public ControlPlaneAvailability predictAfterActions(String host, PredictedHostState node, List<Action> actions) {
        var nextStates = new HashMap<>(states);
        for (var service : ControlPlaneService.values()) {
            nextStates.put(
                    new ServiceInstance(host, service),
                    computeServiceDisruption(host, service, node, actions).after());
        }
        var nextVotingHosts = new HashSet<>(votingHosts);
        int nextVoters = voters;
        for (var action : actions) {
            if (!(action instanceof MembershipAction change)) {
                continue;
            }
            var removed = change.findRemovedMemberId();
            if (change.addsVoter() && nextVotingHosts.add(host)) {
                nextVoters++;
            } else if (removed.isPresent() && isVoter(removed.get())) {
                nextVoters--;
                findHostOfMember(removed.get()).ifPresent(nextVotingHosts::remove);
            }
        }
        return new ControlPlaneAvailability(facts, nextStates, nextVotingHosts, nextVoters);
    }

    private boolean isVoter(String memberId) {
        return selectPreferredMemberList(facts).stream()
                .anyMatch(peer -> peer.id().equals(memberId) && !peer.learner());
    }

    private Optional<String> findHostOfMember(String memberId) {
        return facts.hosts().values().stream()
                .filter(host -> host.member()
                        .flatMap(member -> member.findInMemberList(selectPreferredMemberList(facts)))
                        .filter(peer -> peer.id().equals(memberId))
                        .isPresent())
                .map(HostFacts::host)
                .findFirst();
    }

    public ServiceState getServiceState(String host, ControlPlaneService service) {
        return states.getOrDefault(new ServiceInstance(host, service), ServiceState.of(Status.STOPPED));
    }

    /**
     * Returns the hosts in the run that provide the given service (a voting etcd member or an API server), in inventory
     * order.
     */
    public List<String> listHostsWithService(ControlPlaneService service) {
        return facts.hosts().values().stream()
                .filter(host -> providesService(host, service))
                .map(HostFacts::host)
                .toList();
    }

    private boolean providesService(HostFacts host, ControlPlaneService service) {
        return switch (service) {
            case ETCD -> votingHosts.contains(host.host());
            case API_SERVER -> service.isConfiguredOn(host);
        };
    }

    /** Returns the number of voting members or API servers, including those on hosts outside the run. */
    public int countServiceInstances(ControlPlaneService service) {
        return switch (service) {
            case ETCD -> voters;
            case API_SERVER ->
                listHostsWithService(service).size()
                        + findHostsWithoutFacts(facts, CONTROL_PLANE_GROUP).size();
        };
    }

    /** Returns the minimum number of healthy instances: a quorum for etcd, or one API server. */
    public int countRequiredInstances(ControlPlaneService service) {
        return switch (service) {
            case ETCD -> voters / 2 + 1;
            case API_SERVER -> 1;
        };
    }

    /** Returns whether the service has enough instances to stay available while one instance restarts. */
    public boolean canTolerateInstanceRestart(ControlPlaneService service) {
        return countServiceInstances(service) > countRequiredInstances(service);
    }

    /** Returns the number of etcd members or API servers that are known to be healthy, excluding the given hosts. */
    public int countHealthyInstancesExcept(ControlPlaneService service, Set<String> excluded) {
        return countMatchingHosts(service, host -> !excluded.contains(host) && isServiceServingOnHost(host, service))
                + (service == ControlPlaneService.API_SERVER ? countApiServersOutsideRun() : 0);
    }

    /** Returns whether the service may be available to clients. Instances in an unknown state count as available. */
    public boolean isServicePossiblyAvailable(ControlPlaneService service) {
        int inRun = countMatchingHosts(
                service, host -> getServiceState(host, service).mayBeServing());
        return switch (service) {
            case ETCD -> inRun + countMembersOutsideRun() >= countRequiredInstances(service);
            case API_SERVER -> inRun > 0 && (voters == 0 || isServicePossiblyAvailable(ControlPlaneService.ETCD));
        };
    }

    /**
     * Returns whether earlier steps have stopped every API server. If so, stopping etcd causes no additional downtime
     * for Kubernetes clients.
     */
    public boolean areAllApiServersStopped() {
        var service = ControlPlaneService.API_SERVER;
        return countMatchingHosts(
                                service, host -> getServiceState(host, service).status() == Status.STOPPED)
                        > 0
                && countMatchingHosts(
                                service, host -> getServiceState(host, service).mayBeServing())
                        == 0
                && countApiServersOutsideRun() == 0;
    }

    /** Returns whether the host's API server uses only the etcd member on the same host, as with kubeadm. */
    public boolean usesOnlyLocalMember(String host) {
        return facts.of(host).member().isPresent() && ApiServerFacts.hasSingleEtcdEndpoint(facts.of(host));
    }

    private boolean isServiceServingOnHost(String host, ControlPlaneService service) {
        return getServiceState(host, service).isServing()
                && (service == ControlPlaneService.ETCD
                        || !usesOnlyLocalMember(host)
                        || getServiceState(host, ControlPlaneService.ETCD).mayBeServing());
    }

    private int countMatchingHosts(ControlPlaneService service, Predicate<String> filter) {
        // The filter comes first because it is much faster, and this count is needed for every step on every host.
        return (int) facts.hosts().values().stream()
                .filter(host -> filter.test(host.host()) && providesService(host, service))
                .count();
    }

    /** Counts the voting members on hosts that are not part of the run, excluding hosts declared unreachable. */
    public int countMembersOutsideRun() {
        return Math.max(
                0,
                voters
                        - votingHosts.size()
                        - facts.findUnreachableInGroup(ETCD_GROUP).size());
    }

    /** Counts the API servers that have a lease in etcd but whose inventory hosts are not part of the run. */
    private int countApiServersOutsideRun() {
        long foreignLeases = listApiServerLeases(facts).stream()
                .filter(lease ->
                        facts.hosts().values().stream().noneMatch(host -> holdsApiServerLease(host, List.of(lease))))
                .count();
        long candidates = findHostsWithoutFacts(facts, CONTROL_PLANE_GROUP).stream()
                .filter(host -> !facts.unreachable().contains(host))
                .count();
        return (int) Math.min(foreignLeases, candidates);
    }
}
