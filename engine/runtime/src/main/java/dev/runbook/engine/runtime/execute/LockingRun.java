package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The run that holds the lock of a host, as far as that host knows it.
 *
 * @param plan empty if the run has not stored a plan that this version can read
 */
public record LockingRun(String host, NodeLockRequest holder, NodeJournal journal, Optional<StoredPlan> plan) {
    /** The code of the problem that names the run. */
    public static final String CODE = "unfinished-run";

    /** Returns empty if the host is not locked. Changes nothing. */
    public static Optional<LockingRun> read(Node node) throws NodeUnreachableException {
        var holder = node.readJournal(Node.NO_RUN).holder();
        if (holder.isEmpty()) {
            return Optional.empty();
        }
        var run = holder.get().run();
        return Optional.of(new LockingRun(
                node.name(), holder.get(), node.readJournal(run), RunOwnershipTransfer.findReadablePlan(node, run)));
    }

    /**
     * Names a run that has changed some of the hosts and still locks them. Whatever else is wrong with those hosts may be
     * the work of that run. Unreachable hosts are left out.
     *
     * @param isObsolete tests whether a new run would release a lock
     */
    public static Optional<Problem> findUnfinishedRun(
            NodeSet fleet, Predicate<NodeLockRequest> isObsolete, Predicate<NodeLockRequest> hasLocalJournal) {
        return ReachableHosts.query(
                        RunOwnershipTransfer.listStoringHosts(fleet).stream()
                                .sorted()
                                .toList(),
                        host -> read(fleet.node(host)))
                .values()
                .stream()
                .filter(run -> run.hasChangedHost() && !isObsolete.test(run.holder()))
                .findFirst()
                .map(run -> run.toProblem(hasLocalJournal.test(run.holder())));
    }

    /** Returns whether the run has made a change on the host, and has not undone that change. */
    public boolean hasChangedHost() {
        var current = RunProgressJournalEntries.dropEarlierAttempts(journal);
        var name = plan.flatMap(StoredPlan::findSourceHost).orElse(host);
        return plan.isPresent()
                && plan.get().planned().plan().steps().stream()
                        .anyMatch(step -> NodeJournalReconciler.hasChangeInEffect(step, name, current));
    }

    /** Returns the same run for the name that the host has in the run's own inventory. */
    public LockingRun withHost(String name) {
        return new LockingRun(name, holder, journal, plan);
    }

    /** Returns an error that names the run, and the commands that end it. */
    public Problem toProblem(boolean hasLocalJournal) {
        return Problem.onHost(
                host,
                CODE,
                "the host is locked by run " + holder.run() + " (" + holder.owner()
                        + "), which has changed it and has not finished",
                "start and repair nothing by hand; "
                        + suggestRecovery(
                                host, holder.run(), hasLocalJournal, RunOwnershipTransfer.hasCommitRecord(journal)));
    }

    /** Returns the hint for a run that holds a lock and has stored its plan. */
    static String suggestRecovery(String host, String run, boolean hasLocalJournal, boolean isCommitted) {
        var commands = new ArrayList<String>();
        for (var name : isCommitted ? List.of("resume") : List.of("resume", "rollback")) {
            var command = SuggestedCommand.of(name, run);
            commands.add((hasLocalJournal
                            ? command
                            : command.with("--from-node", host).withInventory())
                    .inBackticks());
        }
        return suggestWaiting(run, String.join(" or ", commands));
    }

    static String suggestWaiting(String run, String otherwise) {
        return "wait for run " + run + " to finish. If its process is no longer running, run " + otherwise;
    }
}
