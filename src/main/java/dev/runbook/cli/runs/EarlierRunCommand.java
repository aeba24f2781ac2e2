package dev.runbook.cli.runs;

import dev.runbook.cli.apply.RunStore;
import dev.runbook.cli.inventory.RunHosts;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.EarlierRunOptions;
import dev.runbook.cli.options.MaintenanceOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.report.NextSteps;
import java.io.IOException;
import java.time.Clock;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** The common part of the commands that end an earlier run: finds the run, or takes it over, and hands it on. */
abstract sealed class EarlierRunCommand implements Callable<Integer>
        permits ResumeCommand, RollbackCommand, RevertCommand {
    @Mixin
    EarlierRunOptions selection = new EarlierRunOptions();

    @Mixin
    MaintenanceOptions options = new MaintenanceOptions();

    /**
     * This process, in which an earlier run ends.
     *
     * @param yes without asking for confirmation
     */
    record Session(Terminal terminal, Clock clock, RunStore store, ConnectionOptions connections, boolean yes) {
        RunHosts hosts(EarlierRun run) throws UsageError {
            return new RunHosts(terminal, run.usedInventories(), connections);
        }
    }

    abstract ExitCode end(Session session, EarlierRun run) throws UsageError, IOException;

    /**
     * Rejects a run to which this command does not apply. This check runs before a takeover, so that a refused command
     * does not stop the run's controller.
     */
    void requireApplicable(NextSteps run) throws UsageError {}

    @Override
    public Integer call() throws Exception {
        var terminal = Terminal.ofProcess(options.output());
        var clock = Clock.systemUTC();
        var store = RunStore.ofEnvironment();
        var connections = options.connections();
        var hosts = new RunHosts(terminal, selection.inventories(), connections);
        // A takeover was already confirmed, and one confirmation is enough. A revert loses writes, so it asks again.
        boolean confirmed = options.yes() || (selection.fromNode().isPresent() && !(this instanceof RevertCommand));
        return switch (new RunTakeover(terminal, clock, store, hosts, this::requireApplicable)
                .find(selection, options.yes())) {
            case RunTakeover.Found.Stopped(var code) -> code.number();
            case RunTakeover.Found.Run(var earlier) ->
                end(new Session(terminal, clock, store, connections, confirmed), earlier)
                        .number();
        };
    }
}
