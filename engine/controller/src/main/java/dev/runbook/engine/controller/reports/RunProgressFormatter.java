package dev.runbook.engine.controller.reports;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.text.PlanFormatter;
import dev.runbook.engine.runtime.text.StepCondenser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Renders the progress of a run. A playbook has one line for each task. A runbook has one line for each step, and its
 * hosts get their own lines unless all simply succeed.
 */
public final class RunProgressFormatter {
    private final OutputStyle style;
    private int steps;
    private Optional<Integer> checkpoint = Optional.empty();
    private Verbosity verbosity = Verbosity.NORMAL;

    /** The heading of the current step, until the step has something to report. */
    private List<String> withheldHeading = List.of();

    private final Map<String, HostProgress> hosts = new HashMap<>();
    private final Map<Integer, String> names = new HashMap<>();

    private final TaskTracker tasks = new TaskTracker();

    private final Map<Integer, RunPlan.Step> plannedSteps = new HashMap<>();

    /** Whether steps belong to tasks. They do in a revert or takeover of a playbook, although its task records are missing. */
    private boolean hasTaskSteps;

    /** The cause of a playbook's failure, which is left to the result of the run. */
    private Optional<RunEvent.StopCause> withheldCause = Optional.empty();

    private Optional<RunEvent.StopCause> shownCause = Optional.empty();

    /** Whether a step has started that a rollback passes without undoing it. */
    private boolean mayLeaveChanges;

    private final List<StepCondenser> condensers = ReportExtension.listInstalledCondensers();

    /** The latest consecutive steps that had nothing to do. They share one line, which keeps the numbers free of gaps. */
    private final List<Integer> idleSteps = new ArrayList<>();

    /** Whether the run has condensed steps. They are named even if they are idle, and so is any single idle step. */
    private boolean namesIdleSteps;

    /** The lines of the hosts that have succeeded in the current step, until another host has a different result. */
    private final List<String> withheldSuccesses = new ArrayList<>();

    private boolean hostsDiffer;

    private Optional<TaskOrigin.Play> latestPlay = Optional.empty();
    private String latestCleanupLine = "";

    /** The task that the rollback has announced last, and the hosts that it has named for that task. */
    private String undoneTask = "";

    private final Set<String> undoneHosts = new HashSet<>();

    private final ActionNotes notes = new ActionNotes();

    private record HostProgress(int finished, int total, Duration elapsed) {}

    public RunProgressFormatter(OutputStyle style, int steps) {
        this.style = style;
        this.steps = steps;
    }

    /** How much of a run is rendered. */
    public enum Verbosity {
        /** Only messages and failures, each below the heading of its step. */
        QUIET,
        /** Every step, with one line for consecutive tasks that have nothing to do. */
        NORMAL,
        /** Every step and host, and the output of successful commands. */
        DETAILED
    }

    public void setVerbosity(Verbosity verbosity) {
        this.verbosity = verbosity;
    }

    /** Returns the progress lines to print for a journal event. Many events produce no output. */
    public List<String> render(RunEvent event) {
        var endedTasks = tasks.accept(event);
        var all = new ArrayList<>(event instanceof RunEvent.ActionEnded ? List.<String>of() : takeNotes());
        all.addAll(renderCleanup(event));
        var lines = renderEvent(event);
        if (tasks.isPlaybook()) {
            all.addAll(renderTasks(endedTasks));
            all.addAll(selectLinesOfPlaybook(event, lines));
            return List.copyOf(all);
        }
        all.addAll(lines);
        lines = all;
        if (event instanceof RunEvent.StepIntended intended) {
            namesIdleSteps |= isCondensed(intended);
            withheldHeading = isShown(intended) ? List.of() : lines;
            if (!withheldHeading.isEmpty()) {
                if (verbosity == Verbosity.NORMAL && !hasTaskSteps) {
                    idleSteps.add(intended.step());
                }
                return List.of();
            }
        }
        if (!idleSteps.isEmpty() && (!lines.isEmpty() || event instanceof RunEvent.RunEnded)) {
            var name = namesIdleSteps && idleSteps.size() == 1 ? names.get(idleSteps.getFirst()) + "  " : "";
            var idle = formatStepHeading(idleSteps.getFirst(), idleSteps.getLast())
                    + style.dim(name + PlanFormatter.IDLE_NOTE);
            lines = Stream.concat(Stream.of(idle), lines.stream()).toList();
            idleSteps.clear();
        }
        if (event instanceof RunEvent.ActionEnded && !lines.isEmpty()) {
            lines = Stream.concat(withheldHeading.stream(), lines.stream()).toList();
            withheldHeading = List.of();
        }
        return verbosity == Verbosity.QUIET && event instanceof RunEvent.CommitBegan ? List.of() : lines;
    }

