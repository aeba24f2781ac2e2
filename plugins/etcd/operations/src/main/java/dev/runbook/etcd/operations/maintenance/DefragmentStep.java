package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.jinja.JinjaCondition;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.etcd.cluster.availability.MemberOperationPlanner;
import dev.runbook.etcd.cluster.availability.RollingRestart;
import dev.runbook.etcd.cluster.components.LeaderLeases;
import dev.runbook.etcd.cluster.datadir.DefragTempFileCheck;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Defragments the databases of the etcd members one at a time to release their free pages. */
public final class DefragmentStep extends ControlPlaneStep<DefragmentStep.Parameters> {
    /** The assumed write rate of a cloud disk, in bytes per second. */
    private static final long DISK_BYTES_PER_SECOND = 100_000_000;

    /** The write rate, in bytes per second, that the timeout allows for when {@code slow_disk} is set. */
    private static final long SLOW_DISK_BYTES_PER_SECOND = 1_000_000;

    private static final Duration LONG_PAUSE = DefragmentMember.LONG_PAUSE;

    /** A shorter pause, even if it is underestimated, fails fewer writes than a transfer of the leadership. */
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(4);

    /**
     * How long to wait for the Kubernetes controllers before the next member is defragmented. This is twice the 15 s
     * after which a controller that lost its Lease is replaced.
     */
    private static final Duration RECOVERY = Duration.ofSeconds(30);

    private static final List<String> CONTROLLERS = List.of("kube-controller-manager", "kube-scheduler");

    public record Parameters(
            @Doc("Jinja condition that selects the members to defragment. It can use db_size, db_in_use and quota,"
                    + " which are measured in bytes at planning time.")
            @Default("db_size > 0.5 * quota and db_in_use < 0.6 * db_size")
            String rule,

            @Doc("Whether an earlier step compacts the history. If true, the `rule` condition is evaluated with"
                    + " db_in_use set to 0, because the space that the compaction frees is not known in advance.")
            @Default("false")
            boolean compacted,

            @Doc("Maximum write latency. The run stops if a member exceeds this latency for one minute, before or"
                    + " after it is defragmented.")
            @Default("1s")
            Duration slowestWrite,

            @Doc("An upper bound on the number of bytes that the database uses after an earlier compaction step."
                    + " This value is used to check the free disk space. If 0, the number of bytes currently in"
                    + " use is taken instead.")
            @Default("0")
            long inUse,

            @Doc("Allow defragmentation to block a member for more than 7 s, as happens on slow disks. The step"
                    + " then transfers leadership first. If false, the run stops"
                    + " when a member is unexpectedly blocked for more than 7 s.")
            @Default("false")
            boolean slowDisk,

            @Doc("Problem codes to report as warnings instead of errors. Use `member-unavailable` to skip members"
                    + " that are down, as long as the cluster has quorum.")
            List<String> allow) {
        public Parameters {
            parseDefragmentationRule(rule);
        }
    }

    public DefragmentStep() {
        super(
                "defragment",
                Parameters.class,
                "Defragments the members one at a time, with the leader last, and waits until all members are healthy"
                        + " before each one. A member does not serve requests while it is being defragmented. If the"
                        + " leader is expected to pause for 4 s or more, leadership is transferred first. After such"
                        + " a pause, the step waits until the Kubernetes controllers renew their leader Leases.",
                StepExecutionRole.ROLLING);
    }

    private static JinjaCondition parseDefragmentationRule(String rule) {
        return JinjaCondition.parse(rule, buildRuleVariables(1, 1, 1));
    }

