package dev.runbook.cli.prove;

import dev.runbook.cli.apply.PlanningProgressPrinter;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.FactsFileOptions;
import dev.runbook.cli.options.RunbookOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.reports.SimulationResultFormatter;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.runtime.simulator.prove.SimulationResults;
import dev.runbook.etcd.cluster.simulation.RecordedClusterFactory;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code runbook prove} command, which tests a plan against failure scenarios on simulated hosts. */
@Command(
        name = "prove",
        description = {
            "Tests a runbook on simulated hosts. Injects every possible failure into each action on each host, and"
                    + " then resumes or rolls back the run. Every scenario must end with all changes applied, with"
                    + " nothing changed, or at a checkpoint. etcd must keep its quorum and an API server must remain"
                    + " available, unless a stop-etcd or stop-apiserver step stops them on purpose.",
            "Without -i, three simulated hosts with stacked etcd are used. Exits with status 1 if any failure scenario"
                    + " ends in an unsafe state or causes unplanned downtime."
        })
public final class SimulateFailuresCommand extends AbstractCommand {
    @Mixin
    final RunbookOptions options = new RunbookOptions(environment);

    @Mixin
    FactsFileOptions factsOptions = new FactsFileOptions();

    public SimulateFailuresCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws Exception {
        var clock = environment.clock();
        var reporting = ReportCollector.of(terminal, options, "prove");
        return reporting.runAndWriteReports(() -> {
            try (var directory = TemporaryDirectory.create(environment::printWarningAtExit)) {
                return simulateFailures(reporting, clock, directory);
            }
        });
    }

    private ExitCode simulateFailures(ReportCollector reporting, Clock clock, TemporaryDirectory scratch)
            throws UsageException, IOException {
        var directory = scratch.path();
        var connections = new ConnectionOptions(environment).simulate(true).facts(factsOptions.factsFile());
        var terminal = reporting.terminal();
        var access = new BackupStoreConnector(new BackupKeyOptions(), connections);
        var request =
                options.target.buildRequest().with(new BackupDownloadCache(terminal::printNote, access, scratch, true));
        if (request.inventories().isEmpty()) {
            var shipped =
                    new ShippedFileLocator(environment).installationDirectory().resolve("inventory");
            request =
                    request.withInventories(SimulatedClusterSelector.selectInventoryFiles(request, shipped, directory));
        }
        var placeholders = PlaceholderInputGenerator.of(
                request, directory, hosts -> RecordedClusterFactory.createSimulatedCluster(hosts, connections.facts()));
        for (var value : placeholders) {
            terminal.printNote("using a placeholder for a missing input: " + value.text());
            request = request.with(value);
        }
        var nodes = new CliHostConnector(connections);
        var engine = new Engine(RunStore.forDirectory(directory.resolve("state")), nodes, clock);
        var view = new PlanningProgressPrinter(reporting, /* runsProbes= */ false);
        var planned = engine.plan(nodes.attachCredentials(request), view);
        if (planned instanceof PlanResult.Refusal refusal) {
            return view.printRefusal(refusal);
        }
        try (var ready = (PlanResult.PreparedPlan) planned) {
            ready.requireSingleStage("simulate the failures of this file");
            long began = System.nanoTime();
            var proof = new ScenarioRunner(Runtime.getRuntime().availableProcessors())
                    .runAllScenarios(ready.plan(), _ -> {});
            printResult(reporting, proof, Duration.ofNanos(System.nanoTime() - began));
            return proof.failed().isEmpty() ? ExitCode.DONE : ExitCode.ROLLED_BACK;
        }
    }

    private void printResult(ReportCollector reporting, SimulationResults proof, Duration elapsed) {
        var terminal = reporting.terminal();
        reporting.recordSimulationResults(proof);
        JsonOutputMapper.of(options.runbook().toString(), proof, elapsed).forEach(terminal::emitJson);
        terminal.printText(new SimulationResultFormatter(terminal.style()).render(proof));
        terminal.printNote(Durations.describeInSeconds(elapsed));
    }
}
