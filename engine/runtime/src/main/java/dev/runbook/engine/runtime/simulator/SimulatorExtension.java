package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.facts.Facts;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Adds a plugin's services to simulated hosts. Most plugins need only {@link SimulatedHost}. This extension is for
 * services that span hosts, react to changes of files and units, or have faults and invariants of their own.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface SimulatorExtension {
    /** Creates a model of the services that the facts describe. */
    SimulationModel createModel(Simulation simulation, Facts facts);

    /**
     * Creates a model of healthy services from the groups and variables of the hosts.
     *
     * @throws IllegalArgumentException with a message for the user, if the hosts cannot be simulated
     */
    SimulationModel createModel(Simulation simulation, List<InventoryHost> hosts);

    /**
     * Returns the damage that the inventory declares, as a change to the facts of the healthy hosts.
     *
     * @throws IllegalArgumentException with a message for the user, if the declaration is invalid
     */
    Optional<UnaryOperator<Facts>> findDeclaredDamage(List<InventoryHost> hosts);
}
