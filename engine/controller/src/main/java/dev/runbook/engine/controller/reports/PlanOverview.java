package dev.runbook.engine.controller.reports;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.text.PlanFormatter;
import dev.runbook.engine.runtime.text.PlanSummaryFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Renders a plan as the answers to four questions: which data is lost, how long the downtime is, which steps run, and
 * how to get back.
 */
public final class PlanOverview {
    private final Plan plan;
    private final OutputStyle style;
    private final boolean detailed;

    /** The steps, including those of the forecast. */
    private final List<PlannedStep> steps;

    /** Creates an overview. A detailed overview shows every action with its flags. */
    public PlanOverview(Plan plan, OutputStyle style, boolean detailed) {
        this.plan = plan;
        this.style = style;
        this.detailed = detailed;
        this.steps = plan.withForecastSteps().steps();
    }

    /**
     * Returns the lines below the title of the plan.
     *
     * @param inputs the run's inputs by name, without secrets
     * @param comparison the result of comparing the plan with the live data, if there was a comparison
     * @param estimate the estimated downtime and its basis, if there is an estimate
     */
    public List<String> render(Map<String, String> inputs, List<String> comparison, List<String> estimate) {
        var stepLines = detailed
                ? new PlanFormatter(style).renderSteps(plan)
                : new PlanSummaryFormatter(style, ReportExtension.listInstalledCondensers()).renderSteps(plan);
        if (plan.isObservationOnly()) {
            return stepLines;
        }
        var known = PlanConsequences.of(plan, inputs);
        var lines = new ArrayList<String>();
        if (known.onlyCopiesData()) {
            lines.add("This plan changes no host: no data loss, no downtime, and nothing to undo.");
            lines.addAll(stepLines);
            return lines;
        }
        var caveat = hasUnknownEffects()
                ? List.of("This does not cover what the commands or later stages of the plan do.")
                : List.<String>of();
        var loss =
                known.dataLoss().isEmpty() ? List.of("Only what the steps below replace or remove.") : known.dataLoss();
        lines.addAll(renderAnswer("Data loss:", List.of(loss, comparison, caveat)));
        var downtime = known.downtime().isEmpty() ? List.of(describeInterruptions()) : known.downtime();
        lines.addAll(renderAnswer("Downtime:", List.of(downtime, estimate, caveat)));
        lines.add(style.bold("Steps:") + (detailed ? "" : style.dim(" (use -v to show every action and flag)")));
        lines.addAll(stepLines);
        var wayBack = known.wayBack().isEmpty()
                ? List.of("If the finished run can be taken back, its result prints the command.")
                : known.wayBack();
        lines.addAll(renderAnswer("Way back:", List.of(describeRollback(), wayBack, describeControllerLoss())));
        lines.add("");
        return lines;
    }

    private List<String> renderAnswer(String label, List<List<String>> parts) {
        var lines = new ArrayList<String>();
        for (var part : parts) {
            for (var line : part) {
                lines.add((lines.isEmpty() ? style.bold(label) + " " : "  ") + line);
            }
        }
        return lines;
    }

    private boolean hasUnknownEffects() {
        return plan.forecast().isPresent()
                || steps.stream()
                        .flatMap(PlannedStep::streamForwardActions)
                        .anyMatch(action -> action instanceof RunCommandAction command
                                && command.options().isPresent()
                                && !command.isObservation());
    }

    private String describeInterruptions() {
        var interrupted = new TreeSet<String>();
        for (var step : steps) {
            step.streamForwardActions()
                    .flatMap(action -> action.effects().stream())
                    .forEach(effect -> {
                        switch (effect) {
                            case Effect.StopsService(var unit) -> interrupted.add(unit);
                            case Effect.RestartsService(var unit) -> interrupted.add(unit);
                            case Effect.MayRestartServices(var units, var _) -> interrupted.addAll(units);
                            case Effect.StopsContainer(var name) -> interrupted.add(name);
                            case Effect.RebootsHost _ -> interrupted.add("every service on a host that reboots");
                            case Effect _ -> {}
                        }
                    });
        }
        return interrupted.isEmpty()
                ? "None planned. No step interrupts a service directly."
                : "Not estimated. The steps interrupt " + String.join(", ", interrupted) + ".";
    }

    private List<String> describeRollback() {
        var undoable = steps.stream().takeWhile(step -> !step.commits()).toList();
        var limit = undoable.size() < steps.size()
                ? " before " + steps.get(undoable.size()).describePosition()
                : "";
        var extent = undoable.stream().anyMatch(PlannedStep::isCheckpoint)
                ? "back to the last checkpoint."
                : "every host back.";
        var lines = new ArrayList<>(
                undoable.stream().anyMatch(PlanOverview::mayLackUndo)
                        ? describeStops(undoable)
                        : List.of("A failure or Ctrl-C" + limit + " rolls " + extent));
        listSteps(undoable, step -> step.streamForwardActions().anyMatch(PlanOverview::isIrreversible))
                .ifPresent(found -> lines.add("Exception: a rollback cannot undo everything in " + found + "."));
        listSteps(
                        undoable,
                        step -> !step.rollsBack() || step.roles().contains(StepExecutionRole.CONTINUES_AFTER_FAILURE))
                .ifPresent(found -> lines.add("Exception: a failure in " + found + " starts no rollback."));
        describeAssumption(undoable).ifPresent(lines::add);
        if (plan.warnings().stream().anyMatch(warning -> warning.code().equals("incomplete-forecast"))) {
            lines.add(
                    "Exception: a part that the plan cannot show may have a command without an undo, after which a failure stops the run.");
        }
        if (undoable.size() + 1 < steps.size()) {
            lines.add("After a later failure, fix the cause and resume the run.");
        }
        return lines;
    }

