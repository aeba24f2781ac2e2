package dev.runbook.etcd.cluster.handshake;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.handshake.HandshakeRules.Disagreement;
import dev.runbook.etcd.cluster.handshake.HandshakeRules.Suspect;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Certificates;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Role;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredConnection;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredTlsFile;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tests the connections from each member to its peers, and from each API server to etcd. The files of both ends are
 * compared first. If they agree and the server runs, a real handshake follows.
 *
 * <p>A fault belongs to the host that has the wrong file, so that a host which stays down or leaves the cluster does
 * not keep the other hosts from restarting.
 */
public final class ConnectionCheck {
    /** Only a member that has just answered a query is contacted, so the limit can allow for a busy host. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    /** The endpoints of one host, and its revocation lists that cannot be parsed. */
    public static final class HostEndpoints {
        private final String host;
        private final List<TlsEndpoint> endpoints;
        private final Set<String> invalidRevocationLists;

        public HostEndpoints(RemoteShellNode node, HostFacts facts, HostConfiguration configuration)
                throws NodeUnreachableException {
            var reader = new TlsEndpointReader(facts, configuration);
            this.host = facts.host();
            this.endpoints = reader.read(node);
            this.invalidRevocationLists = reader.invalidRevocationLists();
        }

        HostEndpoints(TlsEndpoint endpoint) {
            this.host = endpoint.name();
            this.endpoints = List.of(endpoint);
            this.invalidRevocationLists = Set.of();
        }
    }

    /** A connection. The server is empty if no host has the URL, as with a load balancer. */
    private record Link(TlsEndpoint client, Optional<TlsEndpoint> server, EtcdConnectionConfig target) {
        RequiredConnection toRequirement() {
            return new RequiredConnection(client.role().component(), server.map(TlsEndpoint::name), target);
        }
    }

    private record Party(String host, Role role) {
        static Party of(TlsEndpoint endpoint) {
            return new Party(endpoint.name(), endpoint.role());
        }
    }

    /** A certificate file of an endpoint, and what the connections demand of the certificate. */
    private record Demands(TlsEndpoint owner, Certificates file, Set<String> usages, Set<String> missingNames) {}

    private record FileOfParty(Party party, String path) {}

    private record Fault(RequiredTlsFile file, String reason) {}

    private final List<TlsEndpoint> endpoints = new ArrayList<>();
    private final List<Link> links = new ArrayList<>();
    private final Map<FileOfParty, Fault> faults = new LinkedHashMap<>();

    /** Compares the files of all hosts. {@code memberHosts} are the hosts whose members belong to the cluster. */
    public ConnectionCheck(List<HostEndpoints> hosts, Set<String> memberHosts) {
        for (HostEndpoints host : hosts) {
            for (TlsEndpoint endpoint : host.endpoints) {
                if (endpoint.role() == Role.API_SERVER || memberHosts.contains(host.host)) {
                    endpoints.add(endpoint);
                }
            }
            for (String path : host.invalidRevocationLists) {
                var file = new RequiredTlsFile("etcd", path, Optional.empty());
                faults.put(
                        new FileOfParty(new Party(host.host, Role.SERVER), path),
                        new Fault(file, "the file is not a certificate revocation list"));
            }
        }
        endpoints.forEach(this::addLinks);
        checkCertificates();
        checkAgreement();
    }

    private void addLinks(TlsEndpoint client) {
        switch (client.role()) {
            case PEER -> {
                for (TlsEndpoint peer : endpoints) {
                    if (peer.role() == Role.PEER && !peer.name().equals(client.name())) {
                        parseTargets(client, getMember(peer).peerUrls())
                                .forEach(target -> links.add(new Link(client, Optional.of(peer), target)));
                    }
                }
            }
            case API_SERVER -> {
                String urls = ApiServerFacts.findEtcdServers(client.host()).orElse("");
                List<Link> all = parseTargets(client, List.of(urls.split(",", -1))).stream()
                        .map(target -> new Link(client, findServer(client, target), target))
                        .toList();
                // Next to the URLs of known members, another URL belongs to a host that is excluded or was removed.
                List<Link> known =
                        all.stream().filter(link -> link.server().isPresent()).toList();
                links.addAll(known.isEmpty() ? all : known);
            }
            case SERVER -> {}
        }
    }

    private static List<EtcdConnectionConfig> parseTargets(TlsEndpoint client, List<String> urls) {
        return urls.stream()
                .flatMap(url -> EtcdConnectionConfig.fromUrl(url, Optional.of(client.files())).stream())
                .filter(target -> target.tls().isPresent())
                .toList();
    }

