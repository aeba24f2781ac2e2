package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.reports.PlanConsequences;
import dev.runbook.engine.runtime.execute.PlanJournalConverter;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlanForecast;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.etcd.backup.actions.BackupAction;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.availability.SystemStepRule;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.downtime.EstimatedApiDowntime;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.model.DowntimeCodes;
import dev.runbook.etcd.operations.restore.ReplacedDataFinder;
import dev.runbook.etcd.operations.restore.RestoreReversal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Works out which etcd data a plan discards, when clients cannot reach the cluster, and how the run is taken back. */
final class EtcdPlanAssessment {
    private static final String RESTORE_LOSS = "Every write that is not in the snapshot, up to the moment etcd stops.";

    private final Plan plan;
    private final Map<String, String> inputs;

    /** The steps that have something to do. */
    private final List<PlannedStep> steps;

    private EtcdPlanAssessment(Plan plan, Map<String, String> inputs) {
        this.plan = plan;
        this.inputs = inputs;
        this.steps = plan.withForecastSteps().steps().stream()
                .filter(step -> step.streamForwardActions().findAny().isPresent())
                .toList();
    }

    static PlanConsequences assess(Plan plan, Map<String, String> inputs) {
        return plan.facts().find(ClusterFacts.class).isEmpty()
                ? PlanConsequences.UNKNOWN
                : new EtcdPlanAssessment(plan, inputs).assess();
    }

    private PlanConsequences assess() {
        if (steps.stream().noneMatch(step -> EtcdStepCondenser.isEtcdStep(step.type()))) {
            return new PlanConsequences(List.of(), describeAnnouncedDowntime(), List.of(), false);
        }
        if (plan.forecast().isEmpty()
                && steps.stream()
                        .flatMap(PlannedStep::streamForwardActions)
                        .allMatch(action -> action.isObservation()
                                || action instanceof StreamSnapshot
                                || action instanceof BackupAction)) {
            return PlanConsequences.COPY;
        }
        if (steps.stream().allMatch(step -> Set.of("salvage", "replay", "drill").contains(step.type()))) {
            return assessWorkOnCopy();
        }
        var loss = new ArrayList<>(describeDataLoss());
        if (restoresWithSurvivor()) {
            describeUnreadData().ifPresent(loss::add);
        }
        if (streamActionsOfOtherSteps().anyMatch(action -> action.hasEffect(Effect.DiscardsContent.class))) {
            loss.add("The steps below also replace or remove files.");
        }
        return new PlanConsequences(loss, describeDowntime(), describeWayBack(), false);
    }

    private PlanConsequences assessWorkOnCopy() {
        var loss = new ArrayList<>(List.of("None in this run, which works on a copy of the data."));
        var downtime = new ArrayList<>(List.of("This run stops no service."));
        if (hasType("salvage")) {
            loss.add("A restore of the result loses only writes that the selected data lacks.");
            describeUnreadData().ifPresent(loss::add);
        }
        if (!hasType("drill")) {
            downtime.add("A restore of the result stops etcd and the API servers, and has its own plan.");
        }
        return new PlanConsequences(
                loss,
                downtime,
                List.of("After the run, there is nothing to undo, because the members are unchanged."),
                false);
    }

    /** Returns whether the plan restores a cluster that has no leader, but whose data remains on some host. */
    private boolean restoresWithSurvivor() {
        var cluster = ClusterFacts.from(plan.facts());
        return hasType("restore")
                && !cluster.hasMemberWithLeader()
                && cluster.hosts().values().stream()
                        .filter(host -> !host.hasNeverStoredKey())
                        .flatMap(host -> host.surviving().orElse(List.of()).stream())
                        .anyMatch(MemberDataOnDisk.RecoverableData.class::isInstance);
    }

    private Optional<String> describeUnreadData() {
        var unread = listMembersWithoutReadableData();
        return unread.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The data on " + String.join(", ", unread) + " cannot be read, and may have newer writes.");
    }

