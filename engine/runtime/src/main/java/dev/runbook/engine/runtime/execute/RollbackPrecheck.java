package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.NodeSet;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks whether a run can still be rolled back. The check runs before anything is undone, so that hosts do not end up
 * in a mix of old and new states.
 */
record RollbackPrecheck(NodeSet fleet) {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

    boolean canRollBack(RunState state) {
        return RollbackObstacle.find(state).isEmpty()
                && findRollbackBlocker(state).isEmpty();
    }

    /** Returns why a rollback is permanently impossible, or empty if no reachable host reports such a reason. */
    Optional<String> findRollbackBlocker(RunState state) {
        for (var work : RollbackOrder.listWork(state)) {
            for (var probe : work.actions().listPreconditions()) {
                var blocker = findPermanentFailure(work.host(), probe);
                if (blocker.isPresent()) {
                    return blocker;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> findPermanentFailure(String host, Probe precondition) {
        try {
            return fleet.nodes().containsKey(host)
                            && fleet.node(host).evaluateProbe(precondition, PROBE_TIMEOUT)
                                    instanceof ProbeResult.ProbeFailure(var observed, var permanent, var _)
                            && permanent
                    ? Optional.of(observed)
                    : Optional.empty();
        } catch (NodeUnreachableException e) {
            // Ignore unreachable hosts here, because the rollback reports them.
            return Optional.empty();
        }
    }
}
