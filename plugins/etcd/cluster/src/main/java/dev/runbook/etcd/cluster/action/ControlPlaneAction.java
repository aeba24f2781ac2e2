package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.util.stream.Stream;

/** An action on etcd or on a Kubernetes control plane component. */
public interface ControlPlaneAction extends PluginAction {
    /** Applies the action to a simulated host, and returns the result that a real host would report. */
    ActionResult simulateOn(SimulatedControlPlane host);

    @Override
    default ActionResult simulate(SimulatedHost host) {
        return simulateOn(SimulatedControlPlane.of(host));
    }

    /** Returns no names, because these actions use the credentials on the hosts instead of secret inputs. */
    @Override
    default Stream<String> streamSecretNames() {
        return Stream.empty();
    }
}
