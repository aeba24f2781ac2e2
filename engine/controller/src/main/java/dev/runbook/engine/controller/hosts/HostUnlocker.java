package dev.runbook.engine.controller.hosts;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.controller.hosts.UnlockPlan.HeldLock;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** Finds and releases the host locks of other processes. */
public final class HostUnlocker {
    private HostUnlocker() {}

    /** Reads the locks. Of several connections to one host, the last must have the most privileges. */
    public static UnlockPlan plan(List<NodeSet> fleets) {
        var mostPrivileged = new HashMap<String, Node>();
        var nodes = new ArrayList<Node>();
        for (var fleet : fleets) {
            mostPrivileged.putAll(fleet.nodes());
            nodes.addAll(fleet.nodes().values());
        }
        var unreachable = new ConcurrentSkipListMap<String, String>();
        var found = NodeSet.runInParallel(nodes, node -> {
            Optional<HeldLock> lock = Optional.empty();
            try {
                lock = readLock(node);
                if (node.equals(mostPrivileged.get(node.name()))) {
                    node.requireAccessToRuns(Node.NO_RUN);
                }
            } catch (NodeUnreachableException e) {
                unreachable.put(node.name(), e.formatMessageWithHost(node.name()) + "; " + e.advice());
            }
            return lock;
        });
        return new UnlockPlan(found.values().stream().flatMap(Optional::stream).toList(), unreachable);
    }

    private static Optional<HeldLock> readLock(Node node) throws NodeUnreachableException {
        var journal = node.readJournal(Node.NO_RUN);
        var holder = journal.holder().orElse(null);
        return holder == null
                ? Optional.empty()
                : Optional.of(
                        new HeldLock(node, holder, journal.connected(), findUnfinishedChange(node, holder.run())));
    }

    private static Optional<RunPlan> findUnfinishedChange(Node node, String run) throws NodeUnreachableException {
        var journal = node.readJournal(run);
        try {
            return RunOwnershipTransfer.readStoredPlan(node, run)
                    .map(stored -> stored.planned().plan())
                    .filter(plan -> RunOwnershipTransfer.hasInterruptedMember(plan, node.name(), journal));
        } catch (IOException e) {
            // Nothing can continue a run from an unreadable plan, so releasing the lock is the only way forward.
            return Optional.empty();
        }
    }

    public static List<String> releaseLocks(List<HeldLock> held) {
        var failed = new ArrayList<String>();
        // Release the lock only if its holder is unchanged, because another runbook process may have
        // locked the host since.
        NodeSet.tryInParallel(held, lock -> lock.node().releaseLock(lock.holder()))
                .forEach((lock, e) -> failed.add(e.formatMessageWithHost(lock.host()) + "; " + e.advice()));
        return failed;
    }
}
