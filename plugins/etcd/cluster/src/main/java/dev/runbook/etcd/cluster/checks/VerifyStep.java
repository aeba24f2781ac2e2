package dev.runbook.etcd.cluster.checks;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.engine.jinja.JinjaCondition;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.components.ServiceRestartChecks;
import dev.runbook.etcd.cluster.datadir.RestoreDirectoryLayout;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.model.HashAtRevision;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.cluster.probes.KeyExistenceProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.cluster.probes.MemberWritableProbe;
import dev.runbook.etcd.cluster.probes.MetricThresholdProbe;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Checks that etcd members and API servers are healthy and consistent before clients use them. */
public final class VerifyStep extends ControlPlaneStep<VerifyStep.Parameters> {
    public enum MemberHealthRequirement {
        ALL,
        /** At least one member must be healthy and belong to a cluster with quorum. */
        QUORUM
    }

    public record Limit(
            @Doc("A Jinja condition, such as fsync_p99 < duration(\"25ms\").")
            String condition,

            @Doc("Report a warning instead of an error if a member exceeds the limit.") @Default("false")
            boolean warn) {
        /** Rejects an invalid Jinja condition, so that the error appears when the runbook is loaded. */
        public Limit {
            JinjaCondition.parse(condition, EtcdMetric.createSampleValues());
        }
    }

    public record Parameters(
            @Doc("Verify the IDs, leader, alarms, learners, revision and KV hash of the etcd member. After a"
                    + " restore, compare them with the values computed from the snapshot.")
            @Default("true")
            boolean etcd,

            @Doc("The members that must be healthy. With `all`, every member must be healthy. With `quorum`, which"
                    + " is intended for backups, one member that has a leader is enough, each unreachable"
                    + " member causes a warning, and the KV hashes are compared at any size.")
            @Default("all")
            MemberHealthRequirement members,

            @Doc("Compare the KV hashes of the members even if the database is larger than 100 MB. Requires"
                    + " `members: all`. Each member in turn reads its entire database and does not accept writes"
                    + " during that time. After a restore, the hashes are always checked, regardless of this"
                    + " option.")
            @Default("false")
            boolean hashKv,

            @Doc("The etcd version that every member must run, such as 3.5.30. The cluster version must match this"
                    + " version.")
            Optional<String> version,

            @Doc("Verify that the API server responds to /readyz on the address of this host.") @Default("false")
            boolean apiServer,

            @Doc("Verify that no alarm is active and that the member accepts a test write, which changes no key or"
                    + " revision. Defaults to true if the step verifies all members or the API server. Between a"
                    + " restore and the commit step, the default is always false. An alarm that the preflight step"
                    + " has already reported causes only a warning.")
            Optional<Boolean> writes,

            @Doc("Keys that must exist in etcd, such as /registry/namespaces/default.")
            List<String> present,

            @Doc("Keys that must not exist in etcd.") List<String> absent,

            @Doc("Limits for the metrics of each member, written as Jinja conditions. The available variables are"
                    + " db_size, db_in_use and quota (bytes); fsync_p99, commit_p99 and peer_rtt_p99 (durations);"
                    + " and leader_changes, slow_applies, proposals_failed, proposals_pending and alarms"
                    + " (integers).")
            List<Limit> metrics) {
        public Parameters {
            version = version.filter(text -> !text.isBlank());
            if (!Collections.disjoint(present, absent)) {
                throw new IllegalArgumentException("a key cannot be in both `present` and `absent`");
            }
            if (hashKv && (members == MemberHealthRequirement.QUORUM || !etcd)) {
                throw new IllegalArgumentException(
                        "`hash_kv` compares all members, so it requires `etcd: true` and `members: all`");
            }
        }
    }

