package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeJournalEntry;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import dev.runbook.engine.transport.NodeSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Manages a run's locks. A new run acquires the lock on either all hosts or none. */
final class RunLockManager {
    private final NodeSet fleet;
    private final NodeLockRequest claim;
    private final Predicate<NodeLockRequest> hasRunEnded;
    private final Map<String, RunOutcome.UnresolvedAction> unclaimedHosts = new ConcurrentSkipListMap<>();
    private final Set<String> locked = new ConcurrentSkipListSet<>();
    private volatile Optional<String> requiredPlanDigest = Optional.empty();
    private volatile Predicate<String> lacksActions = _ -> false;
    private volatile Predicate<NodeLockRequest> hasLocalJournal = _ -> false;

    RunLockManager(NodeSet fleet, NodeLockRequest claim) {
        this(fleet, claim, _ -> false);
    }

    /**
     * Creates the lock manager for a run.
     *
     * @param hasRunEnded tests whether the run that holds a lock has finished, which means that the lock was left on a
     *     host that was unreachable at the time
     */
    RunLockManager(NodeSet fleet, NodeLockRequest claim, Predicate<NodeLockRequest> hasRunEnded) {
        this.fleet = fleet;
        this.claim = claim;
        this.hasRunEnded = hasRunEnded;
        if (claim.epoch() > 1) {
            // An earlier process that executed this run may have left its host locks behind.
            locked.addAll(fleet.nodes().keySet());
        }
    }

    /** Locks only hosts whose stored plan has the given SHA-256 from now on. */
    void requireStoredPlan(String sha256) {
        requiredPlanDigest = Optional.of(sha256);
    }

    /** See {@link RunExecutor#setLocalJournalCheck}. */
    void setLocalJournalCheck(Predicate<NodeLockRequest> check) {
        hasLocalJournal = check;
    }

    /** Treats a host as unavailable from now on if the plan lacks the content of its actions. */
    void requireActions(RunPlan plan) {
        lacksActions = plan::isWithheldFor;
    }

    /** Returns the hosts on which the run holds its lock, or may hold it because a host did not respond. */
    List<String> lockedHosts() {
        return fleet.nodes().keySet().stream()
                .filter(host -> locked.contains(host) && fleet.node(host).hasPersistentLockAndJournal())
                .toList();
    }

    /**
     * The result of locking all hosts.
     *
     * @param rejected the hosts that are locked by another run, or by a process that has taken over this run
     * @param unavailable the hosts that could not be locked because they are unreachable or their disk is full. These
     *     hosts may still accept requests from the previous process.
     */
    record LockAcquisitionResult(
            List<RunOutcome.UnresolvedAction> rejected, List<RunOutcome.UnresolvedAction> unavailable) {
        LockAcquisitionResult {
            rejected = List.copyOf(rejected);
            unavailable = List.copyOf(unavailable);
        }

        List<RunOutcome.UnresolvedAction> allFailures() {
            return Stream.concat(rejected.stream(), unavailable.stream()).toList();
        }
    }

    LockAcquisitionResult acquire() {
        return acquire(0, Optional.empty());
    }

    /**
     * Acquires the lock on every host. If a new run fails to acquire any lock, it releases the others.
     *
     * @param records the number of records that each host's journal must have room for
     * @param text returns the metadata file to store on a host
     */
    LockAcquisitionResult acquire(int records, Optional<Function<String, NodeLockRequest.RunMetadataFile>> text) {
        var rejected = new ArrayList<RunOutcome.UnresolvedAction>();
        var unavailable = runOnAllHosts(host -> {
            var claimResult = lockHost(host, records, text.map(files -> files.apply(host)));
            synchronized (rejected) {
                claimResult.ifPresent(rejected::add);
            }
        });
        unavailable.forEach(left -> unclaimedHosts.put(left.host(), left));
        var result = new LockAcquisitionResult(rejected, unavailable);
        if (!result.allFailures().isEmpty() && claim.epoch() == 1) {
            // Clear the stored plan, because a run that never started must not be resumed from a host. If the plan
            // cannot be cleared on a host, that host also stays locked.
            text.ifPresent(files -> {
                var _ = storeOnAllHosts(host ->
                        new NodeLockRequest.RunMetadataFile(files.apply(host).name(), () -> ""));
            });
            release();
        }
        return result;
    }

