package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.etcd.cluster.discovery.MembershipConflict.Kind;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares the hosts of one member list with every other source that names members. A member that starts without its
 * data forms a new cluster and reports that cluster as complete. On kubeadm's first host, even the cluster ID and the
 * member ID are the same as before.
 */
final class MembershipCrossCheck {
    private static final int MAX_PRINTED_SOURCES = 4;

    private final MemberHostMatcher cluster;
    private final Map<String, HostObservation> observations;
    private final List<HostObservation> discovered = new ArrayList<>();
    private final Set<String> knownAddresses = new HashSet<>();

    /** Creates a check that also sees the observations that are added to the given map later. */
    MembershipCrossCheck(MemberHostMatcher cluster, Map<String, HostObservation> observations) {
        this.cluster = cluster;
        this.observations = observations;
        cluster.membership().listReferences().forEach(reference -> addKnownAddress(reference.address()));
        for (var host : cluster.listHosts()) {
            var observed = observations.get(host.address().orElse(""));
            if (observed != null) {
                discovered.add(observed);
                // A host that was found only by its API server can still run a member that the list omits.
                if (host.member().isPresent()) {
                    observed.ownAddresses().forEach(this::addKnownAddress);
                }
            }
        }
    }

    private void addKnownAddress(String address) {
        knownAddresses.addAll(listAliases(address));
    }

    /** Returns whether a name or an address is that of a discovered member. */
    boolean isKnown(String address) {
        return !Collections.disjoint(knownAddresses, listAliases(address));
    }

    private Set<String> listAliases(String address) {
        var texts = new ArrayList<>(List.of(address));
        observations.values().forEach(host -> texts.addAll(host.resolvedNames().getOrDefault(address, List.of())));
        var aliases = new HashSet<String>();
        for (var text : texts) {
            var literal = UrlHostFormatter.parseAddress(text);
            // Debian resolves the own name of every host to 127.0.1.1.
            if (text.equals(address)
                    || literal.filter(InetAddress::isLoopbackAddress).isEmpty()) {
                aliases.add(literal.map(InetAddress::getHostAddress).orElse(text.toLowerCase(Locale.ROOT)));
            }
        }
        return aliases;
    }

    /** Returns the sources of each address that the member list does not account for. */
    Map<String, Set<String>> findUnlistedAddresses(List<MemberReference> additional) {
        var references = new ArrayList<>(additional);
        for (var host : observations.values()) {
            if (isSeed(host) && host.facts().member().isPresent()) {
                references.add(new MemberReference(host.facts().host(), "the command line"));
            }
            if (discovered.contains(host) || (listsDiscoveredMember(host) && !isRetired(host))) {
                references.addAll(host.references());
            }
        }
        var sources = new LinkedHashMap<String, Set<String>>();
        for (var reference : references) {
            if (ClusterMembership.isHostName(reference.address()) && !isKnown(reference.address())) {
                sources.computeIfAbsent(findLoginAddress(reference.address()), _ -> new LinkedHashSet<>())
                        .add(reference.source());
            }
        }
        sources.keySet().removeIf(this::isKnown);
        return sources;
    }

    /** Returns the address at which a machine was first examined, because sources name one machine in several ways. */
    private String findLoginAddress(String address) {
        var named = observations.get(address);
        for (var host : observations.values()) {
            if (host.ownAddresses().contains(address)
                    || (named != null && host.facts().isSameMachineAs(named.facts()))) {
                return host.facts().host();
            }
        }
        return address;
    }

    /** Returns the conflicts. {@code failures} has the reason for each address that could not be examined. */
    List<MembershipConflict> findConflicts(List<MemberReference> additional, Map<String, Problem> failures) {
        var conflicts = new ArrayList<MembershipConflict>();
        for (var host : discovered) {
            if (isKnown(host.facts().host()) && servesSeparately(host.facts())) {
                var kind = countListedMembers(host.facts()) == 1 || listsDiscoveredMember(host)
                        ? Kind.SPLIT
                        : Kind.OTHER_CLUSTER;
                conflicts.add(createConflict(
                        kind,
                        host,
                        describeMember(host)
                                + formatSources(Set.of(cluster.membership().source()))));
            }
        }
        findUnlistedAddresses(additional).forEach((address, sources) -> {
            var host = observations.get(address);
            var failure =
                    host == null ? Optional.ofNullable(failures.get(address)) : findUnreadableMember(host.facts());
            if (host == null || failure.isPresent()) {
                var reason = failure.map(Problem::summary).orElse("the host was not contacted");
                // The host is assumed to be like its peers, so that a restore does not leave an API server running.
                boolean isStacked = cluster.listHosts().stream()
                        .anyMatch(peer -> peer.member().isPresent() && peer.apiServer());
                conflicts.add(new MembershipConflict(
                        Kind.UNCHECKED,
                        new DiscoveredHost(
                                address, Optional.of(address), Optional.of(""), isStacked, Optional.of(reason)),
                        "this host may run a member, but cannot be checked: " + reason + formatSources(sources)));
            } else if (!isRetired(host)) {
                conflicts.add(createConflict(classify(host), host, describeMember(host) + formatSources(sources)));
            }
        });
        if (conflicts.stream().noneMatch(MembershipConflict::isConfirmedPeer)) {
            for (var host : discovered) {
                host.unidentifiedPeer()
                        .ifPresent(reason -> conflicts.add(createConflict(Kind.UNIDENTIFIED_PEER, host, reason)));
            }
        }
        return conflicts;
    }