    /** Describes up to which step a failure rolls back, for the start of the run and for its first checkpoint. */
    private static List<String> describeStops(List<PlannedStep> undoable) {
        var parts = new ArrayList<List<PlannedStep>>();
        for (var step : undoable) {
            if (parts.isEmpty() || step.isCheckpoint()) {
                parts.add(new ArrayList<>());
            }
            parts.getLast().add(step);
        }
        var lines = new ArrayList<String>();
        for (var part : parts.subList(0, Math.min(2, parts.size()))) {
            lines.add(describeStop(part));
        }
        if (parts.size() > 2) {
            lines.add("After each later checkpoint, a failure rolls back to that checkpoint until a step has no undo.");
        }
        boolean hasTasks = undoable.stream().anyMatch(step -> step.task().isPresent());
        lines.add(
                hasTasks
                        ? "To roll back after a command, set the task variable `runbook_undo` or `runbook_checkpoint`."
                        : "To roll back after a command, give it an `undo`, or add a `checkpoint` step.");
        return lines;
    }

    /** Describes the steps from the start of the run or from a checkpoint, up to the next checkpoint. */
    private static String describeStop(List<PlannedStep> part) {
        var first = part.getFirst();
        var subject = first.isCheckpoint() ? "After " + first.describePosition() + ", a failure" : "A failure";
        var extent = first.isCheckpoint() ? " rolls back to that checkpoint." : " rolls back.";
        var earliest =
                part.stream().filter(PlanOverview::mayLackUndo).findFirst().orElse(null);
        if (earliest == null) {
            return subject + extent;
        }
        var certain = part.stream().filter(PlanOverview::lacksUndo).findFirst().map(PlanOverview::nameTask);
        var text = new StringBuilder(subject + " before " + nameTask(earliest) + extent);
        if (certain.equals(Optional.of(nameTask(earliest)))) {
            return text
                    + " Once that task has started, a failure stops the run and undoes nothing, because the task has no undo.";
        }
        text.append(
                " That task may make a change without an undo, after which a failure stops the run and undoes nothing.");
        certain.ifPresent(task -> text.append(" That is certain once " + task + " has started."));
        return text.toString();
    }

    private static boolean mayLackUndo(PlannedStep step) {
        return step.canPreventRollback()
                || step.roles().contains(Forecast.MAY_LACK_UNDO)
                || step.roles().contains(Forecast.LACKS_UNDO);
    }

    /** Returns whether a run that reaches the step cannot roll back. Unlike a command, another action may find nothing to do. */
    private static boolean lacksUndo(PlannedStep step) {
        return !step.roles().contains(Forecast.MAY_LACK_UNDO)
                && (step.roles().contains(Forecast.LACKS_UNDO)
                        || step.hosts().values().stream()
                                .anyMatch(host -> host.triggers().isEmpty()
                                        && host.actions().stream()
                                                .anyMatch(action -> action instanceof RunCommandAction
                                                        && action.canPreventRollback())));
    }

    /** Names the commands that a rollback passes only because of {@code changed_when: false}. */
    private static Optional<String> describeAssumption(List<PlannedStep> undoable) {
        var tasks = new LinkedHashSet<String>();
        boolean rollsBack = true;
        for (var step : undoable) {
            rollsBack = step.isCheckpoint() || (rollsBack && !lacksUndo(step));
            if (rollsBack
                    && (step.roles().contains(Forecast.DECLARED_UNCHANGED)
                            || step.streamForwardActions().anyMatch(Action::isDeclaredUnchanged))) {
                tasks.add(nameTask(step));
            }
        }
        if (tasks.isEmpty()) {
            return Optional.empty();
        }
        var others = tasks.size() == 1 ? "" : " and of " + CountFormatter.format(tasks.size() - 1, "more task");
        return Optional.of("A rollback relies on `changed_when: false` of " + tasks.getFirst() + others
                + ", and undoes nothing that such a command has changed.");
    }

    private static String nameTask(PlannedStep step) {
        return "task \"" + step.task().map(TaskOrigin::name).orElse(step.name()) + "\" (" + step.describePosition()
                + ")";
    }

    private static boolean isIrreversible(Action action) {
        return !action.hasEffect(Effect.HasNoUndo.class)
                && action.rollbackStrategy() instanceof RollbackStrategy.PermanentChange;
    }

    private static Optional<String> listSteps(List<PlannedStep> steps, Predicate<PlannedStep> isSelected) {
        var selected = steps.stream().filter(isSelected).toList();
        if (selected.stream().anyMatch(step -> step.location().isPresent())) {
            return Optional.of(String.join(
                    ", ",
                    selected.stream().map(PlanOverview::nameTask).distinct().toList()));
        }
        var numbers =
                selected.stream().map(step -> String.valueOf(step.index() + 1)).toList();
        return numbers.isEmpty()
                ? Optional.empty()
                : Optional.of((numbers.size() == 1 ? "step " : "steps ") + String.join(", ", numbers));
    }

    private List<String> describeControllerLoss() {
        if (!PlanFormatter.hasOutage(plan)) {
            return List.of();
        }
        return detailed
                ? PlanFormatter.describeControllerLoss(plan)
                : List.of("If this process dies, stopped services stay stopped until you run "
                        + SuggestedCommand.of("resume", plan.run().id()).inBackticks() + ".");
    }
}
