package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An extension that checks or amends every plan, including the steps of other plugins. The methods are declared in the
 * order in which they are called. A rule has no state. It carries predictions from step to step in the {@link Facts}.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface PlanRule {
    /** The code of a check that is certain to fail. It rejects a plan even if the step belongs to a later stage. */
    String CANNOT_PASS = "check-cannot-pass";

    /** Returns the problems with a runbook's inputs. Called before any step is planned, if its files are valid. */
    default List<Problem> checkInputs(RunbookLoadResult.LoadedRunbook loaded, ControllerFileAccess files) {
        return List.of();
    }

    /** Returns a planning failure if a step must not be planned on a host at all. */
    default Optional<StepPlan> findRefusal(Record parameters, StepContext context) {
        return Optional.empty();
    }

    /**
     * Returns a refusal that follows from the order of the steps alone. Only {@code validate} calls this method, with a context
     * that has no facts. The other methods must refuse the same steps.
     *
     * @param actions the actions of a command, or an empty list for any other step
     */
    default Optional<StepPlan> findRefusalWithoutFacts(
            StepType<?> type, Record parameters, List<Action> actions, StepContext context) {
        return Optional.empty();
    }

    /** Amends or refuses the actions that a step has planned for one host. */
    default StepPlan adjustActions(
            StepType<?> type, Record parameters, StepPlan.PlannedActions planned, StepContext context) {
        return planned;
    }

    /**
     * Returns whether a step of another plugin changes a service that the rule protects, so that a failure of the
     * plugin's later steps must roll this step back too.
     */
    default boolean changesProtectedService(PendingStep step) {
        return false;
    }

    /** Returns whether the step must run on one host at a time. */
    default boolean requiresRollingUpdate(PendingStep step) {
        return false;
    }

    /**
     * Returns the order of the hosts in a rolling step. Equal hosts stay in inventory order. The hosts of a serial block
     * are ordered before planning, as a step without actions.
     */
    default Comparator<String> orderHosts(PendingStep step) {
        return (_, _) -> 0;
    }

    /**
     * Returns a function that amends each action of a step, once the actions of all of its hosts are known.
     */
    default Optional<UnaryOperator<Action>> createActionAdjuster(Step source, PendingStep step, RunOptions options) {
        return Optional.empty();
    }

    /** Returns the problems with a step. A rolling step is checked once for each host. */
    default List<Problem> checkStep(Step source, PendingStep step, RunOptions options) {
        return List.of();
    }

    /** Returns the facts that apply after the step. */
    default Facts predictFacts(PendingStep step) {
        return step.predicted();
    }

    /**
     * Returns a predicted state that the next stage could not learn from the hosts, so that no stage may end in it.
     *
     * @return a clause that completes "while ..."
     */
    default Optional<String> findStateThatBindsStage(Facts predicted) {
        return Optional.empty();
    }

    /** Returns whether hosts must wait for each other before and after the step, even with {@code strategy: free}. */
    default boolean requiresBarrier(StepType<?> type, RawStepParameter parameters, PlannedStep step, Facts facts) {
        return false;
    }

    /** Amends a plan whose steps have all been accepted. */
    default Plan completePlan(Plan plan) {
        return plan;
    }

    /**
     * The actions that the hosts would run at the same time.
     *
     * @param gathered the facts before the run
     * @param predicted the facts that the steps and rules have predicted so far
     * @param states the state of each of the step's hosts before the step
     */
    record PendingStep(
            Facts gathered,
            Facts predicted,
            Map<String, PredictedHostState> states,
            Map<String, List<Action>> actionsByHost) {}
}