    /** Returns the hosts whose data cannot be compared with the selected data, apart from members that have a leader. */
    private Set<String> listMembersWithoutReadableData() {
        var cluster = ClusterFacts.from(plan.facts());
        var hosts = new TreeSet<>(cluster.hostsInGroup("etcd"));
        for (var host : cluster.hosts().values()) {
            boolean isReadable = host.surviving().orElse(List.of()).stream()
                    .anyMatch(found ->
                            found instanceof MemberDataOnDisk.RecoverableData data && !data.hasUnknownRevision());
            if (isReadable || host.findMemberStatusIfLeaderKnown().isPresent()) {
                hosts.remove(host.host());
            }
        }
        return hosts;
    }

    private List<String> describeDataLoss() {
        if (hasRole(ControlPlaneRoles.RESTORES_DATA)) {
            return List.of(RESTORE_LOSS);
        }
        // These steps have no actions yet, but they run without another confirmation.
        var unplanned = plan.withForecastSteps().steps().stream()
                .filter(step -> step.roles().contains(PlanForecast.UNKNOWN))
                .toList();
        if (unplanned.stream().anyMatch(step -> Set.of("restore", "switch-data").contains(step.type()))) {
            return List.of(
                    RESTORE_LOSS,
                    "The lost objects are unknown, because the restore cannot be planned before the run.");
        }
        var lines = new ArrayList<String>();
        if (hasType("compact")) {
            lines.add("The compacted history of the keys. Their current values are kept.");
        }
        if (hasType("add-member") || hasType("remove-member")) {
            lines.add("Only writes that the affected member has not shared with the cluster.");
        }
        if (hasType("stop-obsolete")) {
            lines.add(
                    "The writes that only the obsolete members have. They leave the cluster when those members join.");
        }
        if (hasType("retire-encryption-keys")) {
            lines.add("None in etcd. Earlier backups can be read only with the old key.");
        }
        if (lines.isEmpty()) {
            lines.add(
                    unplanned.isEmpty()
                            ? "None in etcd. The members keep their data."
                            : "Unknown, because some steps cannot be planned before the run.");
        }
        return List.copyOf(lines);
    }

    private List<String> describeDowntime() {
        var lines = new ArrayList<String>();
        describeOutage("The Kubernetes API", StepExecutionRole.BEGINS_OUTAGE, StepExecutionRole.ENDS_OUTAGE)
                .or(() -> describeOutage("etcd", StepExecutionRole.STOPS_MEMBERS, StepExecutionRole.STARTS_MEMBERS))
                .ifPresent(lines::add);
        if (!lines.isEmpty() && !ClusterFacts.from(plan.facts()).hasMemberWithLeader()) {
            lines.add("No member reports a leader, so the outage may already have begun.");
        }
        if (!lines.isEmpty() && (hasType("add-member") || hasType("remove-member"))) {
            lines.add("The other members keep running.");
        }
        if (hasType("stop-obsolete")) {
            return List.of(
                    "None for the current cluster. Only the obsolete members, and the components that use them, stop.");
        }
        lines.addAll(describeAnnouncedDowntime());
        lines.addAll(describeExistingOutage());
        if (!lines.isEmpty()
                && EstimatedApiDowntime.of(plan.withForecastSteps(), Optional.empty())
                        .isEmpty()) {
            lines.add("The duration is not estimated.");
        }
        if (lines.isEmpty() && hasOtherInterruptions()) {
            // PlanOverview then names every interrupted service.
            return List.of();
        }
        if (hasType("defragment")) {
            lines.add(
                    ClusterFacts.from(plan.facts()).hostsInGroup("etcd").size() == 1
                            ? "etcd serves no requests while its only member is defragmented, as shown below."
                            : "One member at a time pauses while it is defragmented, as shown below.");
        }
        if (listSteps(StepExecutionRole.ROLLING).stream()
                .anyMatch(step -> !step.type().equals("defragment"))) {
            lines.add(
                    lines.isEmpty()
                            ? "None expected, because only one host at a time is interrupted."
                            : "The rolling steps interrupt one host at a time.");
            lines.add("Requests to that host can fail until it is healthy again.");
        }
        if (hasType("restart-static-pods")) {
            lines.add("If a restarted pod holds the API's address, as kube-vip does, all clients are interrupted.");
        }
        return List.copyOf(lines);
    }

