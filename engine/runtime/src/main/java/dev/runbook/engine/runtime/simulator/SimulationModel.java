package dev.runbook.engine.runtime.simulator;

import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import java.util.List;

/**
 * A plugin's services on all hosts of one simulation, with the faults and invariants that they add to {@code prove}.
 * The faults are requested once, after the run without faults. The invariants are checked after every scenario.
 */
public interface SimulationModel {
    /** Installs the services' files and units on a host that has not booted yet, and returns the host's model. */
    HostModel setUpHost(SimulatedNode node);

    /** Returns the faults to inject after each action on a host. */
    List<SimulatedFault.PluginFault> listFaults(SimulatedNode node);

    /** Returns the additional faults to inject after each action of a step. */
    List<SimulatedFault.PluginFault> listStepFaults(PlannedStep step);

    /** Returns the faults to inject after each action and undo action of a run that is rolled back. */
    List<SimulatedFault.PluginFault> listRollbackFaults(SimulatedNode node);

    /** Returns the outages that the plan neither declares nor warns about. */
    List<Violation> findUnplannedDowntime(Plan plan);

    /** Returns the changes outside the hosts' own state that a rollback has neither undone nor reported. */
    List<Violation> findRemainingChanges(RunOutcome.RolledBackOutcome rolledBack);

    /** Returns the data that a host had before the run and has lost, whatever the outcome of the run. */
    List<Violation> findLostData(SimulatedNode node, SimulatedNodeState before);
}
