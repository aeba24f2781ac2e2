package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberLineage;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines which of the hosts that were queried over SSH runs each etcd member and API server. A host may use
 * different addresses for SSH, peer traffic and its API server. Loopback addresses are ignored. A member is never
 * assigned to a host that is known to run a different member.
 */
public final class MemberHostMatcher {
    private final ClusterMembership membership;
    private final Predicate<String> hasSshConfig;
    private final SequencedMap<String, HostFacts> queriedHosts = new LinkedHashMap<>();
    private final Map<String, Problem> unreachableHosts = new LinkedHashMap<>();
    private Optional<String> seedAddress = Optional.empty();

    /**
     * Creates a host matcher. {@code hasSshConfig} tests whether the SSH configuration has an entry for a member's
     * name.
     */
    public MemberHostMatcher(ClusterMembership membership, Predicate<String> hasSshConfig) {
        this.membership = membership;
        this.hasSshConfig = hasSshConfig;
    }

    /** Adds the host that the user specified as the starting point for discovery. */
    public void addSeedHost(String address, HostFacts facts) {
        seedAddress = Optional.of(address);
        recordQueryResult(address, facts);
    }

    public void recordQueryResult(String address, HostFacts facts) {
        queriedHosts.put(address, facts);
    }

    /** Records why a host could not be queried. The problem's host is the address that was tried. */
    public void recordQueryResult(Problem problem) {
        if (problem.where() instanceof Problem.ProblemLocation.HostLocation(var address, var _)) {
            unreachableHosts.put(address, problem);
        }
    }

    /** Returns whether a host could not be reached, for another reason than an unknown key or a rejected login. */
    public boolean hasHostWithoutSshResponse() {
        for (var host : listHosts()) {
            var code =
                    host.address().map(unreachableHosts::get).map(Problem::code).orElse("unreachable");
            if (host.unreachableReason().isPresent() && code.equals("unreachable")) {
                return true;
            }
        }
        return false;
    }

    /** Returns the addresses that discovery should query next. etcd members are tried before API servers. */
    public List<String> findAddressesToQuery() {
        var members =
                findUntriedAddresses(matchMembersToHosts().stream().filter(machine -> machine.member.isPresent()));
        return members.isEmpty() ? findUntriedAddresses(matchMembersToHosts().stream()) : members;
    }

    /**
     * Returns a copy of this matcher that uses the member list of a running etcd member, if there is one. That list is
     * more recent than the list in a database file, and a running member also reports the API server leases.
     */
    public Optional<MemberHostMatcher> withLiveMembership() {
        return queriedHosts.values().stream()
                .filter(host -> membership.members().stream().anyMatch(peer -> runsMember(host, peer)))
                .flatMap(host -> host.member().stream())
                .filter(member -> member.live() instanceof MemberStatusResult.ReachableMemberStatus)
                .findFirst()
                .map(member -> {
                    var matching = new MemberHostMatcher(
                            MembershipReader.buildMembership(
                                    member, (MemberStatusResult.ReachableMemberStatus) member.live()),
                            hasSshConfig);
                    matching.queriedHosts.putAll(queriedHosts);
                    matching.unreachableHosts.putAll(unreachableHosts);
                    matching.seedAddress = seedAddress;
                    return matching;
                });
    }

