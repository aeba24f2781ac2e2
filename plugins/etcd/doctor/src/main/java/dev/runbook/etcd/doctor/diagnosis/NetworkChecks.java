package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.gather.PeerNameCheck;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks the connections from the controller to the hosts, and between the members. */
record NetworkChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** A connection to a peer port that fails although the member responds on its own host. */
    private record BlockedConnection(HostFacts from, HostFacts to, String url) {
        Optional<Problem> findNameWarning() {
            return PeerNameCheck.findWarning(from, url);
        }

        boolean involves(HostFacts host) {
            return from.equals(host) || to.equals(host);
        }
    }

    List<Cause> checkFailedHosts() {
        return cluster.failedHosts().stream().map(this::describeFailedHost).toList();
    }

    /** Reports the running members that the inventory omits, if no member of the inventory provides a member list. */
    Optional<Cause> checkPeersOutsideInventory() {
        var evidence = cluster.listUnexaminedPeerUrls().stream()
                .filter(url -> cluster.failedHosts().stream().noneMatch(host -> cluster.isUrlOfHost(url, host)))
                .map(url -> "--initial-cluster lists " + url + ", which responds.")
                .toList();
        if (evidence.isEmpty()) {
            return Optional.empty();
        }
        var summary = "members are running on hosts that were not examined";
        var step =
                NextStep.createManualStep("Add those hosts to the etcd group of the inventory, then run doctor again."
                        + " Do not restore the cluster, because those members may have quorum.");
        return Optional.of(Cause.inCluster(CauseKind.INVENTORY_MISMATCH, summary, evidence, step));
    }

    /** Reports the peer names that do not resolve, except where a partition already has that explanation. */
    List<Cause> findUnresolvedNames() {
        var explained = findBlockedConnections().stream()
                .flatMap(link -> link.findNameWarning().stream())
                .toList();
        return cluster.reachableHosts().stream()
                .flatMap(host -> host.problems().stream())
                .filter(problem -> problem.code().equals(PeerNameCheck.CODE) && !explained.contains(problem))
                .map(problem -> Cause.fromProblem(CauseKind.NETWORK_PARTITION, problem))
                .toList();
    }

    private Cause describeFailedHost(String host) {
        var failure = cluster.connectionFailureOf(host);
        if (failure.code().equals(SudoLogException.CODE)) {
            return HostChecks.describeSudoLog(host, failure, commands);
        }
        var entry = cluster.findEntryOfFailedHost(host);
        var evidence = new ArrayList<>(List.of(failure.summary()));
        entry.ifPresent(member ->
                evidence.add("The member " + (cluster.respondsToPeers(member) ? "responds" : "does not respond")
                        + " to its peers at " + String.join(", ", member.peerUrls()) + "."));
        var hosts = List.of(host);
        if (!cluster.hostsThatMayBeDown().contains(host)) {
            // An unknown key may belong to a jump host, or to another machine at this address.
            boolean isUp =
                    !List.of("unreachable", FactCollector.UNKNOWN_HOST_KEY).contains(failure.code())
                            || cluster.hasRespondingPeerPort(host);
            var summary = "the host " + (isUp ? "is up, but " : "") + "cannot be examined over SSH";
            return Cause.onHosts(CauseKind.SSH_FAILED, hosts, summary, evidence, NextStep.fromHint(failure.next()));
        }
        if (cluster.hasQuorum()
                && cluster.etcdHostNames().contains(host)
                && cluster.membersWithoutReachableHost().isEmpty()) {
            var summary = "the host is unreachable, and is no longer a member of the cluster";
            var step = NextStep.createManualStep(
                    "If the host is gone for good, remove it from the inventory. Otherwise, keep"
                            + " clients away from it, because its old data can form a second cluster. Run doctor again when the host is back.");
            return Cause.onHosts(CauseKind.INVENTORY_MISMATCH, hosts, summary, evidence, step)
                    .asWarning();
        }
        var check = NextStep.createInspectionStep(
                "Check the power, the network and the SSH settings of the host. If the host has a new address,"
                        + " correct ansible_host in the inventory, and run doctor again.",
                commands.formatAsLoginUser(host, "uptime"));
        var cause = Cause.onHosts(CauseKind.HOST_UNREACHABLE, hosts, "the host is unreachable", evidence, check);
        if (entry.isEmpty() || !cluster.hasQuorum()) {
            return cause;
        }
        return cause.withAlternative(NextStep.createHarmlessStep(
                "If the host is gone for good, remove its member, and then remove the host from the inventory.",
                commands.formatApply("remove-member", "member=" + entry.get().id())));
    }

    /** Attributes the blocked connections to as few hosts as possible, because both ends of a connection notice. */
    List<Cause> findPartitions() {
        var blocked = findBlockedConnections();
        var causes = new ArrayList<Cause>();
        for (var link : blocked) {
            link.findNameWarning()
                    .ifPresent(warning -> causes.add(Cause.onHost(
                            CauseKind.NETWORK_PARTITION,
                            link.from(),
                            warning.summary(),
                            List.of("The member on " + link.to().host() + " is listening at " + link.url() + "."),
                            NextStep.fromHint(warning.next()))));
        }
        blocked.removeIf(link -> link.findNameWarning().isPresent());
        while (!blocked.isEmpty()) {
            Function<HostFacts, List<BlockedConnection>> linksOf =
                    host -> blocked.stream().filter(link -> link.involves(host)).toList();
            var byBlame = Comparator.comparing(linksOf.andThen(List::size))
                    .thenComparing(host -> host.findMemberStatusIfLeaderKnown().isEmpty())
                    .thenComparing(host -> blocked.stream().anyMatch(link -> host.equals(link.to())));
            var suspect = Collections.max(cluster.reachableHosts(), byBlame);
            causes.add(describePartition(suspect, linksOf.apply(suspect)));
            blocked.removeIf(link -> link.involves(suspect));
        }
        return causes;
    }

    private List<BlockedConnection> findBlockedConnections() {
        var blocked = new ArrayList<BlockedConnection>();
        for (var to : cluster.reachableHosts()) {
            for (var url : to.member().map(MemberFacts::peerUrls).orElse(List.of())) {
                cluster.reachableHosts().stream()
                        .filter(from -> cluster.canReach(to, List.of(url))
                                && cluster.evidenceOf(from).peerProbes().get(url) instanceof ProbeResult.ProbeFailure
                                && !isForwardingRefused(from))
                        .forEach(from -> blocked.add(new BlockedConnection(from, to, url)));
            }
        }
        return blocked;
    }

    private static boolean isForwardingRefused(HostFacts host) {
        return host.member().map(MemberFacts::live).orElse(null)
                        instanceof MemberStatusResult.UnreachableMemberStatus status
                && status.cause() == MemberUnreachableReason.FORWARDING_REFUSED;
    }

    private Cause describePartition(HostFacts host, List<BlockedConnection> blocked) {
        var sourcesByTarget = blocked.stream()
                .collect(Collectors.groupingBy(
                        link -> link.to().host() + " at " + link.url(),
                        LinkedHashMap::new,
                        Collectors.mapping(link -> link.from().host(), Collectors.joining(", "))));
        var evidence = new ArrayList<String>();
        sourcesByTarget.forEach(
                (to, from) -> evidence.add(from + " cannot reach " + to + ", although that member is listening."));
        var routes = commands.formatSequence(host.host(), List.of(List.of("ip", "route"), List.of("ip", "rule")));
        var rules = "iptables-save || nft list ruleset || echo no firewall rules could be listed";
        var advice = "Find the route or the firewall rule that blocks the peer port, and remove it.";
        var step = NextStep.createInspectionStep(advice, routes)
                .withCommands(List.of(routes, commands.formatOnHost(host, "sh", "-c", rules)));
        var summary = "the network blocks connections between this member and its peers";
        return Cause.onHost(CauseKind.NETWORK_PARTITION, host, summary, evidence, step);
    }
}
