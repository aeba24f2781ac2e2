package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Records and displays action results in step order, even though hosts may be executing different steps. Results from a
 * host that is ahead are buffered until the other hosts catch up. If the runbook process crashes first, those results
 * can be recovered from the journals on the hosts.
 */
final class ActionResultSequencer implements Consumer<RunEvent.ActionEnded> {
    private final RunEventRecorder log;
    private final Clock clock;
    private final List<RunPlan.Step> steps;
    private final Consumer<RunPlan.Step> begin;
    private final Map<Integer, Integer> pendingCountByStep = new HashMap<>();
    private final Map<Integer, List<RunEvent.ActionEnded>> bufferedResults = new HashMap<>();
    private int current = -1;
    private boolean failed;

    /** Creates a result writer and starts the first step. {@code begin} records a step's start in the journal. */
    ActionResultSequencer(
            RunEventRecorder log,
            Clock clock,
            List<RunPlan.Step> steps,
            Map<String, List<PendingAction>> pending,
            Consumer<RunPlan.Step> begin) {
        this.log = log;
        this.clock = clock;
        this.steps = List.copyOf(steps);
        this.begin = begin;
        pending.values()
                .forEach(hostActions ->
                        hostActions.forEach(each -> pendingCountByStep.merge(each.step(), 1, Integer::sum)));
        advanceToNextStep();
        endCompletedSteps();
    }

    @Override
    public synchronized void accept(RunEvent.ActionEnded event) {
        failed |= !event.result().succeeded();
        pendingCountByStep.merge(event.step(), -1, Integer::sum);
        if (event.step() == steps.get(current).index()) {
            log.write(event);
            endCompletedSteps();
        } else {
            bufferedResults
                    .computeIfAbsent(event.step(), _ -> new ArrayList<>())
                    .add(event);
        }
    }

    private void advanceToNextStep() {
        current++;
        var step = steps.get(current);
        begin.accept(step);
        bufferedResults.getOrDefault(step.index(), List.of()).forEach(log::write);
    }

    private void endCompletedSteps() {
        while (!failed && getPendingCount(steps.get(current)) == 0) {
            log.write(new RunEvent.StepEnded(clock.instant(), steps.get(current).index()));
            if (current == steps.size() - 1) {
                return;
            }
            advanceToNextStep();
        }
    }

    private int getPendingCount(RunPlan.Step step) {
        return pendingCountByStep.getOrDefault(step.index(), 0);
    }

    /**
     * Writes the buffered results to the journal and cancels the steps that no host started. Call this method after a
     * failure, once all hosts have stopped.
     */
    synchronized void flushAfterFailure() {
        int last = steps.size() - 1;
        while (last > current && !isStepPossiblyStarted(steps.get(last))) {
            last--;
        }
        while (current < last) {
            advanceToNextStep();
        }
        if (last < steps.size() - 1) {
            log.write(new RunEvent.StepsWithdrawn(
                    clock.instant(), steps.get(last + 1).index()));
        }
    }

    /** Returns whether any host may have started a step. Actions without a result count as started. */
    private boolean isStepPossiblyStarted(RunPlan.Step step) {
        return getPendingCount(step) > 0
                || bufferedResults.getOrDefault(step.index(), List.of()).stream()
                        .anyMatch(event -> !(event.result() instanceof ActionResult.NotStartedResult));
    }
}
