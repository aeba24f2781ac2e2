package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.execute.RevertPlanBuilder;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.text.MultiHostOutputLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Renders a failure as text that states what failed, where and why.
 *
 * @param steps the planned steps by index. A step that is missing is referred to by its number.
 */
public record FailureFormatter(OutputStyle style, Map<Integer, RunPlan.Step> steps) {
    public FailureFormatter(OutputStyle style) {
        this(style, Map.of());
    }

    /** Returns a formatter for the run with the given events. */
    public static FailureFormatter of(OutputStyle style, List<RunEvent> events) {
        var steps = new HashMap<Integer, RunPlan.Step>();
        JournalFile.replayPlan(events).steps().forEach(step -> steps.put(step.index(), step));
        return new FailureFormatter(style, steps);
    }

    String describeStep(int index, String name) {
        return findTask(index).map(RunPlan.Step::describe).orElse("step " + (index + 1) + " (" + name + ")");
    }

    private Optional<RunPlan.Step> findTask(int index) {
        return Optional.ofNullable(steps.get(index))
                .filter(step -> step.location().isPresent());
    }

    String describePosition(int index) {
        var step = steps.get(index);
        return step == null ? "step " + (index + 1) : step.describePosition();
    }

    public List<String> renderStopCause(StopCause cause) {
        return switch (cause) {
            case StopCause.ActionFailed failed -> {
                var lines = new ArrayList<String>();
                lines.add(style.red("failed") + " on " + failed.host() + ", "
                        + describeStep(failed.step(), failed.stepName()) + ": " + describeFailure(failed.action()));
                lines.addAll(renderFailureDetails(failed.failure()));
                yield lines;
            }
            case StopCause.HostLost lost ->
                List.of(style.red("connection lost") + " to " + lost.host() + " in "
                        + describeStep(lost.step(), lost.stepName()) + ": " + lost.reason());
            case StopCause.TaskFailed failed -> List.of(style.red("failed") + ": " + failed.describe());
            case StopCause.LoginFailed failed -> List.of(style.red("failed") + ": " + failed.describe());
            case StopCause.StopRequested requested -> List.of(style.yellow("reason") + ": " + requested.by());
        };
    }

    /** Returns the outcome of a run in one line, for the heading of a report. */
    public static String describeOutcome(RunOutcome outcome, List<RunEvent> events) {
        return switch (outcome) {
            case RunOutcome.SuccessOutcome _ ->
                RevertPlanBuilder.isPartialRevert(events)
                        ? "Partly reverted: the changes of the commands without an undo remain"
                        : "Succeeded";
            case RunOutcome.RolledBackOutcome rolledBack ->
                rolledBack.remainingChanges().isEmpty()
                        ? "Rolled back: all hosts are in their original state"
                        : "Rolled back: the notes say what remains";
            case RunOutcome.InterruptedOutcome interrupted ->
                "Interrupted: " + FollowUpCommandSuggester.describeInterruptedRun(interrupted, events);
            case RunOutcome.LockLostOutcome _ -> "Taken over: another controller now owns the run";
            case RunOutcome.CheckpointOutcome stopped ->
                (stopped.paused() ? "Paused" : "Partly applied") + ": "
                        + of(OutputStyle.PLAIN, events).describeChangesNotRolledBack(stopped);
            case RunOutcome.StoppedOutcome _ -> "Stopped: nothing was undone";
            case RunOutcome.ManualInterventionOutcome _ -> "Manual intervention required";
            case RunOutcome.DecisionRequiredOutcome _ ->
                "Decision required: check on the hosts whether the commands with an unknown result were executed";
            case RunOutcome.NotStartedOutcome _ -> "Not started: no host was changed";
        };
    }

    /** Describes a complete rollback in a sentence without a final period. */
    public static String describeRollback(List<String> remainingChanges) {
        return remainingChanges.isEmpty()
                ? "All hosts were rolled back to their original state"
                : "All hosts were rolled back, and the notes say what remains";
    }

    /** Describes a stop in a sentence without a final period. */
    public static String describeStop(RunOutcome.StoppedOutcome stopped) {
        return "Nothing was undone, because " + stopped.obstacle();
    }

    /** Describes where a rollback has stopped, and which hosts keep changes. */
    public String describeChangesNotRolledBack(RunOutcome.CheckpointOutcome stopped) {
        return describeChangesNotRolledBack(stopped.checkpoint(), stopped.changedHosts());
    }

    /** Describes which hosts keep the changes that a run made before a checkpoint. */
    public String describeChangesNotRolledBack(int checkpoint, List<String> changedHosts) {
        return "the changes up to the checkpoint at " + describePosition(checkpoint) + " remain"
                + (changedHosts.isEmpty() ? "" : " on " + String.join(", ", changedHosts));
    }

    /** Renders the reason why a run did not succeed. Returns an empty list for a successful run. */
    public List<String> renderOutcome(RunOutcome outcome) {
        var lines = new ArrayList<>(renderCause(outcome));
        lines.addAll(renderRemainingChanges(outcome.remainingChanges()));
        return lines;
    }

