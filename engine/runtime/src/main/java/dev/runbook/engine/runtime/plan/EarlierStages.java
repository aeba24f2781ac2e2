package dev.runbook.engine.runtime.plan;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.engine.interpreter.stage.StageSplit;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepBlock;
import dev.runbook.engine.language.StepSafeguards;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the planner knows about the stages that a run has already planned. */
public final class EarlierStages {
    private final List<PlannedStep> steps = new ArrayList<>();
    private final Set<HostStateFlag> flags = new HashSet<>();
    private final Set<StageLayout.HostFile> privateFiles = new HashSet<>();
    private Optional<StepBlock> lastBatch = Optional.empty();

    /** Adds a stage, given its steps before and after planning. */
    public void add(RunbookLoadResult.LoadedRunbook source, List<PlannedStep> planned, StageLayout layout) {
        steps.addAll(planned);
        privateFiles.addAll(layout.privateFiles());
        var placed = new HashSet<Integer>();
        layout.placements().forEach(placement -> placed.add(placement.source().step()));
        for (var step : source.selectedSteps()) {
            if (placed.contains(step.index())) {
                applyEffects(flags, step, source);
            }
            lastBatch = step.findEnclosingRollingUpdateBlock();
        }
    }

    /** Adds steps that the interpreter does not know, because it has gone back to a failure that precedes them. */
    public void addSuperseded(List<PlannedStep> planned) {
        steps.addAll(planned);
    }

    /** Adds the files that the steps from before a correction have concealed. */
    public void addPrivateFiles(Set<StageLayout.HostFile> files) {
        privateFiles.addAll(files);
    }

    static void applyEffects(Set<HostStateFlag> flags, Step step, RunbookLoadResult.LoadedRunbook source) {
        if (StageSplit.bindsStage(flags)
                && !StepSafeguards.mustSucceed(step)
                && step.call().resolvePreconditionsAndEffects(source.inputs()).nature() != StepCategory.OBSERVES) {
            flags.add(PlannerFlag.OTHER_STEP_IN_CHANGE);
        }
        StageSplit.applyEffects(flags, step, source.inputs());
    }

    public List<PlannedStep> steps() {
        return Collections.unmodifiableList(steps);
    }

    /** Returns the {@code serial} batch in which the newest stage has ended. The interpreter has a block for each. */
    Optional<StepBlock> findLastBatch() {
        return lastBatch;
    }

    Set<HostStateFlag> flags() {
        return flags;
    }

    Set<StageLayout.HostFile> privateFiles() {
        return privateFiles;
    }
}
