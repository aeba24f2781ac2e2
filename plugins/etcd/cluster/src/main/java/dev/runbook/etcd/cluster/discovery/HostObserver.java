package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.discovery.MembershipReader.MembershipResult.MembershipReadSuccess;
import dev.runbook.etcd.cluster.discovery.PeerTraceQuery.TraceKind;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.facts.gather.NameLookupQuery;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.core.config.EtcdUrl;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads every source on a host that can name etcd members. */
record HostObserver(Node node, HostFacts facts) {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_PROBES_PER_SOURCE = 16;

    /** kubeadm's scheme and port, for a host whose etcd manifest was moved away. */
    private static final String DEFAULT_PEER_URL = "https://localhost:2380";

    HostObservation observe() throws NodeUnreachableException {
        var reader = new MembershipReader(node, facts);
        var membership = reader.readMembership();
        var references = new ArrayList<MemberReference>();
        boolean isAlone = false;
        if (membership instanceof MembershipReadSuccess(var list)) {
            references.addAll(list.listReferences());
            isAlone = list.members().size() <= 1;
        }
        var listedHosts = references.stream().map(MemberReference::address).toList();
        var own = new HashSet<>(List.of(facts.host()));
        ApiServerFacts.of(facts).ifPresent(server -> own.addAll(server.resolveAddresses()));
        if (facts.member().isPresent()) {
            var member = facts.member().get();
            own.addAll(PeerUrls.listRemoteHosts(member.peerUrls()));
            own.addAll(PeerUrls.listRemoteHosts(member.clientUrls()));
            references.addAll(reader.readConfiguration(member).listReferences());
        }
        references.addAll(readEtcdServers(reader, listedHosts));
        var resolved = NameLookupQuery.resolve(
                node, references.stream().map(MemberReference::address).toList());

        var result = node.query(List.of(new PeerTraceQuery(peerPort(), unit(), isAlone)), QUERY_TIMEOUT)
                .getFirst();
        var traces = result instanceof HostQueryResult.TextResult text ? text.text() : "";
        own.addAll(TraceKind.OWN.listValues(traces));
        var expected = new HashSet<>(own);
        for (var host : listedHosts) {
            expected.addAll(resolved.getOrDefault(host, List.of()));
            expected.add(host);
        }
        references.addAll(
                confirm(TraceKind.CONNECTED.listValues(traces), expected, "the connections to the peer port"));
        references.addAll(confirm(TraceKind.LOGGED.listValues(traces), expected, "the etcd log"));
        references.addAll(confirm(TraceKind.POD.listValues(traces), expected, "the etcd pods that kubectl lists"));
        var unidentified = result instanceof HostQueryResult.QueryFailure(var reason)
                ? Optional.of("the peers of the member cannot be listed: " + reason)
                : TraceKind.REJECTION.listValues(traces).stream()
                        .findFirst()
                        .map(message ->
                                "the member lists only itself, but rejects requests from other members (etcd log: "
                                        + message + ")");
        return new HostObservation(
                facts,
                membership,
                listedHosts,
                own,
                references,
                resolved,
                unidentified,
                isAlone && reader.hasRemovedMembers());
    }

    /** An endpoint may be a load balancer, so an endpoint that responds stands for the members behind it. */
    private List<MemberReference> readEtcdServers(MembershipReader reader, List<String> listedHosts)
            throws NodeUnreachableException {
        var references = new ArrayList<MemberReference>();
        for (var url : reader.listEtcdServers()) {
            if (!listedHosts.containsAll(PeerUrls.listRemoteHosts(List.of(url)))) {
                references.addAll(reader.queryEtcdServer(url)
                        .map(ClusterMembership::listReferences)
                        .orElseGet(() -> MemberReference.fromUrls(List.of(url), "--etcd-servers on " + facts.host())));
            }
        }
        return references;
    }

    /** Keeps the addresses that serve a peer port themselves, because a port monitor leaves the same traces as a member. */
    private List<MemberReference> confirm(List<String> addresses, Set<String> expected, String source)
            throws NodeUnreachableException {
        var candidates = addresses.stream()
                .filter(address -> MemberHostMatcher.isUsableName(address) && !expected.contains(address))
                .filter(address -> !new EtcdUrl("https", address, peerPort()).isWildcard())
                .limit(MAX_PROBES_PER_SOURCE)
                .toList();
        var references = new ArrayList<MemberReference>();
        for (var address : candidates) {
            var probe = new PeerPortOpenProbe(address, peerPort(), peerUrl().startsWith("https:"));
            // A busy member may miss the probe's short timeout once.
            for (int attempt = 0; attempt < 2; attempt++) {
                if (node.evaluateProbe(probe, PROBE_TIMEOUT) instanceof ProbeResult.ProbeSuccess) {
                    references.add(new MemberReference(address, source + " on " + facts.host()));
                    break;
                }
            }
        }
        return references;
    }

    private String peerUrl() {
        return facts.member()
                .flatMap(member -> member.peerUrls().stream().findFirst())
                .orElse(DEFAULT_PEER_URL);
    }

    private int peerPort() {
        return EtcdConnectionConfig.fromUrl(peerUrl(), Optional.empty())
                .map(EtcdConnectionConfig::port)
                .orElse(new PeerUrl(DEFAULT_PEER_URL).port());
    }

    private String unit() {
        return facts.member().flatMap(MemberFacts::findUnit).orElse("");
    }
}
