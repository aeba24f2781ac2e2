package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.discovery.MembershipReader.MembershipResult.MembershipReadFailure;
import dev.runbook.etcd.cluster.discovery.MembershipReader.MembershipResult.MembershipReadSuccess;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the hosts of one cluster, starting from one host or from a member list. Each address is examined only once.
 *
 * @param <E> the exception that the connector throws
 */
public final class ClusterDiscoverer<E extends Exception> {
    /** Limits the connections that an untrusted source can cause. Further addresses are reported as unchecked. */
    private static final int MAX_UNLISTED_HOSTS = 32;

    private final Connector<E> connector;
    private final Function<NodeSet, ClusterFactCollector.CollectionResult> collector;
    private final Predicate<String> hasSshConfig;
    private final Consumer<List<Problem>> report;
    private final Map<String, HostObservation> observations = new LinkedHashMap<>();
    private final Map<String, Problem> failures = new LinkedHashMap<>();

    /**
     * Creates a discoverer that has not examined any host.
     *
     * @param collector gathers the facts of the hosts that the connector has opened
     * @param hasSshConfig tests whether the SSH configuration has an entry for a member's name
     * @param report receives the errors and warnings as they are found
     */
    public ClusterDiscoverer(
            Connector<E> connector,
            Function<NodeSet, ClusterFactCollector.CollectionResult> collector,
            Predicate<String> hasSshConfig,
            Consumer<List<Problem>> report) {
        this.connector = connector;
        this.collector = collector;
        this.hasSshConfig = hasSshConfig;
        this.report = report;
    }

    /** The host keys under which an address may be contacted. */
    public enum HostKeyPolicy {
        AS_REQUESTED,
        /** Refuses a new key even if the user accepts new keys, because a login can reveal the sudo password. */
        KNOWN_ONLY
    }

    /** Creates a host for each address. If the login settings are invalid, adds the problems and returns no hosts. */
    public interface Connector<E extends Exception> {
        NodeSet open(List<String> addresses, HostKeyPolicy keys, List<Problem> problems) throws E;
    }

    public sealed interface DiscoveryResult {
        /** The hosts of one member list, which {@link ClusterDiscoverer#findConflicts} has yet to confirm. */
        record DiscoverySuccess(MemberHostMatcher hosts) implements DiscoveryResult {}

        /** The reason why a discovery has ended without hosts. The problems have already been reported. */
        enum DiscoveryFailure implements DiscoveryResult {
            INVALID_LOGIN,
            MEMBERSHIP_UNKNOWN
        }
    }

    /** Discovers the cluster, starting from one host. */
    public DiscoveryResult discover(String address) throws E {
        if (!examine(List.of(address), HostKeyPolicy.AS_REQUESTED)) {
            return DiscoveryResult.DiscoveryFailure.INVALID_LOGIN;
        }
        var first = observations.get(address);
        if (first == null) {
            return reportFailure(List.copyOf(failures.values()));
        }
        report.accept(first.facts().problems());
        return switch (first.membership()) {
            case MembershipReadFailure(var reasons) -> reportFailure(reasons);
            case MembershipReadSuccess(var roster) -> {
                var hosts = new MemberHostMatcher(roster, hasSshConfig);
                hosts.addSeedHost(address, first.facts());
                var found = identifyHosts(hosts, HostKeyPolicy.AS_REQUESTED);
                yield roster.clusterId().isPresent() ? found : refreshMemberListFromRunningMember(found);
            }
        };
    }

    /** Discovers the cluster, starting from the hosts recorded in a snapshot. */
    public DiscoveryResult discover(ClusterMembership roster) throws E {
        return identifyHosts(new MemberHostMatcher(roster, hasSshConfig), HostKeyPolicy.KNOWN_ONLY);
    }

    /** Returns a test for the names and addresses of the discovered members. */
    public Predicate<String> createAddressMatcher(MemberHostMatcher cluster) {
        return new MembershipCrossCheck(cluster, observations)::isKnown;
    }

    /**
     * Examines every host that a source names and the member list omits. Returns an empty list if all sources agree.
     *
     * @param additional the references from sources on the controller, such as a snapshot
     */
    public List<MembershipConflict> findConflicts(MemberHostMatcher cluster, List<MemberReference> additional)
            throws E {
        var check = new MembershipCrossCheck(cluster, observations);
        int contacted = 0;
        while (true) {
            var remaining = check.findUnlistedAddresses(additional).keySet().stream()
                    .filter(address -> !observations.containsKey(address) && !failures.containsKey(address))
                    .limit(MAX_UNLISTED_HOSTS - contacted)
                    .toList();
            if (remaining.isEmpty() || !examine(remaining, HostKeyPolicy.KNOWN_ONLY)) {
                return check.findConflicts(additional, failures);
            }
            contacted += remaining.size();
        }
    }

    /** Prefers the member list from a running etcd member, because a list read from disk may be out of date. */
    private DiscoveryResult refreshMemberListFromRunningMember(DiscoveryResult found) throws E {
        var live = found instanceof DiscoveryResult.DiscoverySuccess(var hosts)
                ? hosts.withLiveMembership()
                : Optional.<MemberHostMatcher>empty();
        return live.isPresent() ? identifyHosts(live.get(), HostKeyPolicy.AS_REQUESTED) : found;
    }

    private DiscoveryResult reportFailure(List<Problem> problems) {
        report.accept(problems);
        return DiscoveryResult.DiscoveryFailure.MEMBERSHIP_UNKNOWN;
    }

    /**
     * Queries hosts until every machine is identified or unreachable. Several rounds may be needed because a
     * machine can have multiple addresses.
     */
    private DiscoveryResult identifyHosts(MemberHostMatcher hosts, HostKeyPolicy keys) throws E {
        for (var remaining = hosts.findAddressesToQuery();
                !remaining.isEmpty();
                remaining = hosts.findAddressesToQuery()) {
            if (!examine(remaining, keys)) {
                return DiscoveryResult.DiscoveryFailure.INVALID_LOGIN;
            }
            report.accept(remaining.stream()
                    .map(failures::get)
                    .filter(Objects::nonNull)
                    .map(Problem::asWarning)
                    .toList());
            failures.values().forEach(hosts::recordQueryResult);
            observations.forEach((address, host) -> hosts.recordQueryResult(address, host.facts()));
        }
        return new DiscoveryResult.DiscoverySuccess(hosts);
    }

    /** Records an observation or a failure for each address. Returns false if the login settings are invalid. */
    private boolean examine(List<String> addresses, HostKeyPolicy keys) throws E {
        var problems = new ArrayList<Problem>();
        try (var fleet = connector.open(addresses, keys, problems)) {
            // All hosts share the login settings, so their warnings are reported only once.
            if (observations.isEmpty() || fleet.nodes().isEmpty()) {
                report.accept(problems);
            }
            if (fleet.nodes().isEmpty()) {
                return false;
            }
            var gathered = collector.apply(fleet);
            for (var problem : gathered.unreachable()) {
                if (problem.where() instanceof Problem.ProblemLocation.HostLocation(var address, var _)) {
                    failures.put(address, problem);
                }
            }
            for (var facts : gathered.facts().hosts().values()) {
                var address = facts.host();
                try {
                    observations.put(address, new HostObserver(fleet.node(address), facts).observe());
                } catch (NodeUnreachableException e) {
                    failures.put(
                            address,
                            Problem.onHost(address, "unreachable", e.formatMessageWithoutHost(address), e.advice()));
                }
            }
            return true;
        }
    }
}
