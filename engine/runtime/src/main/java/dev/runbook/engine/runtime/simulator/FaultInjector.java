package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The faults to inject into a simulated host, indexed by the number of the action that triggers each fault. */
public final class FaultInjector {
    /** Executes an action, either completely or with only a partial effect. */
    @FunctionalInterface
    interface ActionRunner {
        ActionResult execute(boolean partial);
    }

    private static final String INJECTED = "injected";

    private final SimulatedNode node;
    private final Map<Integer, SimulatedFault> forward = new HashMap<>();
    private final Map<Integer, SimulatedFault> backward = new HashMap<>();
    private int stallAt = -1;
    private boolean diskFull;

    /** Whether the simulated host keeps executing its current batch of actions after the connection is lost. */
    boolean continuesAfterDisconnect;

    FaultInjector(SimulatedNode node) {
        this.node = node;
    }

    /** Injects a fault into an action. Actions are numbered from 0 across all batches, excluding undo actions. */
    public void injectFaultAt(int number, SimulatedFault fault) {
        forward.put(number, fault);
    }

    public void injectUndoFaultAt(int number, SimulatedFault fault) {
        backward.put(number, fault);
    }

    /** Makes the action with the given number (excluding undo actions) hang briefly, or until it is cancelled. */
    public void injectHangAtAction(int number) {
        stallAt = number;
    }

    boolean stallsAt(int number) {
        return number == stallAt;
    }

    /** Removes all injected faults and makes the simulated host reachable again. */
    public void clearFaults() {
        node.setReachable(true);
        forward.clear();
        backward.clear();
        diskFull = false;
    }

    Optional<SimulatedFault> findFault(boolean undo, int number) {
        return Optional.ofNullable((undo ? backward : forward).get(number));
    }

    boolean isBlockedByFullDisk(Action action) {
        return diskFull && requiresFreeDiskSpace(action);
    }

    ActionResult execute(Action action, SimulatedFault fault, ActionRunner runner) {
        return switch (fault) {
            case InjectedFaultType type -> executeWithFault(action, type, runner);
            case SimulatedFault.PluginFault event -> {
                var result = runner.execute(false);
                event.occurAfter(action, node);
                yield result;
            }
        };
    }

    private ActionResult executeWithFault(Action action, InjectedFaultType fault, ActionRunner runner) {
        var result = switch (fault) {
            case REFUSED, FAILED_BEFORE, LOST_BEFORE -> createFailedResult(INJECTED);
            case FAILED_HALFWAY -> runner.execute(true);
            case DISK_FULL -> runner.execute(requiresFreeDiskSpace(action));
            case REPEATED -> executeTwice(action, runner);
            case FAILED_AFTER, LOST_AFTER, LOST_WHILE_NODE_CONTINUES, NODE_DIES -> runner.execute(false);
        };
        applyFaultSideEffect(fault);
        return switch (fault) {
            case REFUSED -> createPreconditionFailedResult(INJECTED);
            case FAILED_BEFORE, FAILED_HALFWAY, FAILED_AFTER -> createFailedResult(INJECTED);
            case DISK_FULL -> requiresFreeDiskSpace(action) ? createFailedResult(INJECTED) : result;
            case LOST_BEFORE, LOST_AFTER, LOST_WHILE_NODE_CONTINUES, NODE_DIES ->
                new ActionResult.UnknownOutcomeResult(OperationFailure.of(INJECTED), Duration.ZERO);
            case REPEATED -> result;
        };
    }

    private void applyFaultSideEffect(InjectedFaultType fault) {
        switch (fault) {
            case DISK_FULL -> diskFull = true;
            case LOST_WHILE_NODE_CONTINUES -> continuesAfterDisconnect = true;
            case NODE_DIES -> node.setReachable(false);
            case REFUSED, FAILED_BEFORE, FAILED_HALFWAY, FAILED_AFTER, LOST_BEFORE, LOST_AFTER, REPEATED -> {}
        }
    }

    /**
     * Executes an action twice, as can happen after a lost connection, and checks that the second execution changes
     * nothing.
     */
    private ActionResult executeTwice(Action action, ActionRunner runner) {
        var first = runner.execute(false);
        if (first.succeeded() && action.changesHostState()) {
            var before = node.tree.copyEntries();
            var stateBefore = Map.copyOf(node.state());
            var second = runner.execute(false);
            if (!second.succeeded()
                    || !node.tree.copyEntries().equals(before)
                    || !node.state().equals(stateBefore)) {
                node.simulation()
                        .recordViolation(node.name() + ": '" + action.describe()
                                + "' is not idempotent; the second execution returned " + second);
            }
        }
        return first;
    }

    /** Undo actions must work on a full disk, so they consist only of renames and deletions. */
    private static boolean requiresFreeDiskSpace(Action action) {
        return switch (action) {
            case PluginAction plugin -> plugin.requiresFreeDiskSpace();
            case PathAction _, FileAction.ExtractFiles _, RebootHost _ -> true;
            case Action _ ->
                action.hasEffect(Effect.CreatesDirectory.class) || (action.isTransfer() && action.changesHostState());
        };
    }
}
