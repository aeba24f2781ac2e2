package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.probes.ExcludedMembersDownProbe;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps a restore from creating a second cluster next to members that the run excludes. */
record ExcludedMemberGuard(ControlPlaneContext context, SnapshotFacts snapshot) {
    private static final Duration PROBE_DEADLINE = Duration.ofMinutes(1);

    /** Returns the errors for running members, because a runbook may lack the pre-flight checks that report them. */
    List<Problem> findErrors() {
        if (isAccepted()) {
            return List.of();
        }
        return context.facts().problems().stream()
                .filter(problem -> problem.code().equals(UnreachableMemberCheck.RUNNING_CODE))
                .toList();
    }

    /** Returns a probe of the members that only the snapshot lists. All others were probed when the facts were gathered. */
    Optional<Action> createProbe() {
        var urls = UnreachableMemberCheck.listPeerUrlsOnlyIn(snapshot, context.cluster());
        if (isAccepted() || urls.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new WaitForProbeAction(
                new ExcludedMembersDownProbe(urls), PROBE_DEADLINE, ActionExecutionPhase.FORWARD));
    }

    /** Returns the warnings about excluded members that the run cannot protect the restored cluster from. */
    List<Problem> findWarnings() {
        var cluster = context.cluster();
        var hosts = cluster.findUnreachableInGroup("etcd");
        var onlyInSnapshot = UnreachableMemberCheck.listPeerUrlsOnlyIn(snapshot, cluster);
        var urls = UnreachableMemberCheck.listExcludedPeerUrls(cluster, List.of(snapshot));
        var warnings = new ArrayList<Problem>();
        // A list on disk or in a snapshot may be outdated, so it must not block a recovery.
        if (cluster.listExcludedMembers().size() > hosts.size() || (hosts.isEmpty() && !onlyInSnapshot.isEmpty())) {
            warnings.add(Problem.onCommandLine(
                            "member-not-in-inventory",
                            "the restored cluster excludes the members at " + String.join(", ", urls),
                            "if those members still exist, keep etcd and the API server on their hosts stopped, because they have the old data. To use such a host again, add the host to the inventory, and rejoin its member")
                    .asWarning());
            int excluded = Math.max(cluster.countExcludedMembers(), onlyInSnapshot.size());
            int remaining = cluster.members().size();
            // The restore has warned already if the unreachable hosts alone are a majority.
            if (excluded > remaining && hosts.size() <= remaining) {
                warnings.add(describeMajority(
                        String.join(", ", PeerUrls.listRemoteHosts(urls)), excluded, excluded + remaining));
            }
        }
        if (isAccepted() && !urls.isEmpty()) {
            warnings.add(describeMissingProbe("will not check that etcd stays stopped at " + String.join(", ", urls)
                    + ", because " + UnreachableMemberCheck.RUNNING_CODE + " is allowed"));
        }
        if (UnreachableMemberCheck.hasUnlistedHosts(cluster) && onlyInSnapshot.isEmpty()) {
            warnings.add(describeMissingProbe("cannot check that etcd is stopped on " + String.join(", ", hosts)
                    + ", because no member list has the peer URL of every excluded host"));
        }
        return warnings;
    }

    static Problem describeMajority(String hosts, int excluded, int total) {
        return Problem.onCommandLine(
                        "unreachable-majority",
                        "the excluded hosts " + hosts + " hold a majority of the old members (" + excluded + " of "
                                + total
                                + "); if they are running or start again, they will elect their own leader and"
                                + " serve the old data alongside the new cluster",
                        "keep " + hosts
                                + " powered off, or isolated from all clients and load balancers, until they have"
                                + " joined the new cluster")
                .asWarning();
    }

    private static Problem describeMissingProbe(String summary) {
        return Problem.onCommandLine(
                        "excluded-member-not-probed",
                        summary,
                        "make sure that etcd and the API server of this cluster are stopped there before you confirm")
                .asWarning();
    }

    private boolean isAccepted() {
        return context.isStateFlagSetByEarlierStep(ControlPlaneFlag.EXCLUDED_MEMBERS_ACCEPTED);
    }
}
