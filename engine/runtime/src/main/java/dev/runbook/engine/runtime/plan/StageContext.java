package dev.runbook.engine.runtime.plan;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.StageSplit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The position in a run of the steps that the planner gets.
 *
 * @param judgedSteps the runbook indexes of the steps whose failure in planning is a result, and not an error
 * @param hasRollbackObstacle whether an earlier stage has begun a change without an undo since the last checkpoint
 * @param boundaries the ends of stages, by the number of the given steps before them. The steps after the first boundary are a forecast, in which a step that cannot be planned only gets a note.
 */
public record StageContext(
        EarlierStages earlier,
        boolean hasRollbackObstacle,
        Set<Integer> judgedSteps,
        SortedMap<Integer, Progress.Boundary> boundaries) {

    /** Returns the context of a run that has only one stage. */
    public static StageContext ofOnlyStage() {
        return new StageContext(new EarlierStages(), false, Set.of(), new TreeMap<>());
    }

    public static StageContext of(EarlierStages earlier, boolean hasRollbackObstacle, Progress.Stage stage) {
        var boundaries = new TreeMap<Integer, Progress.Boundary>();
        stage.boundary()
                .ifPresent(end -> boundaries.put(stage.runbook().selectedSteps().size(), end));
        return new StageContext(earlier, hasRollbackObstacle, stage.judgedSteps(), boundaries);
    }

    /** Returns the context for planning the first stage together with the steps of its forecast. */
    public StageContext withForecast(Forecast forecast) {
        var all = new TreeMap<>(boundaries);
        forecast.boundaries().forEach((count, end) -> all.putIfAbsent(boundaries.firstKey() + count, end));
        return new StageContext(earlier, hasRollbackObstacle, judgedSteps, all);
    }

    boolean isForecast(int position) {
        return !boundaries.isEmpty() && position >= boundaries.firstKey();
    }

    /** Returns an error if a stage ends at a position where the run must not depend on the controller's results. */
    Optional<Problem> checkBoundary(int position, Set<HostStateFlag> flags) {
        return Optional.ofNullable(boundaries.get(position))
                .filter(_ -> StageSplit.bindsStage(flags))
                .map(boundary -> refuse(
                        boundary,
                        flags.contains(HostStateFlag.COMMITTED)
                                ? "after the commit"
                                : "during an outage or an uncommitted change of the cluster"));
    }

    /** Like {@link #checkBoundary(int, Set)}, but also asks the rules about the predicted facts. */
    Optional<Problem> checkBoundary(int position, Set<HostStateFlag> flags, List<PlanRule> rules, Facts predicted) {
        var boundary = boundaries.get(position);
        if (boundary == null || StageSplit.bindsStage(flags)) {
            return checkBoundary(position, flags);
        }
        for (var rule : rules) {
            var state = rule.findStateThatBindsStage(predicted);
            if (state.isPresent()) {
                return Optional.of(refuse(boundary, "while " + state.get()));
            }
        }
        return Optional.empty();
    }

    private static Problem refuse(Progress.Boundary boundary, String when) {
        return Problem.at(
                boundary.position(),
                "unsafe-stage-boundary",
                "a stage cannot end " + when + ", but " + boundary.reason(),
                "move the step that supplies the value before the first step that prepares or changes the cluster, such as `restore`. If the value exists only later, move the task into a separate run. To wait for a condition, use `wait-for`");
    }
}
