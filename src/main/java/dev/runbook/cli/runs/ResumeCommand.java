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

/** The {@code runbook resume} command, which continues an unfinished run. */
@Command(
        name = "resume",
        description = {
            "Continues a run whose process was killed or interrupted, or that needs manual intervention.",
            "Actions that may have completed are checked before they are repeated. If the result cannot be determined,"
                    + " you must decide how to proceed.",
            "A run that was rolling back continues to roll back.",
            "If a playbook has stopped, you can first correct the failed task and the later ones."
        })
public final class ResumeCommand extends AbstractRunRecoveryCommand {
    @Mixin
    UnknownOutcomeOptions inDoubt = new UnknownOutcomeOptions();

    @Mixin
    SecretOptions secrets = new SecretOptions();

    public ResumeCommand(CommandEnvironment environment) {
        super(environment, RecoveryRequest.Purpose.RESUME);
    }

    @Override
    Secrets loadSecrets(Consumer<Problem> problems) {
        return secrets.loadSecrets(environment, problems);
    }

    @Override
    ExitCode finishRun(RunRecoveryWorkflow session, PreviousRun run) throws UsageException, IOException {
        run.setAllowedProblems(secrets.listAllowedProblems(environment));
        return session.resume(run, inDoubt.parseDecisions(), secrets.listVariables(environment));
    }
}
