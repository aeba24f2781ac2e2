package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * All actions of one stage of a run for every host, computed before the first of them is executed.
 *
 * @param facts the facts that the plan is based on. The plan becomes stale if their fingerprint changes.
 * @param warnings the warnings for the user, including errors that the user chose to override
 * @param forecast present if this is the first of several stages
 */
public record Plan(
        RunIdentity run,
        String runbook,
        List<PlannedStep> steps,
        Facts facts,
        List<Problem> warnings,
        Optional<PlanForecast> forecast) {
    public Plan(RunIdentity run, String runbook, List<PlannedStep> steps, Facts facts, List<Problem> warnings) {
        this(run, runbook, steps, facts, warnings, Optional.empty());
    }

    public Plan {
        steps = List.copyOf(steps);
        warnings = List.copyOf(warnings);
    }

    /** Returns the hosts on which any step runs, in inventory order. */
    public SequencedSet<String> hosts() {
        return new LinkedHashSet<>(facts.hosts().keySet());
    }

    /** Returns whether any action modifies a host, or a later stage may do so. As in Ansible, a reload of the unit files alone does not count. */
    public boolean hasChanges() {
        var all = withForecastSteps().steps();
        return all.stream().anyMatch(step -> step.roles().contains(PlanForecast.UNKNOWN))
                || all.stream()
                        .flatMap(PlannedStep::streamActions)
                        .anyMatch(action -> action.changesHostState()
                                && !action.isDeclaredUnchanged()
                                && (action.hasEffectToUndo()
                                        || !action.effects().isEmpty()));
    }

    /**
     * Returns whether the run would only observe. Such a run changes no host, has no other effect, such as a backup, and
     * has no prompt.
     */
    public boolean isObservationOnly() {
        return forecast.isEmpty()
                && steps.stream()
                        .allMatch(step -> step.question().isEmpty()
                                && step.streamForwardActions().allMatch(Action::isObservation));
    }

    /** Returns the state of a host that the plan predicts after its last step. */
    public PredictedHostState predictFinalState(String host) {
        var state = facts.createInitialState(host);
        for (var step : steps) {
            for (var action : step.actionsOn(host)) {
                state = action.predictState(state);
            }
        }
        return state;
    }

    /** Returns this plan without the diffs of its files, which only reports use. */
    public Plan withoutDiffs() {
        return new Plan(
                run, runbook, steps.stream().map(PlannedStep::withoutDiffs).toList(), facts, warnings, forecast);
    }

    /** Returns a plan for reports and estimates, in which the steps of the forecast follow under marked names. */
    public Plan withForecastSteps() {
        if (forecast.isEmpty()) {
            return this;
        }
        var all = new ArrayList<>(steps);
        for (var step : forecast.get().steps()) {
            all.add(new PlannedStep(
                    all.size(),
                    "Forecast: " + step.name(),
                    step.type(),
                    step.roles(),
                    step.hosts(),
                    step.commits(),
                    step.rollsBack(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    step.task()));
        }
        return new Plan(run, runbook, all, facts, warnings);
    }
}
