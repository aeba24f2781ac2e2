package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.api.step.ValueType;
import dev.runbook.etcd.cluster.availability.MemberOperationPlanner;
import dev.runbook.etcd.cluster.facts.AutoCompaction;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.config.startup.BackendQuota;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Compacts etcd's key history to free the database pages that it occupies. */
public final class CompactStep extends ControlPlaneStep<CompactStep.Parameters> {
    /** Defragmentation fills bbolt pages to this ratio (etcd: server/storage/backend). */
    private static final double FILL_RATIO = 0.9;

    /** Matches key prefixes that are safe in a suggested shell command. Keys come from an untrusted snapshot. */
    private static final Pattern PLAIN_PREFIX = Pattern.compile("/[A-Za-z0-9._/-]+/");

    public record Parameters(
            @Doc("Number of revisions to retain, counted back from the current revision at planning time. Clients"
                    + " that watch from an older revision must list again.")
            @Default("1000")
            long keep,

            @Doc("Compact even if the API servers or the etcd members compact automatically. The step always compacts"
                    + " while the NOSPACE alarm is active.")
            @Default("false")
            boolean always,

            @Doc("Path to a current snapshot. If set, the plan shows which objects use the most space, and planning"
                    + " fails if the data exceeds the quota even without its history.")
            Optional<Path> snapshot,

            @Doc("The new quota in bytes that a later step sets, or 0 if the quota does not change.") @Default("0")
            long quota,

            @Doc("Problem codes to report as warnings instead of errors. Use `member-unavailable` to skip members"
                    + " that are down, as long as the cluster has quorum.")
            List<String> allow) {
        public Parameters {
            if (keep < 0 || quota < 0) {
                throw new IllegalArgumentException("`keep` and `quota` must not be negative");
            }
        }
    }

    /** The number of bytes that an etcd database needs for bbolt buckets other than the key bucket. */
    private static final long OVERHEAD = 1 << 20;

