package dev.runbook.cli.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.inventory.FactGatheringProgress;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cluster.discovery.ClusterMembership;
import dev.runbook.cluster.discovery.MemberHostMatcher;
import dev.runbook.cluster.discovery.MembershipReader;
import dev.runbook.cluster.discovery.MembershipReader.MembershipResult.MembershipReadFailure;
import dev.runbook.cluster.facts.ClusterFactCollector;
import dev.runbook.runner.UsageException;
import dev.runbook.transport.NodeSet;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the hosts of a cluster, starting from one host or from a member list. */
record ClusterDiscoverer(Terminal terminal, SshLoginSettings login, Optional<SensitiveString> password) {
    sealed interface DiscoveryResult {
        record DiscoverySuccess(MemberHostMatcher hosts) implements DiscoveryResult {}

        record DiscoveryFailure(ExitCode code) implements DiscoveryResult {}
    }

    /** Discovers the cluster, starting from one host. */
    DiscoveryResult discover(String address) throws UsageException {
        var problems = new ArrayList<Problem>();
        try (var fleet = login.open(List.of(address), password, problems)) {
            terminal.printProblems(problems);
            if (fleet.nodes().isEmpty()) {
                return new DiscoveryResult.DiscoveryFailure(ExitCode.BAD_INPUT);
            }
            var gathered = gatherFacts(fleet);
            if (!gathered.unreachable().isEmpty()) {
                return reportFailure(gathered.unreachable());
            }
            var first = gathered.facts().of(address);
            terminal.printProblems(first.problems());
            return switch (new MembershipReader(fleet.node(address), first).readMembership()) {
                case MembershipReadFailure(var reasons) -> reportFailure(reasons);
                case MembershipReader.MembershipResult.MembershipReadSuccess(var roster) -> {
                    var hosts = new MemberHostMatcher(roster, login.createSshConfigHostMatcher());
                    hosts.addSeedHost(address, first);
                    var found = roster.clusterId().isPresent()
                            ? discover(hosts)
                            : refreshMemberListFromRunningMember(discover(hosts));
                    suggestJumpHost(address, found);
                    yield found;
                }
            };
        }
    }

    /** Prefers the member list from a running etcd member, because a list read from disk may be out of date. */
    private DiscoveryResult refreshMemberListFromRunningMember(DiscoveryResult found) throws UsageException {
        var live = found instanceof DiscoveryResult.DiscoverySuccess(var hosts)
                ? hosts.withLiveMembership()
                : Optional.<MemberHostMatcher>empty();
        return live.isPresent() ? discover(live.get()) : found;
    }

    /** Suggests the initial host as an SSH jump host, because any unreachable hosts may be on a private network. */
    private void suggestJumpHost(String first, DiscoveryResult result) {
        if (result instanceof DiscoveryResult.DiscoverySuccess(var hosts)
                && hosts.listHosts().stream()
                        .anyMatch(host -> host.unreachableReason().isPresent())
                && login.variables().stream()
                        .noneMatch(variable -> variable.name().equals("ansible_ssh_common_args"))) {
            terminal.printNote("If these hosts are reachable only from " + first
                    + ", use it as a jump host: `runbook inventory discover " + login.formatDestination(first)
                    + " -e ansible_ssh_common_args='-J " + login.formatDestination(first) + "' --to inventory.yml`");
        }
    }

    private DiscoveryResult reportFailure(List<Problem> problems) {
        terminal.printProblems(problems);
        return new DiscoveryResult.DiscoveryFailure(ExitCode.PREFLIGHT);
    }

    /** Discovers the cluster, starting from the hosts recorded in a snapshot. */
    DiscoveryResult discover(ClusterMembership roster) throws UsageException {
        return discover(new MemberHostMatcher(roster, login.createSshConfigHostMatcher()));
    }

    /**
     * Queries hosts until every machine is identified or unreachable. Several rounds may be needed because a
     * machine can have multiple addresses.
     */
    private DiscoveryResult discover(MemberHostMatcher hosts) throws UsageException {
        for (var remaining = hosts.findAddressesToQuery();
                !remaining.isEmpty();
                remaining = hosts.findAddressesToQuery()) {
            var problems = new ArrayList<Problem>();
            try (var fleet = login.open(remaining, password, problems)) {
                if (fleet.nodes().isEmpty()) {
                    terminal.printProblems(problems);
                    return new DiscoveryResult.DiscoveryFailure(ExitCode.BAD_INPUT);
                }
                var gathered = gatherFacts(fleet);
                terminal.printProblems(
                        gathered.unreachable().stream().map(Problem::asWarning).toList());
                gathered.unreachable().forEach(hosts::recordQueryResult);
                gathered.facts().hosts().forEach(hosts::recordQueryResult);
            }
        }
        return new DiscoveryResult.DiscoverySuccess(hosts);
    }

    private ClusterFactCollector.CollectionResult gatherFacts(NodeSet fleet) {
        return FactGatheringProgress.gatherFacts(terminal, fleet, Map.of(), Clock.systemUTC());
    }
}
