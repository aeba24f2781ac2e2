package dev.runbook.etcd.cluster.lifecycle;

import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.availability.RollingRestart;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.components.ServiceRestartChecks;
import dev.runbook.etcd.cluster.components.StaticPodRestart;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.time.Duration;

/**
 * Restarts the API server, controller manager, scheduler and kubelet on one host at a time. Unhealthy components are
 * restarted too.
 */
public final class RestartApiServerStep extends ControlPlaneStep<RestartApiServerStep.Parameters> {
    public record Parameters(
            @Doc("Grace period for in-flight requests before the containers are killed. Applies only to static pods.")
            @Default("10s")
            Duration grace) {}

    public RestartApiServerStep() {
        super(
                "restart-apiserver",
                Parameters.class,
                "Restarts the API server, controller manager, scheduler and kubelet on one host at a time. Waits until"
                        + " each API server is ready before continuing with the next host.",
                StepExecutionRole.ROLLING);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withPreconditions(StepConditions.Precondition.requireFalse(ControlPlaneFlag.API_STOPPED));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var api = ApiServerAddress.of(context.facts());
        if (api.isEmpty()) {
            return context.reportMissingComponent("no API server is configured on this host");
        }
        var held = HeldComponents.refuseRestart(context, HeldComponents.findApiServerUnit(context.facts()));
        if (held.isPresent()) {
            return held.get();
        }
        var deadline = context.computeTimeoutForDatabaseSize(Duration.ofMinutes(5));
        boolean renewsExpired = context.renewsUnusableCertificates();
        var actions = new ActionListBuilder(context.predictedHostState());
        ServiceRestartChecks.checkPrerequisites(context, actions);
        // An API server with an expired certificate may never have been ready, so a rollback must not wait for it.
        boolean wasRunning = context.facts().runsContainer(ControlPlaneComponent.API_SERVER)
                || context.facts().isUnitActive(ControlPlaneComponent.unitName(ControlPlaneComponent.API_SERVER));
        if (!renewsExpired && wasRunning) {
            actions.waitForProbeDuringRollback(api.get().createReadinessProbe(), deadline);
        }
        // Do not wait for the other API servers if certificates have expired, because they may not become ready until
        // they are restarted too.
        if (!renewsExpired) {
            RollingRestart.awaitOtherApiServer(context).ifPresent(actions::add);
        }
        var pods = ControlPlaneComponent.findStaticPods(context.facts());
        if (!pods.isEmpty()) {
            new StaticPodRestart(context, pods, parameters.grace(), deadline)
                    .restartWithManifestChange(actions, () -> {});
        } else if (context.predictedHostState().isUnitRunning(ControlPlaneComponent.KUBELET_UNIT)) {
            actions.add(new SystemdUnitAction.RestartUnit(ControlPlaneComponent.KUBELET_UNIT));
        }
        ControlPlaneComponent.findSystemdUnits(context.facts())
                .forEach(part -> actions.add(new SystemdUnitAction.RestartUnit(ControlPlaneComponent.unitName(part))));
        api.get().createStartupProbes().forEach(probe -> actions.addWaitForProbe(probe, deadline));
        return StepPlan.PlannedActions.of(actions.toList());
    }
}