    /** Returns the hosts that could not be locked, with the reasons. No actions may run on these hosts. */
    Map<String, RunOutcome.UnresolvedAction> lockFailuresByHost() {
        return Map.copyOf(unclaimedHosts);
    }

    /** Retries locking the given hosts and returns those that are now locked. */
    Set<String> retryAcquire(Collection<String> hosts) {
        var acquired = ReachableHosts.query(
                hosts, host -> lockHost(host, 0, Optional.empty()).isEmpty() ? Optional.of(host) : Optional.empty());
        unclaimedHosts.keySet().removeAll(acquired.keySet());
        return new TreeSet<>(acquired.keySet());
    }

    private Optional<RunOutcome.UnresolvedAction> lockHost(
            String host, int records, Optional<NodeLockRequest.RunMetadataFile> text) throws NodeUnreachableException {
        if (requiredPlanDigest.isPresent()
                && fleet.node(host).hasPersistentLockAndJournal()
                && !RunOwnershipTransfer.hasStoredPlan(fleet, host, claim.run(), requiredPlanDigest.get())) {
            return Optional.of(createLockFailure(
                    host,
                    "run " + claim.run()
                            + " was taken over with the plan from another host, and this host has a different plan or"
                            + " none; to compare the plans, repeat this command with `"
                            + SuggestedCommand.formatFromNodeOptions("HOST") + "`"));
        }
        // Mark the host as locked first, because the lock request may succeed even if its response is lost.
        locked.add(host);
        var claimResult = fleet.node(host).acquireLock(claim, records, text);
        if (claimResult instanceof NodeLockResult.LockConflict(var left) && hasRunEnded.test(left)) {
            fleet.node(host).releaseLock(left);
            claimResult = fleet.node(host).acquireLock(claim, records, text);
        }
        if (claimResult instanceof NodeLockResult.EndedRun
                || (claimResult instanceof NodeLockResult.LockConflict(var holder)
                        && !holder.run().equals(claim.run()))) {
            locked.remove(host);
        }
        if (claimResult instanceof NodeLockResult.AcquiredLock && lacksActions.test(host)) {
            throw new NodeUnreachableException(
                    "only this host stores its actions, and they have not been read",
                    "repeat this command with `" + SuggestedCommand.formatFromNodeOptions(host)
                            + "`. If the host has lost the files of the run, continue on the machine that started the run");
        }
        return switch (claimResult) {
            case NodeLockResult.AcquiredLock _ -> Optional.empty();
            case NodeLockResult.EndedRun _ ->
                Optional.of(createLockFailure(
                        host,
                        "another controller has finished run " + claim.run() + " and removed its files. The local"
                                + " journal is out of date, and nothing is left to resume or roll back"));
            case NodeLockResult.LockConflict(var holder) ->
                Optional.of(createLockFailure(
                        host,
                        "the host has been locked by run " + holder.run() + " (" + holder.owner() + ") since "
                                + holder.since() + "; " + buildLockHint(host, holder)));
        };
    }

    private String buildLockHint(String host, NodeLockRequest holder) throws NodeUnreachableException {
        var fromNode = SuggestedCommand.formatFromNodeOptions(host);
        if (holder.run().equals(claim.run())) {
            return "if the process that holds the lock is no longer running, repeat this command with `" + fromNode
                    + "`";
        }
        boolean isLocal = hasLocalJournal.test(holder);
        if (!isLocal
                && RunOwnershipTransfer.readStoredPlanDigest(fleet, host, holder.run())
                        .isEmpty()) {
            // A run stores its plan on every host before it changes anything.
            return LockingRun.suggestWaiting(
                    holder.run(), SuggestedCommand.of("unlock").withInventory().inBackticks());
        }
        return LockingRun.suggestRecovery(
                host,
                holder.run(),
                isLocal,
                RunOwnershipTransfer.hasCommitRecord(fleet.node(host).readJournal(holder.run())));
    }

    private static RunOutcome.UnresolvedAction createLockFailure(String host, String reason) {
        return new RunOutcome.UnresolvedAction(host, "lock", "acquire the host lock", reason);
    }

