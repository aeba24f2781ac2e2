package dev.runbook.engine.controller.reports.html;

import dev.runbook.engine.controller.reports.DowntimeForecast;
import dev.runbook.engine.controller.reports.RunHistory;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The data shared by all sections of a run's HTML report. The outcome is empty if the run was read from its journal.
 */
record RunReportData(
        RunEvent.RunBegan begin,
        List<RunEvent> events,
        RunHistory history,
        Optional<DowntimePeriod> downtime,
        Optional<? extends DowntimeForecast> forecast,
        Optional<RunOutcome> outcome) {
    String run() {
        return begin.run();
    }

    Instant startTime() {
        return begin.at();
    }

    Instant lastEventTime() {
        return events.getLast().at();
    }

    String findStepName(int step) {
        return findStep(step).map(RunPlan.Step::name).orElse("");
    }

    /** Refers to a step as {@code step 2}, or as {@code task "Stop" (site.yml:7)}. */
    String identifyStep(int step) {
        return describeTask(step).orElse("step " + (step + 1));
    }

    /** Refers to a step as {@code step 2, Stop}, or as {@code task "Stop" (site.yml:7)}. */
    String describeStep(int step, String name) {
        return describeTask(step).orElse("step " + (step + 1) + ", " + name);
    }

    private Optional<String> describeTask(int step) {
        return findStep(step).filter(found -> found.location().isPresent()).map(RunPlan.Step::describe);
    }

    private Optional<RunPlan.Step> findStep(int step) {
        return history.plannedSteps().stream()
                .filter(each -> each.index() == step)
                .findFirst();
    }

    static String capitalize(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    boolean isSimulated() {
        return RunIdentityGenerator.isSimulatedRunId(run());
    }

    boolean isCommitted() {
        return events.stream().anyMatch(RunEvent.RunCommitted.class::isInstance);
    }

    /** Returns the first event with the reason for ending the run. A stopped run has the event of its latest failure. */
    Optional<RunEvent> rollback() {
        var state = JournalFile.replayEvents(events);
        if (state.failures().lastStop().isPresent()) {
            return state.failures().current().stream()
                    .<RunEvent>map(event -> event)
                    .findFirst();
        }
        return events.stream()
                .filter(event -> RunHistory.findCause(event).isPresent())
                .findFirst();
    }

    Optional<RunEvent.StopCause> cause() {
        return rollback().flatMap(RunHistory::findCause);
    }
}
