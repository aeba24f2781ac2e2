package dev.runbook.engine.runtime.execute;

import dev.runbook.engine.runtime.journal.FailureReport;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.Plan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Supplies the stages of a run after the first one.
 *
 * <p>The executor journals each {@link NextStage} and {@link Failure} as one event. After a crash, a source must
 * therefore continue from the answer that had {@link RunState#resultsLength}. The executor then repeats the call that
 * followed that answer, and does the same if the hosts could not store a stage.
 */
public interface StageSource {
    /** The source of a process that does not have the results of the run. */
    StageSource NONE =
            unavailable("only the machine that started the run has the results that the remaining tasks need");

    /**
     * Judges the newest stage, which has finished or failed, and says what follows. This method is called for a last
     * stage only if that has failed. If {@link StageResults#failure} is present, the answer cannot be a {@link
     * NextStage}, unless the stage is a cleanup stage. For a stopped run, the source repeats the failed task.
     */
    Answer continueAfter(RunState state, StageResults results);

    /**
     * Plans the first cleanup stage, after a failure with {@link FailureReport#awaitsCleanup}.
     *
     * @param unavailableHosts the hosts that the run cannot reach. The executor skips and reports their actions.
     */
    Answer beginCleanup(RunState state, Set<String> unavailableHosts);

    /** Returns the reason if it is already known that this source cannot answer. A resume then executes nothing. */
    default Optional<String> findObstacle() {
        return Optional.empty();
    }

    /** Sets what to call before the source waits for a {@code pause} task, during which people may act on the hosts. */
    default void setPauseListener(Runnable listener) {}

    /** Returns how a change since the run stopped would decide the remaining tasks differently. */
    default List<RunOutcome.UnresolvedAction> findChangedDecisions(RunState state) {
        return List.of();
    }

    /** Returns whether the operator has corrected the playbook of a stopped run, so that a new stage replaces even a last one. */
    default boolean hasCorrection() {
        return false;
    }

    /** Returns a source that answers every call with {@link Unavailable}. */
    static StageSource unavailable(String reason) {
        return new StageSource() {
            @Override
            public Optional<String> findObstacle() {
                return Optional.of(reason);
            }

            @Override
            public Answer continueAfter(RunState state, StageResults results) {
                return new Unavailable(reason);
            }

            @Override
            public Answer beginCleanup(RunState state, Set<String> unavailableHosts) {
                return new Unavailable(reason);
            }
        };
    }

    sealed interface Answer {}

    /**
     * A stage to execute. After a failure, it is a cleanup stage.
     *
     * @param plan only the steps of this stage, which may be none. Their indexes continue those of {@link RunState#plan}.
     * @param last whether the run succeeds when this stage has finished. Ignored for a cleanup stage.
     * @param judgedSteps the indexes of the steps whose failures the source judges. Such a failure ends only that step
     *     on that host, and the later steps of the stage still run.
     * @param insideAlways whether a failure in this stage leaves tasks of an {@code always} section to run
     * @param verdicts the verdicts for earlier steps
     * @param resultsLength see {@link RunPlan.Stage#resultsLength}
     * @param tasks present for a playbook
     */
    record NextStage(
            Plan plan,
            boolean last,
            Set<Integer> judgedSteps,
            boolean insideAlways,
            List<StepVerdict> verdicts,
            long resultsLength,
            Optional<List<TaskRecord>> tasks)
            implements Answer {
        public NextStage {
            judgedSteps = Set.copyOf(judgedSteps);
            verdicts = List.copyOf(verdicts);
        }

        /** Returns the only stage of a run. */
        public static NextStage only(Plan plan) {
            return only(plan, Optional.empty());
        }

        public static NextStage only(Plan plan, Optional<List<TaskRecord>> tasks) {
            return new NextStage(plan, true, Set.of(), false, List.of(), 0, tasks);
        }
    }

    /**
     * A failure that nothing handles, or the end of the tasks of {@code always} that follow it.
     *
     * @param cause a new failure that the source has found. It is required for the first such answer, unless {@link
     *     StageResults#failure} is present. In a later answer, it is reported as a failure of {@code always}.
     */
    record Failure(Optional<StopCause> cause, FailureReport report) implements Answer {}

    /**
     * The source needs the output of commands, which a crash has lost. The executor repeats read-only commands, and other
     * commands only if the operator says so, and then repeats the call.
     *
     * @param hostsByStep the hosts whose output is missing, by the index of the step
     */
    record LostResults(Map<Integer, Set<String>> hostsByStep) implements Answer {}

    /**
     * The source cannot answer, as when the playbook has changed or the results cannot be stored. A run that goes
     * forward is interrupted. A failed run ends without {@code always}, and says so.
     */
    record Unavailable(String reason) implements Answer {}
}
