package dev.runbook.cli.runs;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.report.NextSteps;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code runbook revert}. */
@Command(
        name = "revert",
        mixinStandardHelpOptions = true,
        description = {
            "Reverts a committed restore or etcd upgrade with a new run.",
            "After a restore: restores the snapshot that the run took before it began. Everything written since is"
                    + " lost.",
            "After an upgrade: downgrades etcd, one member at a time. No write is lost.",
            "Shows the plan and asks for confirmation. For a run that is not committed, see rollback."
        })
public final class RevertCommand extends EarlierRunCommand {
    @Override
    void requireApplicable(NextSteps run) throws UsageError {
        RevertRun.requireRevertible(run);
    }

    @Override
    ExitCode end(Session session, EarlierRun run) throws UsageError, IOException {
        return new RevertRun(session).revert(run);
    }
}