    /** Stores a metadata file for this run on every host, and returns the failures. */
    List<RunOutcome.UnresolvedAction> storeOnAllHosts(Function<String, NodeLockRequest.RunMetadataFile> files) {
        return runOnAllHosts(host -> fleet.node(host).writeRunFile(claim, files.apply(host)));
    }

    /** Appends a note to the journal of every locked host, and returns the failures. */
    List<RunOutcome.UnresolvedAction> appendNoteOnAllHosts(String note) {
        return runOnAllHosts(host -> {
            if (!unclaimedHosts.containsKey(host)) {
                fleet.node(host).appendJournalNote(claim, note);
            }
        });
    }

    /** Acknowledges any host reboots so far, so that they do not trigger a rollback. Returns the failures. */
    List<RunOutcome.UnresolvedAction> acknowledgeReboots() {
        return runOnAllHosts(host -> fleet.node(host).acknowledgeReboot(claim));
    }

    /** Reads this run's journal from each reachable host. */
    Map<String, NodeJournal> readJournals() {
        return readJournals(fleet.nodes().keySet());
    }

    Map<String, NodeJournal> readJournals(Collection<String> hosts) {
        // The journal on localhost has no records from other machines that executed this run earlier.
        return ReachableHosts.query(
                hosts,
                host -> fleet.node(host).hasPersistentLockAndJournal()
                        ? Optional.of(fleet.node(host).readJournal(claim.run()))
                        : Optional.empty());
    }

    /**
     * Returns the hosts on which another process has continued the run without updating the local journal. If there are
     * any, the run must not be resumed from the local journal.
     */
    List<RunOutcome.UnresolvedAction> findHostsWithNewerEpoch(Map<String, NodeJournal> journals) {
        var reasons = new ArrayList<RunOutcome.UnresolvedAction>();
        journals.forEach((host, journal) -> journal.records().stream()
                .mapToLong(NodeJournalEntry::epoch)
                .filter(epoch -> epoch >= claim.epoch())
                .max()
                .ifPresent(epoch -> reasons.add(describeOutdatedJournal(
                        host,
                        "another controller has continued run " + claim.run() + " (lock generation " + epoch + ")"))));
        return reasons;
    }

    RunOutcome.UnresolvedAction describeUnknownProgress(String host) {
        return describeOutdatedJournal(
                host, "the host has recorded progress of run " + claim.run() + " that the controller has not seen");
    }

    private static RunOutcome.UnresolvedAction describeOutdatedJournal(String host, String cause) {
        return createLockFailure(
                host,
                cause + ", so the local journal is out of date; pass `" + SuggestedCommand.formatFromNodeOptions(host)
                        + "`");
    }

    private List<RunOutcome.UnresolvedAction> runOnAllHosts(NodeSet.HostOperation<String> operation) {
        var failures = new ArrayList<RunOutcome.UnresolvedAction>();
        NodeSet.tryInParallel(fleet.nodes().keySet(), operation)
                .forEach((host, e) ->
                        failures.add(createLockFailure(host, e.formatMessageWithoutHost(host) + "; " + e.advice())));
        return failures;
    }

    /** Releases the host locks that a crashed process left behind after a finished run, and returns the failures. */
    List<RunOutcome.UnresolvedAction> releaseLeftoverLocks() {
        return runOnAllHosts(this::forceReleaseLock);
    }

    /** Releases this run's lock on a host, regardless of which process holds it. */
    private void forceReleaseLock(String host) throws NodeUnreachableException {
        var node = fleet.node(host);
        var left = node.readJournal(claim.run())
                .holder()
                .filter(holder -> holder.run().equals(claim.run()));
        if (left.isPresent()) {
            node.releaseLock(left.get());
        }
    }

    /** Releases the host locks of this process. A host that does not respond stays in {@link #lockedHosts}. */
    void release() {
        var released = ReachableHosts.query(fleet.nodes().keySet(), host -> {
            if (unclaimedHosts.containsKey(host)) {
                forceReleaseLock(host);
            } else {
                fleet.node(host).releaseLock(claim);
            }
            return Optional.of(host);
        });
        locked.removeAll(released.keySet());
    }
}
