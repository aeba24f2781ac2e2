package dev.runbook.etcd.operations.newsite;

import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.engine.runtime.plan.PlannerFlag;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.etcdctl.PutAndDeleteKeys;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.util.List;
import java.util.stream.Stream;

/**
 * Updates the Kubernetes objects that refer to the old control plane hosts after a restore onto new hosts. The objects
 * are changed directly in etcd, so that no client reads the old values from an API server.
 */
public final class UpdateKubernetesObjectsStep extends ControlPlaneStep<UpdateKubernetesObjectsStep.Parameters> {
    public record Parameters() {}

    public UpdateKubernetesObjectsStep() {
        super(
                "update-objects",
                Parameters.class,
                "Updates Kubernetes objects after a backup is restored onto hosts prepared by prepare-control-plane."
                        + " Writes the endpoint to kubeadm-config, cluster-info and kube-proxy, and removes the Nodes,"
                        + " static pods, leases and API endpoints of the old control plane.");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withPreconditions(
                        Precondition.of(ControlPlaneFlag.SWITCHED),
                        Precondition.of(ControlPlaneFlag.VERIFIED),
                        Precondition.of(ControlPlaneFlag.API_STOPPED))
                .withStateFlagsToSet(PlannerFlag.OTHER_STEP_IN_CHANGE);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var site = context.site();
        if (site.host(context.host()).isEmpty()
                || (site.written().isEmpty() && site.removed().isEmpty())) {
            return PlannedActions.noOp("no Kubernetes objects need to be changed");
        }
        if (!context.isFirstHost()) {
            return PlannedActions.routineNoOp(
                    "runs once, on " + context.stepHosts().getFirst());
        }
        var member = context.facts().member().orElseThrow();
        var etcdctl = EtcdctlLocator.find(context.facts(), member);
        if (etcdctl.isEmpty()) {
            return StepPlan.PlanningFailure.createFailure(
                    EtcdctlLocator.createMissingEtcdctlProblem(context.facts(), "update Kubernetes objects"));
        }
        var notes = Stream.concat(
                        site.written().keySet().stream().map(key -> "changes " + key),
                        site.removed().stream().map(key -> "removes " + key))
                .toList();
        return PlannedActions.of(
                List.of(new PutAndDeleteKeys(etcdctl.get(), member.access(), site.written(), site.removed())), notes);
    }
}
