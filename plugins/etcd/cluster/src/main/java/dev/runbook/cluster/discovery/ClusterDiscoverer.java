package dev.runbook.cluster.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.cluster.discovery.MembershipReader.MembershipResult.MembershipReadFailure;
import dev.runbook.cluster.facts.ClusterFactCollector;
import dev.runbook.transport.NodeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the hosts of a cluster, starting from one host or from a member list.
 *
 * @param <E> the exception that the connector throws
 * @param collector gathers the facts of the hosts that the connector has opened
 * @param hasSshConfig tests whether the SSH configuration has an entry for a member's name
 * @param report receives the errors and warnings as they are found
 */
public record ClusterDiscoverer<E extends Exception>(
        Connector<E> connector,
        Function<NodeSet, ClusterFactCollector.CollectionResult> collector,
        Predicate<String> hasSshConfig,
        Consumer<List<Problem>> report) {

    /** Creates a host for each address. If the login settings are invalid, adds the problems and returns no hosts. */
    public interface Connector<E extends Exception> {
        NodeSet open(List<String> addresses, List<Problem> problems) throws E;
    }

    public sealed interface DiscoveryResult {
        record DiscoverySuccess(MemberHostMatcher hosts) implements DiscoveryResult {}

        /** The reason why a discovery has ended without hosts. The problems have already been reported. */
        enum DiscoveryFailure implements DiscoveryResult {
            INVALID_LOGIN,
            MEMBERSHIP_UNKNOWN
        }
    }

    /** Discovers the cluster, starting from one host. */
    public DiscoveryResult discover(String address) throws E {
        var problems = new ArrayList<Problem>();
        try (var fleet = connector.open(List.of(address), problems)) {
            report.accept(problems);
            if (fleet.nodes().isEmpty()) {
                return DiscoveryResult.DiscoveryFailure.INVALID_LOGIN;
            }
            var gathered = collector.apply(fleet);
            if (!gathered.unreachable().isEmpty()) {
                return reportFailure(gathered.unreachable());
            }
            var first = gathered.facts().of(address);
            report.accept(first.problems());
            return switch (new MembershipReader(fleet.node(address), first).readMembership()) {
                case MembershipReadFailure(var reasons) -> reportFailure(reasons);
                case MembershipReader.MembershipResult.MembershipReadSuccess(var roster) -> {
                    var hosts = new MemberHostMatcher(roster, hasSshConfig);
                    hosts.addSeedHost(address, first);
                    yield roster.clusterId().isPresent()
                            ? discover(hosts)
                            : refreshMemberListFromRunningMember(discover(hosts));
                }
            };
        }
    }

    /** Prefers the member list from a running etcd member, because a list read from disk may be out of date. */
    private DiscoveryResult refreshMemberListFromRunningMember(DiscoveryResult found) throws E {
        var live = found instanceof DiscoveryResult.DiscoverySuccess(var hosts)
                ? hosts.withLiveMembership()
                : Optional.<MemberHostMatcher>empty();
        return live.isPresent() ? discover(live.get()) : found;
    }

    private DiscoveryResult reportFailure(List<Problem> problems) {
        report.accept(problems);
        return DiscoveryResult.DiscoveryFailure.MEMBERSHIP_UNKNOWN;
    }

    /** Discovers the cluster, starting from the hosts recorded in a snapshot. */
    public DiscoveryResult discover(ClusterMembership roster) throws E {
        return discover(new MemberHostMatcher(roster, hasSshConfig));
    }

    /**
     * Queries hosts until every machine is identified or unreachable. Several rounds may be needed because a
     * machine can have multiple addresses.
     */
    private DiscoveryResult discover(MemberHostMatcher hosts) throws E {
        for (var remaining = hosts.findAddressesToQuery();
                !remaining.isEmpty();
                remaining = hosts.findAddressesToQuery()) {
            var problems = new ArrayList<Problem>();
            try (var fleet = connector.open(remaining, problems)) {
                if (fleet.nodes().isEmpty()) {
                    report.accept(problems);
                    return DiscoveryResult.DiscoveryFailure.INVALID_LOGIN;
                }
                var gathered = collector.apply(fleet);
                report.accept(
                        gathered.unreachable().stream().map(Problem::asWarning).toList());
                gathered.unreachable().forEach(hosts::recordQueryResult);
                gathered.facts().hosts().forEach(hosts::recordQueryResult);
            }
        }
        return new DiscoveryResult.DiscoverySuccess(hosts);
    }
}
