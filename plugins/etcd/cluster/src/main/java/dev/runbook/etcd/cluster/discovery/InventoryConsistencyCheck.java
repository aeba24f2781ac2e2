package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares an inventory with the actual membership of its cluster. The given facts cover only the reachable hosts, but
 * list all inventory groups.
 */
public record InventoryConsistencyCheck(
        ClusterMembership membership, ClusterFacts facts, Set<String> unreachableHosts) {
    private static final String MEMBERS = "etcd";
    private static final String API_SERVERS = "kube_control_plane";

    public InventoryConsistencyCheck {
        unreachableHosts = Set.copyOf(unreachableHosts);
    }

    public List<Problem> findProblems() {
        var problems = new ArrayList<Problem>();
        membership.members().forEach(member -> problems.addAll(findInconsistencies(member)));
        membership.apiServers().forEach(address -> problems.addAll(checkApiServer(address)));
        facts.hosts().values().forEach(host -> problems.addAll(findInconsistencies(host)));
        problems.addAll(checkHostNames());
        return problems;
    }

    private List<Problem> findInconsistencies(MemberStatusResult.ClusterMember member) {
        var hosts = facts.hosts().values().stream()
                .filter(host -> host.member()
                        .flatMap(own -> own.findInMemberList(membership.members()))
                        .filter(member::equals)
                        .isPresent())
                .map(HostFacts::host)
                .toList();
        var description =
                (member.name().isEmpty() ? member.id() : member.name()) + " at " + String.join(", ", member.peerUrls());
        if (hosts.size() > 1) {
            return List.of(Problem.onCommandLine(
                    "duplicate-machine",
                    String.join(" and ", hosts) + " are the same machine, which runs etcd member " + description,
                    "correct `ansible_host` or `ansible_port` for one of these hosts"));
        }
        if (!hosts.isEmpty()) {
            return List.of();
        }
        // Check for unstarted members only if the member list comes from a running member, because a database file may
        // lack the names of some members.
        if (membership.clusterId().isPresent() && member.isUnstarted()) {
            return List.of(Problem.onCommandLine(
                    "member-never-started",
                    "etcd member " + description + " was added to " + membership.source() + " but never started",
                    "unless the member is currently being added, remove it with "
                            + SuggestedCommand.apply("remove-member")
                                    .withInputs("member=" + member.id())
                                    .inBackticks()));
        }
        var candidates = facts.groups().getOrDefault(MEMBERS, List.of()).stream()
                .filter(host -> unreachableHosts.contains(host)
                        || Optional.ofNullable(facts.hosts().get(host))
                                .filter(found -> found.member()
                                        .flatMap(own -> own.findInMemberList(membership.members()))
                                        .isEmpty())
                                .isPresent())
                .toList();
        return List.of(Problem.onCommandLine(
                "member-not-in-inventory",
                "no reachable inventory host runs etcd member " + description,
                candidates.isEmpty()
                        ? "add the member's host to the etcd group; if the member is permanently lost, remove it with "
                                + SuggestedCommand.apply("remove-member")
                                        .withInputs("member=" + member.id())
                                        .inBackticks()
                        : "the member may run on " + String.join(", ", candidates)
                                + "; fix the problems reported for that host first"));
    }

    private List<Problem> checkApiServer(String address) {
        var servers = facts.hosts().values().stream().flatMap(host -> ApiServerFacts.of(host).stream());
        if (servers.anyMatch(server -> server.hasAddress(address))) {
            return List.of();
        }
        var candidates = unreachableHosts.stream()
                .filter(name -> isInGroup(API_SERVERS, name))
                .sorted()
                .toList();
        return List.of(Problem.onCommandLine(
                "api-server-not-in-inventory",
                "no reachable inventory host runs the API server at " + address + ", which has a lease in etcd",
                candidates.isEmpty()
                        ? "add the API server's host to the kube_control_plane group so that a restore stops the API"
                                + " server"
                        : "the API server may be running on an unreachable host: " + String.join(", ", candidates)));
    }

    private List<Problem> findInconsistencies(HostFacts host) {
        var problems = new ArrayList<Problem>();
        var member = host.member();
        if (member.isEmpty() && isInEtcdGroup(host.host())) {
            problems.add(Problem.onHost(
                    host.host(),
                    "no-member",
                    "the host is in the etcd group but has no etcd member configured",
                    "check whether an earlier run moved the etcd manifest to /etc/kubernetes/runbook-RUN/manifests;"
                            + " otherwise, correct ansible_host or remove the host from the etcd group"));
        } else if (member.isPresent() && !isInEtcdGroup(host.host())) {
            problems.add(Problem.onHost(
                    host.host(),
                    "member-not-in-group",
                    "the host runs etcd member " + member.get().name() + " but is not in the etcd group",
                    "add the host to the etcd group"));
        }
        member.ifPresent(own -> problems.addAll(checkMember(host, own)));
        boolean apiServer = ApiServerFacts.of(host).isPresent();
        if (apiServer && !isInGroup(API_SERVERS, host.host())) {
            problems.add(Problem.onHost(
                    host.host(),
                    "api-server-not-in-group",
                    "the host runs an API server but is not in the kube_control_plane group",
                    "add the host to the kube_control_plane group so that a restore stops its API server"));
        } else if (!apiServer && isInGroup(API_SERVERS, host.host())) {
            problems.add(Problem.onHost(
                    host.host(),
                    "no-api-server",
                    "the host is in the kube_control_plane group but has no API server configured",
                    "correct ansible_host, or remove the host from the group if it never ran an API server. An"
                            + " earlier run may have moved the manifest to"
                            + " /etc/kubernetes/runbook-RUN/manifests"));
        }
        return problems;
    }

    /** Checks that the etcd member on a host has the expected cluster ID and matches its entry in the member list. */
    private List<Problem> checkMember(HostFacts host, MemberFacts member) {
        var reportedClusterId = host.memberStatus().map(MemberStatusResult.ReachableMemberStatus::clusterId);
        if (reportedClusterId.isPresent()
                && membership.clusterId().isPresent()
                && !reportedClusterId.equals(membership.clusterId())) {
            return List.of(Problem.onHost(
                    host.host(),
                    "cluster-id-mismatch",
                    "member " + member.name() + " belongs to cluster " + reportedClusterId.get() + ", but "
                            + membership.source() + " has the cluster ID "
                            + membership.clusterId().get(),
                    "if only this member was restored, run "
                            + SuggestedCommand.apply("rejoin")
                                    .withInputs("member=" + host.host())
                                    .inBackticks()
                            + "; if it belongs to a different cluster, correct ansible_host or remove the host from"
                            + " the etcd group"));
        }
        if (member.findInMemberList(membership.members()).isEmpty()) {
            return List.of(Problem.onHost(
                    host.host(),
                    "member-not-in-list",
                    "member " + member.name() + " has the peer URL " + String.join(", ", member.peerUrls())
                            + ", which is not in " + membership.source(),
                    "the member was removed from this cluster or belongs to a different cluster; correct"
                            + " ansible_host, or remove the host from the etcd group"));
        }
        return PeerUrls.findMismatch(host, member, membership.members()).stream()
                .toList();
    }

    /** Finds hosts whose hostname is the inventory name of a different host, which indicates swapped addresses. */
    private List<Problem> checkHostNames() {
        Map<String, String> own = new HashMap<>();
        facts.hosts()
                .values()
                .forEach(host -> own.put(host.host(), host.identity().hostname()));
        var known = facts.groups().values().stream().flatMap(List::stream).collect(Collectors.toSet());
        return facts.hosts().keySet().stream()
                .filter(host -> !host.equals(own.get(host)) && known.contains(own.get(host)))
                .map(host -> Problem.onHost(
                        host,
                        "hostname-mismatch",
                        "the machine at this address reports the hostname " + own.get(host)
                                + ", which is the name of another inventory host",
                        "correct `ansible_host` for this host"))
                .toList();
    }

    private boolean isInEtcdGroup(String host) {
        return isInGroup(MEMBERS, host);
    }

    private boolean isInGroup(String group, String host) {
        return facts.groups().getOrDefault(group, List.of()).contains(host);
    }
}
