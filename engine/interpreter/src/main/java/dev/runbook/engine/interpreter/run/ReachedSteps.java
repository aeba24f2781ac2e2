package dev.runbook.engine.interpreter.run;

import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.interpreter.stage.StepWriter;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.lint.Linter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The typed steps that the interpreter has reached, which the lint rules check as if they were a runbook. */
final class ReachedSteps {
    private final VariableSources sources;
    private final Stages stages;
    private final HostSelector selector;
    private final List<Step> reached = new ArrayList<>();

    /** Whether a host has skipped a step for the whole cluster since the run began. A forecast may not have known that. */
    private boolean hasSkippedClusterStep;

    ReachedSteps(VariableSources sources, HostSelector selector) {
        this.sources = sources;
        this.selector = selector;
        stages = sources.stages();
        stages.setFinallySection(new FinallyVariables(sources));
    }

    /** Checks the keywords of a task, including the inherited ones, and its position. */
    void checkFailureHandling(Task task, Step step, boolean isRescued, boolean isInAlways) {
        StepSafeguards.checkKeywords(step, task::findInherited, stages.problems()::report);
        StepSafeguards.checkSection(step, isRescued, isInAlways, stages.problems()::report);
        if (stages.isInBlockWithAlways()) {
            StepSafeguards.checkBlockWithAlways(step, stages.problems()::report);
        }
    }

    /** Records what the hosts have done for the task that the writer has begun. */
    void record(Task task, Step definition, List<TaskRun> runs) {
        var parts = new LinkedHashMap<String, Optional<HostStep>>();
        var running = new HashSet<String>();
        Optional<String> delegate = Optional.empty();
        for (var run : runs) {
            for (var item : run.items) {
                parts.put(run.state.name(), item.step);
                if (!item.isSkipped()) {
                    running.add(run.state.name());
                    if (!item.getTarget().name().equals(run.state.name())) {
                        delegate = Optional.of(item.getTarget().name());
                    }
                }
            }
        }
        definition.id().ifPresent(id -> sources.typedSteps().addOutputs(id, parts));
        var hosts = stages.writer().hosts();
        boolean runsEverywhere =
                selector.selectStepHosts(hosts).stream().allMatch(host -> running.contains(host.name()));
        hasSkippedClusterStep |= !runsEverywhere
                && stages.hasStarted()
                && StepSafeguards.mustSucceed(definition)
                && StepSafeguards.isClusterWide(definition);
        var step = stages.writer()
                .createStep(
                        reached.size(),
                        task.describe(),
                        new StepWriter.Kind(definition.call().type(), delegate, false, Optional.empty()),
                        createLintCondition(task, definition, running, runsEverywhere),
                        definition.call());
        if (task.findOwnSource().isEmpty() || definition.delegate().isEmpty()) {
            sources.typedSteps().reader().checkPlacement(step);
        }
        reached.add(step);
    }

    /** Returns a condition that tells the lint rules on which hosts a task may run. */
    private Optional<StepWhenCondition> createLintCondition(
            Task task, Step definition, Set<String> running, boolean runsEverywhere) {
        var written = definition.when().map(StepWhenCondition::references).orElse(Set.of());
        boolean knowsHosts = !sources.inventory().current().hosts().isEmpty();
        if (!knowsHosts
                && (task.findOwnSource().isPresent() || task.listConditions().isEmpty())) {
            return definition.when();
        }
        if (knowsHosts && runsEverywhere) {
            return definition.when().filter(_ -> ExpressionScope.containsOutput(written));
        }
        boolean isChoiceOfUser = written.stream().allMatch(name -> name.startsWith("inputs."));
        if (knowsHosts
                && running.isEmpty()
                && (isChoiceOfUser
                        || !stages.isFirstStage()
                        || definition.findEnclosingRollingUpdateBlock().isPresent())) {
            return Optional.of(new StepWhenCondition.LiteralCondition(false));
        }
        var hosts = new HashMap<String, StepWhenCondition.TaskCondition.HostTask>();
        var runs = StepWhenCondition.TaskCondition.HostTask.UNCONDITIONAL;
        running.forEach(host -> hosts.put(host, runs));
        // As for any runbook, the planner decides whether the run can do without these hosts.
        sources.loaded().unreachable().forEach(host -> hosts.put(host, runs));
        return Optional.of(new StepWhenCondition.TaskCondition(hosts, Optional.empty()));
    }

    /** Checks the steps of the whole run against the lint rules. */
    void lint() {
        if (!reached.isEmpty() && !sources.typedSteps().hasInvalidStep()) {
            for (var problem : new Linter(sources.modules().catalog())
                    .lint(sources.files().createRunbook(sources.loaded(), reached, List.of()))
                    .problems()) {
                // The forecast has given the warnings.
                if (problem.isError() || !stages.hasStarted()) {
                    stages.problems().report(problem);
                }
            }
        }
    }

    /** Checks the steps so far, if a result may have left a host out of a step for the whole cluster. */
    void lintBeforeStage() {
        if (hasSkippedClusterStep && !stages.isCleanup()) {
            hasSkippedClusterStep = false;
            lint();
        }
    }
}