    /** Learns the steps from an event that an earlier process has already printed. */
    public void skip(RunEvent event) {
        var _ = tasks.accept(event);
        if (event instanceof RunEvent.RunPlanned
                || event instanceof RunEvent.StagePlanned
                || event instanceof RunEvent.StepIntended) {
            var _ = renderEvent(event);
        }
    }

    /**
     * Returns what a playbook has yet to print before the result of its run.
     *
     * @param causeInResult the cause that the result describes. Any other cause is rendered here.
     */
    public List<String> finish(Optional<RunEvent.StopCause> causeInResult) {
        var lines = takeNotes();
        lines.addAll(renderTasks(tasks.finish()));
        lines.addAll(renderWithheldCause(causeInResult));
        return lines;
    }

    private List<String> renderWithheldCause(Optional<RunEvent.StopCause> causeInResult) {
        var lines = new ArrayList<String>();
        if (withheldCause.isPresent() && !withheldCause.equals(causeInResult)) {
            lines.addAll(createFailureFormatter().renderStopCause(withheldCause.get()));
        }
        withheldCause = Optional.empty();
        return lines;
    }

    private FailureFormatter createFailureFormatter() {
        return new FailureFormatter(style, plannedSteps);
    }

    private TaskFormatter createTaskFormatter() {
        return new TaskFormatter(style, verbosity == Verbosity.DETAILED, withheldCause);
    }

    private List<String> renderTasks(List<TaskResult> ended) {
        var lines = new ArrayList<String>();
        for (var result : ended) {
            var play = result.task().play();
            if (play.isPresent() && !play.equals(latestPlay)) {
                lines.add(style.bold("PLAY [" + play.get().name() + "]")
                        + style.dim("  (" + play.get().location() + ")"));
                latestPlay = play;
            }
            lines.addAll(createTaskFormatter().render(result));
        }
        return lines;
    }

    /** Returns those of the lines for an event that the results of the tasks do not replace. */
    private List<String> selectLinesOfPlaybook(RunEvent event, List<String> lines) {
        if (event instanceof RunEvent.ActionEnded ended && !lines.isEmpty()) {
            var heading = createTaskFormatter().formatHeading(names.getOrDefault(ended.step(), ""));
            return Stream.concat(Stream.of(heading), lines.stream()).toList();
        }
        return event instanceof RunEvent.StepIntended || event instanceof RunEvent.StepResumed ? List.of() : lines;
    }

    private boolean isCondensed(RunEvent.StepIntended step) {
        return condensers.stream().anyMatch(condenser -> condenser.canCondense(step.type()));
    }

    private boolean isShown(RunEvent.StepIntended step) {
        return switch (verbosity) {
            case QUIET -> false;
            case NORMAL ->
                isCondensed(step)
                        || step.actions().values().stream()
                                .anyMatch(actions ->
                                        !actions.isEmpty() || step.roles().contains(StepExecutionRole.CHECKPOINT));
            case DETAILED -> true;
        };
    }

