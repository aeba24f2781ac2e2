package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.StepGuard;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.result.CommandResultParser;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Decides which hosts skip a step, from the journal and from the results that the hosts have stored. */
record GuardEvaluator(NodeSet fleet, RunState state, String run) {
    /**
     * The decisions for one step, by host.
     *
     * @param skipped the results that the skipped actions get
     * @param failures the hosts whose guard could not be evaluated
     */
    record Decisions(Map<String, ActionResult> skipped, Map<String, StopCause> failures) {}

    private static final ActionResult SKIPPED = new ActionResult.UnchangedResult(Duration.ZERO, Optional.of("skipped"));

    /** The operator has agreed to do the step by hand, so its handlers run, and a rollback reports its changes. */
    private static final ActionResult OMITTED = new ActionResult.SuccessResult(
            Duration.ZERO, Optional.of("omitted, because only the machine that started the run has this step"));

    Decisions decide(RunPlan.Step step, Set<String> hosts) {
        var decisions = new Decisions(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        for (var host : hosts) {
            var guard = step.findGuard(host);
            try {
                if (step.isOmittedOn(host) && (guard.isPresent() || !state.skipsHandler(step, host))) {
                    // The guard may read results that only the first controller has.
                    decisions.skipped().put(host, OMITTED);
                } else if (guard.isPresent() && !holds(guard.get(), step.actionsOn(host))) {
                    boolean isCheck =
                            step.actionsOn(host).stream().allMatch(action -> action.hasEffect(Effect.Fails.class));
                    decisions.skipped().put(host, isCheck ? new ActionResult.UnchangedResult(Duration.ZERO) : SKIPPED);
                } else if (guard.isEmpty() && state.skipsHandler(step, host)) {
                    decisions.skipped().put(host, ActionResult.UnchangedResult.NOT_NOTIFIED);
                }
            } catch (JinjaException | IllegalArgumentException e) {
                var failure = OperationFailure.of(String.valueOf(e.getMessage()));
                decisions
                        .failures()
                        .put(
                                host,
                                new StopCause.ActionFailed(
                                        step.index(), step.name(), host, "evaluate the condition", failure));
            }
        }
        return decisions;
    }

    private boolean holds(StepGuard guard, List<Action> actions) {
        if (fleet.isSimulated()) {
            // Simulated commands print nothing. Assume that every change is needed and that every check passes.
            return actions.stream().noneMatch(action -> action.hasEffect(Effect.Fails.class));
        }
        return guard.holds(
                name -> !state.hasChangedNothing(
                        Objects.requireNonNull(guard.results().get(name))),
                name -> readResult(
                        HostTask.toFileName(name),
                        Objects.requireNonNull(guard.results().get(name)).host()));
    }

    /** Reads the stored result of a command. Throws an IllegalArgumentException if the host cannot supply the result. */
    CommandResult readResult(String name, String host) {
        try {
            var text = fleet.nodes().containsKey(host)
                    ? fleet.node(host).readRunFile(run, name)
                    : Optional.<String>empty();
            return CommandResultParser.parse(text.orElseThrow(() -> new IllegalArgumentException(
                    "the result " + name + " is missing on " + host + ", whose disk may be full")));
        } catch (NodeUnreachableException e) {
            throw new IllegalArgumentException("cannot read the result " + name + ": " + e.getMessage(), e);
        }
    }
}
