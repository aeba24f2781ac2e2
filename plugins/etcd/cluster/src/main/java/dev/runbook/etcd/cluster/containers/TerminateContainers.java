package dev.runbook.etcd.cluster.containers;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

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
public record TerminateContainers(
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
                + ContainerAction.describeContainers(
                        containers.stream().map(TerminationTimeout::container).toList())
                + ", using the container runtime if the kubelet fails to do so";
    }

    @Override
    public String describeProgress() {
        return "waiting for the kubelet to terminate "
                + String.join(
                        ", ",
                        containers.stream().map(TerminationTimeout::container).toList());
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

    @Override
    public ShellCall execution(ActionId id) {
        var arguments = new ArrayList<>(List.of(kubelet, formatSeconds(grace)));
        for (var each : containers) {
            arguments.add(each.container());
            arguments.add(formatSeconds(each.timeout()));
        }
        return ContainerScript.SCRIPT.call("rb_terminate_containers", arguments);
    }

    /**
     * Waits for the kubelet to stop the containers. After the timeout, stops the remaining containers through the
     * container runtime. An interrupted action stops only the kubelet.
     */
    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        var systemd = host.node().serviceManager();
        boolean partial = host.node().isActionInterrupted();
        host.kubelet().syncPods();
        var names = containers.stream().map(TerminationTimeout::container).toList();
        if (names.stream().noneMatch(host.runningContainerNames()::contains)) {
            var remaining = names.stream()
                    .map(host.kubelet()::computeRemainingShutdownTime)
                    .max(Duration::compareTo)
                    .orElse(Duration.ZERO);
            systemd.advanceTime(remaining);
            return systemd.start(kubelet) instanceof ActionResult.UnchangedResult && remaining.isZero()
                    ? createUnchangedResult()
                    : createSuccessResult();
        }
        var timeout = containers.stream()
                .filter(each -> host.runningContainerNames().contains(each.container()))
                .map(TerminationTimeout::timeout)
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
        systemd.advanceTime(timeout);
        systemd.stop(kubelet);
        if (!partial) {
            systemd.advanceTime(host.kubelet().stopPodsThroughContainerRuntime(names, grace));
            systemd.start(kubelet);
        }
        return createSuccessResult();
    }
}
