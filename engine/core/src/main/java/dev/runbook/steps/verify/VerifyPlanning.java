package dev.runbook.steps.verify;

import dev.runbook.facts.LiveMember;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.Alarms;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.ExpectedMember;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.step.Effect;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.ApiServerAddress;
import dev.runbook.steps.shared.DataLayout;
import dev.runbook.steps.shared.EtcdVersion;
import dev.runbook.steps.shared.MemberSilence;
import dev.runbook.steps.shared.MembershipWarnings;
import dev.runbook.steps.shared.RestoredMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Plans the verification on one host. */
final class VerifyPlanning {
    private final Verify.Parameters parameters;
    private final StepContext context;
    private final Duration deadline;
    private final List<Action> actions = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<Problem> warnings = new ArrayList<>();

    VerifyPlanning(Verify.Parameters parameters, StepContext context) {
        this.parameters = parameters;
        this.context = context;
        this.deadline = context.membersTimeoutOr(Duration.ofMinutes(parameters.apiServer() ? 5 : 3));
    }

    StepPlan plan() {
        var member = context.facts().member();
        boolean readsMetrics = member.isPresent() && !parameters.metrics().isEmpty();
        if (parameters.etcd() || (readsMetrics && parameters.members() == Verify.Members.QUORUM)) {
            var problem = cannotBeVerified();
            if (problem.isPresent()) {
                return problem.get();
            }
        }
        if (parameters.etcd()) {
            member.ifPresent(parameters.members() == Verify.Members.QUORUM ? this::compare : this::verifyMember);
        }
        parameters
                .version()
                .ifPresent(version -> member.ifPresent(found -> await(new Probe.MemberRuns(
                        found.access(),
                        version,
                        EtcdVersion.find(version)
                                .map(EtcdVersion::ofCluster)
                                // etcd sets the cluster version only when every member reports its own version.
                                .filter(_ ->
                                        context.cluster().unreachableIn("etcd").isEmpty())))));
        var reader = member.or(() -> context.cluster().members().stream().findFirst());
        boolean checksKeys =
                !parameters.present().isEmpty() || !parameters.absent().isEmpty();
        if (checksKeys && member.isEmpty()) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "no-member",
                    "keys can be checked only on hosts that run a member",
                    "limit hosts of this step to the members"));
        }
        reader.ifPresent(from -> {
            parameters.present().forEach(key -> await(new Probe.KeyPresence(from.access(), key, true)));
            parameters.absent().forEach(key -> await(new Probe.KeyPresence(from.access(), key, false)));
        });
        if (!parameters.metrics().isEmpty()) {
            member.map(configured -> MemberLimits.of(configured, parameters.metrics()))
                    .ifPresent(actions::add);
        }
        member.filter(this::verifiesWrites)
                .ifPresent(found -> await(new Probe.AcceptsWrites(found.access(), acceptedAlarms(found))));
        if (parameters.apiServer()) {
            ApiServerAddress.of(context.facts()).ifPresent(api -> await(api.ready()));
        }
        return actions.isEmpty() && notes.isEmpty()
                ? StepPlan.Planned.nothing("neither a member nor an API server is configured here")
                : new StepPlan.Planned(actions, Map.of(), notes, List.of(), warnings, false);
    }

    /**
     * Returns whether this step writes. By default it does not write before the commit of a restore: a restored database that is too
     * full would be rolled back, although the operator has accepted its size and can free space only after the restore.
     */
    private boolean verifiesWrites(MemberFacts member) {
        boolean verifiesService =
                parameters.apiServer() || (parameters.etcd() && parameters.members() == Verify.Members.ALL);
        boolean uncommittedRestore = RestoredMember.on(context, member).isPresent() && context.later(Effect.COMMITTED);
        return parameters
                .writes()
                .orElse(verifiesService
                        && !uncommittedRestore
                        && MemberSilence.cannotBeAsked(context.facts()).isEmpty());
    }

    /** Returns the alarms that the plan has accepted: those of the restored snapshot, or those that preflight has reported. */
    private List<String> acceptedAlarms(MemberFacts member) {
        if (!context.earlier(Effect.ALARMS_ACCEPTED)) {
            return List.of();
        }
        return Alarms.accepting(RestoredMember.on(context, member)
                .map(restored -> restored.alarms().orElse(List.of()))
                .orElseGet(() -> context.cluster()
                        .answers()
                        .flatMap(answer -> answer.alarms().stream())
                        .toList()));
    }

    /** What is known now: that would come out in an outage, or keep a backup from being made. */
    private Optional<StepPlan> cannotBeVerified() {
        if (parameters.members() == Verify.Members.ALL) {
            return MemberSilence.cannotBeAsked(context.facts())
                    .filter(_ -> !context.cluster()
                            .forSteps()
                            .renewsExpired(context.run().planned()))
                    .map(StepPlan.Refused::because);
        }
        if (healthy().isEmpty()) {
            var problems = new ArrayList<Problem>();
            problems.add(Problem.ofCall(
                    "no-quorum",
                    "no member that answers knows a leader, so the cluster has no quorum as far as can be seen"
                            + followed(MemberSilence.reasons(context)),
                    running() ? MemberSilence.remedy(context) : MemberSilence.START));
            problems.addAll(MemberSilence.unread(context));
            return Optional.of(new StepPlan.Refused(problems));
        }
        return healthy().contains(context.host()) ? Optional.empty() : Optional.of(leftOut());
    }

    /** Whether every member runs all the same. */
    private boolean running() {
        return context.stepHosts().stream()
                .allMatch(host -> MemberSilence.runsSilently(context.cluster().of(host)));
    }

    private static String followed(String reasons) {
        return reasons.isEmpty() ? "" : ": " + reasons;
    }

    private StepPlan leftOut() {
        var why = context.facts().member().isEmpty()
                ? context.facts().problems()
                : List.of(Problem.on(
                        context.host(),
                        "member-not-verified",
                        "its member is left out: "
                                + MemberSilence.reason(context.facts()).orElseGet(this::astray),
                        "the others are verified and have quorum; `--strict` makes this an error"));
        return new StepPlan.Planned(
                List.of(),
                Map.of(),
                List.of("left out: its member is not healthy, and the cluster has quorum"),
                List.of(),
                why.stream().map(Problem::asWarning).toList(),
                false);
    }

    private String astray() {
        return context.facts()
                .answer()
                .filter(answer -> answer.leaderId().isPresent())
                .map(answer -> "it serves another cluster than the others, " + answer.clusterId()
                        + "; if it was restored alone, rejoin it with `runbook apply rejoin`")
                .orElse("it answers, and knows no leader");
    }

    /** Hosts of members that answer and know a leader; without quorum there is none. */
    private List<String> healthy() {
        var clusters = context.cluster().clusters();
        // Where none has more members than the next one, the comparison says so.
        boolean one = clusters.size() > 1 && clusters.get(0).outnumbers(clusters.get(1));
        return context.stepHosts().stream()
                .filter(host -> context.cluster()
                        .of(host)
                        .answer()
                        .filter(answer -> answer.leaderId().isPresent())
                        .filter(answer -> !one
                                || answer.clusterId().equals(clusters.getFirst().id()))
                        .isPresent())
                .toList();
    }

    /** What the survey knows of each member was seen a moment ago; what is left is to compare them, once. */
    private void compare(MemberFacts member) {
        var compared = healthy();
        if (!compared.getFirst().equals(context.host())) {
            notes.add("compared with the others on " + compared.getFirst());
            return;
        }
        warnings.addAll(MembershipWarnings.of(context.cluster()));
        context.facts().answer().ifPresent(answer -> answer.alarms().forEach(alarm -> warnings.add(alarm(alarm))));
        await(new Probe.MembersCompared(access(compared)));
    }

    private static Problem alarm(String alarm) {
        return Problem.ofCall(
                        "alarm",
                        "alarm " + alarm + " is raised, and a cluster restored from a snapshot of now has it too",
                        Alarms.remedy(List.of(alarm)))
                .asWarning();
    }

    private List<EtcdAccess> access(List<String> hosts) {
        return hosts.stream()
                .flatMap(host -> context.cluster().of(host).member().stream())
                .map(MemberFacts::fromOthers)
                .toList();
    }

    private void verifyMember(MemberFacts member) {
        var restored = RestoredMember.on(context, member);
        if (restored.isPresent()) {
            var spec = restored.get();
            List<String> alarms = spec.alarms().orElse(List.of());
            var hash = spec.hash().isPresent()
                    ? Optional.of(new Probe.HashAt(spec.revision(), spec.hash().getAsLong()))
                    : Optional.<Probe.HashAt>empty();
            await(new Probe.MemberIs(
                    member.access(),
                    new ExpectedMember(
                                    Optional.of(spec.memberId()),
                                    Optional.of(spec.clusterId()),
                                    OptionalLong.of(spec.revision()),
                                    hash,
                                    true)
                            .tolerating(alarms)));
            if (!alarms.isEmpty()) {
                notes.add("accepts the alarms that the snapshot carries, and no other: " + String.join(", ", alarms)
                        + "; the cluster refuses writes until `etcdctl alarm disarm`");
            }
        } else {
            await(new Probe.MemberIs(member.access(), expected(member).tolerating(acceptedAlarms(member))));
        }
        // Once for all members: each was queried alone, this compares their answers.
        var configured = context.stepHosts().stream()
                .filter(host -> context.cluster().of(host).member().isPresent())
                .toList();
        if (configured.getFirst().equals(context.host())) {
            boolean unpredicted = restored.filter(spec -> spec.hash().isEmpty()).isPresent();
            await(
                    parameters.hashKv() || unpredicted
                            ? new Probe.MembersAgree(access(configured))
                            : Probe.agreement(access(configured), context.largestData()));
        }
    }

    private ExpectedMember expected(MemberFacts member) {
        return DataLayout.of(member, context.run()).isSwitched(context.state())
                ? joined(member)
                : unchanged(member.live());
    }

    /** A member that joins has an ID that etcd gives it in the run; its cluster and its data are those of the others. */
    private ExpectedMember joined(MemberFacts member) {
        var others = context.cluster().members().stream()
                .filter(other -> !other.equals(member))
                .map(MemberFacts::live)
                .filter(LiveMember.Answers.class::isInstance)
                .map(LiveMember.Answers.class::cast)
                .filter(answers -> answers.leaderId().isPresent())
                .toList();
        return new ExpectedMember(
                Optional.empty(),
                others.stream().map(LiveMember.Answers::clusterId).findFirst(),
                others.stream().mapToLong(LiveMember.Answers::revision).max(),
                Optional.empty(),
                true);
    }

    private static ExpectedMember unchanged(LiveMember live) {
        return switch (live) {
            case LiveMember.Answers answers ->
                new ExpectedMember(
                        Optional.of(answers.memberId()),
                        Optional.of(answers.clusterId()),
                        OptionalLong.of(answers.revision()),
                        Optional.empty(),
                        true);
            case LiveMember.Silent _ -> ExpectedMember.anyone();
        };
    }

    private void await(Probe probe) {
        actions.add(new Await(probe, deadline, Direction.FORWARD));
    }
}
