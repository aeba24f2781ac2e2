package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult.PreparedPlan;
import dev.runbook.engine.controller.sequence.SequenceStrategy.Retries;
import dev.runbook.engine.controller.sequence.SequenceStrategy.Retry;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Repeats a salvage with the other survivors if its temporary member could not replay a write-ahead log. */
public final class FailedLogReplay {
    private static final String SURVIVOR_INPUT = "survivor";

    private FailedLogReplay() {}

    /** Examines the journal of a plan that was applied. Returns empty if the run ended otherwise, such as after Ctrl-C. */
    public static Optional<Retries> findRetries(PreparedPlan ready, RunStore store) throws UsageException {
        var events = store.readEvents(ready.plan().run().id()).orElse(List.of());
        if (events.stream()
                .noneMatch(event ->
                        event instanceof RunEvent.RunEnded ended && ended.ending() == RunEvent.ExitState.ROLLED_BACK)) {
            return Optional.empty();
        }
        // Other steps may have effects that the user does not want repeated.
        boolean canRepeat =
                ready.plan().steps().size() == 1 && ready.call().inputs().containsKey(SURVIVOR_INPUT);
        return findFallbackOfFailedMember(events)
                .map(fallback ->
                        new Retries(canRepeat ? listAttempts(fallback.survivors()) : List.of(), fallback.advice()));
    }

    private static List<Retry> listAttempts(List<String> survivors) {
        return survivors.stream()
                .map(survivor -> new Retry(
                        "The write-ahead log could not be replayed. Trying the data on " + survivor + ".",
                        new RunbookLoadRequest.InputArgument(SURVIVOR_INPUT + "=" + survivor, "-e")))
                .toList();
    }

    /** Identifies the action that caused the rollback by its position in the step. */
    private static Optional<SaveTemporaryMemberData.Fallback> findFallbackOfFailedMember(List<RunEvent> events) {
        var steps = new HashMap<Integer, RunEvent.StepIntended>();
        var failures = new HashMap<String, RunEvent.ActionEnded>();
        for (var event : events) {
            if (event instanceof RunEvent.StepIntended step) {
                steps.put(step.step(), step);
            } else if (event instanceof RunEvent.ActionEnded ended
                    && ended.result().findFailure().isPresent()) {
                failures.put(ended.host(), ended);
            } else if (event instanceof RunEvent.RollbackBegan(var _, RunEvent.StopCause.ActionFailed cause)
                    && steps.containsKey(cause.step())) {
                var step = Objects.requireNonNull(steps.get(cause.step()));
                var actions = step.actions().getOrDefault(cause.host(), List.of());
                return Optional.ofNullable(failures.get(cause.host()))
                        .filter(ended -> ended.step() == cause.step() && runsMember(actions.get(ended.index())))
                        .flatMap(_ -> findFallback(actions));
            }
        }
        return Optional.empty();
    }

    private static boolean runsMember(Action action) {
        return action instanceof StartTemporaryMember
                || action instanceof AwaitTemporaryMembers
                || action instanceof SaveTemporaryMemberData;
    }

    private static Optional<SaveTemporaryMemberData.Fallback> findFallback(List<Action> actions) {
        return actions.stream()
                .filter(SaveTemporaryMemberData.class::isInstance)
                .map(action -> ((SaveTemporaryMemberData) action).fallback())
                .findFirst();
    }
}
