package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Renders a past run as text from its journal. */
public record RunHistoryFormatter(OutputStyle style) {

    /** Formats a run as one line in the list of past runs. */
    public static String renderSummary(String run, List<RunEvent> events) {
        return renderSummary(run, describeStatus(events), events);
    }

    /** Formats a run as one line in the list of past runs, with the given status. */
    public static String renderSummary(String run, String status, List<RunEvent> events) {
        var name = RunHistory.findFirst(events, RunEvent.RunBegan.class)
                .map(began -> began.runbook() + " on " + String.join(", ", began.hosts()))
                .orElse("(the journal has no start record)");
        return "%-24s %-12s %s".formatted(run, status, name);
    }

    /** Returns the final status of the run in one or two words. */
    public static String describeStatus(List<RunEvent> events) {
        return findFinalRunState(events)
                .map(ending -> ending.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                .orElse("unfinished");
    }

    /** Returns the last exit state in a run's journal, or empty if none was recorded. */
    public static Optional<RunEvent.ExitState> findFinalRunState(List<RunEvent> events) {
        var ending =
                RunHistory.findFirst(events.reversed(), RunEvent.RunEnded.class).map(RunEvent.RunEnded::ending);
        boolean isResumed = ending.equals(Optional.of(RunEvent.ExitState.STOPPED))
                && !JournalFile.replayEvents(events).isStopped();
        return isResumed ? Optional.empty() : ending;
    }

    /** Formats the full history of a run, grouped by step and host. */
    public List<String> render(String run, List<RunEvent> events) {
        var state = JournalFile.replayEvents(events);
        var lines = new ArrayList<String>();
        lines.add(renderSummary(run, events));
        state.steps().forEach((index, step) -> {
            var heading = "%2d. %s".formatted(index + 1, step.name())
                    + state.plan()
                            .flatMap(plan -> plan.steps().get(index).location())
                            .map(location -> " (" + location + ")")
                            .orElse("");
            if (step.actions().isEmpty()) {
                lines.add(style.dim(heading + " (skipped)"));
                return;
            }
            lines.add(style.bold(heading) + "  " + style.dim("[" + step.type() + "]"));
            new TreeMap<>(step.actions()).forEach((host, actions) -> {
                lines.add("    " + style.cyan(host));
                for (int number = 0; number < actions.size(); number++) {
                    // Skip the actions that run only during a rollback. They are marked as done from the start, but
                    // were never executed.
                    if (!actions.get(number).direction().appliesToNormalRun()) {
                        continue;
                    }
                    lines.add("      %-10s %s"
                            .formatted(
                                    formatActionStatus(step.status(host, number)),
                                    actions.get(number).describe()));
                    findLastActionResult(events, index, host, number)
                            .ifPresent(result -> lines.addAll(renderActionOutput(result)));
                }
            });
        });
        var failures = FailureFormatter.of(style, events);
        var failedUndos = new ArrayList<RunOutcome.UnresolvedAction>();
        var causes = new HashSet<RunEvent.StopCause>();
        for (var event : events) {
            var cause = RunHistory.findCause(event);
            if (cause.isPresent() && causes.add(cause.get())) {
                lines.addAll(failures.renderStopCause(cause.get()));
            } else if (event instanceof RunEvent.UndoEnded ended) {
                findFailedUndo(ended, state).ifPresent(failedUndos::add);
            }
        }
        lines.addAll(failures.renderFailedActions(failedUndos));
        return lines;
    }

    /** Formats the actions and undo actions that failed since the run was last started or resumed. */
    public List<String> renderLatestFailures(List<RunEvent> events) {
        var state = JournalFile.replayEvents(events);
        var failed = events.reversed().stream()
                .takeWhile(event -> !(event instanceof RunEvent.RunBegan))
                .flatMap(event -> switch (event) {
                    case RunEvent.ActionEnded ended -> findFailedAction(ended, state).stream();
                    case RunEvent.UndoEnded ended -> findFailedUndo(ended, state).stream();
                    case RunEvent _ -> Stream.empty();
                })
                .toList();
        return new FailureFormatter(style).renderFailedActions(failed.reversed());
    }

    private static Optional<RunOutcome.UnresolvedAction> findFailedAction(RunEvent.ActionEnded ended, RunState state) {
        return Optional.ofNullable(state.steps().get(ended.step()))
                .flatMap(step -> ended.result()
                        .findFailure()
                        .map(failure -> new RunOutcome.UnresolvedAction(
                                ended.host(),
                                step.name(),
                                step.actionsOn(ended.host()).get(ended.index()).describe(),
                                failure)));
    }

    private static Optional<ActionResult> findLastActionResult(
            List<RunEvent> events, int step, String host, int index) {
        return events.reversed().stream()
                .flatMap(event -> event instanceof RunEvent.ActionEnded ended
                                && ended.step() == step
                                && ended.index() == index
                                && ended.host().equals(host)
                        ? Stream.of(ended.result())
                        : Stream.empty())
                .findFirst();
    }

    private static List<String> renderActionOutput(ActionResult result) {
        var lines = new ArrayList<>(RunProgressFormatter.renderCommandOutput(result));
        if (result instanceof ActionResult.SuccessResult success) {
            success.note().stream().flatMap(String::lines).forEach(line -> lines.add("          " + line));
        }
        return lines;
    }

    private static Optional<RunOutcome.UnresolvedAction> findFailedUndo(RunEvent.UndoEnded ended, RunState state) {
        var step = state.steps().get(ended.step());
        var failure = ended.result().findFailure();
        if (step == null || failure.isEmpty()) {
            return Optional.empty();
        }
        var action = step.isRestartIndex(ended.host(), ended.index())
                ? "repeat the step with the restored files"
                : "undo \"" + step.actionsOn(ended.host()).get(ended.index()).describe() + "\"";
        return Optional.of(new RunOutcome.UnresolvedAction(ended.host(), step.name(), action, failure.get()));
    }

    private static String formatActionStatus(RunState.ActionStatus actionStatus) {
        return switch (actionStatus) {
            case IN_DOUBT -> "in doubt";
            case DONE -> "done";
            case ALREADY_DONE -> "already done";
            case FAILED -> "failed";
            case NOT_STARTED -> "not done";
            case UNDONE -> "undone";
        };
    }
}
