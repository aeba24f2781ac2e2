package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.plan.HostPlan;
import java.util.HashMap;
import java.util.List;

/**
 * Assigns the sequence numbers that identify actions in the journal on each host. An action keeps its number across
 * retries unless it must be executed again.
 *
 * <p>A number is {@code (epoch - 1) * 10^13 + kind * 10^12 + step * 10^5 + position}. The kind is 0 for a
 * forward action, and 1 for an action of a rollback. commands.sh, services.sh and command-files.sh read these digits too.
 */
public final class ActionSequenceNumbers {
    private static final long PER_STEP = HostPlan.MAX_ACTIONS;

    private static final long PER_KIND = 1_000_000_000_000L;
    private static final long FIRST_UNDO = PER_KIND;
    private static final long PER_EPOCH = 10 * PER_KIND;

    private ActionSequenceNumbers() {}

    /** Returns the maximum number of records that a plan writes to one host's journal, including its rollback. */
    static int computeMaxRecordsPerNode(RunPlan plan) {
        var records = new HashMap<String, Integer>();
        // The steps before whose undo a rollback may attempt the restarts of later steps, by host.
        var attempts = new HashMap<String, Integer>();
        for (var step : plan.steps()) {
            step.actions().forEach((host, actions) -> {
                var activity = StepActivity.of(actions, step.roles());
                int undos =
                        StepRollbackActions.listAllPossibleUndoActions(actions).size();
                int restarts = activity.listRestartActions().size() * (1 + attempts.getOrDefault(host, 0));
                records.merge(host, actions.size() + undos + restarts, Integer::sum);
                if (activity.hasUndoCommand() || activity.isManaged()) {
                    attempts.merge(host, 1, Integer::sum);
                }
            });
        }
        // Every host may also get a note before each step, whether or not it takes part in the step.
        int notes = plan.steps().size();
        return records.values().stream().mapToInt(Integer::intValue).max().orElse(0) + notes;
    }

    /**
     * Returns the sequence number of an action in a step. The numbering skips actions that run only during a rollback.
     */
    static long computeActionSequenceNumber(int step, List<Action> actions, int index) {
        return step * PER_STEP
                + actions.subList(0, index).stream()
                        .filter(action -> action.direction().appliesToNormalRun())
                        .count();
    }

    /**
     * Returns a new sequence number for an action that a resumed run executes again, so that the first result is not
     * reused. This applies to a repeated command and to every action of a retried batch.
     */
    static long computeRerunSequenceNumber(long number, long epoch) {
        return (epoch - 1) * PER_EPOCH + number;
    }

    /** Returns an action's sequence number without the offset that is added when a resumed run repeats it. */
    static long toBaseSequenceNumber(long number) {
        return number % PER_EPOCH;
    }

    public static boolean isUndo(long number) {
        return toBaseSequenceNumber(number) >= FIRST_UNDO;
    }

    /**
     * Returns the index of the step that contains the action with the given sequence number. Does not apply to undo
     * actions.
     */
    public static int toStepIndex(long number) {
        return (int) (toBaseSequenceNumber(number) / PER_STEP);
    }

    public static int toUndoStepIndex(long number) {
        return (int) (number % PER_KIND / PER_STEP);
    }

    static long computeUndoSequenceNumber(int step, StepRollbackActions.UndoAction undo) {
        return FIRST_UNDO + step * PER_STEP + undo.number();
    }

    /** Returns the name of the record that an action shares with its undo actions. Both arguments are zero-based. */
    static String nameRecord(int step, int index) {
        return (step + 1) + "." + (index + 1);
    }
}
