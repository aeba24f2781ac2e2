package dev.runbook.engine.controller.hosts;

import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.factory.TransportExtension;
import dev.runbook.engine.transport.local.LocalEnvironment;
import java.util.List;
import java.util.Optional;

/** Creates the connections from the engine to the hosts. The default is {@link DefaultHostConnector}. */
@FunctionalInterface
public interface HostConnector {
    /** Creates a node for each host without connecting yet. The caller must close the nodes. */
    NodeSet open(List<InventoryHost> hosts) throws UsageException;

    /** Returns whether {@link #open} creates simulated nodes for the hosts. */
    default boolean isSimulated(List<InventoryHost> hosts) throws UsageException {
        return SimulatedNodeFactory.areHostsSimulated(hosts);
    }

    /** Returns a connector for attempts in the background, which neither asks about a host key nor accepts a new one. */
    default HostConnector withKnownHostKeysOnly() {
        return this;
    }

    /** Makes the next connection to each host a new attempt, although an attempt has failed a moment ago. */
    default void forgetFailures() {}

    /** Returns the environment of the commands that a run executes on the controller. */
    default LocalEnvironment localEnvironment() {
        return LocalEnvironment.INHERITED;
    }

    /** Returns the settings with which plugins open their own connections, or empty if this connector has none. */
    default Optional<TransportExtension.Controller> findController() throws UsageException {
        return Optional.empty();
    }
}