    private static Map<String, Object> buildRuleVariables(long size, long inUse, double quota) {
        return Map.of(
                EtcdMetric.DB_SIZE.label(),
                (double) size,
                EtcdMetric.DB_IN_USE.label(),
                (double) inUse,
                EtcdMetric.QUOTA.label(),
                quota);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return MaintenancePlanner.planMaintenanceStep(context, parameters.allow(), serving -> {
            try {
                return plan(
                        parameters,
                        serving,
                        matchesDefragmentationRule(parameters, serving),
                        isLastToDefragment(parameters, serving));
            } catch (JinjaException e) {
                return context.createPlanningFailure(
                        "bad-rule",
                        "cannot evaluate the defragmentation rule (" + describeDatabaseSizes(serving) + "): "
                                + e.getMessage(),
                        "correct the `rule` parameter of the `defragment` step");
            }
        });
    }

    private static StepPlan plan(
            Parameters parameters, MemberOperationPlanner serving, boolean selected, boolean last) {
        var host = serving.context().host();
        var data = serving.member().data();
        var warnings = new ArrayList<Problem>();
        DefragTempFileCheck.checkForLeftoverTempFiles(host, data).ifPresent(warnings::add);
        if (!selected) {
            var note = "the member is not defragmented, because the step's `rule` condition is false: "
                    + describeDatabaseSizes(serving);
            return StepPlan.PlannedActions.builder()
                    .notes(List.of(note))
                    .warnings(warnings)
                    .build();
        }
        long inUse = getDatabaseSizes(serving).inUse();
        long written = parameters.inUse() > 0 ? Math.min(parameters.inUse(), inUse) : inUse;
        if (data.freeBytes() < written) {
            var noSpace = Problem.onHost(
                    host,
                    "no-space",
                    "defragmentation writes a new database of up to " + EtcdMetric.formatValueWithUnit((double) written)
                            + ", but " + data.path() + " has only "
                            + EtcdMetric.formatValueWithUnit((double) data.freeBytes()) + " free",
                    "free up disk space or grow the file system"
                            + (parameters.inUse() > 0
                                    ? ""
                                    : "; " + SuggestedCommand.apply("make-room").inBackticks()
                                            + " needs less space if most of the data is history"));
            return StepPlan.PlanningFailure.createFailure(DefragTempFileCheck.addLeftoverDetails(noSpace, host, data));
        }
        long seconds = Math.ceilDiv(written, DISK_BYTES_PER_SECOND);
        boolean longPause = parameters.slowDisk() || seconds >= LONG_PAUSE.toSeconds();
        boolean shortPause = !longPause && written < SHORT_PAUSE.toSeconds() * DISK_BYTES_PER_SECOND;
        var pause = parameters.slowDisk()
                ? "the member may pause for more than " + LONG_PAUSE.toSeconds() + " s because its disk is slow"
                : "the member will pause for " + (parameters.compacted() ? "up to " : "about ") + seconds
                        + " s, assuming a disk write rate of 100 MB/s";
        if (longPause) {
            warnings.add(Problem.onHost(
                            host,
                            "long-pause",
                            pause + ", and pending writes fail with `request timed out` after " + LONG_PAUSE.toSeconds()
                                    + " s",
                            "choose a time with low traffic for the defragmentation, and configure the API server load"
                                    + " balancer to check /readyz so that it avoids an API server whose etcd member is"
                                    + " paused")
                    .asWarning());
        }
        return serving.planStepUsingEtcdctl(endpoint -> StepPlan.PlannedActions.builder()
                .actions(buildActions(parameters, serving, endpoint, shortPause, longPause, last))
                .notes(List.of(pause + ": " + describeDatabaseSizes(serving)))
                .warnings(warnings)
                .build());
    }

