package dev.runbook.engine.language.playbooks;

import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.TaskSyntax;
import dev.runbook.engine.language.TypedStepReader;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.lint.Linter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The typed steps that the interpreter has reached: their definitions, their planned outputs, and their lint rules. */
final class TypedSteps {
    final TypedStepReader reader;

    private final Expansion expansion;

    /** For each ID, the step of each host. A host that has skipped the task has no step. */
    private final Map<String, Map<String, Optional<HostStep>>> outputs = new HashMap<>();

    private final List<Step> reached = new ArrayList<>();
    private boolean hasInvalidStep;

    /** Whether a host has skipped a step for the whole cluster since the run began. A forecast may not have known that. */
    private boolean hasSkippedClusterStep;

    TypedSteps(Expansion expansion) {
        this.expansion = expansion;
        reader = new TypedStepReader(
                expansion.catalog, expansion.files.environment, expansion.inventory, expansion::report);
    }

    /** Returns the definition of a task that is a typed step. Throws a JinjaException if the task is invalid. */
    Optional<RunbookPlay.Single> find(Task task) {
        var own = task.findOwnSource();
        if (own.isPresent()) {
            return own.filter(RunbookPlay.Single::isTyped);
        }
        if (!TaskSyntax.isTypedStep(task.getCall(), expansion.catalog)) {
            for (var entry : task.own().entries()) {
                if (TaskSyntax.TYPED_STEP_KEYS.contains(entry.name())) {
                    throw Refusals.unsupported(
                                    "`" + entry.name() + "` on an Ansible module",
                                    "remove the key, which is for typed steps")
                            .at(entry.key().position());
                }
            }
            return Optional.empty();
        }
        var read = reader.read(task.own(), task.source());
        if (read.isEmpty()) {
            hasInvalidStep = true;
            throw Refusals.create(Refusals.FOLLOW_ON, "", "");
        }
        return read;
    }

    /** Checks the keywords of a task, including the inherited ones, and its position. */
    void checkFailureHandling(Task task, Step step, boolean isRescued, boolean isInAlways) {
        StepSafeguards.checkKeywords(step, task::findInherited, expansion::report);
        StepSafeguards.checkSection(step, isRescued, isInAlways, expansion::report);
        if (expansion.stages.isInBlockWithAlways()) {
            StepSafeguards.checkBlockWithAlways(step, expansion::report);
        }
    }

    /** Records what the hosts have done for the task that the writer has begun. */
    void record(Task task, Step definition, List<TaskRun> runs) {
        var parts = new LinkedHashMap<String, Optional<HostStep>>();
        var running = new HashSet<String>();
        Optional<String> delegate = Optional.empty();
        for (var run : runs) {
            for (var item : run.items) {
                parts.put(run.state.name(), item.findStep());
                if (!item.isSkipped()) {
                    running.add(run.state.name());
                    if (!item.getTarget().name().equals(run.state.name())) {
                        delegate = Optional.of(item.getTarget().name());
                    }
                }
            }
        }
        definition
                .id()
                .ifPresent(id ->
                        outputs.computeIfAbsent(id, _ -> new LinkedHashMap<>()).putAll(parts));
        var hosts = expansion.writer.hosts();
        boolean runsEverywhere =
                expansion.selectStepHosts(hosts).stream().allMatch(host -> running.contains(host.name()));
        hasSkippedClusterStep |= !runsEverywhere
                && expansion.stages.hasStarted()
                && StepSafeguards.mustSucceed(definition)
                && StepSafeguards.isClusterWide(definition);
        var step = expansion.writer.createStep(
                reached.size(),
                task.describe(),
                new StepWriter.Kind(definition.call().type(), delegate, false, Optional.empty()),
                createLintCondition(task, definition, running, runsEverywhere),
                definition.call());
        if (task.findOwnSource().isEmpty() || definition.delegate().isEmpty()) {
            reader.checkPlacement(step);
        }
        reached.add(step);
    }

    /** Returns a condition that tells the lint rules on which hosts a task may run. */
    private Optional<StepWhenCondition> createLintCondition(
            Task task, Step definition, Set<String> running, boolean runsEverywhere) {
        var written = definition.when().map(StepWhenCondition::references).orElse(Set.of());
        boolean knowsHosts = !expansion.inventory.hosts().isEmpty();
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
                        || !expansion.stages.isFirstStage()
                        || definition.findEnclosingRollingUpdateBlock().isPresent())) {
            return Optional.of(new StepWhenCondition.LiteralCondition(false));
        }
        var hosts = new HashMap<String, StepWhenCondition.TaskCondition.HostTask>();
        var runs = new StepWhenCondition.TaskCondition.HostTask(
                List.of(), Optional.empty(), Concealment.NONE, false, List.of());
        running.forEach(host -> hosts.put(host, runs));
        // As for any runbook, the planner decides whether the run can do without these hosts.
        expansion.loaded.unreachable().forEach(host -> hosts.put(host, runs));
        return Optional.of(new StepWhenCondition.TaskCondition(hosts));
    }

    /** Checks the steps of the whole run against the lint rules. */
    void lint() {
        if (!reached.isEmpty() && !hasInvalidStep) {
            for (var problem : new Linter(expansion.catalog)
                    .lint(expansion.createRunbook(reached, List.of()))
                    .problems()) {
                // The forecast has given the warnings.
                if (problem.isError() || !expansion.stages.hasStarted()) {
                    expansion.report(problem);
                }
            }
        }
    }

    /** Checks the steps so far, if a result may have left a host out of a step for the whole cluster. */
    void lintBeforeStage() {
        if (hasSkippedClusterStep && !expansion.stages.isCleanup()) {
            hasSkippedClusterStep = false;
            lint();
        }
    }

    /**
     * Returns the output {@code steps.ID.NAME} for a host. As in the planner, a host that the step did not target gets the
     * output of the first host that has one.
     *
     * @throws MissingValueException if the step has not run yet
     */
    Optional<Object> findOutput(String qualifiedName, String host) {
        var path = qualifiedName.split("\\.", 3);
        var byHost = outputs.getOrDefault(path[1], Map.of());
        var own = byHost.get(host);
        for (var step : own == null ? byHost.values() : List.of(own)) {
            var value = step.map(part -> part.getResult().outputs().get(path[2]));
            if (value.isPresent()) {
                return value;
            }
        }
        return Optional.empty();
    }
}
