package dev.runbook.engine.controller.stages;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.plugins.PluginUsage;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.StageContext;
import dev.runbook.engine.runtime.plan.StageLayout;
import dev.runbook.engine.runtime.plan.StepRequirementCollector;
import dev.runbook.engine.transport.NodeSet;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Queries the facts that the steps of one stage request, and plans that stage. Changes nothing. */
public record StagePlanner(
        EngineContext engine,
        NodeSet fleet,
        RunIdentity run,
        ControllerFileAccess files,
        SecretResolver secrets,
        Planner.ProgressListener progress) {

    /** A plan, and the local files as the planner has read them. */
    public record PlannedStage(Plan plan, StageLayout layout, ControllerFileAccess files) {}

    /** Thrown if a stage must not run. */
    public static final class RejectedStageException extends Exception {
        /** At least one error, and the warnings. */
        public final transient List<Problem> problems;

        RejectedStageException(List<Problem> problems) {
            this.problems = problems;
        }
    }

    static List<FactProvider> findRequiredProviders(Catalog catalog, RunbookLoadResult.LoadedRunbook loaded) {
        return catalog.extensions(FactProvider.class).stream()
                .filter(provider -> loaded.selectedSteps().stream()
                        .anyMatch(step -> !Forecast.isUnknownChange(step) && provider.isRequiredBy(loaded, step)))
                .toList();
    }

    /** Gathers the login facts of the hosts, and the facts of the plugins that the steps require. */
    public static FactCollector.Result gatherFacts(
            Catalog catalog,
            Clock clock,
            NodeSet fleet,
            RunbookLoadResult.LoadedRunbook loaded,
            Consumer<String> onHostFinished) {
        var gatherers = findRequiredProviders(catalog, loaded).stream()
                .map(provider -> provider.createGathererForRunbook(fleet, loaded))
                .toList();
        return FactCollector.collectFacts(
                fleet,
                loaded.inventory().listHostsByGroup(),
                fleet.findVirtualClock().orElse(clock),
                gatherers,
                onHostFinished);
    }

    /** Plans a stage, given the result of {@link #gatherFacts}. */
    public PlannedStage plan(
            RunbookLoadResult.LoadedRunbook loaded,
            StageContext context,
            Facts facts,
            List<Problem> skippedHostWarnings)
            throws RejectedStageException, UsageException {
        var planner = new Planner(engine.catalog(), loaded, addRequestedFacts(loaded, facts), run, files, context);
        var plan = requirePlan(planner.planStage(skippedHostWarnings, progress));
        var preflights = engine.catalog().extensions(PlanPreflight.class);
        for (var preflight : preflights) {
            plan = preflight.completePlanFromHosts(plan, fleet);
        }
        var inaccessible = new ArrayList<Problem>();
        if (!fleet.isSimulated()) {
            for (var preflight : preflights) {
                inaccessible.addAll(preflight.checkControllerAccess(plan, engine.connector()));
            }
        }
        if (!inaccessible.isEmpty()) {
            throw new RejectedStageException(inaccessible);
        }
        PluginUsage.requireReadableActions(plan, engine.catalog());
        return new PlannedStage(plan, planner.layout(), files);
    }

    /**
     * Adds the forecast and its warnings to the plan of the first stage.
     *
     * @param all the steps of the first stage, followed by those of the forecast
     */
    public Plan addForecast(Plan first, RunbookLoadResult.LoadedRunbook all, StageContext context, Facts facts)
            throws RejectedStageException {
        var planner = new Planner(engine.catalog(), all, addRequestedFacts(all, facts), run, files, context);
        var expected = requirePlan(planner.planStage(first.warnings(), progress));
        // A later stage can make a file private, which also hides the diffs of the first stage.
        var steps = first.steps().stream().map(planner::concealPrivateFiles).toList();
        return new Plan(
                run,
                first.runbook(),
                steps,
                first.facts(),
                expected.warnings(),
                Optional.of(planner.extractForecast(expected)));
    }

    private Facts addRequestedFacts(RunbookLoadResult.LoadedRunbook loaded, Facts facts) throws RejectedStageException {
        return addRequestedFacts(
                engine.catalog(),
                loaded,
                facts,
                new FactProvider.FactSources(fleet, fleet.isSimulated(), files, run.planned()),
                secrets);
    }

    /** Adds the facts that the steps request to the result of {@link #gatherFacts}. */
    public static Facts addRequestedFacts(
            Catalog catalog,
            RunbookLoadResult.LoadedRunbook loaded,
            Facts facts,
            FactProvider.FactSources sources,
            SecretResolver secrets)
            throws RejectedStageException {
        try {
            return FactCollector.addRequestedFacts(
                    facts,
                    StepRequirementCollector.collectFactRequests(loaded, facts, sources.files()),
                    findRequiredProviders(catalog, loaded),
                    sources,
                    secrets);
        } catch (FactProvider.UnfulfilledRequestException e) {
            throw new RejectedStageException(List.of(e.problem()));
        }
    }

    private static Plan requirePlan(Planner.PlanningResult result) throws RejectedStageException {
        return switch (result) {
            case Planner.PlanningResult.SuccessfulPlan(var plan) -> plan;
            case Planner.PlanningResult.RejectedPlan(var problems) -> throw new RejectedStageException(problems);
        };
    }

    /** Returns the hosts that any step runs on, reads from or is delegated to, in inventory order. */
    public static List<InventoryHost> findTargetHosts(RunbookLoadResult.LoadedRunbook loaded) {
        var hostNames = new LinkedHashSet<>(StepRequirementCollector.findOtherHosts(loaded));

        loaded.selectedSteps().forEach(step -> loaded.selectHostsOf(step).forEach(host -> hostNames.add(host.name())));
        loaded.selectedSteps()
                .forEach(step -> loaded.selectExecutingHosts(step).forEach(host -> hostNames.add(host.name())));
        return loaded.inventory().findHosts(hostNames);
    }
}
