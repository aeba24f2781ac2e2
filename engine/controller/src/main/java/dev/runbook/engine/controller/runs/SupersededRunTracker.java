package dev.runbook.engine.controller.runs;

import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.runtime.execute.PendingRollbackHostFinder;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.NodeLockRequest;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Tracks earlier runs whose rollback is unfinished only on hosts that are down. A new run that excludes those hosts
 * takes over the locks on the remaining hosts. Once the new run commits, the earlier run is superseded, because its
 * cluster has been replaced.
 */
public final class SupersededRunTracker {
    private final RunStore store;
    private final Set<String> downHosts;
    private final Set<String> found = new ConcurrentSkipListSet<>();

    /** Creates a tracker for the hosts that the user declared unreachable. */
    public SupersededRunTracker(RunStore store, Set<String> downHosts) {
        this.store = store;
        this.downHosts = downHosts;
    }

    /** Returns whether the run that holds a lock has finished, or is unfinished only on hosts that are down. */
    public boolean canReleaseLock(NodeLockRequest holder) {
        if (store.hasEnded(holder)) {
            return true;
        }
        if (downHosts.isEmpty() || !isRollbackPendingOnlyOnUnreachableHosts(holder)) {
            return false;
        }
        found.add(holder.run());
        return true;
    }

    private boolean isRollbackPendingOnlyOnUnreachableHosts(NodeLockRequest holder) {
        var events = store.readEventsOfLockHolder(holder);
        var state = JournalFile.replayEvents(events);
        // If the journal is unreadable, the unfinished hosts cannot be determined, so keep the lock.
        return !events.isEmpty()
                && events.getLast() instanceof RunEvent.RunEnded
                && RunDecision.resumesRollback(state)
                && downHosts.containsAll(PendingRollbackHostFinder.findHostsWithChanges(state));
    }

    /**
     * Returns the IDs of the earlier runs whose locks the given run has taken over. Marks them as superseded only if that run is committed, because a backup or a playbook replaces no cluster.
     */
    public List<String> recordEndOf(PreviousRun run) throws IOException {
        if (run.isCommitted()) {
            for (var earlier : found) {
                store.markSuperseded(earlier, run.runId());
            }
        }
        return List.copyOf(found);
    }
}
