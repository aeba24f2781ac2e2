package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** Actions that manage the kubelet's containers through the CRI. */
public sealed interface ContainerAction extends ControlPlaneAction {
    @Override
    default boolean requiresRoot() {
        return true;
    }

    /**
     * The time allowed for restarting the kubelet, which is added to the time allowed for stopping containers. By
     * default, systemd waits at most 90 s for a unit to stop.
     */
    Duration KUBELET_RESTART_TIME = Duration.ofMinutes(2);

    private static String describeContainers(List<String> containers) {
        var names = containers.stream().sorted().toList();
        return (names.size() == 1 ? "container " : "containers ") + String.join(", ", names);
    }

    /**
     * Stops the containers of static pods whose manifests were moved away. All containers receive SIGTERM at the same
     * time, and SIGKILL after the grace period. The kubelet is stopped first, because it restarts a container until it
     * notices the missing manifest, and because it removes no containers if it started while no API server was
     * reachable.
     *
     * <p>The action is idempotent and always ends with the containers gone and the kubelet stopped. It also succeeds if
     * the kubelet is already stopped or a container does not exist.
     *
     * @param kubelet the kubelet's systemd unit
     * @param grace the time between SIGTERM and SIGKILL
     */
    @StoredName("container.stop")
    record StopContainers(String kubelet, List<String> containers, Duration grace, ActionExecutionPhase direction)
            implements ContainerAction {
        public StopContainers {
            containers = List.copyOf(containers);
        }

        @Override
        public List<Effect> effects() {
            return containers.stream().<Effect>map(Effect.StopsContainer::new).toList();
        }

        @Override
        public String describe() {
            return "stop " + describeContainers(containers) + (containers.size() == 1 ? "" : " simultaneously")
                    + " (force kill after " + grace.toSeconds() + " s)";
        }

        @Override
        public Duration deadline() {
            return KUBELET_RESTART_TIME.plus(grace).plusSeconds(30);
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            // The kubelet restarts the containers when their manifests are moved back.
            return direction.appliesToNormalRun()
                    ? RollbackStrategy.NONE
                    : RollbackStrategy.ofActions(
                            new StopContainers(kubelet, containers, grace, ActionExecutionPhase.FORWARD));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withSystemdUnitState(kubelet, false);
        }
    }

    /**
     * Waits for the kubelet to terminate the static pods whose manifests were moved away. A kubelet that started while
     * no API server was reachable never removes pods (observed with kubelet 1.36, see "skipping delete because sources
     * aren't ready yet" in the kubelet's deletePod).
     *
     * <p>If a container exceeds its timeout, this action stops the kubelet so that it cannot restart containers. The
     * action then stops all remaining containers in parallel through the container runtime, and starts the kubelet
     * again.
     *
     * <p>The action is idempotent.
     *
     * @param kubelet the kubelet's systemd unit, which is running before and after the action
     * @param grace the time between SIGTERM and SIGKILL if this action stops the containers itself
     */
    @StoredName("container.terminate")
    record TerminateContainers(
            String kubelet, List<TerminationTimeout> containers, Duration grace, ActionExecutionPhase direction)
            implements ContainerAction {
        public TerminateContainers {
            containers = List.copyOf(containers);
        }

        /** The time that the kubelet may take to terminate a container, including the pod's grace period. */
        public record TerminationTimeout(String container, Duration timeout) {}

        @Override
        public List<Effect> effects() {
            return containers.stream()
                    .<Effect>map(each -> new Effect.StopsContainer(each.container()))
                    .toList();
        }

        @Override
        public String describe() {
            return "terminate "
                    + describeContainers(containers.stream()
                            .map(TerminationTimeout::container)
                            .toList()) + ", using the container runtime if the kubelet fails to do so";
        }

        @Override
        public Duration deadline() {
            return containers.stream()
                    .map(TerminationTimeout::timeout)
                    .max(Comparator.naturalOrder())
                    .orElse(Duration.ZERO)
                    .plus(grace.multipliedBy(containers.size()))
                    .plus(KUBELET_RESTART_TIME);
        }

        /** Returns a rollback strategy that starts the kubelet, which an interrupted action may have left stopped. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(
                    direction.appliesToNormalRun()
                            ? new SystemdUnitAction.StartUnit(kubelet)
                            : new TerminateContainers(kubelet, containers, grace, ActionExecutionPhase.FORWARD));
        }
    }
}
