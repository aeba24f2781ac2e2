package dev.runbook.steps.shared;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.facts.ServedCluster;
import dev.runbook.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** What member lists and cluster IDs tell of the whole cluster; reported once, not for each host. */
public final class MembershipWarnings {
    private MembershipWarnings() {}

    public static List<Problem> of(ClusterFacts cluster) {
        var problems = new ArrayList<Problem>();
        cluster.neverStarted().forEach(peer -> problems.add(neverStarted(cluster, peer)));
        var clusters = cluster.clusters();
        if (clusters.size() > 1) {
            problems.add(Problem.ofCall(
                            "members-of-other-clusters",
                            "the members serve " + clusters.size() + " clusters, each with data of its own: "
                                    + clusters.stream()
                                            .map(ServedCluster::toString)
                                            .collect(Collectors.joining("; ")),
                            "where one host was restored alone, run `runbook apply rejoin -i INVENTORY -e"
                                    + " member=HOST`; a restore makes them one cluster, with the data of the snapshot"
                                    + " alone")
                    .asWarning());
        }
        return problems;
    }

    private static Problem neverStarted(ClusterFacts cluster, LiveMember.Peer peer) {
        return Problem.ofCall(
                        "member-never-started",
                        "the member list has " + peer.id() + " at " + String.join(", ", peer.peerUrls())
                                + (peer.learner() ? ", a learner," : "")
                                + " which was added and never started; a restored cluster does not have it",
                        "unless it is being added now: " + SuggestedCommands.removeMember(cluster, peer)
                                + ", or `etcdctl member remove " + peer.id() + "`")
                .asWarning();
    }
}
