package dev.runbook.etcd.operations.members;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.core.config.EtcdUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a join through addresses that cannot work. A single member never dials its own peer URL, so a wrong one goes
 * unnoticed until a second member joins.
 */
record JoinAddressChecks(HostFacts joining, MemberFacts member, LiveEtcdCluster cluster) {
    private static final String CODE = "cannot-join";

    List<Problem> findProblems() {
        var remote = cluster.serving().values().stream()
                .filter(other ->
                        !other.identity().hostname().equals(joining.identity().hostname())
                                || !PeerUrls.isLoopbackOnly(member.peerUrls()))
                .toList();
        if (remote.isEmpty()) {
            // All members share one machine.
            return List.of();
        }
        var problems = new ArrayList<Problem>();
        checkConfiguration(joining, member).ifPresent(problems::add);
        for (var other : remote) {
            var peer = other.member().orElseThrow();
            checkConfiguration(other, peer)
                    .or(() -> cluster.findMemberListEntry(peer).flatMap(entry -> checkEntry(other, peer, entry)))
                    .ifPresent(problems::add);
        }
        if (problems.isEmpty()
                && remote.stream()
                        .allMatch(other -> PeerUrls.isLoopbackOnly(
                                other.member().orElseThrow().clientUrls()))) {
            var first = remote.getFirst();
            problems.add(createLoopbackProblem(
                    first, "advertise-client-urls", first.member().orElseThrow().clientUrls()));
        }
        return List.copyOf(problems);
    }

    private Optional<Problem> checkConfiguration(HostFacts host, MemberFacts own) {
        if (PeerUrls.isLoopbackOnly(own.peerUrls()) && !isListedAtRemoteUrl(own)) {
            return Optional.of(createLoopbackProblem(host, "initial-advertise-peer-urls", own.peerUrls()));
        }
        return listensOnLoopback(own) && !hasPeerProxies()
                ? Optional.of(createLoopbackProblem(host, "listen-peer-urls", own.listenPeerUrls()))
                : Optional.empty();
    }

    /** Members on several machines that all listen on loopback can form a cluster only through proxies. */
    private boolean hasPeerProxies() {
        var hosts = cluster.serving().values();
        return hosts.stream().map(host -> host.identity().hostname()).distinct().count() > 1
                && hosts.stream()
                        .allMatch(host -> listensOnLoopback(host.member().orElseThrow()));
    }

    private static boolean listensOnLoopback(MemberFacts own) {
        return PeerUrls.isLoopbackOnly(own.listenPeerUrls())
                && PeerUrls.parseValid(own.listenPeerUrls()).stream().noneMatch(EtcdUrl::isWildcard);
    }

    /** A member with data ignores its advertised URL, and its peers dial the one in the member list. */
    private boolean isListedAtRemoteUrl(MemberFacts own) {
        return !own.equals(member)
                && cluster.findMemberListEntry(own)
                        .filter(entry -> !PeerUrls.isLoopbackOnly(entry.peerUrls()))
                        .isPresent();
    }

    private Problem createLoopbackProblem(HostFacts host, String flag, List<String> urls) {
        boolean isSet = host.member().orElse(member).flags().containsKey(flag);
        return Problem.onHost(
                host.host(),
                CODE,
                "--" + flag + (isSet ? " is " : " is not set, and defaults to ") + String.join(",", urls)
                        + ", at which no other host can reach this member",
                "set that flag to an address of the host, restart the member if it runs, and plan again");
    }

    private Optional<Problem> checkEntry(HostFacts host, MemberFacts peer, ClusterMember entry) {
        boolean isUntested = cluster.members().size() == 1;
        if (!PeerUrls.isLoopbackOnly(entry.peerUrls())
                && !(isUntested && contradicts(entry.peerUrls(), peer.peerUrls()))) {
            return Optional.empty();
        }
        var configured = String.join(",", PeerUrls.normalize(peer.peerUrls()));
        return Optional.of(Problem.onHost(
                host.host(),
                CODE,
                "the member list has the peer URL " + String.join(",", entry.peerUrls()) + " for " + peer.name()
                        + ", at which " + joining.host() + " cannot reach that member. It is configured with "
                        + configured,
                "run " + EtcdctlHints.formatCommand(host, "member update " + entry.id() + " --peer-urls=" + configured)
                        + ", and plan again"));
    }

    /** Returns whether no listed URL can be a configured one. A name may stand for any address. */
    private static boolean contradicts(List<String> listed, List<String> configured) {
        var own = PeerUrls.parseValid(configured);
        return !PeerUrls.isLoopbackOnly(configured)
                && PeerUrls.parseValid(listed).stream()
                        .noneMatch(url -> own.stream()
                                .anyMatch(other -> url.scheme().equals(other.scheme())
                                        && url.port() == other.port()
                                        && (url.host().equals(other.host())
                                                || !(url.host() + other.host()).matches("[\\d.]+"))));
    }
}