    private Optional<TlsEndpoint> findServer(TlsEndpoint client, EtcdConnectionConfig target) {
        for (TlsEndpoint server : endpoints) {
            if (server.role() != Role.SERVER) {
                continue;
            }
            MemberFacts member = getMember(server);
            boolean matches = isLoopback(target)
                    ? server.name().equals(client.name()) && member.access().port() == target.port()
                    : member.clientUrls().contains(target.url());
            if (matches) {
                return Optional.of(server);
            }
        }
        return Optional.empty();
    }

    private static boolean isLoopback(EtcdConnectionConfig target) {
        return target.host().equals("localhost")
                || UrlHostFormatter.parseAddress(target.host())
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent();
    }

    private static MemberFacts getMember(TlsEndpoint endpoint) {
        return endpoint.host().member().orElseThrow();
    }

    /** Finds the defects of single certificates. A renewal can repair each of them. */
    private void checkCertificates() {
        Map<FileOfParty, Demands> demands = new LinkedHashMap<>();
        for (Link link : links) {
            Optional<Certificates> serving = link.server().flatMap(TlsEndpoint::serving);
            if (serving.isPresent()) {
                Demands own = getDemands(demands, link.server().orElseThrow(), serving.get());
                own.usages().add(PemCertificates.SERVER_USAGE);
                if (!acceptsName(link, serving.get().content())) {
                    own.missingNames().add(link.target().host());
                }
            }
            if (requiresClientCertificate(link) && link.client().client().isPresent()) {
                getDemands(demands, link.client(), link.client().client().get())
                        .usages()
                        .add(PemCertificates.CLIENT_USAGE);
            }
        }
        demands.values().forEach(this::checkCertificate);
    }

    /** Only early builds of etcd 3.4 use a version of Go that still accepts a common name in place of SANs. */
    private static boolean acceptsName(Link link, PemCertificates serving) {
        boolean mayAcceptCommonName = link.client().role() == Role.PEER
                && getMember(link.client())
                        .liveVersion()
                        .flatMap(EtcdVersion::find)
                        .map(version -> version.isBefore(new EtcdVersion(3, 5, 0)))
                        .orElse(true);
        return mayAcceptCommonName
                ? CertificateRules.isValidFor(serving.first(), link.target().host())
                : CertificateRules.hasName(serving.first(), link.target().host());
    }

    /** An unknown server, such as a load balancer or another name of a member, leads to one of the members. */
    private boolean requiresClientCertificate(Link link) {
        if (link.server().isPresent()) {
            return link.server().get().policy().requiresCertificate();
        }
        return endpoints.stream()
                .anyMatch(other -> other.role() == Role.SERVER && other.policy().requiresCertificate());
    }

    private static Demands getDemands(Map<FileOfParty, Demands> demands, TlsEndpoint owner, Certificates file) {
        return demands.computeIfAbsent(
                new FileOfParty(Party.of(owner), file.path()),
                _ -> new Demands(owner, file, new LinkedHashSet<>(), new LinkedHashSet<>()));
    }

    private void checkCertificate(Demands demands) {
        PemCertificates chain = demands.file().content();
        List<String> usages = demands.usages().stream()
                .filter(usage -> !chain.permitsUsage(usage))
                .sorted()
                .toList();
        List<String> names = List.copyOf(demands.missingNames());
        List<String> defects = new ArrayList<>();
        CertificateRules.findValidityProblem(chain.first(), demands.owner().now())
                .ifPresent(defects::add);
        if (CertificateRules.hasInsecureSignature(chain.first())) {
            defects.add("is signed with the insecure algorithm " + chain.first().getSigAlgName());
        }
        usages.forEach(usage -> defects.add("lacks " + PemCertificates.describeUsage(usage)));
        if (!names.isEmpty()) {
            defects.add("is not valid for " + String.join(", ", names));
        }
        if (!defects.isEmpty()) {
            var renewal = new StartupRequirement.Renewal(chain.fingerprint(), names, usages);
            String reason = "the certificate " + String.join(" and ", defects);
            addFault(new Suspect(demands.owner(), demands.file().path(), reason), Optional.of(renewal));
        }
    }

