package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.step.Doc;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** JSON output lines for the events of a run, in journal order. */
public sealed interface RunEventJsonOutput extends JsonOutputRecord {
    @Doc("A run started, or another controller took over the run.")
    record RunBegan(
            Instant at,
            String run,
            @Doc("The name of the runbook.") String runbook,
            List<String> hosts,

            @Doc("The controller's epoch, a number that starts at 1 and increases each time a controller takes over"
                    + " the run.")
            long epoch,

            @Doc("The absolute path of the runbook file.") String runbookFile,
            List<String> inventories,

            @Doc("The input values by name, excluding inputs of type secret.")
            Map<String, String> inputs,

            @Doc("The SHA-256 of the runbook file, in hexadecimal. Absent if it was not computed.")
            Optional<String> runbookSha256)
            implements RunEventJsonOutput {}

    @Doc("The plan of the run or of its first stage, which is written to disk before the first step starts.")
    record RunPlanned(Instant at, List<RunStep> steps) implements RunEventJsonOutput {}

    @Doc("A further stage was planned with the results of the earlier stages.")
    record StagePlanned(
            Instant at,

            @Doc("A cleanup stage runs tasks of `always` after a failure.")
            RunPlan.StageKind kind,

            List<RunStep> steps,

            @Doc("The verdicts for steps of earlier stages.")
            List<TaskVerdict> verdicts)
            implements RunEventJsonOutput {}

    @Doc(
            "The result of a task on a host, after its conditions and its handling of failures. It overrides the results of the actions.")
    record TaskVerdict(
            @Doc("The step number, starting at 1.") int step,
            String host,
            boolean changed,

            @Doc("A handled failure was ignored, rescued or retried.")
            StepVerdict.Status status) {}

    @Doc(
            "A task has failed, and nothing handles the failure. The tasks of `always` follow, and then the run rolls back or stops. A run without an interpreter has this event only if it stops.")
    record RunFailed(Instant at, FailureCause cause, List<TaskVerdict> verdicts) implements RunEventJsonOutput {}

    @Doc("A stopped run continues with the remaining actions of its last stage.")
    record RunResumed(Instant at) implements RunEventJsonOutput {}

    @Doc("A step of a run.")
    record RunStep(
            @Doc("The step number, starting at 1.") int number,
            String name,
            @Doc("The step type, such as wait-for.") String stepType,

            @Doc("Whether this step commits the run. After the commit, the run can no longer be rolled back.")
            boolean commits,

            List<HostActions> hosts) {}

    @Doc("A step is about to start. This event is written to disk before anything is sent to a host.")
    record StepBegan(
            Instant at,
            @Doc("The step number, starting at 1.") int step,
            String name,
            String stepType,
            List<HostActions> hosts)
            implements RunEventJsonOutput {}

    @Doc("The actions for one host.")
    record HostActions(String host, List<PlanJsonOutput.Action> actions) {}

    @Doc("An action finished on a host.")
    record ActionEnded(
            Instant at,
            @Doc("The step number, starting at 1.") int step,
            String host,

            @Doc("The number of the action within the step on this host, starting at 1.")
            int action,

            JsonOutputEnums.ActionResultKind result,
            @Doc("The duration in seconds.") double took,
            Optional<Failure> failure)
            implements RunEventJsonOutput {}

    @Doc("The reason why an action failed.")
    record Failure(
            @Doc("A one-line description of the failure.") String summary,

            @Doc("The command that failed, with secrets masked.")
            Optional<String> command,

            @Doc("The exit code of the failed command.") OptionalInt exitCode,

            @Doc("The last lines of standard error, up to 4 KiB, with secrets masked.")
            String stderr) {}

    @Doc("A resumed run starts or retries the actions of a step.")
    record StepResumed(
            Instant at,
            @Doc("The step number, starting at 1.") int step,
            List<HostActionNumbers> hosts) implements RunEventJsonOutput {}

    @Doc("Identifies the actions of a step on one host by their positions in the step.")
    record HostActionNumbers(
            String host,

            @Doc("The numbers of the actions within the step on this host, starting at 1.")
            List<Integer> actions) {}

    @Doc("The journal had no result for an action, so the host or the user reported whether the action had completed.")
    record InDoubtResolved(
            Instant at,
            @Doc("The step number, starting at 1.") int step,
            String host,

            @Doc("The number of the action within the step on this host, starting at 1.")
            int action,

            RunState.ActionStatus status,

            @Doc("Who reported whether the action had completed: a host or the user.")
            String by)
            implements RunEventJsonOutput {}

    @Doc("Hosts may start this range of steps without waiting for each other.")
    record StepsReleased(
            Instant at,

            @Doc("The number of the first step, starting at 1.")
            int first,

            int last) implements RunEventJsonOutput {}

    @Doc("A failure cancelled this step and the steps queued after it before they started on any host.")
    record StepsWithdrawn(
            Instant at,

            @Doc("The number of the first step, starting at 1.")
            int first) implements RunEventJsonOutput {}

    @Doc("All hosts have finished the step.")
    record StepEnded(
            Instant at,
            @Doc("The step number, starting at 1.") int step) implements RunEventJsonOutput {}

    @Doc("The controller is sending the commit record to all hosts.")
    record CommitBegan(
            Instant at,
            @Doc("The step number, starting at 1.") int step) implements RunEventJsonOutput {}

    @Doc("All hosts have the commit record. The run can no longer be rolled back.")
    record RunCommitted(
            Instant at,
            @Doc("The step number, starting at 1.") int step) implements RunEventJsonOutput {}

    @Doc("A rollback started because an action failed or the user requested it.")
    record RollbackBegan(Instant at, FailureCause cause) implements RunEventJsonOutput {}

    @Doc("The reason why a run was rolled back or stopped.")
    record FailureCause(
            JsonOutputEnums.CauseKind kind,
            @Doc("The step number, starting at 1.") OptionalInt step,
            @Doc("The name of the step.") Optional<String> stepName,
            Optional<String> host,
            @Doc("The action that failed.") Optional<String> action,
            Failure failure) {}

    @Doc("The listed hosts are about to roll back a step.")
    record StepUndoBegan(
            Instant at,
            @Doc("The step number, starting at 1.") int step,
            List<String> hosts) implements RunEventJsonOutput {}

    @Doc("An attempt to undo an action finished on a host.")
    record UndoEnded(
            Instant at,
            @Doc("The step number, starting at 1.") int step,
            String host,

            @Doc(
                    "The number of the action being undone, starting at 1. Numbers beyond the actions of the step belong to a restart with the restored files.")
            int action,

            JsonOutputEnums.ActionResultKind result,
            @Doc("The duration in seconds.") double took,
            Optional<Failure> failure)
            implements RunEventJsonOutput {}

    @Doc("A run that stopped at a checkpoint after a failure retries the steps that follow the checkpoint.")
    record RetryBegan(
            Instant at,

            @Doc("The number of the attempt. It comes from a counter that increases each time the run is resumed or"
                    + " taken over.")
            long attempt)
            implements RunEventJsonOutput {}

    @Doc("The run ended. A run that ended before its first step has the state `rolled-back`.")
    record RunEnded(Instant at, RunEvent.ExitState ending) implements RunEventJsonOutput {}
}
