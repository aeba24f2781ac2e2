package dev.runbook.steps.addmember;

import dev.runbook.facts.LiveMember.Answers;
import dev.runbook.facts.LiveMember.Peer;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.MemberSource;
import dev.runbook.facts.UnitFacts;
import dev.runbook.model.Problem;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.ServerProgram;
import dev.runbook.steps.shared.ServingCluster;
import dev.runbook.steps.shared.SuggestedCommands;
import dev.runbook.steps.shared.rolling.OutdatedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Whether a host's member may join, and whether etcd would let it. */
final class JoinChecks {
    private JoinChecks() {}

    static List<Problem> check(
            AddMember.Parameters parameters, StepContext context, MemberFacts member, ServingCluster cluster) {
        var problems = new ArrayList<Problem>();
        var host = context.host();
        if (context.stepHosts().size() > 1) {
            problems.add(Problem.ofCall(
                    "one-member-at-a-time",
                    "members join one after the other, and this step has " + String.join(", ", context.stepHosts()),
                    "name one host, and run the runbook again for the next one"));
        }
        var former = cluster.entryOf(member);
        context.facts()
                .answer()
                .filter(answer -> answer.leaderId().isPresent())
                .flatMap(answer -> serving(context, answer, parameters, cluster))
                .ifPresent(problems::add);
        version(context, member).ifPresent(problems::add);
        if (problems.isEmpty() && former.isPresent() && hasData(member) && isStopped(context, member)) {
            problems.add(Problem.on(
                    host,
                    "member-can-start",
                    "its etcd is stopped and did not fail, and the cluster still lists it as "
                            + former.get().id(),
                    "start it, and it continues on its data (`systemctl start etcd`); "
                            + removeFirst(context, cluster)));
        }
        // rejoin refuses a member that is intact, too.
        boolean intact = problems.stream()
                .anyMatch(
                        problem -> List.of("member-serves", "member-can-start").contains(problem.code()));
        if (parameters.oldData() == AddMember.OldData.REFUSE && hasData(member) && !intact) {
            problems.add(Problem.on(
                    host,
                    "data-not-empty",
                    member.data().path() + " has the data of a member already",
                    "use " + SuggestedCommands.apply(context.cluster(), "rejoin", "member=" + host)
                            + ", which moves the data to the run's directory"));
        }
        parameters.replaces().ifPresent(gone -> replaced(gone, cluster).ifPresent(problems::add));
        var leaving = AddPlanning.leaving(parameters, member, cluster);
        cluster.members().stream()
                .filter(peer -> !leaving.contains(peer))
                .forEach(peer -> other(context, peer, cluster).ifPresent(problems::add));
        return problems;
    }

    /** A member exits at startup if its minor version is lower than the cluster's, and etcd supports a skew of one minor version. */
    private static Optional<Problem> version(StepContext context, MemberFacts member) {
        var own = ServerProgram.versionAfterRestart(context.facts());
        var others = OutdatedMember.lowestHealthyVersion(context.cluster(), context.host());
        if (own.isEmpty()
                || others.isEmpty()
                || others.get().sameMinor(own.get())
                || others.get().isMinorBefore(own.get())) {
            return Optional.empty();
        }
        var change = switch (member.source()) {
            case MemberSource.StaticPod(var manifest) ->
                "set the image in " + manifest.path() + " to that of etcd " + others.get();
            case MemberSource.Unit _ -> "install etcd " + others.get() + " on " + context.host();
        };
        return OutdatedMember.on(context.cluster(), context.host())
                .map(OutdatedMember::problem)
                .map(problem -> problem.withNext(problem.next() + ". If its data is damaged, " + change
                        + " instead, and run this runbook again"))
                .or(() -> Optional.of(Problem.on(
                        context.host(),
                        "member-version",
                        "the member is configured with etcd " + own.get() + ", which cannot join members that run "
                                + others.get(),
                        change + ", and run this runbook again")));
    }

