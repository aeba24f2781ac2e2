package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The services that a run keeps stopped according to its journal. The remaining actions and undo actions rely on that
 * state, but somebody may have started a service by hand. See {@link Effect.HoldsService}.
 */
public final class ServiceHolds {
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

    private record Hold(int number, StepState step, Effect.HoldsService effect) {}

    /**
     * What the hosts report before a run is continued.
     *
     * @param state the state of the run, with the results that only the hosts have recorded
     * @param rollsBack whether the run would roll back, which a resume also does after a reboot
     * @param findings the ways in which the holds are broken, by host. Every reachable host has an entry.
     */
    public record Inspection(RunState state, boolean rollsBack, Map<String, List<String>> findings) {}

    private final NodeSet fleet;
    private final RunState state;
    private final boolean rollsBack;

    ServiceHolds(NodeSet fleet, RunState state, boolean rollsBack) {
        this.fleet = fleet;
        this.state = state;
        this.rollsBack = rollsBack;
    }

    /** Returns whether a run has begun to stop services, and can still be rolled back. */
    public static boolean mayExistIn(RunState state) {
        if (!RunDecision.acceptsRollback(state)) {
            return false;
        }
        for (var step : state.steps().values()) {
            if (step.hasActionOnAnyHost((action, _) -> action.hasEffect(Effect.HoldsService.class))) {
                return true;
            }
        }
        return false;
    }

    /** Looks at what runs now. Needs no locks, and changes nothing. */
    public static Inspection inspect(NodeSet fleet, String run, RunState known, boolean isRollback, Clock clock) {
        var journals = ReachableHosts.query(
                fleet.nodes().keySet(), host -> Optional.of(fleet.node(host).readJournal(run)));
        var records = new NodeJournalReconciler(journals, known.attempt());
        var state = known;
        for (var event : records.resolveInDoubtActions(known, clock.instant())) {
            state = state.applyEvent(event);
        }
        boolean rollsBack = isRollback || records.findRebootedHost(state).isPresent();
        var holds = new ServiceHolds(fleet, state, rollsBack);
        return new Inspection(state, rollsBack, NodeSet.runInParallel(journals.keySet(), holds::checkAll));
    }

    /**
     * Stops the services that somebody has started, in the order in which the run stopped them. The journal needs no new
     * intent, because the actions only repeat the effect of steps that it already has.
     *
     * @return the failure by host
     */
    Map<String, RunEvent.StopCause.ActionFailed> restore(
            Set<String> skippedHosts, NodeLockRequest claim, RunEventRecorder log) {
        if (!mayExistIn(state)) {
            return Map.of();
        }
        var holdsByStep = new TreeMap<Integer, Map<String, List<Hold>>>();
        for (var host : fleet.nodes().keySet()) {
            for (var hold : skippedHosts.contains(host) ? List.<Hold>of() : listHolds(host)) {
                holdsByStep
                        .computeIfAbsent(hold.number(), _ -> new TreeMap<>())
                        .computeIfAbsent(host, _ -> new ArrayList<>())
                        .add(hold);
            }
        }
        var failures = new TreeMap<String, RunEvent.StopCause.ActionFailed>();
        for (var holds : holdsByStep.values()) {
            holds.keySet().removeAll(failures.keySet());
            failures.putAll(ReachableHosts.query(
                    holds.keySet(), host -> restoreOnHost(host, holds.getOrDefault(host, List.of()), claim, log)));
        }
        return Collections.unmodifiableMap(failures);
    }

    private Optional<RunEvent.StopCause.ActionFailed> restoreOnHost(
            String host, List<Hold> holds, NodeLockRequest claim, RunEventRecorder log) {
        for (var hold : holds) {
            if (check(host, hold).isEmpty()) {
                continue;
            }
            var stop = hold.effect().stop();
            // With the number of a later step, a takeover would conclude that the later step has started.
            var actions = hold.step().actionsOn(host);
            long number = ActionSequenceNumbers.computeRerunSequenceNumber(
                    ActionSequenceNumbers.computeActionSequenceNumber(hold.number(), actions, actions.size()),
                    state.attempt());
            log.observer().onNotice(host + ": " + stop.describe());
            var batch = new ActionBatch(claim.run(), claim.epoch(), number, List.of(stop));
            for (var result : fleet.node(host).execute(batch, (_, _) -> {}).results()) {
                log.throwIfLockLost(host, result);
                if (result instanceof ActionResult.SuccessResult success) {
                    success.note().ifPresent(note -> log.observer().onNotice(host + ": " + note));
                }
                var failure = StepRunner.extractFailure(result);
                if (failure.isPresent()) {
                    return Optional.of(new RunEvent.StopCause.ActionFailed(
                            hold.number(), hold.step().name(), host, stop.describe(), failure.get()));
                }
            }
        }
        return Optional.empty();
    }

    private List<String> checkAll(String host) {
        var findings = new ArrayList<String>();
        listHolds(host).forEach(hold -> findings.addAll(check(host, hold)));
        return findings;
    }

    /** Returns nothing if the host gives no answer. An action that a running service would harm checks again. */
    private List<String> check(String host, Hold hold) {
        try {
            var answers = fleet.node(host).query(List.of(hold.effect().check()), CHECK_TIMEOUT);
            return answers.getFirst() instanceof HostQueryResult.TextResult(var text)
                    ? text.strip().lines().toList()
                    : List.of();
        } catch (NodeUnreachableException e) {
            // The next action on this host reports the error.
            return List.of();
        }
    }

    private List<Hold> listHolds(String host) {
        var holds = new ArrayList<Hold>();
        new TreeMap<>(state.steps()).forEach((number, step) -> {
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                var action = actions.get(index);
                if (mayHaveReleased(action, step.status(host, index))) {
                    holds.removeIf(hold ->
                            action.streamAffectedPaths().anyMatch(hold.effect().paths()::contains));
                }
                for (var effect : action.effects()) {
                    if (effect instanceof Effect.HoldsService hold && isInEffect(step, host)) {
                        holds.add(new Hold(number, step, hold));
                    }
                }
            }
        });
        return holds;
    }

    /** An action that found its work done has no undo, so a rollback still needs the hold. */
    private boolean mayHaveReleased(Action action, ActionStatus status) {
        return action.direction().appliesToNormalRun()
                && (status.hasBegun() || (status == ActionStatus.ALREADY_DONE && !rollsBack));
    }

    private static boolean isInEffect(StepState step, String host) {
        // An undo that has failed may have released the service. Nothing would release a new hold.
        if (step.undoing().containsKey(host)) {
            return false;
        }
        // A host does not record its waits, so their results can be missing.
        return !step.hasAction(
                host,
                (action, status) -> action.direction().appliesToNormalRun()
                        && status != ActionStatus.DONE
                        && status != ActionStatus.ALREADY_DONE
                        && (status != ActionStatus.IN_DOUBT || action.changesHostState()));
    }
}
