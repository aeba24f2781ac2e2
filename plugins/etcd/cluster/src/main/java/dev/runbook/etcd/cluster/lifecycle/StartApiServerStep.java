package dev.runbook.etcd.cluster.lifecycle;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.KUBELET_UNIT;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.SCHEDULER;

import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.availability.ControlPlaneAvailability;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.ControlPlaneStepConditions;
import dev.runbook.etcd.cluster.components.StaticPodManifestMover;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts the API server, controller manager and scheduler that the {@code stop-apiserver} step stopped. */
public final class StartApiServerStep extends ControlPlaneStep<StartApiServerStep.Parameters> {
    /** An API server loads all objects into its caches before it becomes ready. */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

    public record Parameters() {}

    public StartApiServerStep() {
        super(
                "start-apiserver",
                Parameters.class,
                "Starts kube-apiserver, kube-controller-manager and kube-scheduler on the hosts where the"
                        + " stop-apiserver step stopped them. Starts the API server first, and restarts the kubelet.",
                StepExecutionRole.ENDS_OUTAGE);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return ControlPlaneStepConditions.forStartingApiServers();
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var facts = context.facts();
        var deadline = context.computeTimeoutForDatabaseSize(Duration.ofMinutes(3));
        var actions = new ActionListBuilder(context.predictedHostState());
        var started = new ArrayList<Probe>();
        facts.manifests()
                .map(directory -> new StaticPodManifestMover(context, directory, deadline))
                .ifPresent(mover -> startPods(context, actions, mover, deadline));
        for (var component : ControlPlaneComponent.findSystemdUnits(facts)) {
            var control = new SystemdUnitManager(context, ControlPlaneComponent.unitName(component), deadline);
            if (control.isBlockedFromStarting(actions)) {
                control.start(actions);
                started.add(new Probe.SystemdUnitActiveProbe(ControlPlaneComponent.unitName(component)));
            }
        }
        if (!started.isEmpty() && facts.isUnitActive(KUBELET_UNIT) && canRestartKubelet(context, actions)) {
            // Restart the kubelet so that it discards its state from before the restore.
            actions.add(new SystemdUnitAction.RestartUnit(KUBELET_UNIT));
        }
        started.forEach(probe -> actions.addWaitForProbe(probe, deadline));
        if (started.contains(new Probe.SystemdUnitActiveProbe(ControlPlaneComponent.unitName(API_SERVER)))) {
            // A run that only ends its outage, as after a revert, executes no later step that would verify the server.
            var timeout = context.computeTimeoutForDatabaseSize(READY_TIMEOUT);
            ApiServerAddress.of(facts).ifPresent(api -> actions.addWaitForProbe(api.createReadinessProbe(), timeout));
        }
        if (!actions.isEmpty()) {
            return StepPlan.PlannedActions.of(actions.toList());
        }
        var reason = "no step of this run stopped an API server on this host";
        return ControlPlaneAvailability.beforeStep(context)
                        .getServiceState(context.host(), ControlPlaneService.API_SERVER)
                        .mayBeServing()
                ? StepPlan.PlannedActions.noOp(reason)
                : context.reportMissingComponent(reason);
    }

    /**
     * Starts the static pods of the API server, controller manager and scheduler. The API server starts first and
     * alone, because the downtime lasts until it responds. The other two would compete with it for CPU. The scheduler
     * starts as soon as the API server accepts requests. The controller manager starts only when the API server is
     * ready, because it exits if the API server is not healthy within 10 s (Kubernetes: k8s.io/controller-manager/app,
     * {@code WaitForAPIServer}).
     *
     * <p>At startup, the kubelet starts the pods of all existing manifests. It notices later manifests at its next
     * scan, up to 20 s later, or immediately through inotify. The kubelet is stopped before the first manifest appears,
     * so that it is never stopped while it starts a container. Such an interruption costs 5 to 8 s, because the
     * container runtime cancels the start and the kubelet retries only after an exponential back-off. Stopping the
     * kubelet also clears its state from before the restore.
     */
    private static void startPods(
            ControlPlaneContext context, ActionListBuilder actions, StaticPodManifestMover mover, Duration deadline) {
        var pods = ControlPlaneComponent.findStaticPods(context.facts()).stream()
                .filter(pod -> actions.predictedHostState().exists(mover.movedManifestPath(pod)))
                .toList();
        if (pods.isEmpty()) {
            return;
        }
        boolean kubeletStarts = context.facts().units().containsKey(KUBELET_UNIT);
        if (kubeletStarts && canRestartKubelet(context, actions)) {
            actions.add(new SystemdUnitAction.StopUnit(KUBELET_UNIT));
        }
        Optional<ApiServerAddress> api =
                pods.contains(API_SERVER) ? ApiServerAddress.of(context.facts()) : Optional.empty();
        var first = kubeletStarts && api.isPresent() ? List.of(API_SERVER) : pods;
        var rest = pods.stream().filter(pod -> !first.contains(pod)).toList();
        mover.moveManifestsBack(actions, first);
        if (kubeletStarts) {
            SystemdUnitManager.releaseEarlierHold(context, actions, KUBELET_UNIT);
            actions.add(new SystemdUnitAction.StartUnit(KUBELET_UNIT));
        }
        first.forEach(pod -> actions.addWaitForProbe(new ContainerRunningProbe(pod), deadline));
        if (!rest.isEmpty()) {
            var probes = api.orElseThrow().createStartupProbes();
            var timeout = context.computeTimeoutForDatabaseSize(READY_TIMEOUT);
            var waiting = new ArrayList<>(rest);
            actions.addWaitForProbe(probes.getFirst(), timeout);
            if (waiting.remove(SCHEDULER)) {
                mover.moveManifestsBack(actions, List.of(SCHEDULER));
            }
            probes.stream().skip(1).forEach(probe -> actions.addWaitForProbe(probe, timeout));
            if (!waiting.isEmpty()) {
                mover.moveManifestsBack(actions, waiting);
            }
            rest.forEach(pod -> actions.addWaitForProbe(new ContainerRunningProbe(pod), deadline));
        }
    }

    private static boolean canRestartKubelet(ControlPlaneContext context, ActionListBuilder actions) {
        return actions.isKubeletRunning() && !ControlPlaneComponent.hasUntestedKubeletSettings(context.facts());
    }
}