    /** Like {@link #renderOutcome}, but without the changes that remain. */
    public List<String> renderCause(RunOutcome outcome) {
        var lines =
                new ArrayList<>(findCause(outcome).map(this::renderStopCause).orElse(List.of()));
        switch (outcome) {
            case RunOutcome.StoppedOutcome stopped ->
                lines.add(style.yellow("no rollback") + ": " + stopped.obstacle());
            case RunOutcome.LockLostOutcome(var by) -> lines.add("  " + by);
            case RunOutcome.DecisionRequiredOutcome(var inDoubt) ->
                inDoubt.forEach(action -> lines.addAll(renderCommandWithUnknownOutcome(action)));
            case RunOutcome _ -> lines.addAll(renderFailedActions(outcome.unresolvedActions()));
        }
        return lines;
    }

    /** Returns the cause that {@link #renderOutcome} describes, if any. */
    public static Optional<StopCause> findCause(RunOutcome outcome) {
        return switch (outcome) {
            case RunOutcome.RolledBackOutcome rolledBack -> Optional.of(rolledBack.cause());
            case RunOutcome.CheckpointOutcome stopped -> Optional.of(stopped.cause());
            case RunOutcome.StoppedOutcome stopped -> Optional.of(stopped.cause());
            case RunOutcome.InterruptedOutcome interrupted -> Optional.of(interrupted.cause());
            case RunOutcome.SuccessOutcome _,
                    RunOutcome.LockLostOutcome _,
                    RunOutcome.ManualInterventionOutcome _,
                    RunOutcome.DecisionRequiredOutcome _,
                    RunOutcome.NotStartedOutcome _ -> Optional.empty();
        };
    }

    /** Renders an outcome for a report. For a stopped run, adds the commands that continue it and take it back. */
    public List<String> renderOutcomeWithFollowUps(RunOutcome outcome, List<RunEvent> events) {
        var lines = new ArrayList<>(renderOutcome(outcome));
        var began = RunHistory.findFirst(events, RunEvent.RunBegan.class);
        if (began.isPresent() && outcome instanceof RunOutcome.StoppedOutcome) {
            for (var next : new FollowUpCommandSuggester(began.get().run(), events).suggestCommandsFor(outcome)) {
                lines.add("next: " + next.command() + "   " + next.purpose());
            }
        }
        return lines;
    }

    /** Converts an action description such as "stop nginx" to an error message such as "could not stop nginx". */
    public static String describeFailure(String action) {
        if (action.startsWith("run ")) {
            // "could not run" would suggest that the command did not start.
            return action.substring("run ".length()) + " failed";
        }
        return action.startsWith("wait until ")
                ? "gave up waiting" + action.substring("wait".length())
                : "could not " + action;
    }

    public List<String> renderRemainingChanges(List<String> differences) {
        return differences.stream()
                .map(difference -> style.yellow("note") + ": " + difference)
                .toList();
    }

    /** Formats failed actions grouped by cause, so that each cause is printed only once. */
    public List<String> renderFailedActions(List<RunOutcome.UnresolvedAction> actions) {
        var byCause = new LinkedHashMap<OperationFailure, Map<String, List<String>>>();
        for (var action : actions) {
            byCause.computeIfAbsent(action.failure(), _ -> new TreeMap<>())
                    .computeIfAbsent(action.host(), _ -> new ArrayList<>())
                    .add(describeFailure(action.action()) + style.dim("  [" + action.step() + "]"));
        }
        var lines = new ArrayList<String>();
        byCause.forEach((cause, byHost) -> {
            MultiHostOutputLine.mergeLinesAcrossHosts(byHost).forEach(line -> lines.add("  " + line.format()));
            lines.addAll(renderFailureDetails(cause));
        });
        return lines;
    }

    /** Renders a command that has no recorded result, so it may or may not have run. */
    public List<String> renderCommandWithUnknownOutcome(UnknownOutcomeAction action) {
        // A playbook shows its step numbers only here, in the form that `--assume-done` takes.
        var step = findTask(action.step()).isPresent()
                ? describeStep(action.step(), action.stepName()) + ", " + (action.step() + 1) + ":" + action.host()
                : describePosition(action.step()) + ", " + action.stepName();
        return List.of("  " + action.host() + ": may have run fully or partially: "
                + action.program().describe().replaceFirst("^run ", "")
                + style.dim("  [" + step + "]"));
    }

    /** Renders the reason for a failure and the details of the failed command, one item per line. */
    public static List<String> renderFailureDetails(OperationFailure failure) {
        var lines = new ArrayList<String>();
        lines.add("    because: " + failure.summary());
        failure.command().ifPresent(command -> lines.add("    command: " + command));
        failure.exitCode().ifPresent(code -> lines.add("    status:  " + code));
        failure.stderr().lines().forEach(line -> lines.add("    stderr:  " + line));
        return lines;
    }
}