    private List<String> renderEvent(RunEvent event) {
        return switch (event) {
            case RunEvent.RunBegan began -> {
                // In a journal that is being watched, a resume follows the failure without a result in between.
                var lines = renderWithheldCause(Optional.empty());
                lines.add(style.bold("Run " + began.run()) + ": " + began.runbook());
                yield lines;
            }
            case RunEvent.RunPlanned planned -> {
                addSteps(planned.plan());
                yield List.of();
            }
            case RunEvent.StagePlanned staged -> {
                addSteps(staged.plan());
                yield renderHandledFailures(staged);
            }
            case RunEvent.StepIntended intended -> renderStepStart(intended);
            case RunEvent.StepResumed resumed -> renderStepResumed(resumed);
            case RunEvent.InDoubtResolved resolved ->
                List.of(formatStepHeading(resolved.step()) + resolved.host() + ": " + describeActionStatus(resolved)
                        + ", according to " + resolved.by() + nameAction(resolved));
            // The message of a task that has yet to end, such as a pause, cannot wait for the result of that task.
            case RunEvent.ActionEnded ended
            when tasks.isPlaybook() -> {
                if (tasks.findTaskOf(ended.step()).isEmpty()) {
                    notes.add(ended);
                }
                yield notes.take(style);
            }
            case RunEvent.ActionEnded ended -> renderAction(ended);
            case RunEvent.StepsReleased _, RunEvent.StepsWithdrawn _ -> List.of();
            case RunEvent.StepEnded _, RunEvent.RunCommitted _, RunEvent.RunEnded _ -> List.of();
            case RunEvent.CommitBegan commit ->
                List.of(formatStepHeading(commit.step()) + style.yellow("Commit: " + PlanFormatter.COMMIT_NOTE));

            case RunEvent.RetryBegan _ -> {
                notes.allowRepetition();
                yield List.of(style.yellow("Retrying the steps after the last checkpoint."));
            }
            case RunEvent.StepUndoBegan began when namesTasks() -> renderUndoOfTask(began);
            case RunEvent.StepUndoBegan began ->
                List.of(formatStepHeading(began.step())
                        + style.yellow("rolling back")
                        + (names.containsKey(began.step()) ? ": " + names.get(began.step()) : ""));
            // The notes of undo actions are part of the run's result.
            case RunEvent.UndoEnded ended -> renderUndoResult(ended).stream().toList();
            case RunEvent.RunFailed failed -> {
                var lines = renderHandledFailures(failed);
                lines.addAll(renderNewCause(failed.cause()));

                yield lines;
            }
            case RunEvent.RunResumed _ -> List.of();
            case RunEvent.RollbackBegan began -> {
                var lines = new ArrayList<>(renderNewCause(began.cause()));
                lines.add(style.yellow(describeRollback()));
                undoneTask = "";
                yield lines;
            }
        };
    }

    /** The items of a loop share one line. */
    private List<String> renderUndoOfTask(RunEvent.StepUndoBegan began) {
        var name = tasks.findTaskOf(began.step()).map(TaskRecord::name).orElse(names.getOrDefault(began.step(), ""));
        var location = formatLocation(began.step());
        var task = location.isEmpty() ? name : location;
        if (!task.equals(undoneTask)) {
            undoneTask = task;
            undoneHosts.clear();
        }
        var added = began.hosts().stream().filter(undoneHosts::add).toList();
        return added.isEmpty()
                ? List.of()
                : List.of(createTaskFormatter().formatHeading(name) + "  " + style.yellow("rolling back") + ": "
                        + String.join(", ", added) + location);
    }

    /** Announces the stages that follow a failure. */
    private List<String> renderCleanup(RunEvent event) {
        if (!(event instanceof RunEvent.StagePlanned staged)) {
            return List.of();
        }
        var line = "";
        if (staged.plan().stages().getFirst().kind() == RunPlan.StageKind.CLEANUP) {
            line = staged.plan().steps().stream().allMatch(step -> step.roles().contains(Planner.HANDLER))
                    ? "Running the forced handlers."
                    : "Running the tasks of `always`.";
        }
        boolean isNew = !line.isEmpty() && !line.equals(latestCleanupLine);
        latestCleanupLine = line;
        return isNew ? List.of(style.yellow(line)) : List.of();
    }

    /** Learns the steps from the journal, as a resumed run must. Their total is unknown until the last stage. */
    private void addSteps(RunPlan plan) {
        steps = plan.hasLastStage()
                ? plan.stages().getFirst().firstStep() + plan.steps().size()
                : 0;
        for (var step : plan.steps()) {
            names.put(step.index(), step.name());
            plannedSteps.put(step.index(), step);
            hasTaskSteps |= step.location().isPresent();
        }
    }

    private List<String> renderHandledFailures(RunEvent event) {
        var hostsByStep = new TreeMap<Integer, List<String>>();
        for (var verdict : RunHistory.listVerdicts(event)) {
            if (verdict.status() == StepVerdict.Status.HANDLED && !tasks.isPlaybook()) {
                hostsByStep
                        .computeIfAbsent(verdict.step(), _ -> new ArrayList<>())
                        .add(verdict.host());
            }
        }
        var lines = new ArrayList<String>();
        hostsByStep.forEach((step, failed) -> lines.add("        " + String.join(", ", failed) + ": "
                + style.yellow(createFailureFormatter().describeStep(step, names.getOrDefault(step, ""))
                        + " has not succeeded, and is retried, rescued or ignored")));
        return lines;
    }

