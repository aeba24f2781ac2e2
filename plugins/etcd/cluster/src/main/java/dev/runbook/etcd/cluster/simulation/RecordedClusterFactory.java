package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates simulated hosts from a file that {@code runbook facts} has recorded. */
public final class RecordedClusterFactory {
    private RecordedClusterFactory() {}

    /** Creates a simulated cluster from the facts file if there is one, and otherwise with default settings. */
    public static SimulatedNodeSet createSimulatedCluster(List<InventoryHost> hosts, Optional<Path> factsFile)
            throws UsageException {
        return factsFile.isPresent()
                ? fromRecordedFacts(factsFile.get(), hosts)
                : SimulatedNodeFactory.createSimulatedCluster(hosts);
    }

    private static SimulatedNodeSet fromRecordedFacts(Path file, List<InventoryHost> hosts) throws UsageException {
        var text = TextFile.read(file, file.toString(), UsageException::new);
        var facts = switch (FactsFile.read(file.toString(), text)) {
            case FactsFile.ParseResult.ParsedFacts(var _, var recorded) -> recorded;
            case FactsFile.ParseResult.ParseFailure(var problem) -> throw new UsageException(problem);
        };
        var missing = hosts.stream()
                .filter(host -> !host.isImplicitLocalhost())
                .map(InventoryHost::name)
                .filter(name -> !facts.hosts().containsKey(name))
                .toList();
        if (!missing.isEmpty()) {
            throw new UsageException(file + " has no facts for " + String.join(", ", missing) + ", only for "
                    + String.join(", ", facts.hosts().keySet()) + "; record the missing facts with "
                    + SuggestedCommand.of("facts")
                            .withInventory()
                            .with("-o", file.toString())
                            .inBackticks());
        }
        var selected = new LinkedHashMap<String, HostFacts>();
        for (var host : hosts) {
            var source = host.isImplicitLocalhost()
                    ? ClusterFacts.from(SimulatedNodeSet.collectFacts(
                            new NodeSet(SimulatedNodeFactory.createSimulatedCluster(List.of(host))
                                    .asNodes()),
                            Map.of()))
                    : facts;
            selected.put(host.name(), source.of(host.name()));
        }
        try {
            return SimulatedNodeSet.of(
                    new ClusterFacts(selected, facts.groups()).toFacts(),
                    SimulationContext.createWithDiskWritesEnabled());
        } catch (IllegalArgumentException e) {
            throw new UsageException("cannot simulate the hosts in " + file + ": " + e.getMessage());
        }
    }
}
