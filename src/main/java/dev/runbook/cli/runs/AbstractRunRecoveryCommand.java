package dev.runbook.cli.runs;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractConnectingCommand;
import dev.runbook.cli.options.ConfirmOptions;
import dev.runbook.cli.options.InventoryOverrideOptions;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The base class of the resume, rollback and revert commands. Finds the earlier run, or takes it over from another
 * runbook process.
 */
abstract sealed class AbstractRunRecoveryCommand extends AbstractConnectingCommand
        permits ResumeCommand, RollbackCommand, RevertCommand {
    @Parameters(
            paramLabel = "RUN",
            description = "The run ID, as listed by `runbook runs` or by `runbook runs --from-node HOST -i INVENTORY`.")
    String runId = "";

    @Mixin
    InventoryOverrideOptions inventory = new InventoryOverrideOptions();

    @Option(
            names = "--from-node",
            paramLabel = "HOST",
            description =
                    "Take over the run using the journals on its hosts, if this machine does not have the journal of"
                            + " the run. HOST is any host of the run. With -i [USER@]HOST, that host is the default.")
    @Nullable
    String fromNode;

    @Option(
            names = "--trust-plan",
            paramLabel = "SHA256",
            description = "Trust the plan with this checksum, which --from-node has read from a host, to act on the"
                    + " controller and on hosts that have no copy of the plan. On a terminal, the command asks"
                    + " instead. Otherwise, it prints what to review and the checksum.")
    @Nullable
    String trustedPlan;

    @Option(
            names = "--take-over",
            description =
                    "If another process on this machine is executing the run, ask that process to stop, and continue"
                            + " after it has stopped.")
    boolean takeOver;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "The local path of a file that still needs to be uploaded to the hosts, such as the snapshot. Can"
                            + " be repeated.")
    List<Path> files = new ArrayList<>();

    @Mixin
    ConfirmOptions confirmation = new ConfirmOptions();

    private final RecoveryRequest.Purpose purpose;

    AbstractRunRecoveryCommand(CommandEnvironment environment, RecoveryRequest.Purpose purpose) {
        super(environment);
        this.purpose = purpose;
    }

    /** Returns the secret inputs with which this command continues the run. */
    Secrets loadSecrets(Consumer<Problem> problems) {
        return Secrets.NONE;
    }

    boolean wantsDetails() {
        return false;
    }

    abstract ExitCode finishRun(RunRecoveryWorkflow session, PreviousRun run) throws UsageException, IOException;

    @Override
    protected ExitCode execute(Terminal terminal) throws Exception {
        var problems = new ArrayList<Problem>();
        var secrets = loadSecrets(problems::add);
        // Only the run can tell whether a value is a secret.
        var exposed = problems.stream()
                .filter(problem -> problem.code().equals("secret-in-arguments"))
                .toList();
        problems.removeAll(exposed);
        terminal.printProblems(problems);
        if (problems.stream().anyMatch(Problem::isError)) {
            return ExitCode.BAD_INPUT;
        }
        var hosts = createHostConnector(inventory.inventories());
        var engine = new Engine(new StateDirectory(environment).openRunStore(), hosts.connector(), environment.clock());
        // Do not prompt again if the user has already confirmed taking over the run. The exception is a revert, because
        // it loses writes.
        boolean confirmed = confirmation.assumeYes || (fromNode != null && purpose != RecoveryRequest.Purpose.REVERT);
        var request = new RecoveryRequest(
                purpose,
                runId,
                hosts.request(),
                secrets,
                Optional.ofNullable(fromNode),
                Optional.ofNullable(trustedPlan),
                takeOver,
                files);
        var code = switch (engine.takeOver(request, new RecoveryPrinter(terminal, confirmation.assumeYes))) {
            case TakeoverResult.AvailableRun(var run) -> {
                try {
                    if (!run.listUnneededSecrets().containsAll(secrets.values().keySet())) {
                        terminal.printProblems(exposed);
                    }
                    // A takeover has shown the plan in full, because the operator must review it.
                    terminal.limitUnattendedOutput(wantsDetails(), false);
                    Invocation.installDefaultInventories(run.startEvent().call().inventories());
                    yield finishRun(
                            new RunRecoveryWorkflow(
                                    terminal,
                                    engine,
                                    connections,
                                    run.completeInventories(hosts.request()),
                                    confirmed,
                                    confirmation.assumeYes),
                            run);
                } finally {
                    run.releaseDirectoryLock();
                }
            }
            case TakeoverResult.CancelledTakeover() -> ExitCode.BAD_INPUT;
            case TakeoverResult.RefusedTakeover() -> ExitCode.PREFLIGHT;
        };
        return code;
    }
}
