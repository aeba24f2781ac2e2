package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * A command that was interrupted and is not safe to repeat. The user must determine whether it completed.
 *
 * @param index the command's index among the host's actions in the step
 */
public record UnknownOutcomeAction(int step, String stepName, String host, int index, Action program) {
    /** The user's decision on whether a command with an unknown outcome completed on a host. */
    public record UserDecision(int step, String host, boolean done) {}

    /** Returns the commands that have not succeeded according to the controller's journal, and are not safe to repeat. */
    public static List<UnknownOutcomeAction> findAll(RunState state) {
        return findAll(state, new NodeJournalReconciler(Map.of(), state.attempt()));
    }

    /** Returns the commands with an unknown outcome that prevent a run from resuming. */
    static List<UnknownOutcomeAction> findAll(RunState state, NodeJournalReconciler nodeJournals) {
        var inDoubtActions = new ArrayList<UnknownOutcomeAction>();
        state.stepsAfterLastCheckpoint().forEach((number, step) -> {
            boolean isJudged =
                    step.roles().contains(RunPlan.JUDGED) && state.finished().contains(number);
            boolean neverRunsAgain =
                    state.plan().orElseThrow().isSuperseded(number) || (state.isStopped() && step.isCleanup());
            if (isJudged || neverRunsAgain) {
                return;
            }
            for (var host : new TreeSet<>(step.actions().keySet())) {
                var actions = step.actionsOn(host);
                for (int index = 0; index < actions.size(); index++) {
                    var program = actions.get(index);
                    if (program.streamEffects(Effect.RunsCommand.class).anyMatch(run -> !run.isRepeatable())
                            && step.status(host, index).isUnresolved()) {
                        long sequence = ActionSequenceNumbers.computeActionSequenceNumber(number, actions, index);
                        if (nodeJournals
                                .findRunningCommand(host, sequence, program)
                                .isEmpty()) {
                            inDoubtActions.add(new UnknownOutcomeAction(number, step.name(), host, index, program));
                        }
                    }
                }
            }
        });
        return inDoubtActions;
    }

    boolean isResolvedBy(UserDecision decision) {
        return decision.step() == step && decision.host().equals(host);
    }
}