    /** Finds files that do not fit together, and blames the end whose other connections fail too. */
    private void checkAgreement() {
        List<Disagreement> found = new ArrayList<>();
        Map<Party, Integer> suspicion = new HashMap<>();
        for (Link link : links) {
            if (link.server().isPresent()) {
                Optional<Disagreement> result =
                        new HandshakeRules(link.client(), link.server().get()).findDisagreement();
                result.ifPresent(found::add);
                suspicion.merge(Party.of(link.client()), result.isPresent() ? 1 : -1, Integer::sum);
                suspicion.merge(Party.of(link.server().get()), result.isPresent() ? 1 : -1, Integer::sum);
            }
        }
        for (TlsEndpoint server : endpoints) {
            // A run must be able to verify the member after its restart, with the certificate that works now.
            if (server.role() == Role.SERVER && server.host().memberStatus().isPresent()) {
                Optional<Disagreement> result = new HandshakeRules(server, server).checkClient();
                result.ifPresent(own -> addFault(own.second(), Optional.empty()));
                suspicion.merge(Party.of(server), result.isPresent() ? 1 : -1, Integer::sum);
            }
        }
        for (Disagreement each : found) {
            TlsEndpoint first = each.first().endpoint();
            TlsEndpoint second = each.second().endpoint();
            boolean blamesSecond = first.isRunning() != second.isRunning()
                    ? first.isRunning()
                    : suspicion.getOrDefault(Party.of(second), 0) > suspicion.getOrDefault(Party.of(first), 0);
            addFault(blamesSecond ? each.second() : each.first(), Optional.empty());
        }
    }

    private void addFault(Suspect suspect, Optional<StartupRequirement.Renewal> renewal) {
        Role role = suspect.endpoint().role();
        var file = new RequiredTlsFile(role.component(), suspect.file(), renewal);
        // A defect that no renewal repairs is the one to report.
        faults.merge(
                new FileOfParty(Party.of(suspect.endpoint()), suspect.file()),
                new Fault(file, suspect.reason()),
                (earlier, later) -> earlier.file().renewal().isPresent() ? later : earlier);
    }

    List<StartupPrerequisite> listFaultyFiles(String host) {
        List<StartupPrerequisite> results = new ArrayList<>();
        Set<String> reportedPaths = new HashSet<>();
        faults.forEach((key, fault) -> {
            if (key.party().host().equals(host) && reportedPaths.add(key.path())) {
                results.add(new StartupPrerequisite(fault.file(), Optional.of(fault.reason())));
            }
        });
        return results;
    }

    List<RequiredConnection> listConnections() {
        return links.stream().map(Link::toRequirement).toList();
    }

    /** Returns the faulty files of a host, followed by the results of its handshakes. Hosts may call in parallel. */
    public List<StartupPrerequisite> testHost(RemoteShellNode node) throws NodeUnreachableException {
        List<StartupPrerequisite> results = new ArrayList<>(listFaultyFiles(node.name()));
        Map<RequiredConnection, Link> tested = new LinkedHashMap<>();
        for (Link link : links) {
            if (!link.client().name().equals(node.name()) || !isServerResponding(link)) {
                continue;
            }
            if (hasFault(link.client())) {
                // The fault is already reported. A run that repairs the file tests the connection before a restart.
                results.add(new StartupPrerequisite(link.toRequirement(), Optional.empty()));
            } else {
                tested.put(link.toRequirement(), link);
            }
        }
        if (!tested.isEmpty()) {
            var outcomes = LiveHandshake.test(node, List.copyOf(tested.keySet()), RESPONSE_TIMEOUT);
            tested.forEach((connection, link) -> results.add(new StartupPrerequisite(
                    connection,
                    judge(link, outcomes.getOrDefault(connection, new LiveHandshake.Outcome.NoObjection())))));
        }
        return results;
    }

    /** Returns whether the server has answered a query. An unknown server needs some member that has answered. */
    private boolean isServerResponding(Link link) {
        if (link.server().isPresent()) {
            return link.server().get().host().memberStatus().isPresent();
        }
        return endpoints.stream().anyMatch(other -> other.host().memberStatus().isPresent());
    }

    private boolean hasFault(TlsEndpoint endpoint) {
        return faults.keySet().stream().anyMatch(key -> key.party().equals(Party.of(endpoint)))
                || endpoint.host().listUnmetPrerequisites().stream()
                        .anyMatch(unmet -> unmet.requirement()
                                .component()
                                .equals(endpoint.role().component()));
    }

    private static Optional<String> judge(Link link, LiveHandshake.Outcome outcome) {
        return switch (outcome) {
            case LiveHandshake.Outcome.NoObjection _ -> Optional.empty();
            case LiveHandshake.Outcome.Rejected(var reason) -> Optional.of(reason);
            // A member that has a leader is not down, so a firewall or a route blocks the new connection.
            case LiveHandshake.Outcome.Unreachable(var reason) ->
                link.server().isPresent() && hasLeader(link.server().get()) && isWorking(link.client())
                        ? Optional.of(reason)
                        : Optional.empty();
        };
    }

    private static boolean isWorking(TlsEndpoint client) {
        return client.role() == Role.PEER ? hasLeader(client) : client.isRunning();
    }

    private static boolean hasLeader(TlsEndpoint member) {
        return member.host().findMemberStatusIfLeaderKnown().isPresent();
    }
}
