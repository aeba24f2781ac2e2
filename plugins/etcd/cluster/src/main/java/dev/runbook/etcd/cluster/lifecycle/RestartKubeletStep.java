package dev.runbook.etcd.cluster.lifecycle;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.KUBELET_UNIT;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.time.Duration;
import java.util.List;

/** Restarts the kubelet so that it discards the cluster state that it cached before a restore. */
public final class RestartKubeletStep extends ControlPlaneStep<RestartKubeletStep.Parameters> {
    public record Parameters() {}

    public RestartKubeletStep() {
        super(
                "restart-kubelet",
                Parameters.class,
                "Restarts the kubelet so that it discards the state it cached before the restore. The start-apiserver"
                        + " step already does this. After a `restore` step that no `switch-data` or `start-etcd` step follows, this step starts the restored members instead, and the plan adds the other steps that a safe restore needs.",
                ControlPlaneRoles.STARTS_KUBELET);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        if (!context.facts().units().containsKey(KUBELET_UNIT)) {
            return context.reportMissingComponent("the kubelet is not installed on this host");
        }
        if (SystemdUnitManager.isHeldByEarlierRun(context.facts(), KUBELET_UNIT)
                && !context.predictedHostState().isUnitRunning(KUBELET_UNIT)) {
            return context.reportMissingComponent(
                    "an earlier run keeps the kubelet stopped until the member has rejoined");
        }
        return StepPlan.PlannedActions.of(List.of(
                new SystemdUnitAction.RestartUnit(KUBELET_UNIT),
                new WaitForProbeAction(
                        new Probe.SystemdUnitActiveProbe(KUBELET_UNIT),
                        context.timeoutOrDefault(Duration.ofMinutes(1)),
                        ActionExecutionPhase.FORWARD)));
    }
}
