package dev.runbook.steps.preflight;

import dev.runbook.facts.LiveMember;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.PeerUrls;
import dev.runbook.model.Problem;
import dev.runbook.step.SnapshotFacts;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.RestoreProblems;
import dev.runbook.steps.shared.RestoreTool;
import dev.runbook.steps.shared.TemporaryDatabases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Checks whether a snapshot can be restored on a host. */
final class SnapshotChecks {
    private SnapshotChecks() {}

    static List<Problem> check(StepContext context, SnapshotFacts snapshot, boolean otherRelease) {
        var problems = new ArrayList<Problem>();
        var facts = context.facts();
        var member = facts.member();
        if (member.isEmpty()) {
            return problems;
        }
        // First the file with its compressed copy for other hosts, then the file with the data that is made of it.
        long needed = Math.max(2 * snapshot.size(), 2 * member.get().data().databaseBytes())
                + member.get().data().walBytes();
        if (member.get().data().freeBytes() < needed) {
            var noSpace = Problem.on(
                    context.host(),
                    "no-space",
                    member.get().data().path() + " is on a file system with "
                            + mebibytes(member.get().data().freeBytes())
                            + " free; twice the database and the WAL is "
                            + mebibytes(needed),
                    "free space there (`runbook runs clean` removes what finished runs retain, and asks first), or"
                            + " grow the file system");
            problems.add(TemporaryDatabases.explain(
                    noSpace, context.host(), member.get().data()));
        }
        if (!otherRelease) {
            RestoreTool.find(facts, member.get())
                    .map(tool -> RestoreProblems.otherVersion(context.host(), snapshot, tool.version()))
                    .orElseGet(() -> Optional.of(RestoreProblems.noTool(context.host())))
                    .ifPresent(problems::add);
        }
        SnapshotLeftovers.quota(context, member.get(), snapshot).ifPresent(problems::add);
        if (context.host().equals(context.stepHosts().getFirst())) {
            problems.addAll(ofTheFile(context, snapshot));
        }
        return problems;
    }

    /** Problems of the file, which are the same for every host, so reported once. */
    private static List<Problem> ofTheFile(StepContext context, SnapshotFacts snapshot) {
        var problems = new ArrayList<Problem>();
        RestoreProblems.alarms(context, snapshot).ifPresent(problems::add);
        problems.addAll(SnapshotLeftovers.ofTheFile(context, snapshot));
        var configured = new TreeSet<String>();
        context.cluster().members().forEach(member -> configured.addAll(PeerUrls.normalized(member.peerUrls())));
        var inSnapshot = new TreeSet<>(PeerUrls.normalized(snapshot.peerUrls()));
        context.cluster().members().forEach(member -> asConfigured(member, inSnapshot));
        // A salvaged snapshot is of one member: the others were taken out of its cluster.
        boolean salvaged = inSnapshot.size() == 1 && configured.containsAll(inSnapshot);
        if (!inSnapshot.isEmpty()
                && !inSnapshot.equals(configured)
                && !salvaged
                && context.site().hosts().isEmpty()) {
            otherMembers(context, inSnapshot, configured).ifPresent(problems::add);
        }
        return problems;
    }

    /** The snapshot has the URLs of the member list, which may be others than those of the configuration. */
    private static void asConfigured(MemberFacts member, Set<String> inSnapshot) {
        if (member.live() instanceof LiveMember.Answers answers) {
            member.entryIn(answers.members())
                    .map(entry -> PeerUrls.normalized(entry.peerUrls()))
                    .filter(inSnapshot::containsAll)
                    .ifPresent(listed -> {
                        inSnapshot.removeAll(listed);
                        inSnapshot.addAll(PeerUrls.normalized(member.peerUrls()));
                    });
        }
    }

    /** A member in common tells the same cluster with more or fewer members than now. */
    private static Optional<Problem> otherMembers(StepContext context, Set<String> inSnapshot, Set<String> configured) {
        var common = new TreeSet<>(inSnapshot);
        common.retainAll(configured);
        int gone = inSnapshot.size() - common.size();
        if (common.equals(configured)
                && gone <= context.cluster().unreachableIn("etcd").size()) {
            return Optional.empty();
        }
        var problem = Problem.ofCall(
                "snapshot-of-other-members",
                "the snapshot is of members " + inSnapshot + ", but the inventory's members are " + configured,
                common.isEmpty()
                        ? "check that the snapshot is of this cluster (`runbook snapshot ls FILE --kind Node` lists"
                                + " its nodes); if it is, accept that with -e 'allow=[\"snapshot-of-other-members\"]'"
                                + " (allow: on this step)"
                        : "the restored cluster has those of the inventory");
        return Optional.of(common.isEmpty() ? problem : problem.asWarning());
    }

    private static String mebibytes(long bytes) {
        return (bytes + (1 << 20) - 1) / (1 << 20) + " MiB";
    }
}
