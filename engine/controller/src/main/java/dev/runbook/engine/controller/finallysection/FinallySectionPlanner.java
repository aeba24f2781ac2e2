package dev.runbook.engine.controller.finallysection;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.interpreter.run.FinallyVariables;
import dev.runbook.engine.interpreter.stage.FinallyValues;
import dev.runbook.engine.language.FinallyStepValidator;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData.FinallyAction;
import dev.runbook.engine.runtime.plan.FactFreeCheck;
import dev.runbook.engine.runtime.plan.Planner;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Plans the steps under {@code finally} once for each possible outcome, so that they can run without the runbook. A step
 * that uses the result of a task is planned only when the run ends.
 *
 * @param values the values that tasks have set or registered
 * @param expected the names of the variables that later stages may set or change
 */
public record FinallySectionPlanner(
        RunbookLoadResult.LoadedRunbook loaded,
        RunIdentity run,
        ControllerFileAccess files,
        FinallyValues values,
        Set<String> expected) {
    /** Stands for the actions of a step that is planned when the run ends. */
    static final Action DEFERRED =
            new ControllerEvaluatedAction.PrintMessage("planned when the run ends, because it uses a result");

    /** Creates the planner of a runbook without tasks. */
    public FinallySectionPlanner(RunbookLoadResult.LoadedRunbook loaded, RunIdentity run, ControllerFileAccess files) {
        this(loaded, run, files, new FinallyValues(), Set.of());
    }

    /** Returns the value of {@code run.outcome} for an exit state. */
    public static String formatOutcome(RunEvent.ExitState state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Plans the section before the run. {@code problems} receives the problems with the parameters of the steps. */
    public List<FinallyAction> planActions(Consumer<Problem> problems) {
        var actions = new ArrayList<FinallyAction>();
        for (var step : loaded.runbook().finalSteps()) {
            for (var outcome : RunEvent.ExitState.values()) {
                var plan = FinallyVariables.listNames(step).stream()
                                .noneMatch(name -> expected.contains(name)
                                        || values.privateNames().contains(name))
                        ? planStep(step, outcome)
                        : StepPlan.PlannedActions.of(List.of(DEFERRED));
                switch (plan) {
                    case StepPlan.PlanningFailure refused -> refused.problems().forEach(problems);
                    case StepPlan.PlannedActions planned ->
                        planned.actions()
                                .forEach(action -> actions.add(new FinallyAction(step.name(), outcome, action)));
                }
            }
        }
        return actions;
    }

    /** Plans one step. It uses no facts, because it runs on the controller. */
    StepPlan planStep(Step step, RunEvent.ExitState outcome) {
        var scope = FinallyStepValidator.createScope(loaded.inputs(), run.id(), formatOutcome(outcome))
                .withTaskVariables(values.variables());
        return switch (step.when()
                .map(condition -> condition.evaluate(scope))
                .orElse(new ParameterBindingResult.BoundValue<>(true))) {
            case ParameterBindingResult.BindFailure<Boolean>(var causes) -> new StepPlan.PlanningFailure(causes);
            case ParameterBindingResult.BoundValue<Boolean>(Boolean holds) ->
                holds
                        ? Planner.bindParametersAndPlanStep(
                                step.call(),
                                scope,
                                FactFreeCheck.createContext(scope.host().name(), step, run, files, Set.of()),
                                List.of())
                        : StepPlan.PlannedActions.of(List.of());
        };
    }
}
