package dev.runbook.engine.controller.runs;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.reports.RunStatusFormatter;
import dev.runbook.engine.controller.store.RunStore;
import java.util.List;

/** Describes a run that another process on the controller is executing. */
public final class ActiveRunProblem {
    private ActiveRunProblem() {}

    public static Problem create(RunStore store, String run, String holder) {
        return Problem.onCommandLine(
                "run-is-active",
                "run " + describe(store, run, holder),
                "wait for the run to finish, or interrupt that process; to stop it and take over, run "
                        + formatTakeoverCommands(store, run));
    }

    /** Describes who executes the run and how far it has come, in a clause that starts with the ID of the run. */
    public static String describe(RunStore store, String run, String holder) {
        return run + " is being executed by " + holder + ", " + describeRunProgress(store, run);
    }

    private static String formatTakeoverCommands(RunStore store, String run) {
        try {
            return new FollowUpCommandSuggester(run, store.readEvents(run).orElse(List.of()))
                    .formatResumeOrRollbackCommands("--take-over");
        } catch (UsageException e) {
            // Ignore the exception, because the main error message already reports the unreadable journal.
            return SuggestedCommand.of("resume", run, "--take-over", "--from-node", "HOST")
                    .withInventory()
                    .inBackticks();
        }
    }

    private static String describeRunProgress(RunStore store, String run) {
        try {
            return store.readEvents(run)
                    .map(RunStatusFormatter::describeRunStatus)
                    .orElse("at the start");
        } catch (UsageException e) {
            return "but the current step is unknown because the journal is unreadable: " + e.getMessage();
        }
    }
}
