package dev.runbook.etcd.cluster.discovery;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.planfile.DriftDetector;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.discovery.MembershipReader.MembershipResult.MembershipReadSuccess;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.probes.ExcludedMembersDownProbe;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the members which a run excludes are not running. Every host with a member probes them, because any one
 * host may be on the other side of a partition.
 */
public final class UnreachableMemberCheck {
    public static final String RUNNING_CODE = "excluded-member-running";
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private UnreachableMemberCheck() {}

    /**
     * Probes the members that are supposed to be down, and reports an error for each one that is still running.
     *
     * @param restores whether the run creates a new cluster, which also excludes the members that the inventory omits
     */
    public static ClusterFacts checkExcludedMembersAreDown(NodeSet fleet, ClusterFacts gathered, boolean restores) {
        var probingHosts = gathered.hosts().values().stream()
                .filter(host -> host.member().isPresent())
                .map(host -> fleet.node(host.host()))
                .toList();
        boolean hasMemberList = gathered.memberStatuses().findAny().isPresent();
        if (probingHosts.isEmpty()
                || (!restores && hasMemberList && gathered.unreachable().isEmpty())) {
            return gathered;
        }
        var facts = hasMemberList
                ? gathered
                : gathered.withOnDemandFacts(gathered.forSteps().withStoredPeers(readStoredPeers(fleet, gathered)));
        var first = facts.of(probingHosts.getFirst().name());
        var problems = new LinkedHashSet<>(first.problems());
        NodeSet.runInParallel(facts.listExcludedMembers(), member -> isResponding(probingHosts, member))
                .forEach((member, isResponding) -> {
                    if (isResponding) {
                        problems.add(describeRunningMember(first.host(), member));
                    }
                });
        return facts.withHost(first.withProblems(List.copyOf(problems)));
    }

    /**
     * Returns the probe that must pass before a restore commits, if the excluded members could form a quorum. They may
     * return while the run is interrupted, and the writes that they accept would be missing from the restored cluster.
     */
    public static Optional<ExcludedMembersDownProbe> createProbeBeforeCommit(
            ClusterFacts facts, List<SnapshotFacts> snapshots) {
        var urls = listExcludedPeerUrls(facts, snapshots);
        return urls.isEmpty() || !canExcludedMembersFormQuorum(facts, urls.size())
                ? Optional.empty()
                : Optional.of(new ExcludedMembersDownProbe(urls));
    }

    private static boolean canExcludedMembersFormQuorum(ClusterFacts facts, int peerUrlCount) {
        if (mayHaveUnlistedMembers(facts)) {
            // The size of the old cluster is unknown, but one member of several has no quorum.
            return Math.max(peerUrlCount, facts.findUnreachableInGroup("etcd").size()) > 1;
        }
        int excluded = facts.listExcludedMembers().size();
        // Only the list of a member with a leader is certain to be current.
        return excluded > 1
                && facts.memberStatuses()
                        .filter(status -> status.leaderId().isPresent())
                        .noneMatch(status -> countVoters(status.members()) >= 2L * excluded);
    }

    private static long countVoters(List<ClusterMember> members) {
        return members.stream().filter(member -> !member.learner()).count();
    }

    /** A member without peers may have lost its data, and the operator may have removed its peers from the inventory. */
    private static boolean mayHaveUnlistedMembers(ClusterFacts facts) {
        return hasUnlistedHosts(facts)
                || (facts.members().size() == 1 && facts.listExcludedMembers().isEmpty());
    }

    /** Returns whether more etcd hosts are unreachable than the member lists of the reachable hosts account for. */
    public static boolean hasUnlistedHosts(ClusterFacts facts) {
        return facts.listExcludedMembers().size()
                < facts.findUnreachableInGroup("etcd").size();
    }

    /**
     * Returns the peer URLs of all members that a restore excludes, whether their hosts are unreachable or the
     * inventory omits them, and whether a member or only a snapshot lists them.
     */
    public static List<String> listExcludedPeerUrls(ClusterFacts facts, List<SnapshotFacts> snapshots) {
        var urls = new LinkedHashSet<>(listExcludedPeerUrls(facts));
        for (var snapshot : snapshots) {
            urls.addAll(listPeerUrlsOnlyIn(snapshot, facts));
        }
        return List.copyOf(urls);
    }

    /** Returns the peer URLs of the listed members that run on none of the reachable hosts. */
    private static List<String> listExcludedPeerUrls(ClusterFacts facts) {
        return facts.listExcludedMembers().stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList();
    }

