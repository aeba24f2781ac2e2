package dev.runbook.etcd.cluster.planning;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import java.util.List;
import java.util.TreeSet;

/** Builds commands for hints, with the options that the current state of the cluster requires. */
public final class SuggestedCommands {
    private SuggestedCommands() {}

    /**
     * Returns the command that applies a built-in runbook, in backticks. The command repeats this run's --unreachable
     * hosts, because the suggested runbook would otherwise refuse to run.
     *
     * @param inputs the runbook inputs, such as {@code member=cp3}
     */
    public static String formatApplyCommand(ClusterFacts cluster, String runbook, String... inputs) {
        return buildApplyCommand(cluster, runbook, List.of(inputs)).inBackticks();
    }

    /** Returns the command that {@link #formatApplyCommand} formats. */
    public static SuggestedCommand buildApplyCommand(ClusterFacts cluster, String runbook, List<String> inputs) {
        return SuggestedCommand.apply(runbook).withInputs(inputs).withUnreachable(new TreeSet<>(cluster.unreachable()));
    }

    /** Returns the hint for members that form several clusters. Its command never drops a side that may be current. */
    public static String adviseOnOtherSides(ClusterFacts cluster) {
        var answer = cluster.findCurrent();
        var obsolete = answer.listObsolete().stream()
                .flatMap(side -> side.hosts().stream())
                .toList();
        if (obsolete.isEmpty() || !answer.sides().getFirst().hasLeader()) {
            return SuggestedCommand.of("doctor").withInventory().inBackticks()
                    + " shows the evidence, and how to keep either side";
        }
        return "to stop the obsolete members and join them to the current cluster, run "
                + formatApplyCommand(cluster, "rejoin", "member=" + String.join(",", obsolete));
    }

    /**
     * Returns the command that removes an etcd member. Identifies the member by its host if possible, so that the
     * command also stops etcd there.
     */
    public static String formatRemoveMemberCommand(ClusterFacts cluster, ClusterMember peer) {
        var name = cluster.hosts().values().stream()
                .filter(host -> host.member()
                        .flatMap(member -> member.findInMemberList(List.of(peer)))
                        .isPresent())
                .map(HostFacts::host)
                .findFirst()
                .orElse(peer.id());
        return formatApplyCommand(cluster, "remove-member", "member=" + name);
    }
}
