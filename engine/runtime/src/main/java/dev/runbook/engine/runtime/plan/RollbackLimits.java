package dev.runbook.engine.runtime.plan;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.StepSafeguards;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Follows, while a stage is planned, whether a failure could still roll the run back. Marks the steps at which it may stop
 * the run instead, and adds the checkpoint that lets the steps of a cluster roll back in any case.
 */
public final class RollbackLimits {
    /** The role of a step whose failure may stop the run, because a change without an undo may have begun. */
    public static final StepExecutionRole MAY_STOP_RUN = new StepExecutionRole("MAY_STOP_RUN");

    /** The role of a step with {@link #MAY_STOP_RUN} that belongs to the task of the previous step, like a loop item. */
    public static final StepExecutionRole CONTINUES_TASK = new StepExecutionRole("CONTINUES_TASK");

    /** The role of a checkpoint that the planner has added. A run that rolls back to it ends instead of pausing. */
    public static final StepExecutionRole ADDED_CHECKPOINT = new StepExecutionRole("ADDED_CHECKPOINT");

    private final RunbookLoadResult.LoadedRunbook loaded;
    private boolean mayStop;
    private boolean mustStop;
    private boolean isCommitted;
    private Optional<SourcePosition> previousTask = Optional.empty();

    RollbackLimits(RunbookLoadResult.LoadedRunbook loaded, boolean hasObstacle) {
        this.loaded = loaded;
        mayStop = hasObstacle;
        mustStop = hasObstacle;
    }

    /** Returns whether a failure of the next step may stop the run. */
    boolean mayStop() {
        return mayStop;
    }

    /** Returns whether a failure of the next step is certain to stop the run. */
    boolean mustStop() {
        return mustStop;
    }

    /** Returns whether a step belongs to the same task and batch as the previous step. */
    boolean continuesTask(ScheduledStep next) {
        return previousTask.equals(Optional.of(next.step().position()))
                && !next.roles().contains(StepExecutionRole.BEGINS_BATCH);
    }

    /**
     * Returns the checkpoint that must precede a step, if any. The checkpoint gets the index of that step.
     *
     * @param changesProtectedService see {@link PlanRule#changesProtectedService}
     */
    Optional<PlannedStep> findCheckpointBefore(
            ScheduledStep next, PlannedStep planned, BooleanSupplier changesProtectedService) {
        if (!mayStop
                || planned.findSkipReason().isPresent()
                || planned.canPreventRollback()
                || !(StepSafeguards.worksOnCluster(next.step()) || changesProtectedService.getAsBoolean())
                || !changesClusterFrom(next.position())) {
            return Optional.empty();
        }
        var hosts = new LinkedHashMap<String, HostPlan>();
        for (var host : planned.listSelectedHosts()) {
            hosts.put(
                    host, new HostPlan(List.of(), List.of("a later failure rolls back only to this point"), List.of()));
        }
        mayStop = false;
        mustStop = false;
        return Optional.of(new PlannedStep(
                planned.index(),
                "Checkpoint, added because an earlier step has no undo",
                "checkpoint",
                Set.of(StepExecutionRole.CHECKPOINT, ADDED_CHECKPOINT),
                hosts,
                false,
                true));
    }

    /** A step that only checks a cluster is no reason to roll back to the middle of somebody's procedure. */
    private boolean changesClusterFrom(int position) {
        var steps = loaded.selectedSteps();
        for (var step : steps.subList(position, steps.size())) {
            var nature =
                    step.call().resolvePreconditionsAndEffects(loaded.inputs()).nature();
            if (StepSafeguards.worksOnCluster(step) && nature == StepConditions.StepCategory.CHANGES) {
                return true;
            }
        }
        return false;
    }

    /** Returns the next step with its roles. Each part of a rolling step ends the task if it fails. */
    PlannedStep mark(ScheduledStep scheduled, PlannedStep planned, boolean isRolling) {
        boolean continuesTask = mayStop && !isRolling && continuesTask(scheduled);
        previousTask =
                isRolling ? Optional.empty() : Optional.of(scheduled.step().position());
        isCommitted |= planned.commits();
        if (isCommitted || planned.isCheckpoint()) {
            mayStop = false;
            mustStop = false;
            return planned;
        }
        mayStop = mayStop || planned.canPreventRollback();
        if (!mayStop) {
            return planned;
        }
        var marked = planned.withRole(MAY_STOP_RUN);
        return continuesTask ? marked.withRole(CONTINUES_TASK) : marked;
    }
}