    private static List<Action> buildActions(
            Parameters parameters,
            MemberOperationPlanner serving,
            EtcdctlConnection endpoint,
            boolean shortPause,
            boolean longPause,
            boolean last) {
        var context = serving.context();
        var deadline = context.computeTimeoutForDatabaseSize(Duration.ofMinutes(3)
                .plusSeconds(
                        parameters.slowDisk() ? getDatabaseSizes(serving).inUse() / SLOW_DISK_BYTES_PER_SECOND : 0));
        // While an alarm is active no client can write, so there is no need to wait between members.
        boolean protectsClients = !last && serving.status().alarms().isEmpty();
        var actions = new ActionListBuilder(context.predictedHostState());
        serving.awaitServingMembers(actions, deadline);
        serving.buildWriteCheck(parameters.slowestWrite()).ifPresent(actions::add);
        // Transfer leadership only if the defragmentation will block the member for a long time, because a transfer
        // drops in-flight writes (findings/etcd-move-leader-drops-writes.sh). A leader that is blocked briefly still
        // commits the writes that other members receive, although it renews no leases.
        if (!shortPause) {
            serving.buildLeadershipTransfer().ifPresent(actions::add);
        }
        RollingRestart.awaitQuorumWithoutMember(context).ifPresent(actions::add);
        var member = serving.member();
        actions.add(new DefragmentMember(
                endpoint,
                deadline,
                protectsClients && !longPause ? Optional.of(LONG_PAUSE) : Optional.empty(),
                Optional.of(member.data().path() + "/member/snap")
                        .filter(_ -> member.data().memberPresent())));
        serving.awaitServingMembers(actions, deadline);
        serving.buildWriteCheck(parameters.slowestWrite()).ifPresent(actions::add);
        // The member has caught up, because it answers a write only after it has applied every earlier entry.
        if (protectsClients && !shortPause && isUsedByKubernetes(serving)) {
            var leases = CONTROLLERS.stream()
                    .map(controller -> LeaderLeases.getKey(context.cluster(), controller))
                    .toList();
            actions.addWaitForProbe(new LeadersActiveProbe(member.access(), leases), RECOVERY);
        }
        return actions.toList();
    }

    /** This is decided at planning time, because a long pause can let the leases of the API servers expire. */
    private static boolean isUsedByKubernetes(MemberOperationPlanner serving) {
        return !serving.status().apiServers().isEmpty()
                && !serving.context().isStateFlagSetByEarlierStep(ControlPlaneFlag.API_STOPPED);
    }

    private static MemberStatusResult.DatabaseSize getDatabaseSizes(MemberOperationPlanner serving) {
        long fileSize = serving.member().data().databaseBytes();
        return serving.status().database().orElse(new MemberStatusResult.DatabaseSize(fileSize, fileSize));
    }

    private static String describeDatabaseSizes(MemberOperationPlanner serving) {
        var database = getDatabaseSizes(serving);
        return "the database size is " + EtcdMetric.formatValueWithUnit((double) database.size()) + ", of which "
                + EtcdMetric.formatValueWithUnit((double) database.inUse()) + " is in use, and the quota is "
                + EtcdMetric.formatValueWithUnit(serving.quotaBytes());
    }

    private static boolean matchesDefragmentationRule(Parameters parameters, MemberOperationPlanner serving) {
        var database = getDatabaseSizes(serving);
        return parseDefragmentationRule(parameters.rule())
                .evaluate(buildRuleVariables(
                        database.size(), parameters.compacted() ? 0 : database.inUse(), serving.quotaBytes()));
    }

    /** Returns whether this etcd member is the last to be defragmented. The leader always comes last. */
    private static boolean isLastToDefragment(Parameters parameters, MemberOperationPlanner serving) {
        var context = serving.context();
        var later = context.streamTargetHostFacts()
                .filter(serving.cluster().serving()::containsValue)
                .sorted(Comparator.comparing(HostFacts::isLeader))
                .dropWhile(host -> !host.host().equals(context.host()))
                .skip(1)
                .toList();
        for (var host : later) {
            var other = new MemberOperationPlanner(
                    context, host.member().orElseThrow(), host.memberStatus().orElseThrow(), serving.cluster());
            if (matchesDefragmentationRule(parameters, other)) {
                return false;
            }
        }
        return true;
    }
}
