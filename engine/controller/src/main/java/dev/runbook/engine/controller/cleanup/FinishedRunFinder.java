package dev.runbook.engine.controller.cleanup;

import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.retention.RunRetention;
import dev.runbook.engine.controller.runs.ActiveRunProblem;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds the finished runs on the local machine that still have retained artifacts. */
record FinishedRunFinder(Catalog catalog, RunStore store, Clock clock) {
    /**
     * Selects the runs whose artifacts are to be removed, newest first.
     *
     * @throws UsageException if any named run does not exist or has not finished
     */
    List<PreviousRun> select(CleanupPlan.Selection selection) throws UsageException, IOException {
        var named = selection.named();
        var unsuitable = new ArrayList<String>();
        for (var run : named) {
            findReasonToRejectCleanup(run).ifPresent(unsuitable::add);
        }
        if (!unsuitable.isEmpty()) {
            throw new UsageException(String.join("; ", unsuitable));
        }
        var finished = new ArrayList<PreviousRun>();
        for (var run : store.listRuns()) {
            // A run with an unreadable journal is not treated as finished. "runbook runs" reports the read error.
            var events = store.readEventsOrEmpty(run);
            if (hasEnded(events) || (named.contains(run) && store.isAbandoned(run))) {
                finished.add(PreviousRun.of(run, events));
            }
        }
        // The IDs of runs that start within the same second are in random order.
        finished.sort(
                Comparator.comparing((PreviousRun run) -> run.startEvent().at()).reversed());
        var cutoff = selection.age().map(clock.instant()::minus);
        return skipNewestRuns(finished, selection.keep()).stream()
                .filter(run -> named.isEmpty() || named.contains(run.runId()))
                .filter(run -> cutoff.isEmpty() || run.events().getLast().at().isBefore(cutoff.get()))
                .filter(run -> !store.areArtifactsRemoved(run.runId()))
                .toList();
    }

    /** Leaves out the newest runs, and as many of the newest runs with a way back, which idle runs must not displace. */
    private List<PreviousRun> skipNewestRuns(List<PreviousRun> newestFirst, int count) {
        var retention = new RunRetention(catalog, store, clock);
        var remaining = new ArrayList<PreviousRun>();
        int keptWithWayBack = 0;
        for (int index = 0; index < newestFirst.size(); index++) {
            var run = newestFirst.get(index);
            if (keptWithWayBack < count && store.hasArtifacts(run.runId()) && retention.hasWayBack(run)) {
                keptWithWayBack++;
            } else if (index >= count) {
                remaining.add(run);
            }
        }
        return remaining;
    }

    private Optional<String> findReasonToRejectCleanup(String run) throws UsageException, IOException {
        var events = store.readEvents(run);
        if (events.isEmpty()) {
            return Optional.of("run " + run + " not found on this machine");
        }
        var holder = RunLock.findLockHolder(store, run);
        if (holder.isPresent()) {
            return Optional.of(ActiveRunProblem.create(store, run, holder.get()).summary());
        }
        return hasEnded(events.get()) || store.isAbandoned(run)
                ? Optional.empty()
                : Optional.of("run " + run + " is unfinished and still needs its artifacts; finish it first with "
                        + new FollowUpCommandSuggester(run, events.get()).formatResumeOrRollbackCommands());
    }

    private static boolean hasEnded(List<RunEvent> events) {
        return !RunDecision.isUnfinished(JournalFile.replayEvents(events));
    }
}