    /** One that was restored alone serves a cluster of its own: to come home it gives that up. */
    private static Optional<Problem> serving(
            StepContext context, Answers answer, AddMember.Parameters parameters, ServingCluster cluster) {
        var host = context.host();
        if (answer.clusterId().equals(cluster.id())) {
            return Optional.of(Problem.on(
                    host,
                    "member-serves",
                    "its member " + answer.memberId() + " serves in the cluster, so nothing has to join",
                    removeFirst(context, cluster)));
        }
        boolean alone = answer.members().size() == 1;
        return alone && parameters.oldData() == AddMember.OldData.MOVE
                ? Optional.empty()
                : Optional.of(Problem.on(
                        host,
                        "other-cluster",
                        "its member serves in another cluster, " + answer.clusterId()
                                + (alone ? "" : ", with " + (answer.members().size() - 1) + " more"),
                        "correct ansible_host if it leads to the wrong machine; stop etcd there only if that cluster"
                                + " is given up"));
    }

    /** Only a member that is away can be replaced; one that serves has to stop first. */
    private static Optional<Problem> replaced(String gone, ServingCluster cluster) {
        var found = cluster.named(gone);
        if (found.size() != 1) {
            return Optional.of(Problem.ofCall(
                    "no-such-member",
                    found.size() + " members have the name or ID " + gone + ": " + cluster.describe(),
                    "give the ID of one of that list; where it was removed already, use `runbook apply add-member`"));
        }
        return cluster.serves(found.getFirst())
                ? Optional.of(Problem.ofCall(
                        "member-serves",
                        "member " + gone + " serves, so it is not gone",
                        "check the name with `etcdctl member list`, because nothing is to be done for a member that"
                                + " serves; to have it on another host, use `runbook apply remove-member` and then"
                                + " `runbook apply add-member`"))
                : Optional.empty();
    }

    /** An etcd that could not join leaves an empty database behind, and no log. */
    private static boolean hasData(MemberFacts member) {
        return member.data().memberPresent() && member.data().walBytes() > 0;
    }

    /** etcd adds no member while a voter is away, and no second learner. */
    private static Optional<Problem> other(StepContext context, Peer peer, ServingCluster cluster) {
        var name = ServingCluster.name(peer);
        if (peer.learner()) {
            return Optional.of(Problem.ofCall(
                    "other-learner",
                    "member " + peer.id() + " (" + name + ") is a learner, and etcd allows one at a time",
                    "wait if another run or kubeadm is adding it now. Otherwise "
                            + (cluster.serves(peer)
                                    ? "promote it (`etcdctl member promote " + peer.id() + "`), or "
                                    : "")
                            + "remove it with " + SuggestedCommands.removeMember(context.cluster(), peer)));
        }
        return cluster.serves(peer)
                ? Optional.empty()
                : Optional.of(Problem.ofCall(
                        "other-member-down",
                        "member " + peer.id() + " (" + name + ") does not serve either, and etcd adds no member while a"
                                + " voter is away",
                        "start it; if its host is gone for good, remove it first: "
                                + SuggestedCommands.removeMember(context.cluster(), peer)));
    }

    private static boolean isStopped(StepContext context, MemberFacts member) {
        return switch (member.source()) {
            case MemberSource.StaticPod _ -> false;
            case MemberSource.Unit unit ->
                Optional.ofNullable(context.facts().units().get(unit.unit()))
                        .filter(UnitFacts::stopped)
                        .isPresent();
        };
    }

    /** The removal stops the member first, so the other members must have a quorum without it. */
    private static String removeFirst(StepContext context, ServingCluster others) {
        return others.quorum().holds()
                ? "if its data is damaged, remove it first: "
                        + SuggestedCommands.apply(context.cluster(), "remove-member", "member=" + context.host())
                : "keep it running, because the other members have no quorum without it";
    }
}
