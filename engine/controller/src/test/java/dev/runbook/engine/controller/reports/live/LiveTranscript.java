package dev.runbook.engine.controller.reports.live;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A fake clock that feeds events into a live run and records what is displayed and logged over time. */
public final class LiveTranscript extends Clock {
    private static final Instant START_TIME = Instant.parse("2026-01-02T03:04:05Z");

    private Duration now = Duration.ZERO;
    private final LiveRunTracker run = new LiveRunTracker(this);
    private final StringBuilder text = new StringBuilder();

    @Override
    public Instant instant() {
        return START_TIME.plus(now);
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return this;
    }

    public LiveRunTracker run() {
        return run;
    }

    public LiveTranscript advanceTo(double seconds) {
        now = Duration.ofMillis((long) (seconds * 1000));
        return this;
    }

    private void recordLine(String message) {
        text.append("%6.1f s  %s%n".formatted(now.toMillis() / 1000.0, message));
    }

    public LiveTranscript sendPlan(String... types) {
        var steps = java.util.stream.IntStream.range(0, types.length)
                .mapToObj(index -> new RunPlan.Step(
                        index,
                        types[index],
                        types[index],
                        findRoles(types[index]),
                        Map.of(),
                        false,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()))
                .toList();
        run.accept(new RunEvent.RunPlanned(instant(), new RunPlan(steps), Optional.empty()));
        return this;
    }

    public LiveTranscript sendEvent(RunEvent event) {
        recordLine(event.getClass().getSimpleName());
        run.accept(event);
        return this;
    }

    public LiveTranscript startStep(int step, String type, String... hosts) {
        recordLine("step " + type + " begins on " + String.join(", ", hosts));
        var actions = List.of(hosts).stream()
                .collect(Collectors.toMap(Function.identity(), _ -> List.<Action>of(LiveRunTest.STOP_UNIT)));
        run.accept(new RunEvent.StepIntended(instant(), step, type, type, findRoles(type), actions));
        return this;
    }

    public LiveTranscript startAction(int step, String host, int index, Action action) {
        recordLine(host + " begins: " + action.describe());
        run.onActionStart(step, host, index, action);
        return this;
    }

    public LiveTranscript reportObservation(String host, String found) {
        recordLine(host + " sees: " + found);
        run.onWaiting(host, found);
        return this;
    }

    public LiveTranscript reportTransferProgress(String host, long bytes, OptionalLong total) {
        recordLine(host + " has moved " + bytes + " bytes");
        run.onTransferProgress(host, bytes, total);
        return this;
    }

    public LiveTranscript completeAction(int step, String host, int index) {
        recordLine(host + " ends well");
        run.accept(
                new RunEvent.ActionEnded(instant(), step, host, index, new ActionResult.SuccessResult(Duration.ZERO)));
        return this;
    }

    public LiveTranscript failAction(int step, String host, int index) {
        recordLine(host + " fails");
        run.accept(new RunEvent.ActionEnded(
                instant(),
                step,
                host,
                index,
                new ActionResult.FailedResult(OperationFailure.of("why"), Duration.ZERO)));
        return this;
    }

    /** Records the rows that a terminal of the given size would display, each prefixed with a bar. */
    public LiveTranscript captureDisplay(int columns, int rows) {
        var block = run.renderStatusLines(rows);
        if (block.isEmpty()) {
            text.append("          (nothing is drawn)\n");
        }
        for (var row : block) {
            text.append("          |")
                    .append(row.render(columns, OutputStyle.PLAIN))
                    .append('\n');
        }
        return this;
    }

    public LiveTranscript captureDisplay() {
        return captureDisplay(100, 10);
    }

    /** Advances the clock to the given time and records the log messages, polling four times per second. */
    public LiveTranscript captureLogUntil(double until) {
        for (double second = now.toMillis() / 1000.0; second <= until; second += 0.25) {
            advanceTo(second);
            run.pollSummary().ifPresent(summary -> recordLine("log:" + summary));
            var due = run.pollDueProgressMessages();
            due.forEach(notice -> recordLine("log:" + (notice.nearDeadline() ? " (yellow)" : "") + notice.toLogLine()));
            if (!due.isEmpty()) {
                run.pollDowntime().ifPresent(downtime -> recordLine("log:        " + downtime));
            }
        }
        return this;
    }

    @Override
    public String toString() {
        return text.toString();
    }

    private static Set<StepExecutionRole> findRoles(String type) {
        return Catalog.installed().find(type).map(StepType::roles).orElse(Set.of());
    }
}
