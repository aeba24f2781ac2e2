package dev.runbook.etcd.operations;

import dev.runbook.api.action.Action;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.etcd.cluster.components.ClusterRecords;
import dev.runbook.etcd.cluster.datadir.RestoreDirectoryLayout;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes the {@link ClusterRecord}s to each host whose member has got new data. The first etcd step after the commit does
 * so, because a record of a restore that was then rolled back would name the wrong cluster. As a rule of the plan, it also
 * covers the runbooks that users have written.
 */
public final class ClusterRecordRule implements PlanRule {
    @Override
    public StepPlan adjustActions(
            StepType<?> type, Record parameters, StepPlan.PlannedActions planned, StepContext general) {
        if (!(type instanceof ControlPlaneStep)
                || !general.isStateFlagSetByEarlierStep(ControlPlaneFlag.SWITCHED)
                || !general.isStateFlagSetByEarlierStep(HostStateFlag.COMMITTED)
                || general.predictedHostState()
                        .findPathState(ClusterRecord.PATH)
                        .isPresent()) {
            return planned;
        }
        var context = ControlPlaneContext.of(general);
        var member = context.facts().member();
        // Without the earlier records, as in a facts file of an earlier version, the new file would replace them.
        if (member.isEmpty() || context.facts().lineage().isEmpty()) {
            return planned;
        }
        var lineage = context.cluster().findCurrent().lineage();
        var restored = RestoreDirectoryLayout.findRestoredMember(context, member.get());
        if (restored.isPresent()) {
            lineage = lineage.with(List.of(describeRestore(context, restored.get(), lineage)));
        } else if (lineage.records().isEmpty()
                || !RestoreDirectoryLayout.of(member.get(), context.run())
                        .isSwitchedToNewData(context.predictedHostState())) {
            return planned;
        }
        var actions = new ArrayList<Action>();
        actions.add(ClusterRecords.write(lineage));
        actions.addAll(planned.actions());
        return planned.withActions(actions);
    }

    private static ClusterRecord describeRestore(ControlPlaneContext context, RestoredMemberSpec spec, Lineage known) {
        var cluster = context.cluster();
        var excluded = new ArrayList<ClusterRecord.ExcludedMember>();
        for (var member : cluster.listExcludedMembers()) {
            var id = Optional.of(member.id()).filter(text -> !text.isEmpty());
            excluded.add(new ClusterRecord.ExcludedMember(member.name(), PeerUrls.normalize(member.peerUrls()), id));
        }
        for (var host : cluster.findUnreachableInGroup("etcd")) {
            if (excluded.stream().noneMatch(member -> member.name().equals(host))) {
                excluded.add(new ClusterRecord.ExcludedMember(host, List.of(), Optional.empty()));
            }
        }
        var replaced = cluster.findCurrent().sides().stream()
                .map(ClusterSide::clusterId)
                .distinct()
                .toList();
        return new ClusterRecord(
                context.run().id(),
                spec.clusterId(),
                replaced,
                excluded,
                known.listLatest().stream().map(ClusterRecord::run).toList(),
                Optional.of(new ClusterRecord.RestoredRevisions(
                        spec.revision() - spec.bump().orElse(0), spec.revision())));
    }
}
