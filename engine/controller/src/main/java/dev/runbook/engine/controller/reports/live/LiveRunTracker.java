package dev.runbook.engine.controller.reports.live;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.engine.controller.reports.DowntimeForecast;
import dev.runbook.engine.controller.reports.DowntimeTracker;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.MessageShortener;
import dev.runbook.engine.runtime.execute.RunObserver;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Tracks what each host of a run is currently doing. Thread-safe. */
public final class LiveRunTracker implements RunObserver, LiveProgress {
    /** The maximum interval between log messages about an operation. */
    static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /**
     * The minimum duration of an operation that is shown in the terminal status lines. Shorter operations would cause
     * flicker.
     */
    static final Duration MIN_DISPLAY_DURATION = Duration.ofMillis(700);

    /** The minimum interval between log messages about the downtime, which is the same for all waiting hosts. */
    private static final Duration DOWNTIME_LOG_INTERVAL = Duration.ofSeconds(30);

    /** How long an operation runs before a brief log mentions it. This is also the first pause between two summaries. */
    private static final Duration SUMMARY_DELAY = Duration.ofSeconds(30);

    /** The longest pause between two summaries. Some CI systems end a job that prints nothing for several minutes. */
    private static final Duration MAX_SUMMARY_PAUSE = Duration.ofMinutes(2);

    private static final int MAX_MESSAGE_LENGTH = 500;

    private final Clock clock;
    private final Optional<DowntimeTracker> outage = DowntimeTracker.replay(List.of());
    private Optional<? extends DowntimeForecast> outageForecast = Optional.empty();
    private Instant nextDowntimeReport = Instant.MIN;

    private boolean isLogBrief;
    private Instant nextSummary = Instant.MIN;
    private Duration summaryPause = SUMMARY_DELAY;

    /** The current operation of each host in the current step, or empty for an idle host. */
    private final Map<String, Optional<ActiveOperation>> hosts = new LinkedHashMap<>();

    /** The status text of each idle host. */
    private final Map<String, String> idleStatus = new LinkedHashMap<>();

    /** The current operation that is not part of a step, such as locking the hosts. */
    private Optional<ActiveOperation> nonStepOperation;

    /** The locked hosts that have not yet been checked for changes since the plan was built. */
    private final Set<String> unchecked = new LinkedHashSet<>();

    private boolean rollingBack;
    private boolean visible;

    /** Creates a progress tracker for a run whose hosts are about to be locked. */
    public LiveRunTracker(Clock clock) {
        this.clock = clock;
        this.nonStepOperation = startOperation("locking the hosts");
    }

    /** Sets the estimated downtime, which is displayed next to the actual downtime. */
    public synchronized void setEstimatedDowntime(Optional<? extends DowntimeForecast> forecast) {
        outageForecast = forecast;
    }

    /** Replaces the periodic messages of each host with {@link #pollSummary}. Warnings about timeouts remain. */
    public synchronized void shortenLog() {
        isLogBrief = true;
    }

    /** Replays the journal of a resumed run, because downtime may have started before the run was interrupted. */
    public synchronized void replayJournalEvents(List<RunEvent> events) {
        outage.ifPresent(tracker -> events.forEach(tracker::processEvent));
    }

    private Optional<ActiveOperation> startOperation(String description) {
        return Optional.of(new ActiveOperation(Optional.empty(), description, clock.instant()));
    }

    /** Records that the run has locked the given hosts and is checking that they still match the plan. */
    public synchronized void recordDriftCheckStarted(Collection<String> locked) {
        unchecked.addAll(locked);
        nonStepOperation = startOperation(describeDriftCheckProgress());
    }

    /** Records that the check of a host against the plan has finished or was abandoned. */
    public synchronized void recordDriftCheckFinished(String host) {
        unchecked.remove(host);
        nonStepOperation.ifPresent(work -> work.setDescription(describeDriftCheckProgress()));
    }

    private String describeDriftCheckProgress() {
        return "rechecking the hosts" + (unchecked.isEmpty() ? "" : ", waiting for " + String.join(", ", unchecked));
    }

