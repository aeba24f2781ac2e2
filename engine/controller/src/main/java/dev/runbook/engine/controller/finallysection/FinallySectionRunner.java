package dev.runbook.engine.controller.finallysection;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData;
import dev.runbook.engine.runtime.journal.WithheldAction;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs the {@code finally} section on the controller. A failure is reported but does not change the run's outcome. */
public final class FinallySectionRunner {
    private FinallySectionRunner() {}

    /** Returns the lines that display the {@code finally} section in a printed plan. */
    public static List<String> describe(SupplementaryPlanData supplement) {
        var outcomes = new LinkedHashMap<String, List<String>>();
        supplement
                .finalActions()
                .forEach(each -> outcomes.computeIfAbsent(
                                each.step() + ": "
                                        + (each.action().equals(FinallySectionPlanner.DEFERRED)
                                                ? "planned when the run ends, because it uses a result"
                                                : each.action().describe()),
                                _ -> new ArrayList<>())
                        .add(FinallySectionPlanner.formatOutcome(each.outcome())));
        var lines = new ArrayList<String>();
        outcomes.forEach((text, when) -> lines.add("    " + text
                + (when.size() == RunEvent.ExitState.values().length ? "" : "  (if " + String.join(", ", when) + ")")));
        if (!lines.isEmpty()) {
            lines.addFirst("Finally, on the controller:");
        }
        return lines;
    }

    /**
     * Runs the {@code finally} actions that apply to the run's outcome in order, and reports each result.
     *
     * @param planner plans the steps that use results, or empty if this machine lacks the results
     */
    public static void run(
            SupplementaryPlanData supplement,
            RunEvent.ExitState outcome,
            Optional<FinallySectionPlanner> planner,
            Secrets secrets,
            LocalEnvironment environment,
            RunListener listener) {
        var actions = supplement.finalActions().stream()
                .filter(each -> each.outcome() == outcome)
                .toList();
        if (actions.isEmpty()) {
            return;
        }
        try (var controller = RemoteShellNode.onController(environment)) {
            controller.setSecrets(secrets);
            var late = planner.filter(
                    _ -> actions.stream().anyMatch(each -> each.action().equals(FinallySectionPlanner.DEFERRED)));
            if (late.isEmpty()) {
                actions.forEach(each -> runAction(controller, each.step(), each.action(), listener));
                return;
            }
            for (var step : late.get().loaded().runbook().finalSteps()) {
                var plan = late.get().planStep(step, outcome);
                var known = secrets.with(late.get().values().secrets());
                controller.setSecrets(known);
                switch (plan) {
                    case StepPlan.PlanningFailure(var causes) ->
                        reportSkip(
                                step.name(),
                                "a value that it uses is missing or invalid: "
                                        + known.mask(causes.getFirst().summary()),
                                listener);
                    case StepPlan.PlannedActions planned ->
                        planned.actions().forEach(action -> runAction(controller, step.name(), action, listener));
                }
            }
        }
    }

    private static void runAction(RemoteShellNode controller, String step, Action action, RunListener listener) {
        if (action.equals(FinallySectionPlanner.DEFERRED)) {
            reportSkip(step, "the results of the run cannot be read", listener);
        } else if (action.equals(WithheldAction.OMITTED_FINALLY_ACTION)) {
            listener.onActionNeeded(
                    "finally: " + step
                            + ": omitted, because only the machine that started the run has this step. If the step is still needed, do it by hand.");
        } else {
            var result = controller.executeReadOnlyActionWithoutLock(markCommandReadOnly(action));
            var text = "finally: " + step + ": " + describe(result);
            if (result instanceof ActionResult.SuccessResult) {
                listener.onNotice(text);
            } else {
                var details = result.findFailure().stream()
                        .flatMap(failure -> failure.stderr().lines());
                listener.onActionNeeded(
                        text + details.map(line -> "\n    " + line).collect(Collectors.joining()));
            }
        }
    }

    private static void reportSkip(String step, String reason, RunListener listener) {
        listener.onActionNeeded(
                "finally: " + step + ": skipped, because " + reason + ". If the step is still needed, do it by hand.");
    }

    /**
     * Marks a command as read-only so that it can run on the controller. Commands with side effects require a host lock
     * and a journal, and the controller has neither.
     */
    private static Action markCommandReadOnly(Action action) {
        return action instanceof RunCommandAction command
                ? new RunCommandAction(
                        command.argv(),
                        command.workingDirectory(),
                        command.deadline(),
                        new RunCommandAction.CommandSideEffect.NoSideEffect(),
                        command.description(),
                        command.options())
                : action;
    }

    private static String describe(ActionResult result) {
        return result instanceof ActionResult.SuccessResult success
                ? success.note().orElse("ok")
                : "the step failed, but \"finally\" steps do not affect the outcome of the run: "
                        + result.findFailure().map(OperationFailure::summary).orElse("not started");
    }
}