    /**
     * Returns whether the cluster has a leader, and is not one member that has started anew. Several voting members
     * rule that out, and so does the data of a recorded restore.
     */
    public boolean isEstablishedCluster() {
        long voters = membership.members().stream()
                .filter(member -> !member.learner())
                .count();
        for (var host : queriedHosts.values()) {
            var status = host.findMemberStatusIfLeaderKnown()
                    .filter(found -> membership.clusterId().equals(Optional.of(found.clusterId())));
            if (status.isPresent() && (voters > 1 || hasRestoredData(host, status.get()))) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasRestoredData(HostFacts host, MemberStatusResult.ReachableMemberStatus status) {
        return host.lineage().orElse(MemberLineage.NONE).records().stream()
                .filter(record -> record.cluster().equals(status.clusterId()))
                .flatMap(record -> record.restore().stream())
                .anyMatch(restore -> status.revision() >= restore.first());
    }

    Optional<String> seedAddress() {
        return seedAddress;
    }

    public ClusterMembership membership() {
        return membership;
    }

    private List<String> findUntriedAddresses(Stream<CandidateHost> machines) {
        return machines.filter(machine -> machine.facts.isEmpty())
                .flatMap(machine -> Stream.concat(
                        machine
                                .member
                                .map(MemberStatusResult.ClusterMember::name)
                                .filter(ClusterMembership::isHostName)
                                .filter(hasSshConfig)
                                .stream(),
                        machine.addresses.stream())
                        .filter(candidate ->
                                !unreachableHosts.containsKey(candidate) && !queriedHosts.containsKey(candidate))
                        .findFirst()
                        .stream())
                .distinct()
                .toList();
    }

    /** Returns all discovered hosts in natural order of their names, so that {@code cp2} precedes {@code cp10}. */
    public List<DiscoveredHost> listHosts() {
        var machines = matchMembersToHosts();
        var names = machines.stream()
                .map(CandidateHost::resolveName)
                .collect(Collectors.groupingBy(it -> it, Collectors.counting()));
        // The lease of a host that is down has expired, so the host is assumed to be like the members that respond.
        var examined = machines.stream()
                .filter(machine -> machine.member.isPresent() && machine.facts.isPresent())
                .toList();
        boolean isStacked = !examined.isEmpty() && examined.stream().allMatch(machine -> machine.apiServer);
        return machines.stream()
                .map(machine -> new DiscoveredHost(
                        names.getOrDefault(machine.resolveName(), 1L) > 1
                                ? machine.primaryHostAddress()
                                        .orElseGet(() -> machine.resolveName() + "-" + machine.etcdMemberId())
                                : machine.resolveName(),
                        machine.primaryHostAddress(),
                        machine.member.map(peer -> resolveMemberName(machine, peer)),
                        machine.apiServer || (isStacked && machine.member.isPresent()),
                        machine.facts.isPresent() ? Optional.empty() : findUnreachableReason(machine)))
                .sorted(Comparator.comparing(host -> toNaturalSortKey(host.name())))
                .toList();
    }

    private Optional<String> findUnreachableReason(CandidateHost machine) {
        return machine.primaryHostAddress()
                .map(address -> Optional.ofNullable(queriedHosts.get(address))
                        .map(other -> address + " belongs to a different machine: " + describeHost(other))
                        .or(() -> Optional.ofNullable(unreachableHosts.get(address))
                                .map(Problem::summary)))
                .orElseGet(() -> machine.member.map(peer -> "the member's peer URL is "
                        + String.join(", ", peer.peerUrls()) + ", which is a loopback address"));
    }

    /** An inventory host with a name of the controller would receive the tasks that are delegated to the controller. */
    static boolean isUsableName(String name) {
        return ClusterMembership.isHostName(name) && !name.matches("localhost.*|127\\..*|::1");
    }

    private static String describeHost(HostFacts host) {
        var hostname = host.identity().hostname();
        return host.memberStatus()
                .map(status ->
                        hostname + " runs etcd member " + status.memberId() + " of cluster " + status.clusterId())
                .orElse(hostname);
    }

    /**
     * Returns the etcd member's name from the member list, or else the name that is configured on its host. An etcd 3.5
     * database stores no name for a member that joined as a learner.
     */
    private static String resolveMemberName(CandidateHost machine, MemberStatusResult.ClusterMember peer) {
        return peer.name().isEmpty()
                ? machine.facts
                        .flatMap(HostFacts::member)
                        .map(member -> member.name())
                        .orElse("")
                : peer.name();
    }

    private static String toNaturalSortKey(String name) {
        return Pattern.compile("\\d+")
                .matcher(name)
                .replaceAll(number -> "0".repeat(Math.max(0, 12 - number.group().length())) + number.group());
    }

    private static final class CandidateHost {
        /** The addresses that etcd and Kubernetes record for the machine, or the address at which it was queried. */
        private List<String> addresses;

        private final Optional<MemberStatusResult.ClusterMember> member;
        private final Optional<HostFacts> facts;
        private Optional<String> nodeName = Optional.empty();
        private boolean apiServer;

        private CandidateHost(
                List<String> addresses, Optional<MemberStatusResult.ClusterMember> member, Optional<HostFacts> facts) {
            this.addresses = addresses;
            this.member = member;
            this.facts = facts;
            this.apiServer = facts.filter(MemberHostMatcher::runsApiServer).isPresent();
        }

        private Optional<String> primaryHostAddress() {
            return addresses.stream().findFirst();
        }

        private String etcdMemberId() {
            return member.map(MemberStatusResult.ClusterMember::id).orElse("");
        }

        /** Returns the host name, falling back to the Kubernetes node name, the member name and finally the address. */
        private String resolveName() {
            return facts.map(found -> found.identity().hostname())
                    .filter(MemberHostMatcher::isUsableName)
                    .or(() -> nodeName.filter(MemberHostMatcher::isUsableName))
                    .or(() ->
                            member.map(MemberStatusResult.ClusterMember::name).filter(MemberHostMatcher::isUsableName))
                    .or(this::primaryHostAddress)
                    .orElse("member");
        }
    }

    private List<CandidateHost> matchMembersToHosts() {
        var machines = new ArrayList<CandidateHost>();
        var unmatched = new LinkedHashMap<>(queriedHosts);
        for (var member : membership.members()) {
            var addresses = extractPeerAddresses(member);
            var host = unmatched.entrySet().stream()
                    .filter(entry -> runsMember(entry.getValue(), member)
                            || (addresses.contains(entry.getKey()) && !hasReliableMemberIds(entry.getValue())))
                    .findFirst();
            host.ifPresent(entry -> unmatched.remove(entry.getKey()));
            machines.add(new CandidateHost(
                    host.map(entry -> List.of(entry.getKey())).orElse(addresses),
                    Optional.of(member),
                    host.map(Map.Entry::getValue)));
        }
        membership
                .nodes()
                .forEach(node -> machines.stream()
                        .filter(machine -> machine.addresses.isEmpty())
                        .filter(machine -> machine.resolveName().equals(node.name()))
                        .forEach(machine -> machine.addresses = node.addresses()));
        unmatched.forEach((address, facts) -> {
            var isNamed = membership.apiServers().contains(address)
                    || membership.nodes().stream()
                            .anyMatch(node -> node.addresses().contains(address));
            var isSeedApiServer = seedAddress.equals(Optional.of(address)) && runsApiServer(facts);
            if (isSeedApiServer || (isNamed && !hasReliableMemberIds(facts))) {
                machines.add(new CandidateHost(List.of(address), Optional.empty(), Optional.of(facts)));
            }
        });
        membership.apiServers().forEach(address -> markHostAsApiServer(machines, List.of(address), Optional.empty()));
        membership.nodes().forEach(node -> markHostAsApiServer(machines, node.addresses(), Optional.of(node.name())));
        return machines;
    }

    private static void markHostAsApiServer(
            List<CandidateHost> machines, List<String> addresses, Optional<String> name) {
        var known = machines.stream()
                .filter(machine -> addresses.stream().anyMatch(address -> hasAddress(machine, address)))
                .findFirst()
                .orElseGet(() -> {
                    var added = new CandidateHost(addresses, Optional.empty(), Optional.empty());
                    machines.add(added);
                    return added;
                });
        known.apiServer = true;
        known.nodeName = known.nodeName.or(() -> name);
    }

    private static boolean hasAddress(CandidateHost machine, String address) {
        return machine.addresses.contains(address)
                || machine.member
                        .filter(peer -> extractPeerAddresses(peer).contains(address))
                        .isPresent()
                || machine.facts.filter(facts -> hasApiServerAt(facts, address)).isPresent();
    }

    private static boolean hasApiServerAt(HostFacts facts, String address) {
        return ApiServerFacts.of(facts)
                .filter(server -> server.hasAddress(address))
                .isPresent();
    }

    private static boolean runsApiServer(HostFacts facts) {
        return ApiServerFacts.of(facts).isPresent();
    }

    /**
     * Returns whether a host runs the given member. Compares member IDs if both IDs come from running members, and
     * otherwise compares peer URLs or names.
     */
    private boolean runsMember(HostFacts host, MemberStatusResult.ClusterMember peer) {
        return host.member().filter(member -> runsMember(member, peer)).isPresent();
    }

    private boolean runsMember(MemberFacts member, MemberStatusResult.ClusterMember peer) {
        if (member.live() instanceof MemberStatusResult.ReachableMemberStatus status
                && membership.clusterId().isPresent()) {
            return membership.clusterId().get().equals(status.clusterId())
                    && peer.id().equals(status.memberId());
        }
        return extractPeerAddresses(peer).isEmpty()
                ? member.name().equals(peer.name())
                : member.findInMemberList(List.of(peer)).isPresent();
    }

    /**
     * Returns whether etcd member IDs can be compared. They can be compared only if both the member list and the host's
     * member ID were reported by running members.
     */
    private boolean hasReliableMemberIds(HostFacts host) {
        return membership.clusterId().isPresent() && host.memberStatus().isPresent();
    }

    /** Returns the addresses in the member's peer URLs, except loopback addresses, which are useless for SSH. */
    private static List<String> extractPeerAddresses(MemberStatusResult.ClusterMember member) {
        return PeerUrls.listRemoteHosts(member.peerUrls()).stream()
                .filter(ClusterMembership::isHostName)
                .toList();
    }
}
