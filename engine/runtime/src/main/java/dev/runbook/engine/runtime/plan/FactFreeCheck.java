package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.interpreter.stage.ActionStep;
import dev.runbook.engine.language.AnsibleContent;
import dev.runbook.engine.language.RunbookLoadResult.LoadedRunbook;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Makes those checks of the {@link Planner} that need no facts, so that they can run without any host. Leaves out what depends on
 * the outputs of steps or on unknown variables.
 */
public final class FactFreeCheck {
    private static final InventoryHost ANY_HOST =
            new InventoryHost("HOST", List.of(), Map.of(), new ConnectionSettingsResult.InvalidSettings(List.of()));

    private final List<PlanRule> rules;
    private final LoadedRunbook loaded;
    private final RunIdentity run;
    private final ControllerFileAccess files;
    private final Set<HostStateFlag> flags = new HashSet<>();
    private final Set<Problem> problems = new LinkedHashSet<>();

    /** False after a step that changes the flags under a condition that is not known. */
    private boolean knowsFlags = true;

    public FactFreeCheck(Catalog catalog, LoadedRunbook loaded, RunIdentity run, ControllerFileAccess files) {
        this.rules = catalog.extensions(PlanRule.class);
        this.loaded = loaded;
        this.run = run;
        this.files = files;
    }

    /** Returns the problems with the files of the controller that the steps and the inputs name. */
    public static List<Problem> checkInputFiles(Catalog catalog, LoadedRunbook loaded, ControllerFileAccess files) {
        var problems = StepRequirementCollector.findFileProblems(loaded, files);
        return problems.isEmpty()
                ? catalog.extensions(PlanRule.class).stream()
                        .flatMap(rule -> rule.checkInputs(loaded, files).stream())
                        .toList()
                : problems;
    }

    /** Returns a context in which nothing is known about the host, except that the login is root. */
    public static StepContext createContext(
            String host, Step step, RunIdentity run, ControllerFileAccess files, Set<HostStateFlag> flags) {
        var login =
                new LoginFacts(host, new HostQueryResult.NodeIdentity("root", 0, host, run.planned()), Duration.ZERO);
        return new StepContext(
                host,
                step.index(),
                List.of(host),
                new Facts(new LinkedHashMap<>(Map.of(host, login)), Map.of()),
                Map.of(host, PredictedHostState.withUnknownState()),
                run,
                files,
                flags,
                Set.of(),
                step.timeout());
    }

    /** Returns the errors. Call this method only once. */
    public List<Problem> check(StageContext stage) {
        var steps = loaded.selectedSteps();
        Optional<Problem> boundary = Optional.empty();
        for (int position = 0; position <= steps.size(); position++) {
            if (boundary.isEmpty() && knowsFlags) {
                boundary = stage.checkBoundary(position, flags);
            }
            if (position < steps.size()) {
                var step = steps.get(position);
                checkStep(
                        step, stage.isForecast(position) || stage.judgedSteps().contains(step.index()));
            }
        }
        boundary.ifPresent(problems::add);
        return List.copyOf(problems);
    }

    /** Checks a step. If it {@code mayFail}, the planner would leave the decision to the run. */
    private void checkStep(Step step, boolean mayFail) {
        if (AnsibleContent.of(step).isPresent()
                || step.when().filter(when -> !isKnown(when.references())).isPresent()) {
            knowsFlags &= !StepSafeguards.isClusterWide(step);
            return;
        }
        boolean runs = false;
        for (var host : loaded.inventory().hosts().isEmpty() ? List.of(ANY_HOST) : loaded.selectHostsOf(step)) {
            var scope = new ExpressionScope(host, loaded.inputs(), Map.of(), run.id());
            var holds =
                    step.when().map(when -> when.evaluate(scope)).orElse(new ParameterBindingResult.BoundValue<>(true));
            // The interpreter has evaluated all parts of its steps except those that need the outputs of other steps.
            boolean isInterpreted = step.when().orElse(null) instanceof StepWhenCondition.TaskCondition;
            if (holds instanceof ParameterBindingResult.BindFailure<Boolean>(var causes)) {
                knowsFlags &= !StepSafeguards.isClusterWide(step);
                problems.addAll(mayFail || isInterpreted ? List.of() : causes);
            }
            if (holds.equals(new ParameterBindingResult.BoundValue<>(true))
                    && !loaded.unreachable().contains(host.name())) {
                runs = true;
                if (!mayFail && isKnown(step.call().references())) {
                    problems.addAll(findRefusal(step, step.call(), scope, isInterpreted));
                }
                if (step.runOnce()) {
                    break;
                }
            }
        }
        if (runs) {
            EarlierStages.applyEffects(flags, step, loaded);
        }
    }

    private boolean isKnown(Set<String> references) {
        // The interpreter has evaluated its own steps, so the steps here that still use variables need the inventory
        // alone.
        boolean knowsVariables = !loaded.inventory().hosts().isEmpty()
                && !loaded.runbook().usesHostFacts()
                && !loaded.runbook().hasAnsibleContent();
        return references.stream()
                .allMatch(name -> name.startsWith("inputs.")
                        || name.equals("run.id")
                        || (knowsVariables && !name.startsWith("steps.")));
    }

    private <P extends Record> List<Problem> findRefusal(
            Step step, StepInvocation<P> call, ExpressionScope scope, boolean isInterpreted) {
        return switch (call.bindParameters(scope)) {
            case ParameterBindingResult.BindFailure<P>(var causes) -> isInterpreted ? List.of() : causes;
            case ParameterBindingResult.BoundValue<P>(P parameters) -> {
                var host = loaded.findDelegateHost(step).orElse(scope.host()).name();
                var context = createContext(host, step, run, files, knowsFlags ? Set.copyOf(flags) : Set.of());
                // Only the plan of a command depends on nothing but its parameters.
                var actions = call.type().name().equals(ActionStep.COMMAND.name())
                                && call.type().plan(parameters, context) instanceof StepPlan.PlannedActions planned
                        ? planned.actions()
                        : List.<Action>of();
                yield rules.stream()
                        .flatMap(rule ->
                                rule.findRefusalWithoutFacts(call.type(), parameters, actions, context).stream())
                        .flatMap(refusal -> refusal instanceof StepPlan.PlanningFailure(var causes)
                                ? causes.stream()
                                : Stream.empty())
                        .toList();
            }
        };
    }
}
