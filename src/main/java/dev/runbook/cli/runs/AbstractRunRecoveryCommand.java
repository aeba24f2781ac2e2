package dev.runbook.cli.runs;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.InventoryConnectionFactory;
import dev.runbook.cli.options.RunManagementOptions;
import dev.runbook.cli.options.RunSelectionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.takeover.TakeoverResult;
import dev.runbook.engine.formats.text.Secrets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;

/**
 * The base class of the resume, rollback and revert commands. Finds the earlier run, or takes it over from another
 * runbook process.
 */
abstract sealed class AbstractRunRecoveryCommand implements Callable<Integer>
        permits ResumeCommand, RollbackCommand, RevertCommand {
    @Mixin
    RunSelectionOptions selection = new RunSelectionOptions();

    @Mixin
    final RunManagementOptions options;

    final CommandEnvironment environment;

    private final RecoveryRequest.Purpose purpose;

    AbstractRunRecoveryCommand(CommandEnvironment environment, RecoveryRequest.Purpose purpose) {
        this.purpose = purpose;
        this.environment = environment;
        options = new RunManagementOptions(environment);
    }

    /** Returns the secret inputs with which this command continues the run. */
    Secrets loadSecrets(Consumer<Problem> problems) {
        return Secrets.NONE;
    }

    abstract ExitCode finishRun(RunRecoveryWorkflow session, PreviousRun run) throws UsageException, IOException;

    @Override
    public Integer call() throws Exception {
        var terminal = Terminal.of(environment, options.output);
        var problems = new ArrayList<Problem>();
        var secrets = loadSecrets(problems::add);
        // Only the run can tell whether a value is a secret.
        var exposed = problems.stream()
                .filter(problem -> problem.code().equals("secret-in-arguments"))
                .toList();
        problems.removeAll(exposed);
        terminal.printProblems(problems);
        if (problems.stream().anyMatch(Problem::isError)) {
            return ExitCode.BAD_INPUT.number();
        }
        var connections = options.connections;
        var hosts = new InventoryConnectionFactory(terminal, selection.inventories(), connections).hosts();
        var engine = new Engine(new StateDirectory(environment).openRunStore(), hosts.connector(), environment.clock());
        // Do not prompt again if the user has already confirmed taking over the run. The exception is a revert, because
        // it loses writes.
        boolean confirmed = options.assumeYes()
                || (selection.takeoverHost().isPresent() && purpose != RecoveryRequest.Purpose.REVERT);
        var request = new RecoveryRequest(
                purpose,
                selection.run,
                hosts.request(),
                secrets,
                selection.takeoverHost(),
                selection.trustedPlanDigest(),
                selection.takeOver,
                selection.files);
        var code = switch (engine.takeOver(request, new RecoveryPrinter(terminal, options.assumeYes()))) {
            case TakeoverResult.AvailableRun(var run) -> {
                try {
                    if (!run.listUnneededSecrets().containsAll(secrets.values().keySet())) {
                        terminal.printProblems(exposed);
                    }
                    Invocation.installDefaultInventories(run.startEvent().call().inventories());
                    yield finishRun(
                            new RunRecoveryWorkflow(
                                    terminal,
                                    engine,
                                    connections,
                                    run.completeInventories(hosts.request()),
                                    confirmed,
                                    options.assumeYes()),
                            run);
                } finally {
                    run.releaseDirectoryLock();
                }
            }
            case TakeoverResult.CancelledTakeover() -> ExitCode.BAD_INPUT;
            case TakeoverResult.RefusedTakeover() -> ExitCode.PREFLIGHT;
        };
        return code.number();
    }
}
