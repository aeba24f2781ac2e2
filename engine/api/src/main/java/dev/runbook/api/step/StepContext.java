package dev.runbook.api.step;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The input for planning a step on one host, including the predicted state of the host after the earlier steps have
 * run.
 *
 * @param stepIndex a number that no other step of the run has on this host
 * @param stepHosts the hosts that this step runs on, in inventory order
 * @param facts the facts, including the changes to the plugins' facts that the earlier steps are predicted to make
 */
public record StepContext(
        String host,
        int stepIndex,
        List<String> stepHosts,
        Facts facts,
        Map<String, PredictedHostState> states,

        RunIdentity run,

        ControllerFileAccess files,
        Set<HostStateFlag> earlierEffects,
        Set<HostStateFlag> laterEffects,
        Optional<Duration> timeout) {

    /**
     * Returns a plugin's facts.
     *
     * @throws IllegalStateException if no step lists the type in {@link StepType#requiredFacts}
     */
    public <T extends PluginFacts> T fact(Class<T> type) {
        return facts.find(type)
                .orElseThrow(() -> new IllegalStateException(
                        type.getSimpleName() + " was not gathered; list it in the step type's requiredFacts"));
    }

    /**
     * Returns the result of a {@link FactRequest.QueryRequest}, which describes this host before the first step. Returns
     * empty if the query did not run, as for a step whose parameters depend on the outputs of an earlier step.
     */
    public Optional<HostQueryResult> findResult(PluginQuery query) {
        return findResultOn(host, query);
    }

    /** Returns the result of a query on any host of the run, like {@link #findResult}. */
    public Optional<HostQueryResult> findResultOn(String host, PluginQuery query) {
        return facts.findResult(host, query);
    }

    /** Returns the identity of this host and of the user that runs the step. */
    public HostQueryResult.NodeIdentity identity() {
        return facts.of(host).identity();
    }

    /** Returns the predicted state of this host after the earlier steps. */
    public PredictedHostState predictedHostState() {
        return getPredictedStateOf(host());
    }

    public PredictedHostState getPredictedStateOf(String host) {
        var state = states.get(host);
        return state == null ? PredictedHostState.withUnknownState() : state;
    }

    /**
     * Returns whether a later step will put this host into the given state. Steps that have
     * a {@code when} condition are not considered.
     */
    public boolean isStateFlagSetByLaterStep(HostStateFlag effect) {
        return laterEffects.contains(effect);
    }

    /** Returns whether earlier steps have left at least one host in the given state. */
    public boolean isStateFlagSetByEarlierStep(HostStateFlag effect) {
        return earlierEffects.contains(effect);
    }

    /** Returns the step's {@code timeout} if the runbook sets one, and otherwise the given default. */
    public Duration timeoutOrDefault(Duration defaultTimeout) {
        return timeout.orElse(defaultTimeout);
    }

    /**
     * Returns whether this host is the first of the hosts that the step runs on. A problem that affects all hosts is
     * reported only for the first host.
     */
    public boolean isFirstHost() {
        return host().equals(stepHosts().getFirst());
    }

    /** Returns a planning failure for this host, which prevents the run from starting. */
    public StepPlan createPlanningFailure(String code, String summary, String hint) {
        return StepPlan.PlanningFailure.createFailure(Problem.onHost(host(), code, summary, hint));
    }

    /**
     * Returns a planning failure for a host that lacks the component on which the step acts. If the runbook marks the
     * step with {@code if_present: true}, the planner skips the host instead and shows the reason in the plan.
     */
    public StepPlan reportMissingComponent(String reason) {
        return createPlanningFailure(StepPlan.PlanningFailure.COMPONENT_MISSING, reason, "");
    }
}