    private String describeFailure(RunEvent.ActionEnded ended) {
        var step = plannedSteps.get(ended.step());
        // For a judged step, the interpreter decides whether an exit status is a failure.
        return step != null && step.roles().contains(RunPlan.JUDGED)
                ? style.yellow(ended.result().findFailure().orElseThrow().summary())
                : style.red("failed");
    }

    private List<String> renderNewCause(RunEvent.StopCause cause) {
        if (tasks.isPlaybook()) {
            withheldCause = Optional.of(cause);
            return List.of();
        }
        boolean isNew = !shownCause.equals(Optional.of(cause));
        shownCause = Optional.of(cause);
        return isNew ? createFailureFormatter().renderStopCause(cause) : List.of();
    }

    private String describeRollback() {
        if (checkpoint.isPresent()) {
            return "Rolling back to the checkpoint at "
                    + createFailureFormatter().describePosition(checkpoint.get()) + ".";
        }
        return mayLeaveChanges
                ? "Rolling back every step that has an undo."
                : "Rolling back all hosts to their original state.";
    }

    private void resetHosts() {
        hosts.clear();
        withheldSuccesses.clear();
        hostsDiffer = false;
    }

    private List<String> renderStepStart(RunEvent.StepIntended intended) {
        resetHosts();
        mayLeaveChanges |= intended.roles().contains(RunPlan.CLEANUP)
                || intended.actions().values().stream()
                        .flatMap(List::stream)
                        .anyMatch(action -> action.hasEffect(Effect.HasNoUndo.class));
        names.put(intended.step(), intended.name());
        intended.actions()
                .forEach((host, actions) -> hosts.put(host, new HostProgress(0, actions.size(), Duration.ZERO)));
        if (intended.actions().isEmpty() && verbosity == Verbosity.DETAILED) {
            return List.of(formatTitle(intended.step()) + style.dim("  (skipped)"));
        }
        if (intended.roles().contains(StepExecutionRole.CHECKPOINT)
                && !intended.actions().isEmpty()) {
            checkpoint = Optional.of(intended.step());
            return List.of(formatTitle(intended.step()) + style.dim("  (" + PlanFormatter.CHECKPOINT_NOTE + ")"));
        }
        var idle = intended.actions().values().stream().allMatch(List::isEmpty);
        // A read-only step without actions, such as a pre-flight check, has done its work during planning.
        var note = intended.roles().contains(StepExecutionRole.READ_ONLY)
                        && !intended.actions().isEmpty()
                        && verbosity != Verbosity.DETAILED
                ? "(done while planning)"
                : PlanFormatter.IDLE_NOTE;
        return List.of(formatTitle(intended.step()) + (idle ? style.dim("  " + note) : ""));
    }

    private List<String> renderStepResumed(RunEvent.StepResumed resumed) {
        resetHosts();
        withheldHeading = List.of();
        resumed.actions()
                .forEach((host, actions) -> hosts.put(host, new HostProgress(0, actions.size(), Duration.ZERO)));
        return List.of(formatTitle(resumed.step()) + style.dim("  (resumed)"));
    }

    private String nameAction(RunEvent.InDoubtResolved resolved) {
        var step = plannedSteps.get(resolved.step());
        var actions = step == null ? List.<Action>of() : step.actionsOn(resolved.host());
        return resolved.index() < actions.size()
                ? ": " + actions.get(resolved.index()).describe()
                : "";
    }

    private static String describeActionStatus(RunEvent.InDoubtResolved resolved) {
        return switch (resolved.status()) {
            case DONE -> "the action completed";
            case ALREADY_DONE -> "the change was already in place before the run";
            case FAILED -> "the action failed";
            case NOT_STARTED -> "the action was not performed";
            case UNDONE -> "the action was undone";
            case IN_DOUBT -> "the result of the action is unknown";
        };
    }

    private boolean namesTasks() {
        return tasks.isPlaybook() || hasTaskSteps;
    }

    /** Returns the name of a step with its number, or with the file and line of its task. */
    private String formatTitle(int step) {
        var name = names.getOrDefault(step, "");
        return namesTasks()
                ? createTaskFormatter().formatHeading(name) + formatLocation(step)
                : formatStepHeading(step, step) + name;
    }

    private String formatLocation(int step) {
        return Optional.ofNullable(plannedSteps.get(step))
                .flatMap(RunPlan.Step::location)
                .map(text -> style.dim("  (" + text + ")"))
                .orElse("");
    }

    /** Returns the heading of a step. The total number of steps is omitted if the plan is unknown. */
    private String formatStepHeading(int step) {
        return namesTasks()
                ? createTaskFormatter().formatHeading(names.getOrDefault(step, "")) + "  "
                : formatStepHeading(step, step);
    }

