package dev.runbook.cli.runs;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.SecretOptions;
import dev.runbook.cli.options.UnknownOutcomeOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.formats.text.Secrets;
import java.io.IOException;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code runbook rollback} command, which undoes a run that has not passed its commit step. */
@Command(
        name = "rollback",
        description = {
            "Rolls back a run that has not passed its commit step.",
            "Uses the journal to return every host to its state before the run, or to the last checkpoint if the run"
                    + " has reached one. Undoes nothing if a command that has no undo would prevent it."
                    + " To undo a committed run, use `runbook revert`."
        })
public final class RollbackCommand extends AbstractRunRecoveryCommand {
    @Mixin
    UnknownOutcomeOptions inDoubt = new UnknownOutcomeOptions();

    @Mixin
    SecretOptions secrets = new SecretOptions();

    public RollbackCommand(CommandEnvironment environment) {
        super(environment, RecoveryRequest.Purpose.ROLLBACK);
    }

    @Override
    Secrets loadSecrets(Consumer<Problem> problems) {
        return secrets.loadSecrets(environment, problems);
    }

    @Override
    ExitCode finishRun(RunRecoveryWorkflow session, PreviousRun run) throws UsageException, IOException {
        return session.rollBack(run, inDoubt.parseDecisions(), ExitCode.DONE);
    }
}
