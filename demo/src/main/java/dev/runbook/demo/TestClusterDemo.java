package dev.runbook.demo;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.apply.ApplyWorkflow;
import dev.runbook.cli.demo.ContainerDemo;
import dev.runbook.cli.demo.DemoCommand;
import dev.runbook.cli.history.HistoryPrinter;
import dev.runbook.cli.history.HistorySession;
import dev.runbook.cli.history.UndoChangeCommand;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import dev.runbook.etcd.objects.history.ChangeGroup;
import dev.runbook.etcd.objects.history.ChangeSummarizer;
import dev.runbook.etcd.objects.history.HistoryRows;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine;

/**
 * The container demo, which starts a test cluster in containers, runs a backup and restore scenario on it, and removes
 * the containers.
 */
public final class TestClusterDemo implements ContainerDemo {
    @Override
    public boolean isContainerEngineRunning() {
        return TestCluster.isContainerEngineAvailable();
    }

    @Override
    public ExitCode runEtcdDemo(Terminal terminal) throws UsageException, IOException {
        printHeading(terminal, "1. Start three hosts", " with sshd, systemd and an etcd member that uses TLS");
        return runScenario(
                terminal,
                progress -> TestCluster.startWithExternalEtcd(DebianSuite.TRIXIE, 3, progress),
                new KeyWriteDemoScenario());
    }

    @Override
    public ExitCode runKubernetesDemo(Terminal terminal) throws UsageException, IOException {
        printHeading(terminal, "1. Start a kubeadm cluster", " with three control plane nodes and one worker");
        return runScenario(
                terminal,
                progress -> TestCluster.startWithStackedEtcd(3, progress),
                new NamespaceDeletionDemoScenario());
    }

    private static ExitCode runScenario(
            Terminal terminal, Function<Consumer<String>, TestCluster> start, DemoScenario scenario)
            throws UsageException, IOException {
        try (var fleet = start.apply(progress -> terminal.println("   " + progress))) {
            return runScenario(terminal, fleet, scenario);
        } catch (TestClusterException e) {
            terminal.printNote("runbook: the demo failed: " + e.getMessage());
            return ExitCode.PREFLIGHT;
        }
    }

    private static ExitCode runScenario(Terminal terminal, TestCluster fleet, DemoScenario scenario)
            throws UsageException, IOException {
        // The demo's run journals are deleted with the test cluster, so `runbook runs` does not list the demo's runs.
        var run = new ApplyWorkflow(
                ReportCollector.none(terminal, terminal.environment().clock()),
                RunStore.forDirectory(fleet.directory().resolve("state")));
        var connections = ConnectionOptions.withKnownHosts(
                terminal.environment(), fleet.directory().resolve("known_hosts"));
        var inventories = List.of(fleet.inventory());
        var snapshot = fleet.directory().resolve("snapshot.db");
        scenario.createInitialData(terminal, fleet);
        terminal.println("");
        if (scenario instanceof NamespaceDeletionDemoScenario kubernetes
                && !undoAccident(terminal, fleet, kubernetes, connections)) {
            terminal.println(terminal.style().red("The accident was not undone."));
            return ExitCode.STUCK;
        }
        printHeading(
                terminal,
                "2. Take a backup",
                ": " + SuggestedCommand.apply("backup").withInputs("to=snapshot.db"));
        var backup = run.apply(
                DemoCommand.buildRequest(terminal.environment(), "backup.yml", inventories, "to=" + snapshot),
                connections,
                new ApplyWorkflow.ApplySettings(true, false, false));
        if (backup != ExitCode.DONE) {
            return backup;
        }

        terminal.println("");
        printHeading(terminal, "3. Make a change", " that the restore must undo");
        scenario.changeDataAfterBackup(terminal, fleet);

        terminal.println("");
        var until = scenario.restoresPointInTime()
                ? Long.toString(showHistory(terminal, inventories, connections, locateHistory(fleet))
                                .first()
                                .revision()
                        - 1)
                : "";
        printHeading(
                terminal,
                until.isEmpty() ? "4. Restore the backup" : "4. Restore the moment before the deletion",
                ": "
                        + SuggestedCommand.apply("restore")
                                .withInputs("snapshot=snapshot.db")
                                .withInputs(until.isEmpty() ? List.of() : List.of("until=" + until)));
        try (var scratch = TemporaryDirectory.create(terminal.environment()::printWarningAtExit)) {
            var restore = run.apply(
                    DemoCommand.buildRequest(terminal.environment(), "restore.yml", inventories, "snapshot=" + snapshot)
                            .with(new RunbookLoadRequest.InputArgument("until=" + until, "-e"))
                            .with(new BackupDownloadCache(
                                    terminal::printNote,
                                    new BackupStoreConnector(new BackupKeyOptions(), connections),
                                    scratch,
                                    true)),
                    connections,
                    new ApplyWorkflow.ApplySettings(true, false, true));
            if (restore != ExitCode.DONE) {
                return restore;
            }
        }

        terminal.println("");
        printHeading(terminal, "5. Check the result", "");
        boolean restored = scenario.verifyRestoredData(terminal, fleet);
        terminal.println("");
        terminal.println(
                restored
                        ? terminal.style().green("The restored cluster matches the plan.") + " Removing the containers."
                        : terminal.style().red("The restored cluster does not match the plan."));
        return restored ? ExitCode.DONE : ExitCode.STUCK;
    }

