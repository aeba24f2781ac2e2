package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.step.Doc;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The JSON output records that describe runs, including their outcomes and the files and locks that they left behind.
 */
public sealed interface RunJsonOutput extends JsonOutputRecord {
    @Doc("The outcome of a run and the remaining tasks for the operator.")
    record Outcome(
            String run,
            JsonOutputEnums.RunStatus outcome,
            @Doc("The exit code of the CLI.") int exitCode,
            Optional<RunEventJsonOutput.FailureCause> cause,

            @Doc("The actions that could not be performed or undone, listed by host.")
            List<UnresolvedAction> leftovers,

            @Doc("The commands that may or may not have run, listed by host. The user must confirm the result of"
                    + " each command.")
            List<InDoubtAction> inDoubt,

            @Doc("The changes that the rollback did not undo, such as the removal of a member from the member list."
                    + " For a stopped run, the work that is unfinished. Each item is one sentence.")
            List<String> remainingChanges,

            @Doc(
                    "The hosts that keep their changes because the run has stopped, or has rolled back only to a checkpoint.")
            List<String> changedHosts,

            @Doc("The checks that passed during the run, each described in one sentence.")
            List<String> verifiedChecks,

            @Doc("Whether all hosts have the commit record. A committed run cannot be rolled back.")
            boolean committed,

            @Doc("The hosts that are still locked by the run when the command exits.")
            List<String> lockedHosts,

            @Doc("The suggested next commands, with the most common one first.")
            List<String> next)
            implements RunJsonOutput {}

    @Doc("An action that still has to be performed on a host.")
    record UnresolvedAction(
            String host,
            @Doc("The name of the step.") String step,
            String description,
            RunEventJsonOutput.Failure failure) {}

    @Doc("A command that may have run fully or partially.")
    record InDoubtAction(
            String host,
            @Doc("The step number, starting at 1.") int step,
            @Doc("The name of the step.") String stepName,
            @Doc("A one-line description of the command.") String description) {}

    @Doc("A run that was started on this machine.")
    record Run(
            String run,
            JsonOutputEnums.RunStatus status,
            Optional<Instant> began,
            @Doc("The name of the runbook.") Optional<String> runbook,
            List<String> hosts)
            implements RunJsonOutput {
        public Run withStatus(JsonOutputEnums.RunStatus other) {
            return new Run(run, other, began, runbook, hosts);
        }
    }

    @Doc("A directory that contains retained artifacts of a run, as reported by `runs clean`.")
    record RetainedDirectory(
            @Doc("The run ID.") String run,

            @Doc("The host name. Absent if the directory is on this machine.")
            Optional<String> host,

            String path,
            @Doc("The disk usage in bytes.") long bytes,

            @Doc("The reason why the directory is still needed and is not removed.")
            Optional<String> neededBy,

            @Doc("Whether the directory was removed.") boolean removed)
            implements RunJsonOutput {}

    @Doc("A lock that `runbook unlock` found on a host.")
    record Lock(
            String host,
            @Doc("The run that holds the lock.") String run,
            String owner,
            Instant since,

            @Doc("Whether the lock owner is still connected.")
            boolean connected)
            implements RunJsonOutput {}
}
