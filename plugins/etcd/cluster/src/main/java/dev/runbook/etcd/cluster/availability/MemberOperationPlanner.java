package dev.runbook.etcd.cluster.availability;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.etcdctl.CheckWriteLatency;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MoveLeader;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** An etcd member that can be stopped briefly, because all members of its cluster are healthy. */
public record MemberOperationPlanner(
        ControlPlaneContext context,
        MemberFacts member,
        MemberStatusResult.ReachableMemberStatus status,
        LiveEtcdCluster cluster) {
    /** The time after which etcdctl and API servers abandon a request. */
    public static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

    /** The problem code for a member that is not healthy. */
    public static final String MEMBER_UNAVAILABLE = "member-unavailable";

    private static final String NO_SPACE = "NOSPACE ";

    /** Plans the step for the host's member, or rejects the step if the cluster is not healthy. */
    public static StepPlan planStepIfClusterIsHealthy(
            ControlPlaneContext context, Function<MemberOperationPlanner, StepPlan> plan) {
        return planStepIfClusterIsHealthy(context, _ -> false, plan);
    }

    /**
     * Plans an upgrade step like {@link #planStepIfClusterIsHealthy}, but tolerates members that are down because of an outdated version. The
     * upgrade starts those members before it stops any other member.
     */
    public static StepPlan planUpgradeStep(
            ControlPlaneContext context, EtcdVersion version, Function<MemberOperationPlanner, StepPlan> plan) {
        return planStepIfClusterIsHealthy(
                context,
                outdated -> outdated.matchesClusterMinorVersion(version)
                        && context.stepHosts().contains(outdated.host().host()),
                plan);
    }

    private static StepPlan planStepIfClusterIsHealthy(
            ControlPlaneContext context,
            Predicate<MemberWithOutdatedVersion> repaired,
            Function<MemberOperationPlanner, StepPlan> plan) {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return context.reportMissingComponent("no etcd member is configured on this host");
        }
        var outdated = context.cluster().hosts().keySet().stream()
                .flatMap(host -> MemberWithOutdatedVersion.findOnHost(context.cluster(), host).stream())
                .toList();
        var blocking = outdated.stream().filter(repaired.negate()).toList();
        if (!blocking.isEmpty()) {
            return new StepPlan.PlanningFailure(
                    blocking.stream().map(MemberWithOutdatedVersion::toProblem).toList());
        }
        var status = context.facts().memberStatus();
        if (status.isEmpty()) {
            return context.createPlanningFailure(
                    "member-unreachable",
                    "the etcd member is unavailable"
                            + MemberDiagnostics.describeUnreachableReason(context.facts())
                                    .map(reason -> ": " + reason)
                                    .orElse(""),
                    "all members must be healthy; " + suggestFixForUnavailableMember(context, member.get()));
        }
        return LiveEtcdCluster.planStepWithLiveCluster(context, cluster -> {
            var serving = new MemberOperationPlanner(context, member.get(), status.get(), cluster);
            var problems = serving.findProblems(outdated.stream()
                    .flatMap(each -> cluster.findMemberListEntry(each.member()).stream())
                    .toList());
            return problems.isEmpty() ? plan.apply(serving) : new StepPlan.PlanningFailure(problems);
        });
    }

    private static String suggestFixForUnavailableMember(ControlPlaneContext context, MemberFacts member) {
        if (MemberDiagnostics.isRunningButUnreachable(context.facts())) {
            return MemberDiagnostics.suggestFix(context);
        }
        return member.data().memberPresent()
                ? "start the member. If it fails to start because its data is damaged, use the rejoin runbook"
                : "the member has lost its data, so run "
                        + SuggestedCommands.formatApplyCommand(context.cluster(), "rejoin", "member=" + context.host());
    }

    /** Plans a cluster-wide operation on the first host that has a member. The other hosts get no actions. */
    public static StepPlan planStepOnFirstMemberHost(
            ControlPlaneContext context, Function<MemberOperationPlanner, StepPlan> plan) {
        var first = context.listEtcdMemberHosts().stream().findFirst().orElse(context.host());
        return first.equals(context.host())
                ? planStepIfClusterIsHealthy(context, plan)
                : PlannedActions.routineNoOp("runs once, on " + first);
    }

    /** Reports learners, alarms other than NOSPACE, and unhealthy members other than the given ones. */
    public List<Problem> findProblems(List<MemberStatusResult.ClusterMember> repaired) {
        var problems = new ArrayList<Problem>();
        for (var peer : cluster.members()) {
            var name = "member " + LiveEtcdCluster.formatMemberName(peer);
            if (peer.learner()) {
                problems.add(Problem.onCommandLine(
                        "learner",
                        name + " is a learner",
                        "promote the learner with "
                                + EtcdctlHints.formatCommand(context.cluster(), "member promote " + peer.id())
                                + " once it is running, or remove the learner with "
                                + SuggestedCommands.formatRemoveMemberCommand(context.cluster(), peer)));
            } else if (!cluster.isServing(peer) && !repaired.contains(peer)) {
                problems.add(Problem.onCommandLine(
                        MEMBER_UNAVAILABLE,
                        name + " is not healthy, or its host is not part of this run",
                        "all members must be healthy: start the member, or if it is permanently lost, remove it with "
                                + SuggestedCommands.formatRemoveMemberCommand(context.cluster(), peer)));
            }
        }
        status.alarms().stream()
                .filter(alarm -> !alarm.startsWith(NO_SPACE))
                .map(alarm -> Problem.onCommandLine(
                        "alarm",
                        "alarm " + alarm + " is active",
                        "fix the cause of the alarm, then run "
                                + EtcdctlHints.formatCommand(context.cluster(), "alarm disarm")))
                .forEach(problems::add);
        return problems;
    }

    /** Returns whether the cluster rejects writes because a database has reached its quota, or is about to. */
    public boolean isDatabaseFull() {
        return !status.alarms().isEmpty()
                || context.cluster()
                        .memberStatuses()
                        .flatMap(each -> each.database().stream())
                        .anyMatch(database -> database.size() > 0.95 * quotaBytes());
    }

    /** Returns the database size limit in bytes, or infinity if there is no limit. */
    public double quotaBytes() {
        return member.findQuotaBytes().stream().asDoubleStream().findFirst().orElse(Double.POSITIVE_INFINITY);
    }

    public EtcdVersion runningEtcdVersion() {
        return EtcdVersion.find(status.version()).orElseThrow();
    }

    /** Plans the step with an etcdctl connection to this member only. Fails if the host has no etcdctl. */
    public StepPlan planStepUsingEtcdctl(Function<EtcdctlConnection, StepPlan> plan) {
        return findLocalConnection()
                .map(plan)
                .orElseGet(() -> context.createPlanningFailure(
                        "no-etcdctl",
                        "the host has neither etcdctl nor an image that contains it",
                        "install etcdctl on the host, in the same version as the member"));
    }

    private Optional<EtcdctlConnection> findLocalConnection() {
        return EtcdctlLocator.find(context.facts(), member)
                .map(etcdctl -> new EtcdctlConnection(etcdctl, List.of(member.access())));
    }

    /** Returns the action that transfers leadership if this member is the leader when the action runs. */
    public Optional<Action> buildLeadershipTransfer() {
        return findLocalConnection()
                .flatMap(connection -> cluster.members().stream()
                        .filter(cluster::isServing)
                        .map(MemberStatusResult.ClusterMember::id)
                        .filter(id -> !id.equals(status.memberId()))
                        .findFirst()
                        .map(next -> new MoveLeader(connection, status.memberId(), next)));
    }

    /** Returns an action that tests a write to etcd, or empty if the database is full or etcdctl is missing. */
    public Optional<Action> buildWriteCheck(Duration timeout) {
        var connection = findLocalConnection();
        if (connection.isEmpty() || isDatabaseFull()) {
            return Optional.empty();
        }
        return Optional.of(new CheckWriteLatency(connection.get(), timeout));
    }

    /**
     * Waits until all members are healthy. HashKV is not compared for large databases, because a member accepts no
     * writes while it computes the hash. It is also not compared for full databases, because hashes are not comparable
     * between a compaction and the next write.
     */
    public void addHealthCheckForAllMembers(ActionListBuilder actions, Duration deadline) {
        addHealthCheckForMembers(context.cluster().members(), actions, deadline);
    }

    /** Waits until the etcd members that were healthy at planning time are healthy again. */
    public void awaitServingMembers(ActionListBuilder actions, Duration deadline) {
        var serving = context.cluster().hosts().values().stream()
                .filter(cluster.serving()::containsValue)
                .flatMap(host -> host.member().stream())
                .toList();
        addHealthCheckForMembers(serving, actions, deadline);
    }

    private void addHealthCheckForMembers(List<MemberFacts> members, ActionListBuilder actions, Duration deadline) {
        var all = members.stream().map(MemberFacts::buildRemoteConnectionConfig).toList();
        if (!isDatabaseFull()
                && context.cluster().largestDatabaseBytes() <= BestEffortConsistencyProbe.MAX_HASHED_BYTES) {
            actions.addWaitForProbe(new MemberConsistencyProbe(all), deadline);
            return;
        }
        var alarms = listToleratedAlarms();
        all.forEach(access -> actions.addWaitForProbe(
                new MemberStateProbe(
                        access, ExpectedMemberState.anyHealthyMember().withToleratedAlarms(alarms)),
                deadline));
    }

    private List<String> listToleratedAlarms() {
        if (!isDatabaseFull()) {
            return List.of();
        }
        // Each etcd member raises its own NOSPACE alarm when it receives a write while its database is full.
        return Stream.concat(
                        status.alarms().stream(), cluster.members().stream().map(peer -> NO_SPACE + peer.id()))
                .distinct()
                .toList();
    }
}