    private static boolean undoAccident(
            Terminal terminal, TestCluster fleet, NamespaceDeletionDemoScenario scenario, ConnectionOptions connections)
            throws UsageException, IOException {
        printHeading(terminal, "Have an accident, and undo it", " without a backup and without downtime");
        var before = scenario.readContent(terminal, fleet);
        scenario.causeAccident(terminal, fleet);
        terminal.println("");
        var directories = locateHistory(fleet);
        var range = showHistory(terminal, List.of(fleet.inventory()), connections, directories)
                .formatRange();
        terminal.println("$ "
                + SuggestedCommand.of("history", "undo", range).withInventory().with("--yes"));
        var arguments = new ArrayList<>(List.of(range, "-i", fleet.inventory().toString(), "--yes"));
        arguments.addAll(connections.toArguments());
        boolean isUndone = new CommandLine(new UndoChangeCommand(terminal.environment(), directories))
                                .execute(arguments.toArray(String[]::new))
                        == 0
                && scenario.readContent(terminal, fleet).equals(before);
        terminal.println("");
        return isUndone;
    }

    /** Returns directories that are removed with the test cluster. */
    private static HistorySession.Directories locateHistory(TestCluster fleet) {
        return new HistorySession.Directories(
                fleet.directory().resolve("cache"), fleet.directory().resolve("old-values"));
    }

    /** Prints the history, and returns the change that it marks. */
    private static ChangeGroup showHistory(
            Terminal terminal,
            List<Path> inventories,
            ConnectionOptions connections,
            HistorySession.Directories directories)
            throws UsageException, IOException {
        terminal.println("$ " + SuggestedCommand.of("history").withInventory().with("--last", "2"));
        try (var session =
                        ClusterSession.open(terminal, inventories, connections).orElseThrow();
                var scratch = TemporaryDirectory.create(terminal.environment()::printWarningAtExit)) {
            var history = new HistorySession(terminal, session, directories, scratch, false).history();
            var rows = HistoryRows.of(
                    ChangeSummarizer.read(
                            history.changes(), "", false, Optional.empty(), Long.MAX_VALUE, Long.MAX_VALUE),
                    2,
                    true);
            new HistoryPrinter(terminal, history, session.facts(), List.of(), Optional.of(List.of())).print(rows);
            terminal.println("");
            return rows.marked().orElseThrow();
        } catch (UnreachablePointException | InvalidSnapshotException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void printHeading(Terminal terminal, String title, String details) {
        terminal.println(terminal.style().bold(title) + details);
    }
}