    /** Describes an outage that has begun before the run, and that lasts until the run has repaired its cause. */
    private List<String> describeExistingOutage() {
        var cluster = ClusterFacts.from(plan.facts());
        var lines = new ArrayList<String>();
        if (hasType("renew-certificates")
                && cluster.forSteps().shouldRenewExpiredCertificates(plan.run().planned())) {
            lines.add("Certificates have expired, so the cluster may be unavailable until the run ends.");
        }
        if (hasType("disarm") && cluster.hasAlarms()) {
            lines.add("etcd already rejects writes, and does so until the run disarms the alarm.");
        }
        return lines;
    }

    /** Returns whether a step that is not an etcd step interrupts a service, possibly on all hosts at once. */
    private boolean hasOtherInterruptions() {
        return streamActionsOfOtherSteps().anyMatch(SystemStepRule::mayInterruptUnit);
    }

    private Stream<Action> streamActionsOfOtherSteps() {
        return steps.stream()
                .filter(step -> !EtcdStepCondenser.isEtcdStep(step.type()))
                .flatMap(PlannedStep::streamForwardActions);
    }

    private List<String> describeAnnouncedDowntime() {
        boolean isAnnounced = plan.warnings().stream()
                .anyMatch(warning -> Set.of(DowntimeCodes.ETCD_DOWNTIME, DowntimeCodes.API_DOWNTIME)
                        .contains(warning.code()));
        return isAnnounced ? List.of("The cluster is unavailable during the steps that the warnings name.") : List.of();
    }

    private Optional<String> describeOutage(String service, StepExecutionRole stop, StepExecutionRole start) {
        var stops = listSteps(stop);
        if (stops.isEmpty()) {
            return Optional.empty();
        }
        var hosts = new TreeSet<String>();
        stops.forEach(step -> hosts.addAll(step.hosts().keySet()));
        var starts = listSteps(start);
        // A restore stops every instance. Another runbook may stop only some.
        return Optional.of(service
                + (hasRole(ControlPlaneRoles.RESTORES_DATA)
                        ? " is unavailable"
                        : " is stopped on " + String.join(", ", hosts))
                + " from step "
                + (stops.getFirst().index() + 1)
                + (starts.isEmpty() ? "" : " to step " + (starts.getLast().index() + 1)) + ".");
    }

    private List<String> describeWayBack() {
        if (hasType("add-member") || hasType("remove-member")) {
            return List.of("After the run, change the members with the runbook remove-member or rejoin.");
        }
        boolean restores = hasRole(ControlPlaneRoles.RESTORES_DATA);
        if (!(restores || hasRole(ControlPlaneRoles.CHANGES_ETCD_VERSION))
                || plan.withForecastSteps().steps().stream().noneMatch(PlannedStep::commits)) {
            return List.of();
        }
        var recorded = PlanJournalConverter.toJournalRecord(
                        plan.withForecastSteps().withoutDiffs(), plan.run().planned())
                .plan();
        if (!restores) {
            var lines = new ArrayList<String>();
            for (var capability : EtcdPlugin.CAPABILITIES) {
                lines.addAll(capability.describeWayBack(recorded));
            }
            return List.copyOf(lines);
        }
        if (plan.warnings().stream().anyMatch(problem -> problem.code().equals(RecoverySource.DELETED_DATABASE_CODE))) {
            return List.of(
                    "Once etcd has stopped, neither a rollback nor a revert brings back the writes in the deleted database.");
        }
        boolean keepsData = hasRole(ControlPlaneRoles.SAVES_SNAPSHOT)
                || !ReplacedDataFinder.findReplacedData(recorded).isEmpty();
        if (!keepsData) {
            return List.of("After the run, you can only restore another backup, because no member has data now.");
        }
        var fixed = RestoreReversal.findFixedParameter(recorded, inputs);
        if (fixed.isPresent()) {
            return List.of(
                    "After the run, `runbook revert` only prints the commands that restore the old data, because `"
                            + fixed.get() + "` is not an input of this runbook.");
        }
        return List.of("After the run, `runbook revert` restores the old data and loses newer writes.");
    }

    private List<PlannedStep> listSteps(StepExecutionRole role) {
        return steps.stream().filter(step -> step.roles().contains(role)).toList();
    }

    private boolean hasRole(StepExecutionRole role) {
        return !listSteps(role).isEmpty();
    }

    private boolean hasType(String type) {
        return steps.stream().anyMatch(step -> step.type().equals(type));
    }
}
