package dev.runbook.execute;

import dev.runbook.journal.RunState;
import dev.runbook.journal.StepState;
import dev.runbook.model.action.Await;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.ProbeResult;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;

/** Whether a run can be rolled back at all: looked at before anything is undone, so that hosts do not end half here, half there. */
final class RollbackPermit {
    private static final Duration ONE_LOOK = Duration.ofSeconds(20);

    private final NodeSet fleet;

    RollbackPermit(NodeSet fleet) {
        this.fleet = fleet;
    }

    boolean isGranted(RunState state) {
        return denied(state).isEmpty();
    }

    /** Why it cannot, for good; empty while it can, and where no host can tell. */
    Optional<String> denied(RunState state) {
        return new TreeMap<>(state.steps())
                .descendingMap().values().stream()
                        .flatMap(step -> step.actions().keySet().stream().flatMap(host -> denied(step, host).stream()))
                        .findFirst();
    }

    private Optional<String> denied(StepState step, String host) {
        return Compensations.of(step, host).undos().stream()
                .filter(Compensations.Undo::permits)
                .flatMap(undo -> found(host, (Await) undo.action()).stream())
                .findFirst();
    }

    private Optional<String> found(String host, Await permit) {
        try {
            return fleet.nodes().containsKey(host)
                            && fleet.node(host).check(permit.probe(), ONE_LOOK)
                                    instanceof ProbeResult.DoesNotHold(var found, var forGood)
                            && forGood
                    ? Optional.of(found)
                    : Optional.empty();
        } catch (NodeUnreachable e) {
            // The rollback reports that.
            return Optional.empty();
        }
    }
}
