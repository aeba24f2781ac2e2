package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.engine.runtime.execute.StepRollbackActions.UndoAction;
import java.util.List;

/**
 * The undo actions that a rollback leaves for later, because too few members are reachable for a quorum. The reachable hosts still get their files and data back,
 * so that a new run can restore the cluster on them. If the other hosts return instead, the next rollback performs the postponed actions.
 */
enum UndoPostponement {
    NOTHING,
    /** The services start, but nothing waits for them. */
    WAITS,
    /** The services stay stopped, because the unreachable members may be serving the restored data. */
    STARTS_AND_WAITS;

    /** The journal note that says that a later undo action on the host does not imply the starts and waits before it. */
    static final String JOURNAL_NOTE = "undo postponed";

    /** Returns the undo actions of one step and host that run now. */
    List<UndoAction> selectImmediate(List<UndoAction> undos) {
        return undos.stream().filter(undo -> !postpones(undos, undo.index())).toList();
    }

    /** Returns whether all undo actions of the action with the given index are postponed. A rolling restart depends on its waits. */
    boolean postpones(List<UndoAction> undos, int index) {
        return this != NOTHING
                && undos.stream().noneMatch(undo -> undo.isRolling() || undo.isRestart())
                && undos.stream()
                        .filter(undo -> undo.index() == index)
                        .allMatch(undo -> undo.startsOrAwaitsService() && (this == STARTS_AND_WAITS || isWait(undo)));
    }

    /** Returns whether a service or a client could start although the starts are postponed. */
    static boolean mayStartServiceAnyway(List<UndoAction> undos) {
        for (var undo : STARTS_AND_WAITS.selectImmediate(undos)) {
            if (undo.startsOrAwaitsService() || undo.action().hasEffect(Effect.RunsCommand.class)) {
                return true;
            }
        }
        // A wait without a start means that a file starts the service, as a manifest does under a running kubelet.
        var postponed = undos.stream().filter(UndoAction::startsOrAwaitsService).toList();
        return !postponed.isEmpty()
                && postponed.size() < undos.size()
                && postponed.stream().allMatch(UndoPostponement::isWait);
    }

    private static boolean isWait(UndoAction undo) {
        return !undo.action().changesHostState();
    }
}
