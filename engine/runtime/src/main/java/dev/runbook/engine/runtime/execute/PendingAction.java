package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An action of the plan that has not been executed yet.
 *
 * @param step the index of the action's step
 * @param index the action's index among the host's actions in the step
 * @param number the action's sequence number in the host's journal
 * @param maybeDone whether an earlier attempt may have executed the action. If so, an effect that already exists is
 *     attributed to this run.
 */
record PendingAction(int step, int index, long number, Action action, boolean maybeDone) {
    /**
     * Returns the remaining actions of a step on a host, in order.
     *
     * @param firstAttempt whether the step is starting for the first time
     * @param epoch the epoch of the controller that will execute the actions
     */
    static List<PendingAction> findRemainingActions(
            RunState state, int number, String host, boolean firstAttempt, long epoch, NodeJournalReconciler records) {
        var step = state.getStep(number);
        var pending = new ArrayList<PendingAction>();
        var actions = step.actionsOn(host);
        for (int index = 0; index < actions.size(); index++) {
            var action = actions.get(index);
            if (!action.direction().appliesToNormalRun()) {
                continue;
            }
            long baseNumber = ActionSequenceNumbers.computeActionSequenceNumber(number, actions, index);
            // A repeated command gets a new sequence number, because its previous result is stored under the old one.
            long newNumber = ActionSequenceNumbers.computeRerunSequenceNumber(
                    baseNumber, !firstAttempt && action.hasEffect(Effect.RunsCommand.class) ? epoch : state.attempt());
            switch (step.status(host, index)) {
                case DONE, ALREADY_DONE -> {}
                case IN_DOUBT, FAILED -> {
                    // If the command is still running on the host, reuse its sequence number so that the resumed run
                    // can wait for its result.
                    long next =
                            records.findRunningCommand(host, baseNumber, action).orElse(newNumber);
                    pending.add(new PendingAction(number, index, next, action, !firstAttempt));
                }
                case NOT_STARTED, UNDONE -> pending.add(new PendingAction(number, index, newNumber, action, false));
            }
        }
        return pending;
    }

    /** Returns all actions of a step on a host, regardless of status, except those that run only during rollback. */
    static List<PendingAction> listNonRollbackActions(int number, StepState step, String host) {
        var actions = step.actionsOn(host);
        return IntStream.range(0, actions.size())
                .filter(index -> actions.get(index).direction().appliesToNormalRun())
                .mapToObj(index -> createRepeatedCheck(number, actions, index))
                .toList();
    }

    /** Returns the remaining actions of a step on a host, preceded by the step's checks that a pause has made stale. */
    static List<PendingAction> prependStaleChecks(
            int number, StepState step, String host, List<PendingAction> remaining) {
        var actions = step.actionsOn(host);
        int next = remaining.isEmpty() ? actions.size() : remaining.getFirst().index();
        return Stream.concat(
                        StaleCheckFinder.findStaleActions(step, host, next).stream()
                                .map(index -> createRepeatedCheck(number, actions, index)),
                        remaining.stream())
                .toList();
    }

    private static PendingAction createRepeatedCheck(int step, List<Action> actions, int index) {
        long number = ActionSequenceNumbers.computeActionSequenceNumber(step, actions, index);
        return new PendingAction(step, index, number, actions.get(index), true);
    }

    /** Marks actions as possibly done, because they had already been sent when the connection was lost. */
    static List<PendingAction> markPossiblyDone(List<PendingAction> pending) {
        return pending.stream()
                .map(each -> new PendingAction(each.step(), each.index(), each.number(), each.action(), true))
                .toList();
    }

    RunEvent.ActionEnded toActionEndedEvent(Instant at, String host, ActionResult result) {
        // Expressions use the unmasked copy of the output, which the host has stored.
        var masked = result.withOutput(result.findOutput().map(CommandResult::withSecretsMasked));
        return new RunEvent.ActionEnded(at, step, host, index, masked);
    }
}
