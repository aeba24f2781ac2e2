package dev.runbook.etcd.cluster.availability;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.KUBELET_UNIT;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.etcd.cluster.availability.ServiceState.Status;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.probes.ApiServerRedundancyProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.probes.QuorumSafetyProbe;
import java.nio.file.Path;
import java.util.List;

/**
 * The effect of a host's actions on one {@link ControlPlaneService}. It is derived from the actions alone, so it is
 * known for every step type.
 *
 * @param interrupts whether the actions stop or restart the service while it may be serving requests
 * @param leavesRestartToKubelet whether the kubelet restarts the service at an unpredictable time, so that a health
 *     check could still reach the old container
 * @param awaitsHealth whether a health check follows the last interruption
 * @param after the state of the service after the last action
 */
record ServiceDisruptionTracker(
        boolean interrupts, boolean leavesRestartToKubelet, boolean awaitsHealth, ServiceState after) {

    /** Returns whether the actions restart the service, which means that they interrupt it and leave it running. */
    boolean restartsService() {
        return interrupts && after.mayBeServing();
    }

    static ServiceDisruptionTracker simulateActions(
            ControlPlaneService service,
            HostFacts host,
            ServiceState before,
            PredictedHostState node,
            List<Action> actions) {
        var trace = new ServiceStateSimulator(service, host, before);
        if (service.isConfiguredOn(host)) {
            var state = node;
            for (var action : actions) {
                if (action.direction().appliesToNormalRun()) {
                    var next = action.predictState(state);
                    trace.simulateAction(action, state, next);
                    state = next;
                }
            }
        }
        return new ServiceDisruptionTracker(
                trace.interrupts,
                trace.leavesRestartToKubelet,
                trace.awaitsHealth,
                new ServiceState(trace.status, trace.hasPendingEdit));
    }

    /** Simulates how systemd, the kubelet and the container runtime change the service's state with each action. */
    private static final class ServiceStateSimulator {
        private final ControlPlaneService service;
        private final HostFacts host;
        private Status status;
        private boolean hasPendingEdit;
        private boolean interrupts;
        private boolean leavesRestartToKubelet;
        private boolean awaitsHealth;

        /**
         * Whether the step's command is expected to restart the service. A restart cannot be detected from the command
         * line, so it is assumed whenever the step first checks that the service can be stopped safely.
         */
        private boolean isRestartDeclared;

        ServiceStateSimulator(ControlPlaneService service, HostFacts host, ServiceState before) {
            this.service = service;
            this.host = host;
            this.status = before.status();
            this.hasPendingEdit = before.hasPendingEdit();
        }

        void simulateAction(Action action, PredictedHostState before, PredictedHostState after) {
            action.effects().forEach(this::simulateEffect);
            recordInterruptionIfAffected(
                    isRestartDeclared && action.hasEffect(Effect.RunsCommand.class) && action.changesHostState());
            service.findManifestPath(host).ifPresent(manifest -> simulateKubeletSync(manifest, action, before, after));
        }

        private void simulateEffect(Effect effect) {
            switch (effect) {
                case Effect.StartsService(var unit) -> simulateStart(unit);
                case Effect.StopsService(var unit) -> recordServiceStopIfAffected(dependsOnUnit(unit));
                case Effect.RestartsService(var unit) -> simulateRestart(unit);
                case Effect.StopsContainer(var name) -> recordServiceStopIfAffected(name.equals(service.component()));
                case Effect.RebootsHost _ -> recordInterruptionIfAffected(true);
                case Effect.WaitsFor(var probe) -> updateStateAfterProbe(probe);
                case Effect _ -> {}
            }
        }

        private void simulateRestart(String unit) {
            if (isSystemdUnitOfService(unit) && status == Status.STOPPED) {
                status = Status.SERVING;
            } else {
                recordInterruptionIfAffected(dependsOnUnit(unit));
            }
        }

        private void simulateStart(String unit) {
            if (isSystemdUnitOfService(unit) && !isServicePossiblyAvailable()) {
                status = Status.SERVING;
            }
        }

        private void updateStateAfterProbe(Probe probe) {
            isRestartDeclared |= switch (service) {
                case ETCD -> probe instanceof QuorumSafetyProbe;
                case API_SERVER -> probe instanceof ApiServerRedundancyProbe;
            };
            if (isHealthCheckProbe(probe) && status != Status.STOPPED) {
                awaitsHealth = true;
                status = Status.SERVING;
            }
        }

        private boolean isHealthCheckProbe(Probe probe) {
            return switch (service) {
                case ETCD ->
                    probe instanceof MemberConsistencyProbe
                            || (probe instanceof MemberStateProbe check
                                    && host.member()
                                            .filter(own -> check.access().equals(own.access())
                                                    || check.access().equals(own.buildRemoteConnectionConfig()))
                                            .isPresent());
                case API_SERVER ->
                    (probe instanceof Probe.HttpsHealthProbe request
                                    && request.path().equals("/readyz"))
                            // Treat an active unit as healthy for distributions such as K3s, whose embedded API server
                            // has no known address.
                            || (probe instanceof Probe.SystemdUnitActiveProbe(var unit)
                                    && isSystemdUnitOfService(unit)
                                    && !unit.equals(service.component() + ".service"));
            };
        }

        /** Simulates how the kubelet reconciles the container with its manifest after an action. */
        private void simulateKubeletSync(
                String manifest, Action action, PredictedHostState before, PredictedHostState after) {
            hasPendingEdit |=
                    isServicePossiblyAvailable() && isManifestChangedByAction(manifest, action, before, after);
            // If the manifest is reached through a symbolic link, a step may remove either the link or its target.
            boolean isPresent = after.exists(manifest)
                    && !(after.findPathState(host.resolvePath(manifest)).orElse(null) instanceof PathState.AbsentPath);
            // If the kubelet does not run as kubelet.service, its state is unknown, so assume that it is running.
            boolean kubeletRuns = after.units().getOrDefault(KUBELET_UNIT, true);
            if (!isPresent) {
                recordServiceStopIfAffected(kubeletRuns || !isServicePossiblyAvailable());
            } else if (kubeletRuns && !isRuntimeStopped(after)) {
                if (status == Status.STOPPED) {
                    status = Status.SERVING;
                } else if (hasPendingEdit) {
                    recordInterruptionIfAffected(true);
                    leavesRestartToKubelet = true;
                    hasPendingEdit = false;
                }
            }
        }

        private boolean isManifestChangedByAction(
                String manifest, Action action, PredictedHostState before, PredictedHostState after) {
            var target = host.resolvePath(manifest);
            return !before.findPathState(manifest).equals(after.findPathState(manifest))
                    || !before.findPathState(target).equals(after.findPathState(target))
                    || PathPrediction.listChanges(action, before).stream()
                            .anyMatch(change -> change.path().equals(target))
                    || action.streamAffectedPaths()
                            .map(this::resolveHostPath)
                            .anyMatch(path -> path.equals(manifest) || path.equals(target));
        }

        /** Normalizes a path and resolves a symbolic link in its parent directory, if the facts record one. */
        private String resolveHostPath(String path) {
            var normal = Path.of(path).normalize();
            var directory = normal.getParent();
            return directory == null ? path : host.resolvePath(directory.toString()) + "/" + normal.getFileName();
        }

        private boolean isRuntimeStopped(PredictedHostState state) {
            return state.units().entrySet().stream()
                    .anyMatch(unit -> !unit.getValue() && service.mayRunInContainerRuntime(unit.getKey(), host));
        }

        private boolean isSystemdUnitOfService(String unit) {
            return service.findUnit(host).filter(unit::equals).isPresent();
        }

        private boolean dependsOnUnit(String unit) {
            return isSystemdUnitOfService(unit) || service.mayRunInContainerRuntime(unit, host);
        }

        private boolean isServicePossiblyAvailable() {
            return ServiceState.of(status).mayBeServing();
        }

        private void recordInterruptionIfAffected(boolean applies) {
            if (applies && isServicePossiblyAvailable()) {
                interrupts = true;
                awaitsHealth = false;
            }
        }

        private void recordServiceStopIfAffected(boolean applies) {
            if (applies) {
                recordInterruptionIfAffected(true);
                status = Status.STOPPED;
                hasPendingEdit = false;
            }
        }
    }
}