    private String formatStepHeading(int first, int last) {
        return style.bold("[" + PlanFormatter.formatStepNumbers(first, last) + (steps == 0 ? "" : "/" + steps) + "]")
                + " ";
    }

    private Optional<String> renderUndoResult(RunEvent.UndoEnded ended) {
        return ended.result().succeeded() || ended.result() instanceof ActionResult.NotStartedResult
                ? Optional.empty()
                : Optional.of(formatHostLine(
                        ended.host(), style.red("not undone"), ended.result().took()));
    }

    /** A note waits for the hosts that may still report it too, unless other lines have to follow it. */
    private List<String> renderAction(RunEvent.ActionEnded ended) {
        notes.add(ended);
        var lines = new ArrayList<>(renderActionResult(ended));
        if (verbosity == Verbosity.DETAILED) {
            lines.addAll(renderCommandOutput(ended.result()));
        }
        var busyHosts = hosts.entrySet().stream()
                .filter(host -> host.getValue().finished() < host.getValue().total())
                .map(Map.Entry::getKey);
        if (!lines.isEmpty() || busyHosts.allMatch(notes::areSharedBy)) {
            lines.addAll(0, takeNotes());
        }
        return lines;
    }

    private List<String> takeNotes() {
        var lines = notes.take(style);
        if (!lines.isEmpty()) {
            lines.addAll(0, withheldHeading);
            withheldHeading = List.of();
        }
        return lines;
    }

    /** Returns the indented output of a successful command, including an exit status other than 0. */
    static List<String> renderCommandOutput(ActionResult result) {
        var lines = new ArrayList<String>();
        if (result instanceof ActionResult.SuccessResult success) {
            success.output().ifPresent(output -> {
                output.listOutputLines().forEach(line -> lines.add("          | " + line));
                if (output.code() != 0) {
                    lines.add("          exit status " + output.code());
                }
            });
        }
        return lines;
    }

    private List<String> renderActionResult(RunEvent.ActionEnded ended) {
        var line = renderHostResult(ended);
        if (line.isEmpty()) {
            return List.of();
        }
        hostsDiffer |= !ended.result().succeeded()
                || (ended.result() instanceof ActionResult.UnchangedResult(var _, var reason) && reason.isPresent());
        if (verbosity == Verbosity.NORMAL && !hostsDiffer) {
            withheldSuccesses.add(line.get());
            return List.of();
        }
        var lines = new ArrayList<>(withheldSuccesses);
        withheldSuccesses.clear();
        lines.add(line.get());
        return List.copyOf(lines);
    }

    private Optional<String> renderHostResult(RunEvent.ActionEnded ended) {
        var before = hosts.get(ended.host());
        if (before == null) {
            return Optional.empty();
        }
        var now = new HostProgress(
                before.finished() + 1,
                before.total(),
                before.elapsed().plus(ended.result().took()));
        hosts.put(ended.host(), now);
        return switch (ended.result()) {
            case ActionResult.SuccessResult _, ActionResult.UnchangedResult _ ->
                now.finished() == now.total() && verbosity != Verbosity.QUIET
                        ? Optional.of(formatHostLine(
                                ended.host(),
                                ended.result() instanceof ActionResult.UnchangedResult(var _, var reason)
                                                && reason.isPresent()
                                        ? style.dim(reason.get())
                                        : style.green("ok"),
                                now.elapsed()))
                        : Optional.empty();
            case ActionResult.FailedResult _,
                    ActionResult.PreconditionFailedResult _,
                    ActionResult.UndeliveredResult _,
                    ActionResult.LockLostResult _ ->
                Optional.of(formatHostLine(ended.host(), describeFailure(ended), now.elapsed()));
            case ActionResult.UnknownOutcomeResult _ ->
                Optional.of(formatHostLine(ended.host(), style.red("in doubt"), now.elapsed()));
            case ActionResult.NotStartedResult _ -> Optional.empty();
        };
    }

    /**
     * Formats a host's result line without String.format, which would parse the format string for each of thousands of
     * lines.
     */
    private static String formatHostLine(String host, String result, Duration took) {
        long tenths = (took.toMillis() + 50) / 100;
        return "        " + host + " ".repeat(Math.max(0, 20 - host.length())) + " " + result + "  " + tenths / 10 + "."
                + tenths % 10 + "s";
    }
}
