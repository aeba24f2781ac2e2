package dev.runbook.steps.restore;

import dev.runbook.model.Problem;
import dev.runbook.step.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** What a restore without the members of unreachable hosts means for the cluster, and for these hosts later. */
final class MissingMembers {
    private static final String GROUP = "etcd";

    private MissingMembers() {}

    /**
     * Warnings, the same for every host, so given for the first.
     *
     * @param members of the new cluster
     */
    static List<Problem> of(StepContext context, int members) {
        var missing = context.cluster().unreachableIn(GROUP);
        if (missing.isEmpty() || !context.host().equals(context.stepHosts().getFirst())) {
            return List.of();
        }
        var warnings = new ArrayList<Problem>();
        var names = String.join(", ", missing);
        warnings.add(Problem.ofCall(
                        "fewer-members",
                        "the new cluster has " + counted(members) + ", without " + names + ": it "
                                + tolerance((members - 1) / 2) + " until " + names
                                + (missing.size() == 1 ? " has" : " have") + " joined",
                        "keep etcd and the API server of " + names + " stopped or cut off; when the host is up again: "
                                + missing.stream().map(MissingMembers::rejoin).collect(Collectors.joining(", then ")))
                .asWarning());
        int before = context.cluster().groups().getOrDefault(GROUP, List.of()).size();
        if (2 * missing.size() > before) {
            warnings.add(Problem.ofCall(
                            "unreachable-majority",
                            names + " are " + missing.size() + " of the " + before
                                    + " old members: if they run, or start again, they have a leader among themselves"
                                    + " and serve the old data beside the new cluster",
                            "keep " + names
                                    + " powered off, or cut off from every client and load balancer, until they have"
                                    + " joined the new cluster")
                    .asWarning());
        }
        return warnings;
    }

    private static String counted(int members) {
        return members == 1 ? "1 member" : members + " members";
    }

    private static String tolerance(int failures) {
        return failures == 0 ? "tolerates no failure of a member" : "tolerates the failure of " + counted(failures);
    }

    private static String rejoin(String host) {
        return "`runbook apply rejoin -i INVENTORY -e member=" + host + "`";
    }
}