    public VerifyStep() {
        super(
                "verify",
                Parameters.class,
                "Verifies the identity and health of members and API servers. After a restore, also compares each"
                        + " member's KV hash with the hash computed from the snapshot.",
                StepExecutionRole.MUST_RUN,
                StepExecutionRole.VERIFIES_CLUSTER);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        var effects = StepConditions.of(StepCategory.CHECKS);
        if (!parameters.field("etcd").hasValue(false)) {
            effects = effects.withPreconditions(Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED))
                    .withStateFlagsToSet(ControlPlaneFlag.VERIFIED);
        } else if (!parameters.field("metrics").items().isEmpty()) {
            effects = effects.withPreconditions(Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED));
        }
        if (shouldVerifyWrites(parameters)) {
            effects = effects.withStateFlagsToSet(ControlPlaneFlag.WRITES_VERIFIED);
        }
        if (parameters.field("writes").hasValue(true)) {
            effects = effects.withPreconditions(Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED));
        }
        return parameters.field("api_server").hasValue(true)
                ? effects.withPreconditions(Precondition.requireFalse(ControlPlaneFlag.API_STOPPED))
                : effects;
    }

    private static boolean shouldVerifyWrites(RawStepParameter parameters) {
        if (!(parameters.field("writes") instanceof RawStepParameter.AbsentValue)) {
            return !parameters.field("writes").hasValue(false);
        }
        return parameters.field("api_server").hasValue(true)
                || (!parameters.field("etcd").hasValue(false)
                        && !parameters.field("members").hasValue(MemberHealthRequirement.QUORUM));
    }

    @Override
    public boolean toleratesUnreachableHosts(RawStepParameter parameters) {
        return parameters.field("members").hasValue(MemberHealthRequirement.QUORUM)
                && !parameters.field("api_server").hasValue(true);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return new VerificationPlanner(parameters, context).plan();
    }

    private static final class VerificationPlanner {
        /**
         * The time to wait for etcd's metrics to fall back within their limits. This is long enough for pending
         * proposals to be committed. Other metrics recover so slowly that waiting would not help.
         */
        private static final Duration METRICS_TIMEOUT = Duration.ofSeconds(10);

        /**
         * The time for a check whose result nothing can change any more. A large database adds to it, because a member
         * may not answer while another host compares its KV hash.
         */
        private static final Duration DECIDED_TIMEOUT = Duration.ofSeconds(5);

        private final Parameters parameters;
        private final ControlPlaneContext context;
        private final Duration deadline;
        private final List<Action> actions = new ArrayList<>();
        private final List<String> notes = new ArrayList<>();
        private Optional<String> routineNote = Optional.empty();
        private final List<Problem> warnings = new ArrayList<>();

        VerificationPlanner(Parameters parameters, ControlPlaneContext context) {
            this.parameters = parameters;
            this.context = context;
            this.deadline = context.computeTimeoutForDatabaseSize(Duration.ofMinutes(parameters.apiServer() ? 5 : 3));
        }

        StepPlan plan() {
            if (isLeftStopped(context.host())) {
                return PlannedActions.noOp(
                        "not verified, because an earlier run keeps this host stopped until it has rejoined");
            }
            var member = context.facts().member();
            boolean readsMetrics = member.isPresent() && !parameters.metrics().isEmpty();
            if (parameters.etcd() || (readsMetrics && parameters.members() == MemberHealthRequirement.QUORUM)) {
                var problem = rejectOrSkipIfUnverifiable();
                if (problem.isPresent()) {
                    return problem.get();
                }
            }
            if (parameters.etcd()) {
                member.ifPresent(
                        parameters.members() == MemberHealthRequirement.QUORUM
                                ? this::compareMembers
                                : this::verifyMember);
            }
            parameters.version().ifPresent(version -> member.ifPresent(found -> verifyVersion(found, version)));

            boolean checksKeys =
                    !parameters.present().isEmpty() || !parameters.absent().isEmpty();
            if (checksKeys && member.isEmpty()) {
                return context.createPlanningFailure(
                        "no-member",
                        "keys can only be checked on hosts that run an etcd member",
                        "limit this step to hosts that run an etcd member");
            }
            if (checksKeys) {
                var refusal = verifyKeys(member.orElseThrow());
                if (refusal.isPresent()) {
                    return refusal.get();
                }
            }
            if (readsMetrics) {
                actions.add(buildMetricThresholdCheck(member.orElseThrow(), parameters.metrics()));
            }
            member.filter(this::shouldVerifyWrites)
                    .ifPresent(found ->
                            addWaitAction(new MemberWritableProbe(found.access(), findToleratedAlarms(found))));
            if (member.isEmpty() && needsMember()) {
                return context.reportMissingComponent("no etcd member is configured on this host");
            }
            if (parameters.apiServer()) {
                var api = ApiServerAddress.of(context.facts());
                if (api.isEmpty()) {
                    return context.reportMissingComponent("no API server is configured on this host");
                }
                addWaitAction(api.get().createReadinessProbe());
            }
            return actions.isEmpty() && notes.isEmpty() && routineNote.isEmpty()
                    ? PlannedActions.noOp("the step's fields select no check")
                    : PlannedActions.builder()
                            .actions(actions)
                            .notes(notes)
                            .routineNote(routineNote)
                            .warnings(warnings)
                            .build();
        }

        /** Returns a refusal if the keys are certain to be wrong. */
        private Optional<StepPlan> verifyKeys(MemberFacts member) {
            var timeout = deadline;
            if (isInOutage(member)) {
                var snapshot = RestoreDirectoryLayout.findRestoredMember(context, member)
                        .flatMap(restored -> RestoredKeyCheck.create(context, restored));
                var refusal = snapshot.flatMap(check -> check.findRefusal(parameters.present(), parameters.absent()));
                if (refusal.isPresent()) {
                    return refusal;
                }
                // If the snapshot can pass the check, only a slow member or a lease delays it, and both deserve the
                // full time.
                if (snapshot.isEmpty()) {
                    awaitMember(member);
                    timeout = context.computeTimeoutForDatabaseSize(DECIDED_TIMEOUT);
                }
            }
            for (var key : parameters.present()) {
                addWaitAction(new KeyExistenceProbe(member.access(), key, true), timeout);
            }
            for (var key : parameters.absent()) {
                addWaitAction(new KeyExistenceProbe(member.access(), key, false), timeout);
            }
            return Optional.empty();
        }

        /** Returns whether no client is meant to write. */
        private boolean isInOutage(MemberFacts member) {
            return context.isStateFlagSetByEarlierStep(ControlPlaneFlag.API_STOPPED) || isUncommittedRestore(member);
        }

        /** Gives a member that has just started its full time, before a check that has little. */
        private void awaitMember(MemberFacts member) {
            if (actions.isEmpty()) {
                addWaitAction(new MemberStateProbe(
                        member.access(),
                        ExpectedMemberState.anyHealthyMember().withToleratedAlarms(findToleratedAlarms(member))));
            }
        }

        /** While one member joins, others may still wait for their turn. Any other run must not succeed without them. */
        private boolean isLeftStopped(String host) {
            var held = parameters.apiServer()
                    ? HeldComponents.findApiServerUnit(context.cluster().of(host))
                    : HeldComponents.findMemberUnit(context.cluster().of(host));
            return context.isStateFlagSetByEarlierStep(ControlPlaneFlag.SWITCHED)
                    && held.filter(unit -> !context.getPredictedStateOf(host).isUnitRunning(unit))
                            .isPresent();
        }

        /** Returns false if the step checks an API server, and checks etcd only because that is the default. */
        private boolean needsMember() {
            return !parameters.apiServer()
                    || parameters.version().isPresent()
                    || !parameters.metrics().isEmpty()
                    || parameters.writes().orElse(false);
        }

        /**
         * Returns whether this step performs a test write to etcd. By default, no test write is performed between a
         * restore and the run's commit step. If the restored database exceeds its quota, the write would fail and roll
         * back the restore, even though the user has accepted the database size. The user can free space only after the
         * restore.
         */
        private boolean shouldVerifyWrites(MemberFacts member) {
            boolean verifiesService = parameters.apiServer()
                    || (parameters.etcd() && parameters.members() == MemberHealthRequirement.ALL);
            return parameters
                    .writes()
                    .orElse(verifiesService
                            && !isUncommittedRestore(member)
                            && MemberDiagnostics.checkForPermanentlyUnreachableMember(context.facts())
                                    .isEmpty());
        }

        private boolean isUncommittedRestore(MemberFacts member) {
            return RestoreDirectoryLayout.findRestoredMember(context, member).isPresent()
                    && context.isStateFlagSetByLaterStep(HostStateFlag.COMMITTED);
        }

        /** Returns the etcd alarms to tolerate: those in the restored snapshot or reported by pre-flight checks. */
        private List<String> findToleratedAlarms(MemberFacts member) {
            if (!context.isStateFlagSetByEarlierStep(ControlPlaneFlag.ALARMS_ACCEPTED)) {
                return List.of();
            }
            return EtcdAlarms.toToleratedAlarms(RestoreDirectoryLayout.findRestoredMember(context, member)
                    .map(restored -> restored.alarms().orElse(List.of()))
                    .orElseGet(() -> context.cluster()
                            .memberStatuses()
                            .flatMap(status -> status.alarms().stream())
                            .toList()));
        }

        /**
         * Rejects or skips the verification step if the gathered facts already show that the etcd member cannot be
         * verified. Without this check, the step would fail during API downtime or would block a backup.
         */
        private Optional<StepPlan> rejectOrSkipIfUnverifiable() {
            if (parameters.members() == MemberHealthRequirement.ALL) {
                var problem = MemberDiagnostics.checkForPermanentlyUnreachableMember(context.facts());
                if (problem.isEmpty() || context.renewsUnusableCertificates()) {
                    return Optional.empty();
                }
                return Optional.of(StepPlan.PlanningFailure.createFailure(problem.get()));
            }
            if (findHealthyHosts().isEmpty()) {
                var reasons = MemberDiagnostics.describeUnreachableReasons(context);
                var problems = new ArrayList<Problem>();
                boolean isAnyReachable =
                        context.cluster().memberStatuses().findAny().isPresent();
                problems.add(Problem.onCommandLine(
                        isAnyReachable ? "no-quorum" : "no-member-reachable",
                        (isAnyReachable
                                        ? "the cluster appears to have lost quorum because no reachable member has a leader"
                                        : "no member is reachable")
                                + (reasons.isEmpty() ? "" : ": " + reasons),
                        context.streamTargetHostFacts().allMatch(MemberDiagnostics::isRunningButUnreachable)
                                ? MemberDiagnostics.suggestFix(context)
                                : MemberDiagnostics.START_MEMBERS_HINT));
                problems.addAll(MemberDiagnostics.findFactGatheringProblems(context));
                return Optional.of(new StepPlan.PlanningFailure(problems));
            }
            return findHealthyHosts().contains(context.host()) ? Optional.empty() : Optional.of(skipUnhealthyMember());
        }

        private StepPlan skipUnhealthyMember() {
            var problems = context.facts().member().isEmpty()
                    ? context.facts().problems()
                    : List.of(Problem.onHost(
                            context.host(),
                            "member-not-verified",
                            "the etcd member is not verified: "
                                    + MemberDiagnostics.describeUnreachableReason(context.facts())
                                            .orElseGet(this::describeUnhealthyMember),
                            "pass `--strict` to treat this as an error; the other members are verified and"
                                    + " have quorum"));
            return PlannedActions.builder()
                    .notes(List.of("skipped: the etcd member is unhealthy, but the cluster has quorum"))
                    .warnings(problems.stream().map(Problem::asWarning).toList())
                    .build();
        }

        private String describeUnhealthyMember() {
            return context.facts()
                    .findMemberStatusIfLeaderKnown()
                    .map(status -> "the member belongs to a different cluster (" + status.clusterId()
                            + ") than the other members")
                    .orElse("the member is reachable but has no leader");
        }

        /** Returns the hosts whose members respond and have a leader. The list is empty if there is no quorum. */
        private List<String> findHealthyHosts() {
            return context.cluster().listServingHosts().stream()
                    .map(HostFacts::host)
                    .filter(context.stepHosts()::contains)
                    .toList();
        }

        /**
         * Checks that the etcd members are consistent with each other. The check runs on only one host. The health of
         * each member is already known from the gathered facts.
         */
        private void compareMembers(MemberFacts member) {
            var compared = findHealthyHosts();
            if (!compared.getFirst().equals(context.host())) {
                routineNote =
                        Optional.of("the members are compared with each other only once, on " + compared.getFirst());
                return;
            }
            warnings.addAll(MemberChecks.findMembershipWarnings(context.cluster()));
            context.facts()
                    .memberStatus()
                    .filter(status -> !status.alarms().isEmpty())
                    .ifPresent(status -> warnings.add(
                            createAlarmWarning(status.alarms().stream().sorted().toList())));
            addWaitAction(new BestEffortConsistencyProbe(collectMemberConnectionConfigs(compared), Optional.of(true)));
        }

        private static Problem createAlarmWarning(List<String> alarms) {
            return Problem.onCommandLine(
                            "alarm",
                            EtcdAlarms.describe(alarms)
                                    + ", and will also be active in a cluster that is restored from a snapshot taken"
                                    + " now",
                            EtcdAlarms.suggestRemedy(alarms))
                    .asWarning();
        }

        private List<EtcdConnectionConfig> collectMemberConnectionConfigs(List<String> hosts) {
            return hosts.stream()
                    .flatMap(host -> context.cluster().of(host).member().stream())
                    .map(MemberFacts::buildRemoteConnectionConfig)
                    .toList();
        }

        private void verifyMember(MemberFacts member) {
            var restored = RestoreDirectoryLayout.findRestoredMember(context, member);
            if (restored.isPresent()) {
                var spec = restored.get();
                List<String> alarms = spec.alarms().orElse(List.of());
                var hash = spec.hash().isPresent()
                        ? Optional.of(
                                new HashAtRevision(spec.revision(), spec.hash().getAsLong()))
                        : Optional.<HashAtRevision>empty();
                addWaitAction(new MemberStateProbe(
                        member.access(),
                        new ExpectedMemberState(
                                        Optional.of(spec.memberId()),
                                        Optional.of(spec.clusterId()),
                                        OptionalLong.of(spec.revision()),
                                        hash,
                                        true)
                                .withToleratedAlarms(alarms)));
                if (!alarms.isEmpty()) {
                    notes.add("the verification ignores these alarms, because they were restored from the snapshot: "
                            + String.join(", ", alarms)
                            + ". The cluster rejects writes until you run "
                            + EtcdctlHints.formatCommand(context.facts(), "alarm disarm"));
                }
            } else {
                addWaitAction(new MemberStateProbe(
                        member.access(),
                        computeExpectedState(member).withToleratedAlarms(findToleratedAlarms(member))));
            }
            // In addition to checking each etcd member separately, compare the members with each other. Do this only
            // once, on the first host.
            var configured = context.listEtcdMemberHosts().stream()
                    .filter(host -> !isLeftStopped(host))
                    .toList();
            if (configured.getFirst().equals(context.host())) {
                boolean unpredicted =
                        restored.filter(spec -> spec.hash().isEmpty()).isPresent();
                addWaitAction(
                        parameters.hashKv() || unpredicted
                                ? new MemberConsistencyProbe(collectMemberConnectionConfigs(configured))
                                : MemberConsistencyProbe.createConsistencyProbe(
                                        collectMemberConnectionConfigs(configured), context.largestDatabaseBytes()));
            }
            if (isUncommittedRestore(member)
                    && !context.isStateFlagSetByEarlierStep(ControlPlaneFlag.EXCLUDED_MEMBERS_ACCEPTED)) {
                UnreachableMemberCheck.createProbeBeforeCommit(
                                context.cluster(), context.snapshots().listSnapshots())
                        .ifPresent(this::addWaitAction);
            }
        }

        private ExpectedMemberState computeExpectedState(MemberFacts member) {
            return RestoreDirectoryLayout.of(member, context.run()).isSwitchedToNewData(context.predictedHostState())
                    ? computeExpectedStateAfterJoin(member)
                    : context.facts()
                            .memberStatus()
                            .map(status -> ServiceRestartChecks.buildUnchangedMemberState(status, true))
                            .orElseGet(ExpectedMemberState::anyHealthyMember);
        }

        /**
         * Returns the expected state of a newly joined member: the cluster ID and revision of the other members. The
         * member ID is unknown, because etcd assigns it during the run.
         */
        private ExpectedMemberState computeExpectedStateAfterJoin(MemberFacts member) {
            var others = context.cluster().listServingHosts().stream()
                    .filter(host -> !host.member().equals(Optional.of(member)))
                    .flatMap(host -> host.findMemberStatusIfLeaderKnown().stream())
                    .toList();
            return new ExpectedMemberState(
                    Optional.empty(),
                    others.stream()
                            .map(MemberStatusResult.ReachableMemberStatus::clusterId)
                            .findFirst(),
                    others.stream()
                            .mapToLong(MemberStatusResult.ReachableMemberStatus::revision)
                            .max(),
                    Optional.empty(),
                    true);
        }

        private void addWaitAction(Probe probe) {
            addWaitAction(probe, deadline);
        }

        private void addWaitAction(Probe probe, Duration timeout) {
            actions.add(new WaitForProbeAction(probe, timeout, ActionExecutionPhase.FORWARD));
        }

        private static Action buildMetricThresholdCheck(MemberFacts member, List<VerifyStep.Limit> limits) {
            var probe = new MetricThresholdProbe(
                    member.access(),
                    member.findMetricsConnectionConfig(),
                    limits.stream()
                            .map(limit -> new MetricThresholdProbe.MetricThreshold(limit.condition(), limit.warn()))
                            .toList());
            return new WaitForProbeAction(probe, METRICS_TIMEOUT, ActionExecutionPhase.FORWARD);
        }

        private void verifyVersion(MemberFacts member, String version) {
            if (isInOutage(member) && !context.isStateFlagSetByEarlierStep(ControlPlaneFlag.VERSION_CHANGED)) {
                // A running member does not change its own version.
                awaitMember(member);
                addWaitAction(
                        new MemberVersionProbe(member.access(), version, Optional.empty()),
                        context.computeTimeoutForDatabaseSize(DECIDED_TIMEOUT));
            }
            // etcd sets the cluster version only when every member reports its own version.
            boolean allReachable = context.cluster().countExcludedMembers() == 0;
            var clusterVersion = EtcdVersion.find(version).map(EtcdVersion::toClusterVersion);
            addWaitAction(
                    new MemberVersionProbe(member.access(), version, allReachable ? clusterVersion : Optional.empty()));
        }
    }
}
