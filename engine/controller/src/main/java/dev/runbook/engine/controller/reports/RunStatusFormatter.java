package dev.runbook.engine.controller.reports;

import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.List;
import java.util.TreeMap;

/** Describes a run's active step and what each host is doing or waiting for, based on the journal. */
public final class RunStatusFormatter {
    private RunStatusFormatter() {}

    /** Describes the current status of a run, such as {@code at step 3, wait-for: web1: wait until ...}. */
    public static String describeRunStatus(List<RunEvent> events) {
        var state = JournalFile.replayEvents(events);
        var activeStep = state.steps().keySet().stream()
                .filter(step -> !state.finished().contains(step))
                .reduce((_, later) -> later);
        return switch (state.phase()) {
            case NEW -> "starting";
            case ENDED -> "releasing the host locks at the end of the run";
            case PAUSED -> "paused at a checkpoint";
            case FAILED -> "finishing after a failure";
            case BACKWARD -> "rolling back" + describeRollbackStep(events, state);
            case FORWARD, COMMITTING, COMMITTED ->
                activeStep
                        .map(step ->
                                "at " + state.describePosition(step) + ", " + describeActiveStep(state.getStep(step)))
                        .orElseGet(() -> describeNextStep(state));
        };
    }

    /** Describes what an active run does about the first Ctrl-C. */
    public static String describeResponseToSignal(List<RunEvent> events) {
        return switch (JournalFile.replayEvents(events).phase()) {
            case NEW, FORWARD, PAUSED -> "Stopping and rolling back the run.";
            case COMMITTING -> "The run is executing its commit step and will continue if that step succeeds.";
            case COMMITTED, ENDED -> "The run can no longer be rolled back and will continue until it finishes.";
            case FAILED -> "The run has failed, and will continue until it has rolled back or stopped.";
            case BACKWARD -> "The rollback will continue until it finishes.";
        };
    }

    private static String describeRollbackStep(List<RunEvent> events, RunState state) {
        return RunHistory.findFirst(events.reversed(), RunEvent.StepUndoBegan.class)
                .map(event ->
                        ", at " + state.describePosition(event.step()) + " on " + String.join(", ", event.hosts()))
                .orElse("");
    }

    private static String describeActiveStep(StepState step) {
        var text = new StringBuilder(step.name());
        new TreeMap<>(step.actions())
                .forEach((host, _) -> step.listActions(host, ActionStatus.IN_DOUBT::equals).stream()
                        .filter(action -> action.direction().appliesToNormalRun())
                        .findFirst()
                        .ifPresent(action -> text.append("; " + host + ": " + action.describe())));
        return text.toString();
    }

    private static String describeNextStep(RunState state) {
        return state.findNextStep()
                .map(step -> "before " + step.describePosition() + ", " + step.name()
                        + (step.question().isPresent() ? ", waiting for confirmation" : ""))
                .orElse("before the first step of the run");
    }
}