    public CompactStep() {
        super(
                "compact",
                Parameters.class,
                "Compacts the key history and waits until each member has freed the pages. Every key keeps its current"
                        + " value. A rollback does not restore the compacted revisions.");
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration("compacts", ValueType.BOOL, "Whether the step performs a compaction."),
                new StepOutputDeclaration("alarm", ValueType.BOOL, "Whether an alarm was active at planning time."),
                new StepOutputDeclaration(
                        "in_use",
                        ValueType.INT,
                        "An upper bound on the number of bytes that the database uses after the compaction, or 0 if"
                                + " unknown. The estimate requires a snapshot and `keep: 0`."));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        long revision = context.cluster().readServingRevision() - parameters.keep();
        // Compact a full database even if automatic compaction is configured, because automatic compaction is evidently
        // not keeping up.
        boolean full = context.cluster().hasAlarms();
        Optional<String> skipReason;
        if (revision < 2) {
            skipReason = Optional.of(
                    "there is nothing to compact, because the `keep` parameter retains all existing revisions");
        } else if (parameters.always() || full) {
            skipReason = Optional.empty();
        } else {
            skipReason = describeAutoCompaction(context.cluster());
        }
        var plan = MaintenancePlanner.planMaintenanceStep(
                context,
                parameters.allow(),
                serving -> skipReason.isPresent()
                        ? PlannedActions.noOp(skipReason.get())
                        : planCompaction(parameters, serving, revision));
        return plan instanceof PlannedActions planned
                ? PlannedActions.builder()
                        .actions(planned.actions())
                        .outputs(Map.of(
                                "compacts",
                                skipReason.isEmpty(),
                                "alarm",
                                full,
                                "in_use",
                                skipReason.isEmpty() ? estimateBytesInUse(parameters, context) : 0L))
                        .notes(planned.notes())
                        .routineNote(planned.routineNote())
                        .warnings(planned.warnings())
                        .build()
                : plan;
    }

    /**
     * Estimates the database bytes in use after compaction, or returns 0 if unknown. In the worst case, values that are
     * slightly larger than half a bbolt page take twice their size.
     */
    private static long estimateBytesInUse(Parameters parameters, ControlPlaneContext context) {
        var snapshot = parameters.snapshot();
        if (snapshot.isEmpty()
                || parameters.keep() != 0
                || !(context.snapshots().read(snapshot.get())
                        instanceof SnapshotReader.SnapshotReadResult.ValidSnapshot(var facts))) {
            return 0;
        }
        var usage = context.snapshots().analyzeSpaceUsage(snapshot.get());
        long grownSince = context.cluster()
                .memberStatuses()
                .flatMap(status -> status.database().stream())
                .mapToLong(database -> database.inUse() - facts.usedBytes())
                .reduce(0, Math::max);
        // The space usage of a snapshot cannot be estimated if its backup was not downloaded.
        return usage.heaviest().isEmpty() ? 0 : 2 * usage.liveBytes() + grownSince + OVERHEAD;
    }

    private static Optional<String> describeAutoCompaction(ClusterFacts cluster) {
        return switch (AutoCompaction.of(cluster)) {
            case BY_MEMBERS -> Optional.of("the members compact the history automatically");
            case BY_API_SERVERS -> Optional.of("the API servers compact the history automatically");
            case BY_SOME_MEMBERS, TURNED_OFF_IN_API_SERVERS, NONE -> Optional.empty();
        };
    }

    private static StepPlan planCompaction(Parameters parameters, MemberOperationPlanner serving, long revision) {
        var context = serving.context();
        if (parameters.snapshot().map(context.snapshots()::read).orElse(null)
                instanceof SnapshotReader.SnapshotReadResult.UnusableSnapshot(Problem problem)) {
            return StepPlan.PlanningFailure.createFailure(problem);
        }
        var usage = parameters.snapshot().map(context.snapshots()::analyzeSpaceUsage);

        // The member with the smallest quota raises the alarm for all, and a new quota is set on every member.
        double smallest = context.cluster().members().stream()
                .flatMapToLong(member -> member.findQuotaBytes().stream())
                .asDoubleStream()
                .min()
                .orElse(Double.POSITIVE_INFINITY);
        double largest = Math.max(smallest, (double) context.cluster().largestQuotaBytes());
        double quota = parameters.quota() > 0 ? (double) parameters.quota() : smallest;
        if (parameters.quota() > 0 && quota < largest) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    "quota-insufficient",
                    "the new quota of " + EtcdMetric.formatValueWithUnit(quota) + " is lower than the current quota of "
                            + EtcdMetric.formatValueWithUnit(largest) + (smallest < largest ? " on some members" : ""),
                    (Double.isInfinite(largest)
                                    ? ""
                                    : "specify at least " + Math.ceilDiv((long) largest, 1 << 20) + " MiB, or ")
                            + "omit the quota to keep the current value"));
        }
        var tooFull = usage.flatMap(found -> checkLiveDataFitsInQuota(serving, found, quota));
        if (tooFull.isPresent()) {
            return StepPlan.PlanningFailure.createFailure(tooFull.get());
        }
        var notes = new ArrayList<>(
                usage.map(SnapshotReader.SpaceUsageSummary::largest).orElse(List.of()));
        if (context.cluster().hasAlarms()) {
            AutoCompaction.of(context.cluster()).describeGap().ifPresent(notes::add);
        }
        return serving.planStepUsingEtcdctl(endpoint -> PlannedActions.of(
                List.of(new CompactHistory(
                        endpoint, revision, context.computeTimeoutForDatabaseSize(Duration.ofMinutes(10)))),
                notes));
    }

    /** Returns an error if the current keys would not fit in the new quota, in bytes, after compaction. */
    private static Optional<Problem> checkLiveDataFitsInQuota(
            MemberOperationPlanner serving, SnapshotReader.SpaceUsageSummary usage, double quota) {
        long liveBytes = usage.liveBytes();
        if (liveBytes <= FILL_RATIO * quota) {
            return Optional.empty();
        }
        var remedies = new ArrayList<String>();
        long largerQuota = Math.max(
                Math.min(2 * liveBytes, BackendQuota.RECOMMENDED_MAXIMUM),
                serving.context().cluster().largestQuotaBytes());
        if (liveBytes <= FILL_RATIO * largerQuota) {
            remedies.add("increase the quota with -e quota_mib=" + Math.ceilDiv(largerQuota, 1 << 20)
                    + ", which restarts every member");
        }
        remedies.add(usage.heaviest()
                .filter(use -> PLAIN_PREFIX.matcher(use.prefix()).matches())
                .map(use -> buildKeyDeletionHint(serving, use))
                .orElse("delete unneeded keys with `etcdctl del`, which works while the NOSPACE alarm is"
                        + " active, and run this runbook again"));
        return Optional.of(Problem.onCommandLine(
                "quota-insufficient",
                "the current keys alone use " + EtcdMetric.formatValueWithUnit((double) liveBytes)
                        + ", and the quota is " + EtcdMetric.formatValueWithUnit(quota) + ". Largest consumers: "
                        + String.join("; ", usage.largest()),
                String.join("; or ", remedies)));
    }

    private static String buildKeyDeletionHint(MemberOperationPlanner serving, SnapshotReader.ResourceSpaceUsage use) {
        return "if you do not need any of the " + use.objects() + " " + use.resource()
                + (use.namespace().isEmpty() ? "" : " in " + use.namespace())
                + ", delete them (the snapshot contains a copy) and run this runbook again: "
                + EtcdctlHints.formatCommand(serving.context().facts(), "del --prefix " + use.prefix());
    }
}
