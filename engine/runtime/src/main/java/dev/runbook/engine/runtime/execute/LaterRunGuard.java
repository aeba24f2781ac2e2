package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.MarkRevertedAction;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Keeps an unfinished run from undoing or overwriting the work of a later run, which can exist after {@code runbook
 * unlock}. The hosts are asked, because another controller may have executed the later run. A later run that changed
 * other paths, such as a backup or a repair, is no obstacle.
 */
public record LaterRunGuard(NodeSet fleet, String run, RunState state) {
    /**
     * Returns a reason for each host on which a later run has changed a path that this run would change.
     *
     * @param isRollback whether this run would only undo actions, and execute no further ones
     */
    List<RunOutcome.UnresolvedAction> findConflicts(Collection<String> hosts, boolean isRollback) {
        return List.copyOf(NodeSet.findInParallel(hosts, host -> findConflict(host, isRollback))
                .values());
    }

    /**
     * Returns a later run that has started a new cluster without the hosts on which the rollback of this run is unfinished. Starting their old members could result in two clusters.
     */
    public Optional<String> findSupersedingRun() {
        if (!RunDecision.resumesRollback(state)
                || state.plan().filter(LaterRunGuard::startsCluster).isEmpty()) {
            return Optional.empty();
        }
        var unfinished = PendingRollbackHostFinder.findHostsWithChanges(state);
        var finished = new ArrayList<>(fleet.nodes().keySet());
        finished.removeAll(unfinished);
        return ReachableHosts.query(
                        finished,
                        host -> findRunThatStartedCluster(
                                host,
                                later -> unfinished.isEmpty()
                                        || !later.began().hosts().containsAll(unfinished)))
                .values()
                .stream()
                .findFirst();
    }

