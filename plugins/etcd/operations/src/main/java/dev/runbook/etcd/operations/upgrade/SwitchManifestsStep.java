package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.etcd.cluster.components.EtcdConfigEditor;
import dev.runbook.etcd.cluster.components.StaticPodManifestMover;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.lifecycle.ExcludedEndpoints;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.core.config.MemberConfigException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;

/** Replaces the manifests of stopped static pods with those prepared by the {@code stage-manifests} step. */
public final class SwitchManifestsStep extends ControlPlaneStep<SwitchManifestsStep.Parameters> {
    public record Parameters() {}

    public SwitchManifestsStep() {
        super(
                "switch-manifests",
                Parameters.class,
                "Replaces the manifests of stopped static pods with the manifests that the stage-manifests step"
                        + " prepared. Backup copies of the replaced manifests are kept.",
                ControlPlaneRoles.SWITCHES_MANIFESTS);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withPreconditions(
                        StepConditions.Precondition.of(ControlPlaneFlag.API_STOPPED),
                        StepConditions.Precondition.of(ControlPlaneFlag.MEMBER_STOPPED))
                .withStateFlagsToSet(ControlPlaneFlag.MANIFESTS_SWITCHED);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var actions = new ActionListBuilder(context.predictedHostState());
        var edit = new EtcdConfigEditor(context, actions);
        var directory = context.facts().manifests();
        if (directory.isEmpty()) {
            return context.reportMissingComponent("this host has no static pods");
        }
        var mover = new StaticPodManifestMover(context, directory.get(), Duration.ZERO);
        var warnings = new ArrayList<Problem>();
        try {
            for (var pod : directory.get().groupByComponent().keySet()) {
                var staged = context.predictedHostState().findTextFile(mover.stagedManifestPath(pod));
                if (staged.isPresent()) {
                    edit.editManifest(pod, _ -> staged.get().text());
                    if (pod.equals(ControlPlaneComponent.API_SERVER)) {
                        ExcludedEndpoints.remove(
                                        context, edit, Optional.of(staged.get().text()))
                                .ifPresent(warnings::add);
                    }
                }
            }
        } catch (MemberConfigException e) {
            return context.createPlanningFailure(
                    "cannot-edit", String.valueOf(e.getMessage()), e.hint().orElse(""));
        }
        return actions.isEmpty()
                ? PlannedActions.noOp(
                        "no replacement manifest is staged, so the static pod manifests are left unchanged")
                : PlannedActions.builder()
                        .actions(actions.toList())
                        .diffs(edit.fileDiffs())
                        .warnings(warnings)
                        .build();
    }
}
