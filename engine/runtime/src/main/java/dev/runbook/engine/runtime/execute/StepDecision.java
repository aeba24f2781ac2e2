package dev.runbook.engine.runtime.execute;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.Observations.Pass;
import dev.runbook.engine.runtime.execute.RunCancellationSignal.CancellationMode;
import dev.runbook.engine.runtime.execute.RunDecision.Next;
import dev.runbook.engine.runtime.execute.RunDecision.ReportFailure;
import dev.runbook.engine.runtime.execute.RunDecision.StepMode;
import dev.runbook.engine.runtime.execute.RunGuard.Moment;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The part of {@link RunDecision} that leads a process through the steps and stages of the plan. */
record StepDecision(RunDecision run, RunState journal, Observations seen, StepMode mode) {
    /** An answer that a process may get several times, for different steps or stages. */
    sealed interface Answer extends Next {}

    /** Prepares the execution of the unfinished steps from {@code firstStep} onwards, and of the stale checks. */
    record BeginPass(int firstStep, List<Integer> staleSteps) implements Answer {}

    /** @param steps the steps that come next, or none at the end of the run */
    record ObserveBefore(RunGuard guard, List<RunPlan.Step> steps) implements Answer {}

    /** Asks the question of a step. If the operator takes time to answer, {@code staleSteps} run again. */
    record Confirm(RunPlan.Step step, List<Integer> staleSteps) implements Answer {}

    /** Executes steps on all hosts, which do not wait for each other between these steps. */
    record Perform(List<RunPlan.Step> steps, StepMode mode) implements Answer {}

    /** Asks the interpreter what follows the newest stage. A stopped run gets a stage that repeats its failed task. */
    record PlanStage() implements Answer {}

    /** Stores a stage on the hosts, and then in the journal. */
    record BeginStage(RunEvent.RunPlanned stage) implements Answer {}

    /** Asks the interpreter for further tasks of {@code always}, given the outcome of the latest ones. */
    record PlanCleanup(Optional<RunOutcome> latest) implements Answer {}

    Next decide(Observations.StepResult latest) {
        return switch (latest) {
            case Observations.Ready _ -> beginPass();
            case Observations.PassBegun _ -> chooseStep();
            case Observations.Confirmed(var hasWaited) ->
                hasWaited ? findGuard(Moment.AFTER_PROMPT, findNextSteps()).orElseGet(this::chooseStep) : chooseStep();
            case Observations.Declined(var step) ->
                stopOrFail(step, new StopCause.StopRequested(step.describe() + " was not confirmed"));
            case Observations.Performed performed -> judge(performed);
            case Observations.Obstructed(StopCause.LoginFailed failure) -> handleClosedLogin(failure);
            case Observations.Obstructed(var cause) -> new ReportFailure(cause);
            case Observations.StagePlanned(var stage) -> beginStage(stage);

            case Observations.CannotContinue(var reason) ->
                run.end(
                        journal.isStopped()
                                ? RunOutcome.NotStartedOutcome.ofResume(reason)
                                : new RunOutcome.InterruptedOutcome(new StopCause.StopRequested(reason)));
        };
    }

    /** A new process first repeats the checks that the time since the earlier process has made stale. */
    Next beginPass() {
        if (journal.isStopped()) {
            return new PlanStage();
        }
        if (seen.pass().isPresent() || mode == StepMode.CLEANUP) {
            return new BeginPass(getPlan().stages().getLast().firstStep(), List.of());
        }
        return seen.done().contains(RunDecision.Task.RECORD_VERSIONS)
                ? new BeginPass(0, listStaleSteps(getPlan().steps().size()))
                : RunDecision.Task.RECORD_VERSIONS;
    }

    private List<Integer> listStaleSteps(int before) {
        return StaleCheckFinder.findStaleSteps(getPlan(), journal).stream()
                .map(RunPlan.Step::index)
                .filter(index ->
                        index < before && mode != StepMode.CLEANUP && !getPlan().isSuperseded(index))
                .toList();
    }

    private Next chooseStep() {
        var pass = getPass();
        var steps = pass.staleSteps().isEmpty() || pass.staleSteps().getFirst() >= pass.position()
                ? findNextSteps()
                : List.of(getPlan().steps().get(pass.staleSteps().getFirst()));
        if (steps.isEmpty()) {
            return finishPass();
        }
        var guard = findGuard(Moment.BEFORE_STEP, steps);
        // An interrupted run does not start the steps, so it has nothing to wait for.
        if (guard.isEmpty() && mode == StepMode.REVERSIBLE && seen.interrupt() == CancellationMode.NONE) {
            guard = findGuard(Moment.BEFORE_REVERSIBLE_STEP, steps);
        }
        if (guard.isPresent()) {
            return guard.get();
        }
        var step = steps.getFirst();
        var interrupted = new StopCause.StopRequested("interrupted before " + step.describePosition());
        if (seen.interrupt() == CancellationMode.STOP_NOW) {
            return conclude(new RunOutcome.InterruptedOutcome(interrupted));
        }
        if (seen.interrupt() == CancellationMode.ROLL_BACK && mode == StepMode.REVERSIBLE) {
            return new ReportFailure(interrupted);
        }
        return step.question().isPresent() && !pass.isConfirmed()
                ? new Confirm(step, listStaleSteps(step.index()))
                : new Perform(steps, mode);
    }

