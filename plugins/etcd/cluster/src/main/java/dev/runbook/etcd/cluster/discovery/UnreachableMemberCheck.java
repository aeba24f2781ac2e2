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
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * Checks that etcd is not running on the hosts that the user declared unreachable. These hosts are probed from the host
 * of another etcd member.
 */
public final class UnreachableMemberCheck {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private UnreachableMemberCheck() {}

    /** Probes the members that are supposed to be down, and reports an error for each one that is still running. */
    public static ClusterFacts checkExcludedMembersAreDown(NodeSet fleet, ClusterFacts facts) {
        var probingHost = facts.hosts().values().stream()
                .filter(host -> host.member().isPresent())
                .findFirst();
        if (facts.unreachable().isEmpty() || probingHost.isEmpty()) {
            return facts;
        }
        var node = fleet.node(probingHost.get().host());
        var problems = new LinkedHashSet<>(probingHost.get().problems());
        NodeSet.runInParallel(listExcludedMembers(fleet, facts), member -> checkExcludedMemberIsDown(node, member))
                .values()
                .forEach(problems::addAll);
        return facts.withHost(probingHost.get().withProblems(List.copyOf(problems)));
    }

    /** The excluded members may have a quorum although every other member is down, and cannot name them. */
    private static List<ClusterMember> listExcludedMembers(NodeSet fleet, ClusterFacts facts) {
        if (facts.memberStatuses().findAny().isPresent()) {
            return facts.findMembersOnOtherHosts();
        }
        var excluded = new LinkedHashSet<ClusterMember>();
        for (var host : facts.hosts().values()) {
            var listed = readMembersFromDisk(fleet, host);
            var others = new ArrayList<>(listed);
            for (var member : facts.members()) {
                member.findInMemberList(listed).ifPresent(others::remove);
                others.removeIf(other -> other.name().equals(member.name()));
            }
            // A member that has run alone has no peers, whatever its entry says.
            if (listed.size() > 1) {
                excluded.addAll(others);
            }
        }
        return List.copyOf(excluded);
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
    public static List<DriftDetector.HostChange> findReturnedMembers(NodeSet fleet, ClusterFacts planned) {
        var changes = new ArrayList<DriftDetector.HostChange>();
        checkExcludedMembersAreDown(fleet, planned).hosts().forEach((host, now) -> {
            var added = new ArrayList<>(now.problems());
            added.removeAll(planned.of(host).problems());
            if (!added.isEmpty()) {
                changes.add(new DriftDetector.HostChange(host, "a member on an excluded host has started to respond"));
            }
        });
        return changes;
    }

    private static List<Problem> checkExcludedMemberIsDown(Node node, ClusterMember member) {
        return member.peerUrls().stream()
                .filter(url -> isPeerPortResponding(node, new PeerUrl(url)))
                .map(url -> Problem.onHost(
                        node.name(),
                        "excluded-member-running",
                        "member " + member.name() + " is responding at " + url
                                + ", although it does not run on any reachable host; it would still have the"
                                + " old data after the restore",
                        "make the host reachable and run without --unreachable. If that is not possible, make"
                                + " sure that etcd and the API server on the host are stopped right before you"
                                + " start the restore, for example by powering off the host"))
                .toList();
    }

    private static boolean isPeerPortResponding(Node node, PeerUrl url) {
        try {
            return node.evaluateProbe(new PeerPortOpenProbe(url.host(), url.port(), url.usesTls()), PROBE_TIMEOUT)
                    instanceof ProbeResult.ProbeSuccess;
        } catch (NodeUnreachableException e) {
            // The next query or action on this host fails too, and reports the error.
            return false;
        }
    }
}
