package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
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

    /** Returns a probe of the excluded members that were not probed for the plan. It runs before anything is stopped. */
    Optional<Action> createProbe() {
        var cluster = context.cluster();
        var urls = new ArrayList<>(UnreachableMemberCheck.listPeerUrlsOnlyIn(snapshot, cluster));
        // If a member responds and no host is unreachable, planning has not probed the omitted members.
        if (cluster.unreachable().isEmpty()
                && cluster.memberStatuses().findAny().isPresent()) {
            urls.addAll(UnreachableMemberCheck.listExcludedPeerUrls(cluster));
        }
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
        var urls = new ArrayList<>(UnreachableMemberCheck.listExcludedPeerUrls(cluster));
        urls.addAll(onlyInSnapshot);
        var warnings = new ArrayList<Problem>();
        // A list on disk or in a snapshot may be outdated, so it must not block a recovery.
        if (cluster.listExcludedMembers().size() > hosts.size() || (hosts.isEmpty() && !onlyInSnapshot.isEmpty())) {
            warnings.add(Problem.onCommandLine(
                            "member-not-in-inventory",
                            "the restored cluster excludes the members at " + String.join(", ", urls),
                            "if those members still exist, keep them stopped and remove them from --etcd-servers of every API server, because they have the old data")
                    .asWarning());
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
