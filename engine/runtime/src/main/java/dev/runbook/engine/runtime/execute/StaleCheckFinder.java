package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Selects the checks that run again after a pause, because a check is valid only for the moment in which it ran. A
 * pause is the time before a resume, the wait for an answer to a prompt, or the wait for a lost connection.
 *
 * <p>A check is not repeated if the run has made a change since the check passed, because that change may be the reason
 * why the check no longer holds. For example, a stopped member is not healthy. The exception is a check that a service
 * can be stopped safely, which also passes once the service is down.
 */
public final class StaleCheckFinder {
    private StaleCheckFinder() {}

    /** Returns the finished steps that consist of checks and must run again before the run continues, in order. */
    static List<RunPlan.Step> findStaleSteps(RunPlan plan, RunState state) {
        return findChecksBeforeRemainingWork(plan, state).stream()
                .filter(step -> !hasUsedResult(step))
                .toList();
    }

    /** Returns the checks that are stale but cannot run again, because the later stages are planned from their results. */
    public static List<RunPlan.Step> findStaleResults(RunPlan plan, RunState state) {
        return findChecksBeforeRemainingWork(plan, state).stream()
                .filter(StaleCheckFinder::hasUsedResult)
                .toList();
    }

    private static boolean hasUsedResult(RunPlan.Step step) {
        return step.roles().contains(RunPlan.JUDGED)
                || listNormalActions(step).stream().anyMatch(StaleCheckFinder::storesResult);
    }

    /**
     * Returns the finished checks without a used result that a change of the run has followed. A check of an earlier
     * batch is left out, because the work that it has guarded is done.
     */
    public static List<RunPlan.Step> findChecksBeforeChange(RunPlan plan, RunState state) {
        if (!hasRemainingChange(plan, state)) {
            return List.of();
        }
        var checks = new ArrayList<RunPlan.Step>();
        var laterTasks = new HashSet<String>();
        var tasksOfLaterBatch = new HashSet<String>();
        boolean hasChanged = false;
        for (var step : plan.steps().reversed()) {
            var started = state.steps().get(step.index());
            boolean isFinished = state.finished().contains(step.index());
            if (step.commits() && isFinished) {
                break;
            }
            if (started != null && hasBegunChange(started)) {
                hasChanged = true;
                tasksOfLaterBatch.addAll(laterTasks);
            } else if (isFinished && isCheckStep(step, listNormalActions(step)) && !hasUsedResult(step)) {
                if (hasChanged
                        && step.location().filter(tasksOfLaterBatch::contains).isEmpty()) {
                    checks.addFirst(step);
                }
                step.location().ifPresent(laterTasks::add);
            }
        }
        return List.copyOf(checks);
    }

    /** Returns whether an earlier step has begun a change on any host. */
    public static boolean followsChange(RunPlan.Step step, RunState state) {
        return state.steps().entrySet().stream()
                .anyMatch(earlier -> earlier.getKey() < step.index() && hasBegunChange(earlier.getValue()));
    }

    /** A stage that is not planned yet may have changes. */
    private static boolean hasRemainingChange(RunPlan plan, RunState state) {
        return !plan.hasLastStage()
                || plan.steps().stream()
                        .filter(step -> !state.finished().contains(step.index()))
                        .anyMatch(step -> step.commits()
                                || listNormalActions(step).stream().anyMatch(Action::changesHostState));
    }

    private static List<RunPlan.Step> findChecksBeforeRemainingWork(RunPlan plan, RunState state) {
        if (!hasRemainingChange(plan, state)) {
            return List.of();
        }
        var stale = new ArrayList<RunPlan.Step>();
        boolean hasChangedFiles = false;

        for (var step : plan.steps().reversed()) {
            var actions = listNormalActions(step);
            var started = state.steps().get(step.index());
            boolean isFinished = state.finished().contains(step.index());
            if (step.commits() && isFinished) {
                break;
            }
            if (started != null && hasBegunChange(started)) {
                // A step that edits a file which a running service depends on also has health checks.
                if (!actions.stream().allMatch(each -> each.changesOnlyPaths() || each.isTransfer())) {
                    break;
                }
                hasChangedFiles = true;
            } else if (isFinished
                    && isCheckStep(step, actions)
                    && (!hasChangedFiles || step.roles().contains(StepExecutionRole.VERIFIES_CLUSTER))) {
                stale.addFirst(step);
            }
        }
        return List.copyOf(stale);
    }

    /**
     * Returns the indexes of the checks of an unfinished step that must run again on a host.
     *
     * @param next the index of the host's first remaining action, or the number of its actions if none remains
     */
    static List<Integer> findStaleActions(StepState step, String host, int next) {
        var actions = step.actionsOn(host);
        boolean hasBegunChange = hasBegunChange(step);
        boolean hasRemainingChange =
                actions.subList(next, actions.size()).stream().anyMatch(StaleCheckFinder::isChange);
        return IntStream.range(0, next)
                .filter(index -> actions.get(index).direction().appliesToNormalRun()
                        && actions.get(index).isRepeatableCheck())
                .filter(index -> actions.get(index)
                        .streamEffects(Effect.WaitsFor.class)
                        .anyMatch(wait -> !hasBegunChange
                                || (hasRemainingChange && wait.probe().holdsThroughoutStep())))
                .boxed()
                .toList();
    }

    private static boolean isCheckStep(RunPlan.Step step, List<Action> actions) {
        return !actions.isEmpty()
                && actions.stream().allMatch(Action::isRepeatableCheck)
                && !step.roles().contains(StepExecutionRole.CONTINUES_AFTER_FAILURE);
    }

    /** Returns whether the action runs a command whose output a later task can use. */
    public static boolean storesResult(Action action) {
        return action.streamEffects(Effect.RunsCommand.class).anyMatch(Effect.RunsCommand::storesResult);
    }

    static boolean hasBegunChange(StepState step) {
        return step.hasActionOnAnyHost((action, status) -> isChange(action) && status.hasEverBegun());
    }

    static boolean isChange(Action action) {
        return action.changesHostState() && action.direction().appliesToNormalRun();
    }

    private static List<Action> listNormalActions(RunPlan.Step step) {
        return step.streamActions()
                .filter(action -> action.direction().appliesToNormalRun())
                .toList();
    }
}