    /**
     * Returns the peer URLs of the excluded members that only a snapshot of this cluster lists. The first member of a
     * kubeadm cluster knows no peers once it has lost its data, although those peers may still have quorum.
     */
    public static List<String> listPeerUrlsOnlyIn(SnapshotFacts snapshot, ClusterFacts facts) {
        var urls = new ArrayList<>(PeerUrls.listValid(snapshot.peerUrls()));
        urls.removeAll(snapshot.leftovers().zombies());
        boolean isFromThisCluster = false;
        for (var member : facts.members()) {
            isFromThisCluster |= urls.removeAll(PeerUrls.normalize(member.peerUrls()));
            if (!PeerUrls.listRemoteHosts(member.peerUrls()).isEmpty()) {
                // A loopback URL is an earlier address of a member, at which the probing host would find its own.
                urls.removeIf(url -> PeerUrls.listRemoteHosts(List.of(url)).isEmpty());
            }
        }
        urls.removeAll(listExcludedPeerUrls(facts));
        return isFromThisCluster && mayHaveUnlistedMembers(facts) ? urls : List.of();
    }

    /** The excluded members may have a quorum although every other member is down, and cannot name them. */
    private static List<ClusterMember> readStoredPeers(NodeSet fleet, ClusterFacts facts) {
        var reachableNames = new HashSet<String>();
        var reachableUrls = new HashSet<String>();
        for (var member : facts.members()) {
            reachableNames.add(member.name());
            reachableUrls.addAll(PeerUrls.normalize(member.peerUrls()));
        }
        var excluded = new LinkedHashMap<List<String>, ClusterMember>();
        for (var host : facts.hosts().values()) {
            var listed = readMembersFromDisk(fleet, host);
            // A member that has run alone has no peers, whatever its entry says.
            if (listed.size() < 2) {
                continue;
            }
            // A restore with etcd 3.4 keeps the old members, so a database may list one peer URL twice.
            for (var entry : listed) {
                var urls = PeerUrls.listValid(entry.peerUrls());
                if (!urls.isEmpty()
                        && Collections.disjoint(urls, reachableUrls)
                        && !reachableNames.contains(entry.name())) {
                    excluded.putIfAbsent(urls, new ClusterMember(entry.id(), entry.name(), urls, entry.learner()));
                }
            }
        }
        return List.copyOf(excluded.values());
    }

    private static List<ClusterMember> readMembersFromDisk(NodeSet fleet, HostFacts host) {
        try {
            if (host.member().isPresent()
                    && new MembershipReader(fleet.node(host.host()), host).readMembership()
                            instanceof MembershipReadSuccess(var membership)) {
                return membership.members();
            }
            return List.of();
        } catch (NodeUnreachableException e) {
            // The next query or action on this host fails too, and reports the error.
            return List.of();
        }
    }

    /** Probes the excluded members again, and returns those that respond now although they did not during planning. */
    public static List<DriftDetector.HostChange> findReturnedMembers(
            NodeSet fleet, ClusterFacts planned, boolean restores) {
        var changes = new ArrayList<DriftDetector.HostChange>();
        checkExcludedMembersAreDown(fleet, planned, restores).hosts().forEach((host, now) -> {
            var added = new ArrayList<>(now.problems());
            added.removeAll(planned.of(host).problems());
            if (!added.isEmpty()) {
                changes.add(new DriftDetector.HostChange(host, "a member on an excluded host has started to respond"));
            }
        });
        return changes;
    }

    private static Problem describeRunningMember(String host, ClusterMember member) {
        return Problem.onHost(
                host,
                RUNNING_CODE,
                "member " + (member.name().isEmpty() ? member.id() : member.name()) + " is responding at "
                        + String.join(", ", member.peerUrls())
                        + ", although it does not run on any reachable host; it would still have the"
                        + " old data after the restore",
                "make the host reachable, list it in the inventory, and run without --unreachable. If that is not"
                        + " possible, make sure that etcd and the API server on the host are stopped right before you"
                        + " start the restore, for example by powering off the host. If the address now belongs to"
                        + " another cluster, pass -e allow=" + RUNNING_CODE);
    }

    private static boolean isResponding(List<Node> probingHosts, ClusterMember member) {
        return NodeSet.runInParallel(probingHosts, node -> isResponding(node, member))
                .containsValue(true);
    }

    private static boolean isResponding(Node node, ClusterMember member) {
        try {
            return node.evaluateProbe(new ExcludedMembersDownProbe(member.peerUrls()), PROBE_TIMEOUT)
                            instanceof ProbeResult.ProbeFailure failure
                    && failure.permanent();
        } catch (NodeUnreachableException e) {
            // The next query or action on this host fails too, and reports the error.
            return false;
        }
    }
}
