package dev.runbook.engine.runtime.execute;

import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.plan.Plan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Supplies the stages of a run after the first one.
 *
 * <p>The executor journals each {@link NextStage} and {@link RollBack} as one event. After a crash, a source must
 * therefore continue from the answer that had {@link RunState#resultsLength}. The executor then repeats the call that
 * followed that answer, and does the same if the hosts could not store a stage.
 */
public interface StageSource {
    /** The source of a process that does not have the results of the run. */
    StageSource NONE =
            unavailable("only the machine that started the run has the results that the remaining tasks need");

    /**
     * Judges the newest stage, which has finished or failed, and says what follows. This method is not called for a
     * last stage. If {@link StageResults#failure} is present, the answer cannot be a {@link NextStage}.
     */
    Answer continueAfter(RunState state, StageResults results);

    /**
     * Plans the first cleanup stage, after a pass of the rollback has ended at its floor.
     *
     * @param unavailableHosts the hosts that the run cannot reach. The executor skips and reports their actions.
     */
    Answer beginCleanup(RunState state, Set<String> unavailableHosts);

    /** Returns the reason if it is already known that this source cannot answer. A resume then executes nothing. */
    default Optional<String> findObstacle() {
        return Optional.empty();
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
     * A stage to execute. During a rollback, it is a cleanup stage.
     *
     * @param plan only the steps of this stage, which may be none. Their indexes continue those of {@link RunState#plan}.
     * @param last whether the run succeeds when this stage has finished. Ignored for a cleanup stage.
     * @param judgedSteps the indexes of the steps whose failures the source judges. Such a failure ends only that step
     *     on that host, and the later steps of the stage still run.
     * @param insideAlways whether a failure in this stage leaves tasks of an {@code always} section to run
     * @param verdicts the verdicts for earlier steps
     * @param resultsLength see {@link RunPlan.Stage#resultsLength}
     */
    record NextStage(
            Plan plan,
            boolean last,
            Set<Integer> judgedSteps,
            boolean insideAlways,
            List<StepVerdict> verdicts,
            long resultsLength)
            implements Answer {
        public NextStage {
            judgedSteps = Set.copyOf(judgedSteps);
            verdicts = List.copyOf(verdicts);
        }

        /** Returns the only stage of a run. */
        public static NextStage only(Plan plan) {
            return new NextStage(plan, true, Set.of(), false, List.of(), 0);
        }
    }

    /**
     * Begins the rollback or its next pass.
     *
     * @param failure a new failure that the source has found. It is required to begin a rollback, unless {@link
     *     StageResults#failure} is present. During a rollback, it is reported as a failure of {@code always}.
     * @param floor the index of the first step of the block whose {@code always} runs after the pass, or empty for
     *     the final pass
     */
    record RollBack(
            Optional<StopCause> failure, Optional<Integer> floor, List<StepVerdict> verdicts, long resultsLength)
            implements Answer {
        public RollBack {
            verdicts = List.copyOf(verdicts);
        }
    }

    /**
     * The source needs the output of commands, which a crash has lost. The executor repeats read-only commands, and other
     * commands only if the operator says so, and then repeats the call.
     *
     * @param hostsByStep the hosts whose output is missing, by the index of the step
     */
    record LostResults(Map<Integer, Set<String>> hostsByStep) implements Answer {}

    /**
     * The source cannot answer, as when the playbook has changed or the results cannot be stored. A run that goes
     * forward is interrupted. A rollback continues without {@code always}, and says so.
     */
    record Unavailable(String reason) implements Answer {}
}
