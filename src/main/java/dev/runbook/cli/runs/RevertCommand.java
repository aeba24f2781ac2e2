package dev.runbook.cli.runs;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code runbook revert} command, which takes back a finished run with a new run. */
@Command(
        name = "revert",
        description = {
            "Takes back a finished run with a new run.",
            "Restores files, packages, accounts and units from the records on the hosts, runs the undo commands, and repeats the restarts. Refuses before any change if something has changed since the run. Irreversible steps stay in place. The revert rolls back if it fails, and can itself be reverted.",
            "To revert a restore, this command creates a snapshot from the data directories that the restore retained"
                    + " on the hosts, and restores that snapshot. The snapshot contains every write that etcd"
                    + " acknowledged before the restore. All writes since the restore are lost.",
            "The new restore uses the runbook and the inputs of the original run. The command refuses if the runbook or"
                    + " an included file has changed. Pass secret inputs again. After a takeover, no input is recorded.",
            "To revert an upgrade, this command downgrades etcd one member at a time. No writes are lost.",
            "Shows the plan and asks for confirmation. To undo an unfinished run, use `runbook" + " rollback`."
        })
public final class RevertCommand extends AbstractRunRecoveryCommand {
    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "NAME=VALUE",
            description = "Set a secret input or override a recorded input, such as allow=CODE. Can be repeated.")
    List<String> values = new ArrayList<>();

    @Option(
            names = "--unreachable",
            paramLabel = "PATTERN",
            description = "Treat the matching hosts as down and proceed without them.")
    @Nullable
    String unreachable;

    @Option(
            names = {"-l", "--limit"},
            paramLabel = "PATTERN",
            description = "Revert only the hosts that match this pattern. Not for a restore or an upgrade.")
    @Nullable
    String limit;

    @Option(
            names = {"-v", "--details"},
            description = "Show every step and action of the plan, and every check of the result.")
    boolean details;

    public RevertCommand(CommandEnvironment environment) {
        super(environment, RecoveryRequest.Purpose.REVERT);
    }

    @Override
    boolean wantsDetails() {
        return details;
    }

    @Override
    ExitCode finishRun(RunRecoveryWorkflow session, PreviousRun run) throws UsageException, IOException {
        return new RevertWorkflow(
                        session, values, Optional.ofNullable(unreachable), Optional.ofNullable(limit), details)
                .revert(run);
    }
}
