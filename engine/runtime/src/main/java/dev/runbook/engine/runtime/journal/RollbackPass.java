package dev.runbook.engine.runtime.journal;

import java.util.List;
import java.util.Optional;

/**
 * One pass of the rollback of a run with stages. Between two passes, cleanup stages run the tasks of {@code always}.
 *
 * @param floor the index of the earliest step that the pass may undo, or empty for the final pass
 * @param stageCount the number of stages that the plan had when the pass began
 * @param resultsLength see {@link RunPlan.Stage#resultsLength}
 * @param verdicts the verdicts for the steps of the newest stage
 * @param problems what has gone wrong in {@code always} before this pass, as sentences without a final period
 */
public record RollbackPass(
        Optional<Integer> floor,
        int stageCount,
        long resultsLength,
        List<StepVerdict> verdicts,
        List<String> problems) {
    public RollbackPass {
        verdicts = List.copyOf(verdicts);
        problems = List.copyOf(problems);
    }
}