    @Override
    public synchronized void accept(RunEvent event) {
        outage.ifPresent(tracker -> tracker.processEvent(event));
        switch (event) {
            case RunEvent.RunBegan _ -> nonStepOperation = startOperation("locking the hosts");
            case RunEvent.RunPlanned _ -> nonStepOperation = startOperation("starting the first step");
            case RunEvent.StepIntended step ->
                startStep(step.actions().keySet().stream()
                        .filter(host ->
                                !step.actions().getOrDefault(host, List.of()).isEmpty())
                        .toList());
            case RunEvent.StepResumed step -> startStep(step.actions().keySet());
            case RunEvent.StepUndoBegan step -> {
                rollingBack = true;
                clearStepProgress();
                startStep(step.hosts());
            }
            case RunEvent.ActionEnded ended ->
                onActionEnded(
                        ended.host(),
                        new ProgressMessage.ActionPosition(ended.step(), ended.index(), false),
                        ended.result().succeeded());
            case RunEvent.UndoEnded ended ->
                onActionEnded(
                        ended.host(),
                        new ProgressMessage.ActionPosition(ended.step(), ended.index(), true),
                        ended.result().succeeded());
            case RunEvent.CommitBegan _ -> {
                clearStepProgress();
                nonStepOperation = startOperation("writing the commit record to all hosts");
            }
            case RunEvent.StepEnded _ -> startStep(List.of());
            case RunEvent.RunCommitted _,
                    RunEvent.RetryBegan _,
                    RunEvent.StagePlanned _,
                    RunEvent.RunFailed _,
                    RunEvent.RunResumed _,
                    RunEvent.RollbackBegan _ -> clearStepProgress();
            case RunEvent.RunEnded _ -> {
                clearStepProgress();
                nonStepOperation = startOperation("releasing the locks");
            }
            case RunEvent.InDoubtResolved _, RunEvent.StepsReleased _, RunEvent.StepsWithdrawn _ -> {}
        }
    }

    private void clearStepProgress() {
        hosts.clear();
        startStep(List.of());
    }

    private void startStep(Collection<String> stepHosts) {
        nonStepOperation = Optional.empty();
        // A host that does not wait for the others may already be working on a later step.
        hosts.values()
                .removeIf(now -> now.filter(ActiveOperation::isExecutingAction).isEmpty());
        idleStatus.clear();
        new TreeSet<>(stepHosts).forEach(host -> {
            hosts.putIfAbsent(host, Optional.empty());
            idleStatus.put(host, "starting");
        });
        // During downtime, keep the status lines visible so that the elapsed downtime is always shown.
        visible &= outage.flatMap(DowntimeTracker::unavailableSince).isPresent();
    }

    private void onActionEnded(String host, ProgressMessage.ActionPosition position, boolean succeeded) {
        // The result of an action can arrive after its host has already started a later action.
        boolean movedOn = hosts.getOrDefault(host, Optional.empty())
                .filter(now -> now.isExecutingAction() && !now.isAtActionPosition(position))
                .isPresent();
        if (hosts.containsKey(host) && !movedOn) {
            hosts.put(host, Optional.empty());
            idleStatus.put(host, succeeded ? "done" : "failed");
        }
    }

    @Override
    public synchronized void onActionStart(int step, String host, int index, Action action) {
        nonStepOperation = Optional.empty();
        var position = new ProgressMessage.ActionPosition(step, index, rollingBack);
        boolean showsDeadline = !action.changesOnlyPaths() && !action.deadline().equals(Action.NO_DEADLINE);
        Optional<Duration> deadline = showsDeadline ? Optional.of(action.deadline()) : Optional.empty();
        var now = new ActiveOperation(
                Optional.of(host),
                Optional.of(position),
                () -> toSanitizedLine(RunningActionFormatter.describe(action)),
                deadline,
                clock.instant());
        hosts.put(host, Optional.of(action.isTransfer() ? now.markAsTransfer() : now));
    }

    @Override
    public synchronized void onWaiting(String host, String observation) {
        var found = toSanitizedLine(observation);
        hosts.getOrDefault(host, Optional.empty())
                .ifPresentOrElse(
                        now -> now.recordObservation(found),
                        () -> hosts.put(
                                host, Optional.of(new ActiveOperation(Optional.of(host), found, clock.instant()))));
    }

    @Override
    public synchronized void onTransferProgress(String host, long bytes, OptionalLong total) {
        // An abandoned transfer may still report progress after the host has started another action.
        hosts.getOrDefault(host, Optional.empty())
                .filter(ActiveOperation::isTransfer)
                .ifPresent(now -> now.recordProgress(bytes, total, clock.instant()));
    }

    /** Converts text to a single line without secrets or control characters. */
    static String toSanitizedLine(String text) {
        var line = SecretMasker.maskSecrets(
                text.replaceAll("[\\p{Cntrl}\\p{Cf}\\s]+", " ").strip());
        return MessageShortener.shorten(line, MAX_MESSAGE_LENGTH);
    }

    private Stream<ActiveOperation> streamActiveOperations() {
        return Stream.concat(hosts.values().stream().flatMap(Optional::stream), nonStepOperation.stream());
    }

    private Optional<Duration> computeDowntime(Instant now) {
        return outage.flatMap(DowntimeTracker::unavailableSince).map(since -> Duration.between(since, now));
    }

    @Override
    public synchronized List<ProgressMessage> pollDueProgressMessages() {
        if (isLogBrief) {
            return pollDeadlineWarnings();
        }
        var now = clock.instant();
        return streamActiveOperations()
                .filter(each -> each.isLogMessageDue(now) || each.isTimeoutWarningDue(now))
                .map(each -> each.takeProgressLogMessage(now, computeDowntime(now)))
                .toList();
    }

