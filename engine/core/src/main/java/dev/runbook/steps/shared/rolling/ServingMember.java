package dev.runbook.steps.shared.rolling;

import dev.runbook.etcd.config.start.Quota;
import dev.runbook.facts.LiveMember;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.ExpectedMember;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.model.action.MembershipAction;
import dev.runbook.model.action.MembershipAction.Through;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.EtcdVersion;
import dev.runbook.steps.shared.Etcdctl;
import dev.runbook.steps.shared.MemberSilence;
import dev.runbook.steps.shared.ServingCluster;
import dev.runbook.steps.shared.SuggestedCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A host's member in a cluster that can do without it for a while, because all members serve. */
public record ServingMember(
        StepContext context, MemberFacts member, LiveMember.Answers answer, ServingCluster cluster) {
    /** After this long etcdctl and API servers give a request up. */
    public static final Duration SLOWEST_WRITE = Duration.ofSeconds(5);

    private static final String MEMBER_AWAY = "member-away";
    private static final String NO_SPACE = "NOSPACE ";

    /** Plans with the host's member, or refuses. */
    public static StepPlan plan(StepContext context, Function<ServingMember, StepPlan> plan) {
        return plan(context, _ -> false, plan);
    }

    /** Plans like {@link #plan}, but accepts outdated members that the upgrade to this version starts before it stops any other. */
    public static StepPlan planUpgrade(
            StepContext context, EtcdVersion version, Function<ServingMember, StepPlan> plan) {
        return plan(
                context,
                outdated -> outdated.canRun(version)
                        && context.stepHosts().contains(outdated.host().host()),
                plan);
    }

    private static StepPlan plan(
            StepContext context, Predicate<OutdatedMember> repaired, Function<ServingMember, StepPlan> plan) {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return StepPlan.Planned.nothing("no etcd member is configured here");
        }
        var outdated = context.cluster().hosts().keySet().stream()
                .flatMap(host -> OutdatedMember.on(context.cluster(), host).stream())
                .toList();
        var blocking = outdated.stream().filter(repaired.negate()).toList();
        if (!blocking.isEmpty()) {
            return new StepPlan.Refused(
                    blocking.stream().map(OutdatedMember::problem).toList());
        }
        var answer = context.facts().answer();
        if (answer.isEmpty()) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "member-silent",
                    "its member does not answer"
                            + MemberSilence.reason(context.facts())
                                    .map(why -> ": " + why)
                                    .orElse(""),
                    "every member must serve: " + remedy(context, member.get())));
        }
        return switch (ServingCluster.without(context, "")) {
            case ServingCluster.Found.Refused(Problem problem) -> StepPlan.Refused.because(problem);
            case ServingCluster.Found.Serves(ServingCluster cluster) -> {
                var serving = new ServingMember(context, member.get(), answer.get(), cluster);
                var problems = serving.problems(outdated.stream()
                        .flatMap(each -> cluster.entryOf(each.member()).stream())
                        .toList());
                yield problems.isEmpty() ? plan.apply(serving) : new StepPlan.Refused(problems);
            }
        };
    }

    private static String remedy(StepContext context, MemberFacts member) {
        if (MemberSilence.runsSilently(context.facts())) {
            return MemberSilence.remedy(context);
        }
        return member.data().memberPresent()
                ? "start it. If it fails to start because its data is damaged, use the rejoin runbook"
                : "its data is lost, so run "
                        + SuggestedCommands.apply(context.cluster(), "rejoin", "member=" + context.host());
    }

    /**
     * Plans maintenance that restarts no member, and that may therefore leave out members that are down while a quorum serves.
     *
     * @param allow codes of problems that the operator accepts
     */
    public static StepPlan planMaintenance(
            StepContext context, List<String> allow, Function<ServingMember, StepPlan> plan) {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return StepPlan.Planned.nothing("no etcd member is configured here");
        }
        return switch (ServingCluster.without(context, "")) {
            // Without a quorum nothing can be left out, and the usual refusal says why each member is unreachable.
            case ServingCluster.Found.Refused _ -> plan(context, plan);
            case ServingCluster.Found.Serves(ServingCluster cluster) ->
                context.facts()
                        .answer()
                        .filter(answer -> answer.leaderId().isPresent())
                        .map(answer -> new ServingMember(context, member.get(), answer, cluster).maintain(allow, plan))
                        .orElseGet(() -> StepPlan.Planned.nothing("skipped: the member on this host does not serve"));
        };
    }

    private StepPlan maintain(List<String> allow, Function<ServingMember, StepPlan> plan) {
        var down = cluster.members().stream()
                .filter(peer -> !peer.learner() && !cluster.serves(peer))
                .toList();
        var errors = new ArrayList<>(problems(down));
        var warnings = new ArrayList<Problem>();
        for (var peer : down) {
            var problem = absent(peer, allow.contains(MEMBER_AWAY));
            (problem.isError() ? errors : warnings).add(problem);
        }
        if (!errors.isEmpty()) {
            return new StepPlan.Refused(errors);
        }
        var result = plan.apply(this);
        if (!(result instanceof StepPlan.Planned planned)) {
            return result;
        }
        warnings.addAll(planned.warnings());
        return new StepPlan.Planned(
                planned.actions(), planned.outputs(), planned.notes(), planned.diffs(), warnings, false);
    }

    private Problem absent(LiveMember.Peer peer, boolean allowed) {
        var name = ServingCluster.name(peer);
        var reason = context.cluster().hosts().values().stream()
                .filter(host -> host.member().flatMap(cluster::entryOf).equals(Optional.of(peer)))
                .findFirst()
                .map(host -> MemberSilence.reason(host).orElse("it has no leader"))
                .orElse("its host is not in this run");
        var quorum = cluster.quorum();
        var summary = "member " + name + " does not serve (" + reason + ")"
                + (quorum.serving() > quorum.needed()
                        ? ""
                        : ", so the cluster has no quorum while another member pauses for its defragmentation");
        return allowed
                ? Problem.ofCall(
                                MEMBER_AWAY,
                                summary,
                                "member " + name
                                        + " is still to be defragmented: run this runbook again when it is back,"
                                        + " or remove it with "
                                        + SuggestedCommands.removeMember(context.cluster(), peer))
                        .asWarning()
                : Problem.ofCall(
                        MEMBER_AWAY,
                        summary,
                        "start the member, or continue without it with -e allow=member-away (allow: on this step)");
    }

    /** The same for what one host does for the whole cluster. */
    public static StepPlan planOnce(StepContext context, Function<ServingMember, StepPlan> plan) {
        var first = context.stepHosts().stream()
                .filter(host -> context.cluster().of(host).member().isPresent())
                .findFirst()
                .orElse(context.host());
        return first.equals(context.host()) ? plan(context, plan) : StepPlan.Planned.nothing("left to " + first);
    }

    private List<Problem> problems(List<LiveMember.Peer> repaired) {
        var problems = new ArrayList<Problem>();
        for (var peer : cluster.members()) {
            var name = "member " + ServingCluster.name(peer);
            if (peer.learner()) {
                problems.add(Problem.ofCall(
                        "learner",
                        name + " is a learner",
                        (cluster.serves(peer)
                                        ? "promote it (`etcdctl member promote " + peer.id() + "`), or "
                                        : "start it, or ")
                                + "remove it with " + SuggestedCommands.removeMember(context.cluster(), peer)));
            } else if (!cluster.serves(peer) && !repaired.contains(peer)) {
                problems.add(Problem.ofCall(
                        MEMBER_AWAY,
                        name + " does not serve, or its host is not in this run",
                        "every member must serve: start it; if it is gone for good, remove it with "
                                + SuggestedCommands.removeMember(context.cluster(), peer)));
            }
        }
        answer.alarms().stream()
                .filter(alarm -> !alarm.startsWith(NO_SPACE))
                .map(alarm -> Problem.ofCall(
                        "alarm", "alarm " + alarm + " is raised", "remove its cause, then `etcdctl alarm disarm`"))
                .forEach(problems::add);
        return problems;
    }

    /** Whether the cluster refuses writes because a database is at its quota, or may at any moment. */
    public boolean isFull() {
        return !answer.alarms().isEmpty()
                || context.cluster()
                        .answers()
                        .flatMap(each -> each.database().stream())
                        .anyMatch(database -> database.size() > 0.95 * quota());
    }

    /** Bytes that its database may take; infinite without a limit. */
    public double quota() {
        return Quota.of(Optional.ofNullable(member.flags().get("quota-backend-bytes"))).stream()
                .asDoubleStream()
                .findFirst()
                .orElse(Double.POSITIVE_INFINITY);
    }

    public EtcdVersion version() {
        return EtcdVersion.find(answer.version()).orElseThrow();
    }

    /** Plans with the way to this member alone, or refuses. */
    public StepPlan withEtcdctl(Function<Through, StepPlan> plan) {
        return own().map(plan)
                .orElseGet(() -> StepPlan.Refused.because(Problem.on(
                        context.host(),
                        "no-etcdctl",
                        "the host has no etcdctl, and no image with it",
                        "install the etcdctl of the member's release there")));
    }

    private Optional<Through> own() {
        return Etcdctl.find(context.facts(), member).map(etcdctl -> new Through(etcdctl, List.of(member.access())));
    }

    /** Hands the leadership over, should the member have it by then. */
    public Optional<Action> handOver() {
        return own().flatMap(through -> cluster.members().stream()
                .filter(cluster::serves)
                .map(LiveMember.Peer::id)
                .filter(id -> !id.equals(answer.memberId()))
                .findFirst()
                .map(next -> new MembershipAction.MoveLeader(through, answer.memberId(), next)));
    }

    /** Empty where none can pass, or no etcdctl is there to try it. */
    public Optional<Action> tryWrite(Duration within) {
        return own().filter(_ -> !isFull()).map(through -> new MaintenanceAction.TryWrite(through, within));
    }

    /**
     * Waits until all members serve. While it computes its HashKV, a member takes no writes: large ones are not asked for it. Nor are
     * full ones, whose hashes cannot be compared between a compaction and the next write.
     */
    public void awaitAll(Actions actions, Duration deadline) {
        await(context.cluster().members(), actions, deadline);
    }

    /** Waits like {@link #awaitAll}, but only for the members that serve when the plan is made. */
    public void awaitServing(Actions actions, Duration deadline) {
        var serving = context.cluster().hosts().values().stream()
                .filter(cluster.serving()::containsValue)
                .flatMap(host -> host.member().stream())
                .toList();
        await(serving, actions, deadline);
    }

    private void await(List<MemberFacts> members, Actions actions, Duration deadline) {
        var all = members.stream().map(MemberFacts::fromOthers).toList();
        if (!isFull() && context.cluster().largestDatabase() <= Probe.MembersCompared.HASHED) {
            actions.add(new Await(new Probe.MembersAgree(all), deadline, Direction.FORWARD));
            return;
        }
        // Each member that is asked for a write raises its own.
        var alarms = Stream.concat(
                        answer.alarms().stream(), cluster.members().stream().map(peer -> NO_SPACE + peer.id()))
                .filter(_ -> isFull())
                .distinct()
                .toList();
        all.forEach(access -> actions.add(new Await(
                new Probe.MemberIs(access, ExpectedMember.anyone().tolerating(alarms)), deadline, Direction.FORWARD)));
    }
}
