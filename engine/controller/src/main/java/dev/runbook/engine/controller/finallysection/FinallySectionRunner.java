package dev.runbook.engine.controller.finallysection;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;

/** Runs the {@code finally} section on the controller. A failure is reported but does not change the run's outcome. */
public final class FinallySectionRunner {
    private FinallySectionRunner() {}

    /** Returns the lines that display the {@code finally} section in a printed plan. */
    public static List<String> describe(SupplementaryPlanData supplement) {
        var outcomes = new LinkedHashMap<String, List<String>>();
        supplement
                .finalActions()
                .forEach(each -> outcomes.computeIfAbsent(
                                each.step() + ": " + each.action().describe(), _ -> new ArrayList<>())
                        .add(FinallySectionPlanner.formatOutcome(each.outcome())));
        var lines = new ArrayList<String>();
        outcomes.forEach((text, when) -> lines.add("    " + text
                + (when.size() == RunEvent.ExitState.values().length ? "" : "  (if " + String.join(", ", when) + ")")));
        if (!lines.isEmpty()) {
            lines.addFirst("Finally, on the controller:");
        }
        return lines;
    }

    /** Runs the {@code finally} actions that apply to the run's outcome in order, and reports each result. */
    public static void run(
            SupplementaryPlanData supplement,
            RunEvent.ExitState outcome,
            Secrets secrets,
            LocalEnvironment environment,
            Consumer<String> report) {
        var actions = supplement.finalActions().stream()
                .filter(each -> each.outcome() == outcome)
                .toList();
        if (actions.isEmpty()) {
            return;
        }
        try (var controller = RemoteShellNode.onController(environment)) {
            controller.setSecrets(secrets);
            for (var each : actions) {
                var result = controller.executeReadOnlyActionWithoutLock(markCommandReadOnly(each.action()));
                report.accept("finally: " + each.step() + ": " + describe(result));
                result.findFailure()
                        .ifPresent(failure -> failure.stderr().lines().forEach(line -> report.accept("    " + line)));
            }
        }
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
