package dev.runbook.engine.controller.runs;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.runtime.execute.LaterRunGuard;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tracks the unfinished runs that can never finish, because their locks were released and a later run has committed changes to the same paths.
 */
public record AbandonedRunTracker(RunStore store) {
    /** Marks the runs that the given run has overwritten as abandoned. Failures are only reported as notices. */
    public void markRunsOverwrittenBy(
            RunResult result, List<RunEvent> events, NodeSet fleet, Consumer<String> notices) {
        var later = result.run();
        try {
            if (!(result.outcome() instanceof RunOutcome.SuccessOutcome)
                    || !PreviousRun.of(later, events).isCommitted()) {
                return;
            }
            for (var run : store.listRuns()) {
                if (!run.equals(later) && isOverwritten(run, later, fleet)) {
                    store.markAbandoned(run, later);
                    notices.accept("The unfinished run " + run
                            + " is now abandoned, because this run has changed the same paths. Its files are kept"
                            + " until you run "
                            + SuggestedCommand.of("runs", "clean", run).inBackticks() + ".");
                }
            }
        } catch (IOException | UsageException | NodeUnreachableException e) {
            notices.accept("cannot check the earlier unfinished runs: " + e.getMessage());
        }
    }

    private boolean isOverwritten(String run, String later, NodeSet fleet)
            throws IOException, NodeUnreachableException {
        // A run in a series has finished. A superseded run can still be rolled back on the hosts that were down.
        if (Files.exists(store.seriesPath(run))
                || store.isAbandoned(run)
                || store.findSupersedingRun(run).isPresent()
                || store.findJournalError(run).isPresent()) {
            return false;
        }
        var state = JournalFile.replayEvents(store.readEventsBeforeCorruption(run));
        if (!RunDecision.acceptsRollback(state)) {
            return false;
        }
        var guard = new LaterRunGuard(fleet, run, state);
        for (var host : fleet.nodes().keySet()) {
            if (guard.isRollbackBlockedBy(later, host)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the abandoned runs that the given run has overwritten and that still have their files, newest first. */
    public List<PreviousRun> listRunsOverwrittenBy(String later) throws IOException, UsageException {
        var runs = new ArrayList<PreviousRun>();
        for (var run : store.listRuns()) {
            if (store.findOverwritingRun(run).equals(Optional.of(later))
                    && !store.areArtifactsRemoved(run)
                    && store.findJournalError(run).isEmpty()) {
                runs.add(PreviousRun.of(run, store.requireEvents(run)));
            }
        }
        return runs;
    }
}
