package dev.runbook.steps.preflight;

import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.PeerUrls;
import dev.runbook.model.Alarms;
import dev.runbook.model.Problem;
import dev.runbook.step.Effect;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.MembershipWarnings;
import dev.runbook.steps.shared.NoMember;
import dev.runbook.steps.shared.TemporaryDatabases;
import java.util.ArrayList;
import java.util.List;

/** Checks of the member that a host runs, and of the cluster as the members report it. */
final class MemberChecks {
    private MemberChecks() {}

    static List<Problem> check(StepContext context) {
        var problems = new ArrayList<Problem>();
        boolean ofEtcdGroup =
                context.cluster().groups().getOrDefault("etcd", List.of()).contains(context.host());
        var member = context.facts().member();
        if (ofEtcdGroup && member.isEmpty()) {
            problems.addAll(NoMember.on(
                    context,
                    "the inventory's group etcd has this host, but no member is configured on it",
                    "look for etcd.yaml in the manifest folder or for etcd.service; an earlier run may have"
                            + " parked the manifest in /etc/kubernetes/runbook-RUN/manifests"));
        }
        if (context.host().equals(context.stepHosts().getFirst())) {
            problems.addAll(leftOut(context));
            problems.addAll(MembershipWarnings.of(context.cluster()));
        }
        member.ifPresent(found -> {
            problems.addAll(MemberLeftovers.check(context.facts(), found));
            TemporaryDatabases.warning(context.host(), found.data()).ifPresent(problems::add);
            problems.addAll(PeerCertificate.check(context.facts(), found));
            if (found.live() instanceof LiveMember.Answers answers) {
                problems.addAll(alarms(context, answers));
                problems.addAll(membership(context, found, answers));
                problems.addAll(ApiServerChecks.elsewhere(context, answers));
            }
        });
        return problems;
    }

    /** Members outside the play, by --limit or by hosts narrower than the group, would keep serving the old data. */
    private static List<Problem> leftOut(StepContext context) {
        return context.cluster().groups().getOrDefault("etcd", List.of()).stream()
                .filter(host -> !context.cluster().hosts().containsKey(host))
                .filter(host -> !context.cluster().unreachable().contains(host))
                .map(host -> Problem.ofCall(
                        "member-left-out",
                        "the inventory's group etcd has " + host + ", but no step of this play runs on it",
                        "run without --limit; remove a host that is gone for good from the inventory"))
                .toList();
    }

    private static List<Problem> alarms(StepContext context, LiveMember.Answers answers) {
        return answers.alarms().stream()
                .map(alarm -> Problem.on(
                                context.host(),
                                "alarm",
                                "alarm " + alarm + " is raised",
                                context.later(Effect.NEW_DATA)
                                        ? "a restored cluster has no alarm unless the snapshot has it too"
                                        : "etcd rejects writes until the alarm is cleared; after this run, "
                                                + Alarms.remedy(List.of(alarm)))
                        .asWarning())
                .toList();
    }

    /** The hosts' own configuration is authoritative; the member list that a member reports is compared with it. */
    private static List<Problem> membership(StepContext context, MemberFacts self, LiveMember.Answers answers) {
        var problems = new ArrayList<Problem>();
        if (answers.members().isEmpty()) {
            // A member without a member list is no evidence against the inventory.
            return problems;
        }
        var unread = context.cluster().hosts().values().stream()
                .filter(NoMember::unread)
                .map(HostFacts::host)
                .toList();
        var elsewhere = areOfUnreachableHosts(context)
                ? List.<LiveMember.Peer>of()
                : context.cluster().membersElsewhere();
        for (var peer : answers.members().stream().filter(elsewhere::contains).toList()) {
            problems.add(Problem.on(
                    context.host(),
                    "member-not-in-inventory",
                    "its member list has " + String.join(", ", peer.peerUrls())
                            + ", but no host of the inventory is configured with that peer URL",
                    unread.isEmpty()
                            ? "add that host to the inventory's group etcd, because a member that is left out keeps"
                                    + " running on the old data"
                            : "first correct " + String.join(", ", unread)
                                    + ", whose member's configuration is not known; it may be that one"));
        }
        if (self.entryIn(answers.members()).isEmpty()) {
            problems.add(Problem.on(
                    context.host(),
                    "member-not-in-list",
                    "its configuration has the peer URL "
                            + String.join(", ", PeerUrls.normalized(self.peerUrls()))
                            + ", but its member list does not",
                    "compare `etcdctl member list` with its --initial-advertise-peer-urls"));
        }
        if (context.cluster().clusters().getFirst().id().equals(answers.clusterId())) {
            PeerUrls.differ(context.host(), self, answers.members()).ifPresent(problems::add);
        }
        answers.members().stream()
                .filter(peer -> peer.learner() && !peer.neverStarted())
                .forEach(peer -> problems.add(Problem.on(
                                context.host(),
                                "learner",
                                "member " + peer.name() + " is a learner",
                                "the restore makes every member a voter")
                        .asWarning()));
        return problems;
    }

    /** Whether there are as many unreachable hosts as members that are listed and run on no other host. */
    private static boolean areOfUnreachableHosts(StepContext context) {
        return context.cluster().membersElsewhere().size()
                <= context.cluster().unreachableIn("etcd").size();
    }
}
