package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.HandlerTrigger;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Converts a plan to its journal record. The record holds everything that another process needs to resume the run, as
 * well as the file edits and warnings that the user reviewed.
 */
public final class PlanJournalConverter {
    private PlanJournalConverter() {}

    public static RunEvent.RunPlanned toJournalRecord(Plan plan, Instant at) {
        return toJournalRecord(StageSource.NextStage.only(plan), RunState.initial(), at);
    }

    /** Converts the next stage of a run that is in the given state. */
    static RunEvent.RunPlanned toJournalRecord(StageSource.NextStage next, RunState state, Instant at) {
        int firstStep = state.plan().map(earlier -> earlier.steps().size()).orElse(0);
        boolean isCleanup = RunDecision.findStepMode(state) == RunDecision.StepMode.CLEANUP;
        var plan = next.plan();
        var steps = new ArrayList<RunPlan.Step>();
        // Hosts that run steps independently all stop at the first failure, which these steps must outlive.
        boolean needsBarrier = isCleanup;
        for (var step : plan.steps()) {
            var roles = new HashSet<>(step.roles());
            if (next.judgedSteps().contains(step.index())) {
                roles.add(RunPlan.JUDGED);
                needsBarrier = true;
            }
            if (isCleanup) {
                roles.add(RunPlan.CLEANUP);
                roles.remove(StepExecutionRole.CHECKPOINT);
            }
            steps.add(toJournalStep(step, roles, needsBarrier ? Optional.empty() : step.barrier()));
        }
        var forwardKind = next.last() ? RunPlan.StageKind.LAST : RunPlan.StageKind.INTERMEDIATE;
        var stage = new RunPlan.Stage(
                firstStep,
                isCleanup ? RunPlan.StageKind.CLEANUP : forwardKind,
                next.insideAlways(),
                next.verdicts(),
                next.resultsLength(),
                state.isStopped() ? Optional.of(findFirstSupersededStep(state)) : Optional.empty());
        return new RunEvent.RunPlanned(
                at,
                new RunPlan(steps, List.of(stage)),
                Optional.of(new RunEvent.PlanReview(
                        collectFileEdits(plan),
                        ProblemFormatter.mergeHosts(plan.warnings()).stream()
                                .map(PlanJournalConverter::formatWarning)
                                .toList(),
                        next.tasks())));
    }

    private static int findFirstSupersededStep(RunState stopped) {
        int firstCleanupStep = stopped.plan().orElseThrow().countForwardSteps();
        return Math.min(stopped.findNextStep().map(RunPlan.Step::index).orElse(firstCleanupStep), firstCleanupStep);
    }

    private static RunPlan.Step toJournalStep(
            PlannedStep step, Set<StepExecutionRole> roles, Optional<Integer> barrier) {
        // A skipped step is recorded in the journal as a step without hosts.
        var actions = step.findSkipReason().isEmpty() ? step.actionsByHost() : Map.<String, List<Action>>of();
        var triggers = new HashMap<String, List<HandlerTrigger>>();
        step.hosts().forEach((host, plan) -> plan.triggers().ifPresent(found -> triggers.put(host, found)));

        return new RunPlan.Step(
                step.index(),
                step.name(),
                step.type(),
                roles,
                actions,
                step.commits(),
                step.rollsBack(),
                step.question(),
                barrier,
                triggers.isEmpty() ? Optional.empty() : Optional.of(triggers),
                step.location());
    }

    /** Returns a journaled step as the planner of a later stage needs it. Its notes and diffs are missing. */
    public static PlannedStep toPlannedStep(RunPlan.Step step) {
        var hosts = new LinkedHashMap<String, HostPlan>();
        step.actions().forEach((host, actions) -> hosts.put(host, new HostPlan(actions, List.of(), List.of())));
        return new PlannedStep(
                step.index(), step.name(), step.type(), step.roles(), hosts, step.commits(), step.rollsBack());
    }

    private static List<RunEvent.FileEdit> collectFileEdits(Plan plan) {
        var edits = new ArrayList<RunEvent.FileEdit>();
        for (var step : plan.steps()) {
            step.hosts()
                    .forEach((host, planned) -> planned.renderMaskedDiffs()
                            .forEach((path, diff) -> edits.add(new RunEvent.FileEdit(step.index(), host, path, diff))));
        }
        return edits;
    }

    private static String formatWarning(Problem problem) {
        var host = problem.where() instanceof Problem.ProblemLocation.HostLocation(var name, var _) ? name + ": " : "";
        return host + problem.summary() + (problem.next().isEmpty() ? "" : "; " + problem.next());
    }
}
