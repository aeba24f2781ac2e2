package dev.runbook.cli.page;

import dev.runbook.cli.apply.ApplyWorkflow;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.Consumer;

/** Runs restores on simulated hosts with injected faults, each in its own run store. */
record SimulatedRuns(Path directory) {
    /** Applies the shipped restore runbook and returns the journal of the run. */
    List<RunEvent> restore(String name, Consumer<SimulatedNodeSet> faults) throws IOException, UsageException {
        var inventories = List.of(CliRunner.home().resolve("inventory/simulated.yml"));
        var fleet = SimulatedNodeFactory.createSimulatedCluster(RunbookLoader.loadInventory(
                        RunbookTargetOptions.buildInventoryRequest(CliRunner.createEnvironment(), inventories))
                .inventory()
                .hosts());
        var store = RunStore.forDirectory(directory.resolve(name));
        var snapshot = Files.createDirectories(directory.resolve(name)).resolve("snapshot.db");
        apply(fleet, store, "backup.yml", inventories, "to=" + snapshot);
        faults.accept(fleet);
        apply(fleet, store, "restore.yml", inventories, "snapshot=" + snapshot);
        for (var run : store.listRuns()) {
            var events = store.readEvents(run).orElseThrow();
            if (events.stream().anyMatch(RunEvent.CommitBegan.class::isInstance)
                    || events.stream().anyMatch(RunEvent.RollbackBegan.class::isInstance)) {
                return events;
            }
        }
        throw new IllegalStateException("no restore was started");
    }

    private static void apply(
            SimulatedNodeSet fleet, RunStore store, String runbook, List<Path> inventories, String value)
            throws IOException, UsageException {
        var clock = Clock.systemUTC();
        new ApplyWorkflow(
                        ReportCollector.none(
                                Terminal.of(CliRunner.createEnvironment(), new OutputOptions().json(true)), clock),
                        store,
                        _ -> _ -> new NodeSet(fleet.asNodes()))
                .apply(
                        RunbookTargetOptions.buildRequest(
                                CliRunner.createEnvironment(),
                                CliRunner.shippedRunbook(runbook),
                                inventories,
                                List.of(value)),
                        new ConnectionOptions(CliRunner.createEnvironment()).simulate(true),
                        new ApplyWorkflow.ApplySettings(true, false, false));
    }
}
