package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.plan.HandlerTrigger;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.StepGuard;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts a plan to its journal record. The record holds everything that another process needs to resume the run, as
 * well as the file edits and warnings that the user reviewed.
 */
public final class PlanJournalConverter {
    private PlanJournalConverter() {}

    public static RunEvent.RunPlanned toJournalRecord(Plan plan, Instant at) {
        return new RunEvent.RunPlanned(
                at,
                new RunPlan(plan.steps().stream()
                        .map(PlanJournalConverter::toJournalStep)
                        .toList()),
                Optional.of(new RunEvent.PlanReview(
                        collectFileEdits(plan),
                        ProblemFormatter.mergeHosts(plan.warnings()).stream()
                                .map(PlanJournalConverter::formatWarning)
                                .toList())));
    }

    private static RunPlan.Step toJournalStep(PlannedStep step) {
        // A skipped step is recorded in the journal as a step without hosts.
        var actions = step.findSkipReason().isEmpty() ? step.actionsByHost() : Map.<String, List<Action>>of();
        var triggers = new HashMap<String, List<HandlerTrigger>>();
        step.hosts().forEach((host, plan) -> plan.triggers().ifPresent(found -> triggers.put(host, found)));
        var guards = new HashMap<String, StepGuard>();
        step.hosts().forEach((host, plan) -> plan.guard().ifPresent(found -> guards.put(host, found)));
        return new RunPlan.Step(
                step.index(),
                step.name(),
                step.type(),
                step.roles(),
                actions,
                step.commits(),
                step.rollsBack(),
                step.question(),
                step.barrier(),
                triggers.isEmpty() ? Optional.empty() : Optional.of(triggers),
                guards.isEmpty() ? Optional.empty() : Optional.of(guards));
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
