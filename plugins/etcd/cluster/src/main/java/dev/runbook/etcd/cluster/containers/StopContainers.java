package dev.runbook.etcd.cluster.containers;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.concatArguments;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.List;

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
public record StopContainers(String kubelet, List<String> containers, Duration grace, ActionExecutionPhase direction)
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
        return "stop " + ContainerAction.describeContainers(containers)
                + (containers.size() == 1 ? "" : " simultaneously") + " (force kill after " + grace.toSeconds() + " s)";
    }

    @Override
    public String describeProgress() {
        return "stopping " + String.join(", ", containers);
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

    @Override
    public ShellCall execution(ActionId id) {
        return ContainerScript.SCRIPT.call(
                "rb_stop_containers", concatArguments(List.of(kubelet, formatSeconds(grace)), containers));
    }

    /** Stops the kubelet and then its containers. An interrupted action stops only the kubelet. */
    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        var systemd = host.node().serviceManager();
        boolean partial = host.node().isActionInterrupted();
        boolean ran = !(systemd.stop(kubelet) instanceof ActionResult.UnchangedResult);
        var duration = partial ? Duration.ZERO : host.kubelet().stopPodsThroughContainerRuntime(containers, grace);
        systemd.advanceTime(duration);
        return ran || duration.isPositive() ? createSuccessResult() : createUnchangedResult();
    }
}
