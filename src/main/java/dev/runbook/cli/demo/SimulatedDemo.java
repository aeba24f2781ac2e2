package dev.runbook.cli.demo;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.apply.ApplyWorkflow;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Runs the demo on simulated hosts, with the real runbook engine and a real snapshot file. */
record SimulatedDemo(Terminal terminal, Path home) {
    private static final EtcdConnectionConfig LOCAL_MEMBER =
            new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty());

    ExitCode run() throws UsageException, IOException {
        try (var directory = TemporaryDirectory.create(terminal.environment()::printWarningAtExit)) {
            return run(directory.path());
        }
    }

    private ExitCode run(Path directory) throws UsageException, IOException {
        var style = terminal.style();
        var inventories = List.of(home.resolve("inventory/simulated.yml"));
        var loaded = RunbookLoader.loadInventory(
                RunbookTargetOptions.buildInventoryRequest(terminal.environment(), inventories));
        if (!loaded.problems().isEmpty()) {
            terminal.printProblems(loaded.problems());
            return ExitCode.BAD_INPUT;
        }
        var sim = SimulatedNodeFactory.createSimulatedCluster(loaded.inventory().hosts());
        var run = new ApplyWorkflow(
                ReportCollector.none(terminal, terminal.environment().clock()),
                RunStore.forDirectory(directory.resolve("state")),
                _ -> _ -> new NodeSet(sim.asNodes()));
        terminal.println(
                style.bold("1. Create three simulated nodes") + " that form a control plane with stacked etcd");
        SimulatedCluster.of(sim).putKey(DemoCommand.BEFORE, "{}");

        terminal.println("");
        terminal.println(style.bold("2. Take a snapshot") + ": "
                + SuggestedCommand.of("apply", "backup", "-i", "simulated").withInputs("to=snapshot.db"));
        var snapshot = directory.resolve("snapshot.db");
        var backup = applyRunbook(run, "backup.yml", inventories, "to=" + snapshot, false);
        if (backup != ExitCode.DONE) {
            return backup;
        }

        terminal.println("");
        terminal.println(style.bold("3. Write a key") + " that the restore must remove: " + DemoCommand.AFTER);
        SimulatedCluster.of(sim).putKey(DemoCommand.AFTER, "{}");

        terminal.println("");
        terminal.println(style.bold("4. Restore the snapshot") + ": "
                + SuggestedCommand.of("apply", "restore", "-i", "simulated").withInputs("snapshot=snapshot.db"));
        var restore = applyRunbook(run, "restore.yml", inventories, "snapshot=" + snapshot, true);
        return restore == ExitCode.DONE ? printDemoResult(sim) : restore;
    }

    private ExitCode applyRunbook(
            ApplyWorkflow run, String runbook, List<Path> inventories, String value, boolean verbose)
            throws UsageException, IOException {
        return run.apply(
                DemoCommand.buildRequest(terminal.environment(), runbook, inventories, value),
                new ConnectionOptions(terminal.environment()).simulate(true),
                new ApplyWorkflow.ApplySettings(true, verbose, verbose));
    }

    private ExitCode printDemoResult(SimulatedNodeSet sim) {
        var style = terminal.style();
        terminal.println("");
        terminal.println(style.bold("5. Check the keys on every member"));
        boolean restored = true;
        for (var node : sim.nodes().values()) {
            boolean before = hasKey(node, DemoCommand.BEFORE);
            boolean after = hasKey(node, DemoCommand.AFTER);
            restored &= before && !after;
            terminal.println(
                    "   " + node.name() + ": key written before the snapshot is " + (before ? "present" : "MISSING")
                            + ", key written after the snapshot is " + (after ? "STILL PRESENT" : "absent"));
        }
        sim.simulation().invariantViolations().forEach(terminal::printNote);
        restored &= sim.simulation().invariantViolations().isEmpty();
        terminal.println("");
        terminal.println(
                restored
                        ? style.green("The restore completed as planned")
                                + " on simulated nodes. To use real etcd members, run `./runbook demo` in a source"
                                + " checkout."
                        : style.red("The restore did not produce the planned result."));
        return restored ? ExitCode.DONE : ExitCode.STUCK;
    }

    private static boolean hasKey(SimulatedNode node, String key) {
        try (var reader = EtcdMemberClient.open(node, LOCAL_MEMBER)) {
            return reader.readValue(key).isPresent();
        } catch (MemberUnreachableException | NodeUnreachableException e) {
            throw new IllegalStateException("a member of the simulated cluster is unreachable after verification", e);
        }
    }
}
