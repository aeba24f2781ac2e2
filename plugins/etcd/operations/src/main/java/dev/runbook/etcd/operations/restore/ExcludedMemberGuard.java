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
        // If a member responds and no host is unreachable, planning has not probed the omitted members.
        var urls = cluster.unreachable().isEmpty()
                        && cluster.memberStatuses().findAny().isPresent()
                ? UnreachableMemberCheck.listExcludedPeerUrls(cluster)
                : UnreachableMemberCheck.listPeerUrlsOnlyIn(snapshot, cluster);
        if (isAccepted() || urls.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new WaitForProbeAction(
                new ExcludedMembersDownProbe(urls), PROBE_DEADLINE, ActionExecutionPhase.FORWARD));
    }

    /** Returns a warning if the excluded hosts and the excluded members do not correspond. */
    Optional<Problem> findWarning() {
        var hosts = context.cluster().findUnreachableInGroup("etcd");
        var stored = context.cluster().forSteps().storedPeers();
        // Unlike the list of a running member, a list on disk may be outdated, so it must not block a recovery.
        if (stored.size() > hosts.size()) {
            var urls = stored.stream()
                    .flatMap(member -> member.peerUrls().stream())
                    .toList();
            return Optional.of(Problem.onCommandLine(
                            "member-not-in-inventory",
                            "the member list on disk contains " + String.join(", ", urls)
                                    + ", which the restored cluster excludes",
                            "if those members still exist, keep them stopped and remove them from --etcd-servers of every API server, because they have the old data")
                    .asWarning());
        }
        if (UnreachableMemberCheck.hasUnlistedHosts(context.cluster())
                && UnreachableMemberCheck.listPeerUrlsOnlyIn(snapshot, context.cluster())
                        .isEmpty()) {
            return Optional.of(Problem.onCommandLine(
                            "excluded-member-not-probed",
                            "cannot check that etcd is stopped on " + String.join(", ", hosts)
                                    + ", because no member list has the peer URL of every excluded host",
                            "make sure that etcd and the API server are stopped there before you confirm")
                    .asWarning());
        }
        return Optional.empty();
    }

    private boolean isAccepted() {
        return context.isStateFlagSetByEarlierStep(ControlPlaneFlag.EXCLUDED_MEMBERS_ACCEPTED);
    }
}
