package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The events and the final host state of a run without faults, for comparison in tests. */
record ReferenceRun(List<RunEvent> events, Map<String, String> finalState) {
    static ReferenceRun of(RestoreScenario setting, Plan plan) throws IOException {
        var fleet = new MemoryFleet(setting.facts());
        var events = new ArrayList<RunEvent>();
        assertThat(fleet.apply(plan, events::add, _ -> {})).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(JournalFile.parseEvents(JournalFile.serializeEvent(events))).isEqualTo(events);
        return new ReferenceRun(events, captureState(fleet));
    }

    /** Captures the complete state of the nodes, including the run's own directories but excluding inode numbers. */
    static Map<String, String> captureState(MemoryFleet fleet) {
        var state = new TreeMap<String, String>();
        fleet.nodes.forEach((host, node) -> {
            node.fileSystem()
                    .copyEntries()
                    .forEach((path, entry) -> state.put(host + ":" + path, entry.content() + entry.attributes()));
            state.put(
                    host,
                    node.serviceManager().runningStateByUnit() + " "
                            + SimulatedControlPlane.of(node).runningContainerNames() + " "
                            + fleet.cluster.members().get(host));
        });
        return state;
    }
}