    /** Returns the next step that is due, with the following steps that hosts can run without waiting for each other. */
    private List<RunPlan.Step> findNextSteps() {
        var all = getPlan().steps();
        int from = getPass().position();
        while (from < all.size() && !isDue(all.get(from))) {
            from++;
        }
        int to = Math.min(from + 1, all.size());
        while (to < all.size() && all.get(to).barrier().isPresent()) {
            to++;
        }
        var steps = all.subList(from, to);
        // Steps that have started are resumed one at a time.
        boolean isFresh = steps.stream().noneMatch(step -> journal.steps().containsKey(step.index()));
        return steps.isEmpty() || (isFresh && mode == StepMode.REVERSIBLE) ? steps : steps.subList(0, 1);
    }

    private boolean isDue(RunPlan.Step step) {
        if (run.intent() instanceof RunIntent.Close && !step.roles().contains(StepExecutionRole.ENDS_OUTAGE)) {
            return false;
        }
        return getPass().staleSteps().contains(step.index())
                || (!journal.finished().contains(step.index()) && !getPlan().isSuperseded(step.index()));
    }

    /** No guard may hold up {@code always}. */
    private Optional<Next> findGuard(Moment moment, List<RunPlan.Step> steps) {
        for (var guard : RunGuard.list(moment, run.getCourse())) {
            if (mode != StepMode.CLEANUP && !getPass().observed().contains(guard)) {
                return Optional.of(new ObserveBefore(guard, steps));
            }
        }
        return Optional.empty();
    }

    private Next judge(Observations.Performed performed) {
        var step = performed.step();
        if (performed.failure().isPresent()
                && (mode == StepMode.REVERSIBLE || seen.interrupt() == CancellationMode.STOP_NOW)) {
            return stopOrFail(step, performed.failure().get());
        }
        // The other hosts go on, unless that would repeat the failure in the later batches of a serial block.
        boolean endsBlock = mode == StepMode.COMMITTED
                && step.roles().contains(StepExecutionRole.SERIAL)
                && !(run.intent() instanceof RunIntent.Close);
        return endsBlock && getPass().repairs().isPresent() ? finishPass() : chooseStep();
    }

    private Next stopOrFail(RunPlan.Step step, StopCause failure) {
        var cause = seen.interrupt() == CancellationMode.NONE
                ? failure
                : new StopCause.StopRequested("interrupted during " + step.describe());
        return seen.interrupt() == CancellationMode.STOP_NOW || mode != StepMode.REVERSIBLE || !step.rollsBack()
                ? conclude(new RunOutcome.InterruptedOutcome(cause))
                : new ReportFailure(cause);
    }

    private Next handleClosedLogin(StopCause.LoginFailed failure) {
        var interrupted = new StopCause.StopRequested("interrupted during the check of a new login");
        if (seen.interrupt() == CancellationMode.STOP_NOW) {
            return conclude(new RunOutcome.InterruptedOutcome(interrupted));
        }
        if (mode == StepMode.REVERSIBLE) {
            return new ReportFailure(seen.interrupt() == CancellationMode.NONE ? failure : interrupted);
        }
        var earlier = getPass()
                .repairs()
                .orElse(new RunOutcome.ManualInterventionOutcome(failure, true, List.of(), Set.of()));
        var unresolved = new ArrayList<>(earlier.unresolvedActions());
        failure.reasons()
                .forEach((host, reason) -> unresolved.add(
                        new RunOutcome.UnresolvedAction(host, "login check", "open a new login", reason)));
        return conclude(new RunOutcome.ManualInterventionOutcome(earlier.cause(), true, unresolved, Set.of()));
    }

    private Next finishPass() {
        var repairs = getPass().repairs();
        if (repairs.isPresent()) {
            return conclude(repairs.get());
        }
        if (!getPlan().hasLastStage() && mode != StepMode.CLEANUP) {
            return new PlanStage();
        }
        return findGuard(Moment.AFTER_LAST_STEP, List.of()).orElseGet(() -> conclude(new RunOutcome.SuccessOutcome()));
    }

    /** Only a forced exit keeps a failed run from going on after a stage of {@code always}. */
    private Next conclude(RunOutcome outcome) {
        if (mode != StepMode.CLEANUP) {
            return run.end(outcome);
        }
        return seen.interrupt() == CancellationMode.STOP_NOW
                ? run.end(new RunOutcome.InterruptedOutcome(journal.cause().orElseThrow()))
                : new PlanCleanup(Optional.of(outcome));
    }

    /** An objection within the stage would run the {@code always} section of a batch that has not begun. */
    private Next beginStage(RunEvent.RunPlanned stage) {
        var steps = stage.plan().steps();
        return journal.isStopped() || steps.isEmpty()
                ? new BeginStage(stage)
                : findGuard(Moment.BEFORE_STEP, steps.subList(0, 1)).orElse(new BeginStage(stage));
    }

    private RunPlan getPlan() {
        return journal.plan().orElseThrow();
    }

    private Pass getPass() {
        return seen.pass().orElseThrow();
    }
}