    private static Optional<Problem> findUnreadableMember(HostFacts host) {
        return host.member().isPresent()
                ? Optional.empty()
                : host.problems().stream().filter(Problem::isError).findFirst();
    }

    private boolean servesSeparately(HostFacts host) {
        var status = host.memberStatus();
        var list = cluster.membership();
        return status.isPresent()
                && list.clusterId().isPresent()
                && (!status.get().clusterId().equals(list.clusterId().get())
                        || (countListedMembers(host) == 1 && list.members().size() > 1));
    }

    private static int countListedMembers(HostFacts host) {
        return host.memberStatus().map(status -> status.members().size()).orElse(0);
    }

    /**
     * Returns whether a member that runs alone was a peer of a discovered member that runs alone too. A restore without
     * member flags empties both member lists, but leaves the configuration, and gives both members the same cluster ID.
     */
    private boolean wasSeparated(HostObservation host) {
        if (!host.facts().runsAlone()
                || discovered.stream().noneMatch(peer -> peer.facts().runsAlone())) {
            return false;
        }
        var clusterId = host.facts().memberStatus().orElseThrow().clusterId();
        return cluster.membership().clusterId().equals(Optional.of(clusterId))
                || host.references().stream()
                        .map(MemberReference::address)
                        .anyMatch(address ->
                                isKnown(address) && !host.ownAddresses().contains(address));
    }

    private Kind classify(HostObservation host) {
        if (host.facts().member().isPresent() && !listsDiscoveredMember(host) && !wasSeparated(host)) {
            return Kind.OTHER_CLUSTER;
        }
        return host.facts().findMemberStatusIfLeaderKnown().isPresent() ? Kind.SPLIT : Kind.INACTIVE;
    }

    private boolean listsDiscoveredMember(HostObservation host) {
        return host.listedHosts().stream()
                .anyMatch(address -> isKnown(address) && !host.ownAddresses().contains(address));
    }

    private boolean isSeed(HostObservation host) {
        return cluster.seedAddress().equals(Optional.of(host.facts().host()));
    }

    /**
     * Returns whether a host has left the cluster. A stopped member may start again, so it counts as removed only if the
     * member list cannot be that of a member that started anew.
     */
    private boolean isRetired(HostObservation host) {
        var member = host.facts().member();
        if (member.isEmpty() && ApiServerFacts.of(host.facts()).isEmpty()) {
            return true;
        }
        boolean isStopped =
                member.isEmpty() || host.facts().isMemberUnreachable(MemberUnreachableReason.NOTHING_LISTENS);
        // --force-new-cluster also records removals, but the other members keep their data and can form a quorum again.
        boolean canResume = member.filter(found -> found.data().memberPresent()).isPresent()
                && !Collections.disjoint(host.listedHosts(), host.ownAddresses());
        boolean isListConfirmed = discovered.stream()
                .anyMatch(peer -> (peer.hasRemovedPeers() && !canResume)
                        || (peer.facts().findMemberStatusIfLeaderKnown().isPresent()
                                && countListedMembers(peer.facts()) > 1));
        return isStopped && isListConfirmed && (member.isEmpty() || !isSeed(host));
    }

    private static String describeMember(HostObservation host) {
        if (host.facts().member().isEmpty()) {
            return "this host has an API server, but its etcd member is not configured";
        }
        var member = host.facts().member().get();
        var state = switch (member.live()) {
            case MemberStatusResult.ReachableMemberStatus status ->
                " serves outside the discovered cluster (cluster ID " + status.clusterId() + ", revision "
                        + status.revision() + ")";
            case MemberStatusResult.UnreachableMemberStatus status ->
                " is outside the discovered cluster, does not respond (" + status.reason() + ")";
        };
        return "member " + member.name() + state + " and lists "
                + (host.listedHosts().isEmpty() ? "no other host" : String.join(", ", host.listedHosts()));
    }

    private static String formatSources(Set<String> sources) {
        var printed = sources.stream().limit(MAX_PRINTED_SOURCES).toList();
        return ". Found in: " + String.join("; ", printed)
                + (sources.size() > printed.size() ? "; and " + (sources.size() - printed.size()) + " more" : "");
    }

    private static MembershipConflict createConflict(Kind kind, HostObservation observed, String evidence) {
        var facts = observed.facts();
        var hostname = facts.identity().hostname();
        var host = new DiscoveredHost(
                MemberHostMatcher.isUsableName(hostname) ? hostname : facts.host(),
                Optional.of(facts.host()),
                Optional.of(facts.member().map(MemberFacts::name).orElse("")),
                ApiServerFacts.of(facts).isPresent(),
                Optional.empty());
        return new MembershipConflict(kind, host, evidence);
    }
}
