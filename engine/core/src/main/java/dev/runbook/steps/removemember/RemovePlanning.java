package dev.runbook.steps.removemember;

import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember.Peer;
import dev.runbook.facts.MemberSource;
import dev.runbook.model.EtcdTool;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.MembershipAction;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Etcdctl;
import dev.runbook.steps.shared.MemberPreference;
import dev.runbook.steps.shared.ServingCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The plan of a removal: one host does it, the others only say so. */
final class RemovePlanning {
    private final String wanted;
    private final StepContext context;
    /** Host of the member, if the inventory has it. */
    private final Optional<HostFacts> host;

    RemovePlanning(String wanted, StepContext context) {
        this.wanted = wanted;
        this.context = context;
        this.host = Optional.ofNullable(context.cluster().hosts().get(wanted));
    }

    StepPlan plan() {
        return switch (ServingCluster.without(context, wanted)) {
            case ServingCluster.Found.Refused(Problem problem) -> StepPlan.Refused.because(problem);
            case ServingCluster.Found.Serves(ServingCluster cluster) -> {
                var found = find(cluster);
                if (found.size() > 1) {
                    yield refused(
                            "member-not-unique",
                            found.size() + " members have the name " + wanted + ": " + cluster.describe(),
                            "give the ID of one of them");
                }
                yield found.isEmpty()
                        ? absent(cluster)
                        : blocked(found.getFirst(), cluster).orElseGet(() -> remove(found.getFirst(), cluster));
            }
        };
    }

    private List<Peer> find(ServingCluster cluster) {
        var member = host.flatMap(HostFacts::member);
        return member.isPresent() ? cluster.entryOf(member.get()).stream().toList() : cluster.named(wanted);
    }

    private StepPlan absent(ServingCluster cluster) {
        return host.isPresent()
                ? planned(List.of(), List.of("the member of " + wanted + " is in the member list no more"), cluster)
                : refused(
                        "no-such-member",
                        "the inventory has no host " + wanted + ", and no member has that name or ID: "
                                + cluster.describe(),
                        "give a host, or a name or an ID of that list");
    }

    private Optional<StepPlan> blocked(Peer gone, ServingCluster cluster) {
        var running = context.cluster().hosts().values().stream()
                .filter(facts -> facts.answer()
                        .filter(answer -> answer.memberId().equals(gone.id()))
                        .isPresent())
                .filter(facts -> !isStopped(facts))
                .findFirst();
        if (running.isPresent()) {
            var name = running.get().host();
            return Optional.of(refused(
                    "member-runs",
                    "member " + gone.id() + " runs on " + name + ", and no step before this one stops it",
                    "use `runbook apply remove-member -i INVENTORY -e member=" + name + "`"));
        }
        // It stops first, so it counts as a voter that is away until it is removed.
        var during = withJoined(cluster.quorum());
        return during.holds() || gone.learner()
                ? Optional.empty()
                : Optional.of(refused(
                        "quorum-would-be-lost",
                        "without member " + gone.id() + " (" + gone.name() + "), " + during,
                        cluster.serves(gone) && during.voters() == 2
                                ? "it is the last but one: remove it by hand while both run, `etcdctl member remove "
                                        + gone.id() + "`, then stop it"
                                : "start or add other members first"));
    }

    /** With the member of a new host that an earlier step started. */
    private ServingCluster.Quorum withJoined(ServingCluster.Quorum surveyed) {
        return context.site().hosts().values().stream().anyMatch(made -> !isStopped(made.predicted()))
                ? surveyed.joined()
                : surveyed;
    }

    private boolean isStopped(HostFacts facts) {
        var state = context.stateOf(facts.host());
        return switch (facts.member().orElseThrow().source()) {
            case MemberSource.Unit unit -> !state.unitRuns(unit.unit());
            case MemberSource.StaticPod pod -> !state.present(pod.manifest().path());
        };
    }

    private StepPlan remove(Peer gone, ServingCluster cluster) {
        var chosen = MemberPreference.highest(
                context.stepHosts(),
                name -> cluster.serving().containsValue(context.cluster().of(name))
                                && etcdctl(name).isPresent()
                        ? MemberPreference.of(context.cluster().of(name))
                        : MemberPreference.NONE);
        if (chosen.isEmpty()) {
            return refused(
                    "no-etcdctl",
                    "no host with a member that serves has etcdctl, or ctr to run the image's",
                    "install etcdctl on one of them (Debian: etcd-client)");
        }
        if (!context.host().equals(chosen.get())) {
            return planned(List.of(), List.of("done on " + chosen.get()), cluster);
        }
        var after = withJoined(cluster.quorumWithout(gone::equals));
        var name = ServingCluster.name(gone);
        return planned(
                List.of(new MembershipAction.RemoveMember(
                        cluster.through(
                                context.facts().member().orElseThrow(),
                                etcdctl(chosen.get()).orElseThrow()),
                        gone.id(),
                        name)),
                notes(gone, cluster, after),
                cluster);
    }

    /** Every host has the output, because later steps on it may need that. */
    private StepPlan planned(List<Action> actions, List<String> notes, ServingCluster cluster) {
        var initial = cluster.initialCluster(find(cluster)).toString();
        return new StepPlan.Planned(actions, Map.of("initial_cluster", initial), notes, List.of(), List.of(), false);
    }

    private List<String> notes(Peer gone, ServingCluster cluster, ServingCluster.Quorum after) {
        return List.of(
                cluster.describe(),
                "while " + ServingCluster.name(gone) + " is stopped: " + withJoined(cluster.quorum()) + "; after: "
                        + after);
    }

    private Optional<EtcdTool.Plain> etcdctl(String name) {
        var facts = context.cluster().of(name);
        return facts.member().flatMap(member -> Etcdctl.find(facts, member));
    }

    private StepPlan refused(String code, String summary, String next) {
        return StepPlan.Refused.because(Problem.ofCall(code, summary, next));
    }
}
