package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createResultForUnsentAction;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.LockLostException;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeJournalEntry;
import dev.runbook.engine.transport.NodeJournalEntry.EntryType;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The lock of a simulated host, together with the journals and files that runs store on the host. */
final class SimulatedNodeLock {
    private final String node;
    private final Map<String, RunDirectory> directories = new TreeMap<>();

    /** The IDs of all runs that have ever acquired this host's lock. */
    private final Set<String> runs = new LinkedHashSet<>();

    @Nullable
    private NodeLockRequest holder;

    SimulatedNodeLock(String node) {
        this.node = node;
    }

    /** Returns the ID of the run that holds the lock, or an empty string if the lock is free. */
    String holderRunId() {
        return holder == null ? "" : holder.run();
    }

    boolean isHeld() {
        return holder != null;
    }

    NodeLockResult acquireLock(NodeLockRequest claim, Optional<NodeLockRequest.RunMetadataFile> text) {
        var held = holder;
        if (held != null && !canTakeOver(held, claim)) {
            return new NodeLockResult.LockConflict(held);
        }
        holder = claim;
        runs.add(claim.run());
        text.ifPresent(kept -> getOrCreateRunDirectory(claim.run()).runFiles.put(kept.name(), kept));
        return new NodeLockResult.AcquiredLock();
    }

    private static boolean canTakeOver(NodeLockRequest held, NodeLockRequest claim) {
        return held.run().equals(claim.run())
                && (held.epoch() < claim.epoch()
                        || (held.epoch() == claim.epoch() && held.owner().equals(claim.owner())));
    }

    /** Returns a failed result if the given run and epoch do not hold the host's lock, or empty if they do. */
    Optional<ActionResult> checkAccess(String run, long epoch) {
        var held = holder;
        if (held != null && held.run().equals(run) && held.epoch() < epoch) {
            return Optional.of(createResultForUnsentAction("the controller of run " + run
                    + " has not acquired the lock on this host (lock generation " + epoch + ")"));
        }
        return findLockLostReason(run, epoch).map(SimulatedActionResults::createLockLostResult);
    }

    private Optional<String> findLockLostReason(String run, long epoch) {
        var held = holder;
        if (held == null || !held.run().equals(run)) {
            return Optional.of("run " + run + " does not hold the lock on this host");
        }
        return held.epoch() == epoch
                ? Optional.empty()
                : Optional.of("the run was taken over by " + held.owner() + " (lock generation " + held.epoch()
                        + ") at " + held.since());
    }

    void requireHeldBy(NodeLockRequest claim) throws LockLostException {
        if (!claim.equals(holder)) {
            throw new LockLostException(
                    node + ": "
                            + findLockLostReason(claim.run(), claim.epoch())
                                    .orElse("the lock is held by " + claim.owner()),
                    "check the progress of the run on the controller that took it over");
        }
    }

    void release(NodeLockRequest claim) {
        if (claim.equals(holder)) {
            holder = null;
        }
    }

    RunDirectory getOrCreateRunDirectory(String run) {
        return directories.computeIfAbsent(run, _ -> new RunDirectory());
    }

    /**
     * Reads a run's journal on the simulated host and discards any buffered records. The journal is read only after a
     * runbook process has crashed, and a real host would also lose its buffered records in such a crash.
     */
    NodeJournal readJournal(String run) {
        var directory = getOrCreateRunDirectory(run);
        directory.pending.clear();
        return new NodeJournal(
                Optional.ofNullable(holder), false, false, false, directory.records, OptionalLong.empty(), Map.of());
    }

    List<String> listRuns() {
        return List.copyOf(runs);
    }

    /**
     * The journal and the files of one run. Like batch.sh on real hosts, the journal records the result of an action
     * together with the start of the next action.
     */
    static final class RunDirectory {
        private final List<NodeJournalEntry> records = new ArrayList<>();
        private final List<NodeJournalEntry> pending = new ArrayList<>();
        final Map<String, NodeLockRequest.RunMetadataFile> runFiles = new TreeMap<>();
        final Map<String, Map<String, String>> pluginRecords = new TreeMap<>();

        void recordStart(long epoch, long number) {
            endBatch();
            records.add(new NodeJournalEntry(epoch, EntryType.STARTED, number, ""));
        }

        void recordResult(long epoch, long number, ActionResult result) {
            pending.clear();
            pending.add(new NodeJournalEntry(epoch, toRecordKind(result), number, ""));
        }

        void endBatch() {
            records.addAll(pending);
            pending.clear();
        }

        void appendNote(long epoch, String text) {
            records.add(new NodeJournalEntry(epoch, EntryType.NOTE, 0, text));
        }

        private static EntryType toRecordKind(ActionResult result) {
            return switch (result) {
                case ActionResult.SuccessResult _ -> EntryType.DONE;
                case ActionResult.UnchangedResult _ -> EntryType.ALREADY;
                case ActionResult.PreconditionFailedResult _,
                        ActionResult.UndeliveredResult _,
                        ActionResult.LockLostResult _,
                        ActionResult.NotStartedResult _ -> EntryType.REFUSED;
                case ActionResult.FailedResult _ -> EntryType.FAILED;
                // The connection was lost, but the host completed the action.
                case ActionResult.UnknownOutcomeResult _ -> EntryType.DONE;
            };
        }
    }
}