    private Optional<String> findRunThatStartedCluster(String host, Predicate<StoredPlan> condition)
            throws NodeUnreachableException {
        var node = fleet.node(host);
        for (var later : listLaterRuns(host)) {
            if (!RunOwnershipTransfer.hasCommitRecord(node.readJournal(later))) {
                continue;
            }
            try {
                var stored = RunOwnershipTransfer.readStoredPlan(node, later).orElse(null);
                if (stored != null && startsCluster(stored.planned().plan()) && condition.test(stored)) {
                    return Optional.of(later);
                }
            } catch (IOException e) {
                // The committed run may have been a restore, so the old members must stay stopped.
                return Optional.of(later);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a later committed run that has started the members on other data, if this run is committed and unfinished.
     * The remaining steps of this run were planned for data that the members no longer have.
     */
    public Optional<String> findRunThatReplacedData(Predicate<StoredPlan> replacesData) {
        if (!RunDecision.mustGoForward(state)
                || state.plan().filter(LaterRunGuard::startsCluster).isEmpty()) {
            return Optional.empty();
        }
        return ReachableHosts.query(fleet.nodes().keySet(), host -> findRunThatStartedCluster(host, replacesData))
                .values()
                .stream()
                .findFirst();
    }

    private static boolean startsCluster(RunPlan plan) {
        return plan.steps().stream().anyMatch(step -> step.roles().contains(StepExecutionRole.STARTS_MEMBERS));
    }

    /** Returns whether a host confirms that the given later run prevents even a rollback of this run. */
    public boolean isRollbackBlockedBy(String later, String host) throws NodeUnreachableException, IOException {
        var ownPaths = listOwnPaths(host, true);
        return !ownPaths.isEmpty()
                && listLaterRuns(host).contains(later)
                && findSharedPath(ownPaths, later, host).isPresent();
    }

    /** Returns the newest later run that has changed one of the paths on a host, and has not been reverted. */
    Optional<String> findLastRunThatChanged(List<String> paths, String host)
            throws NodeUnreachableException, IOException {
        var cancelled = new HashSet<String>();
        var runs = listLaterRuns(host);
        for (var later : runs.reversed()) {
            var reverted = findRevertedRun(later, host).filter(runs::contains);
            if (cancelled.contains(later)) {
                continue;
            }
            reverted.ifPresent(cancelled::add);
            if (reverted.isEmpty() && findSharedPath(paths, later, host).isPresent()) {
                return Optional.of(later);
            }
        }
        return Optional.empty();
    }

    private Optional<String> findRevertedRun(String later, String host) throws NodeUnreachableException, IOException {
        var reverted = RunOwnershipTransfer.readStoredPlan(fleet.node(host), later).stream()
                .flatMap(stored -> stored.planned().plan().streamActions())
                .flatMap(action -> action instanceof MarkRevertedAction mark ? Stream.of(mark.runId()) : Stream.empty())
                .findFirst();
        return reverted.isPresent()
                        && !RunOwnershipTransfer.hasRollbackStarted(
                                fleet.node(host).readJournal(later))
                ? reverted
                : Optional.empty();
    }

    /** Returns a reason for each host that a later run has changed in any way. A stopped run cannot continue there. */
    List<RunOutcome.UnresolvedAction> findLaterChanges(Collection<String> hosts) {
        return List.copyOf(NodeSet.findInParallel(hosts, this::findLaterChange).values());
    }

    private Optional<RunOutcome.UnresolvedAction> findLaterChange(String host) {
        try {
            if (RunOwnershipTransfer.readStoredPlanDigest(fleet, host, run).isEmpty()) {
                return Optional.of(describeFailure(
                        host,
                        "the files of run " + run + " are no longer on this host. Apply the runbook again instead"));
            }
            for (var later : listLaterRuns(host).reversed()) {
                if (hasChangedHost(later, host)) {
                    return Optional.of(describeFailure(
                            host,
                            "the later run " + later + " has changed this host, so the earlier results of run " + run
                                    + " may no longer hold. Apply the runbook again instead"));
                }
            }
            return Optional.empty();
        } catch (NodeUnreachableException e) {
            return Optional.of(describeFailure(host, e.formatMessageWithoutHost(host)));
        } catch (IOException e) {
            return Optional.of(describeFailure(host, "cannot read the plan of a later run: " + e.getMessage()));
        }
    }

    /** Ignores the steps that only prepare something, such as a backup. */
    private boolean hasChangedHost(String later, String host) throws NodeUnreachableException, IOException {
        var stored = RunOwnershipTransfer.readStoredPlan(fleet.node(host), later);
        if (stored.isEmpty()) {
            return false;
        }
        var journal = fleet.node(host).readJournal(later);
        for (var step : stored.get().planned().plan().steps()) {
            if (!step.roles().contains(StepExecutionRole.PREPARATION_ONLY)
                    && NodeJournalReconciler.hasChangeInEffect(step, host, journal)) {
                return true;
            }
        }
        return false;
    }

    private Optional<RunOutcome.UnresolvedAction> findConflict(String host, boolean isRollback) {
        var ownPaths = listOwnPaths(host, isRollback);
        if (ownPaths.isEmpty()) {
            return Optional.empty();
        }
        try {
            for (var later : listLaterRuns(host).reversed()) {
                var shared = findSharedPath(ownPaths, later, host);
                if (shared.isPresent()) {
                    return Optional.of(describeFailure(
                            host,
                            "the later run " + later + " has changed " + shared.get() + ", and run " + run
                                    + " would discard that change. To get another state, apply a runbook again"));
                }
            }
            return Optional.empty();
        } catch (NodeUnreachableException e) {
            // The next request to this host also fails, and reports the error.
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(describeFailure(host, "cannot read the plan of a later run: " + e.getMessage()));
        }
    }

    private List<String> listLaterRuns(String host) throws NodeUnreachableException {
        return fleet.node(host).listRuns().stream()
                .dropWhile(other -> !other.equals(run))
                .skip(1)
                .toList();
    }

    private Optional<String> findSharedPath(List<String> ownPaths, String later, String host)
            throws NodeUnreachableException, IOException {
        return listPathsChangedBy(later, host).stream()
                .filter(path -> ownPaths.stream().anyMatch(own -> overlaps(own, path)))
                .findFirst();
    }

    private List<String> listOwnPaths(String host, boolean isRollback) {
        return state.plan()
                .map(plan -> listPaths(plan, host, (step, index) -> !isRollback || needsUndo(step, host, index)))
                .orElse(List.of());
    }

    private boolean needsUndo(RunPlan.Step step, String host, int index) {
        var started = state.undoableSteps().get(step.index());
        return started != null && started.status(host, index).hasBegun();
    }

    private List<String> listPathsChangedBy(String later, String host) throws NodeUnreachableException, IOException {
        var stored = RunOwnershipTransfer.readStoredPlan(fleet.node(host), later);
        if (stored.isEmpty()) {
            return List.of();
        }
        var journal =
                RunProgressJournalEntries.dropEarlierAttempts(fleet.node(host).readJournal(later));
        return listPaths(
                stored.get().planned().plan(),
                host,
                (step, index) -> NodeJournalReconciler.isInEffect(step, host, index, journal));
    }

    private static List<String> listPaths(RunPlan plan, String host, BiPredicate<RunPlan.Step, Integer> isIncluded) {
        return plan.steps().stream()
                .flatMap(step -> IntStream.range(0, step.actionsOn(host).size())
                        .filter(index -> isIncluded.test(step, index))
                        .mapToObj(step.actionsOn(host)::get))
                .flatMap(Action::streamAffectedPaths)
                .toList();
    }

    private static boolean overlaps(String first, String second) {
        return first.equals(second) || first.startsWith(second + "/") || second.startsWith(first + "/");
    }

    private static RunOutcome.UnresolvedAction describeFailure(String host, String reason) {
        return new RunOutcome.UnresolvedAction(host, "lock", "continue the run", reason);
    }
}