    @Override
    public synchronized List<ProgressMessage> pollDeadlineWarnings() {
        var now = clock.instant();
        var warnings = new ArrayList<ProgressMessage>();
        // The hosts of a step start within moments of each other, so one warning covers all that wait alike.
        for (var operation : streamActiveOperations().toList()) {
            if (operation.isTimeoutWarningDue(now)) {
                var warning = operation.takeProgressLogMessage(now, computeDowntime(now));
                var names = new ArrayList<String>();
                hosts.forEach((host, other) ->
                        other.filter(each -> each.joinWarning(warning, now)).ifPresent(_ -> names.add(host)));
                warnings.add(names.size() > 1 ? warning.withHost(String.join(", ", names)) : warning);
            }
        }
        return warnings;
    }

    @Override
    public synchronized Optional<String> pollDowntime() {
        var now = clock.instant();
        var downtime = computeDowntime(now);
        if (downtime.isEmpty() || now.isBefore(nextDowntimeReport)) {
            return Optional.empty();
        }
        nextDowntimeReport = now.plus(DOWNTIME_LOG_INTERVAL);
        return downtime.map(this::formatDowntime);
    }

    /** Describes the longest operation, and names the other busy hosts. The pause doubles after each summary. */
    @Override
    public synchronized Optional<String> pollSummary() {
        var now = clock.instant();
        if (!isLogBrief || now.isBefore(nextSummary)) {
            return Optional.empty();
        }
        var longest = streamActiveOperations().max(Comparator.comparing(each -> each.getElapsedTime(now)));
        if (longest.isEmpty() || longest.get().getElapsedTime(now).compareTo(SUMMARY_DELAY) < 0) {
            return Optional.empty();
        }
        nextSummary = now.plus(summaryPause);
        summaryPause = Collections.min(List.of(summaryPause.multipliedBy(2), MAX_SUMMARY_PAUSE));

        var others = new ArrayList<String>();
        for (var host : hosts.entrySet()) {
            if (host.getValue().isPresent() && !host.getValue().equals(longest)) {
                others.add(host.getKey());
            }
        }
        var line = new StringBuilder(
                longest.get().toProgressMessage(now, Optional.empty()).toLogLine());
        if (!others.isEmpty()) {
            line.append("; also waiting for ").append(String.join(", ", others));
        }
        computeDowntime(now).ifPresent(downtime -> line.append("; ").append(formatDowntime(downtime)));
        return Optional.of(line.toString());
    }

    private String formatDowntime(Duration downtime) {
        var text = outage.orElseThrow().service() + " downtime: " + Durations.describe(downtime);
        if (outageForecast.isEmpty() || rollingBack) {
            return text;
        }
        return text + " (estimated: " + Durations.describe(outageForecast.get().length()) + ")";
    }

    /** Returns one status line for each host in the current step, and one for the downtime. */
    @Override
    public synchronized List<TerminalStatusLine> renderStatusLines(int maxRows) {
        var now = clock.instant();
        visible |= streamActiveOperations()
                .anyMatch(each -> each.getElapsedTime(now).compareTo(MIN_DISPLAY_DURATION) >= 0);
        if (!visible) {
            return List.of();
        }
        var lines = new ArrayList<TerminalStatusLine>();
        int longest = hosts.keySet().stream().mapToInt(String::length).max().orElse(0);
        // If not all hosts fit on the terminal, show the busy hosts first.
        hosts.entrySet().stream()
                .sorted(Comparator.comparing(
                        entry -> hosts.size() > maxRows && entry.getValue().isEmpty()))
                .forEach(entry -> lines.add(buildHostStatusLine(entry.getKey(), longest, entry.getValue(), now)));
        nonStepOperation.ifPresent(
                work -> lines.add(TerminalStatusLine.of("  ", work.toProgressMessage(now, Optional.empty()))));
        var footer = computeDowntime(now)
                .map(length ->
                        new TerminalStatusLine("  " + formatDowntime(length), TerminalStatusLine.RowStyle.STRONG));
        int availableRows = Math.max(1, maxRows - (footer.isPresent() ? 1 : 0));
        if (lines.size() > availableRows) {
            int hiddenHosts = lines.size() - availableRows + 1;
            lines.subList(availableRows - 1, lines.size()).clear();
            lines.add(new TerminalStatusLine(
                    "  and " + CountFormatter.format(hiddenHosts, "more host"), TerminalStatusLine.RowStyle.QUIET));
        }
        footer.ifPresent(lines::add);
        return List.copyOf(lines);
    }

    private TerminalStatusLine buildHostStatusLine(
            String host, int longest, Optional<ActiveOperation> operation, Instant now) {
        var name = "  " + host + " ".repeat(longest - host.length()) + "  ";
        return operation
                .map(work -> TerminalStatusLine.of(name, work.toProgressMessage(now, Optional.empty())))
                .orElseGet(() -> new TerminalStatusLine(
                        name + idleStatus.getOrDefault(host, ""), TerminalStatusLine.RowStyle.QUIET));
    }
}
