package dev.runbook.execute;

import dev.runbook.journal.RunEvent;
import dev.runbook.journal.RunEvent.Cause;
import dev.runbook.journal.RunPlan;
import dev.runbook.journal.RunState;
import dev.runbook.journal.RunState.ActionStatus;
import dev.runbook.journal.StepState;
import dev.runbook.model.ActionResult;
import dev.runbook.model.Failure;
import dev.runbook.model.Probe;
import dev.runbook.model.Question;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.node.Claim;
import dev.runbook.node.LockLost;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.ProbeResult;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Rolls a run forward: the steps of the plan in order, each from its status in the journal. */
final class Rollforward {
    /** How soon an interrupt is noticed while a question waits for its answer. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final Duration ALARM_TIMEOUT = Duration.ofSeconds(10);

    private final NodeSet fleet;
    private final RunLog log;
    private final Clock clock;
    private final Interrupt interrupt;
    private final Claim claim;
    private final NodeJournals known;
    private final StepRunner runner;
    private final Operator operator;
    private final Map<String, RunOutcome.Leftover> unclaimed;
    private final Set<String> dropped;
    private final List<RunOutcome.Leftover> leftovers = new ArrayList<>();
    private Optional<Cause> first = Optional.empty();

    Rollforward(
            NodeSet fleet,
            RunLog log,
            Clock clock,
            Interrupt interrupt,
            Claim claim,
            NodeJournals known,
            Operator operator,
            Map<String, RunOutcome.Leftover> unclaimed) {
        this.operator = operator;
        this.unclaimed = new LinkedHashMap<>(unclaimed);
        this.dropped = new LinkedHashSet<>(unclaimed.keySet());
        this.fleet = fleet;
        this.log = log;
        this.clock = clock;
        this.interrupt = interrupt;
        this.claim = claim;
        this.known = known;
        this.runner = new StepRunner(fleet, log, clock, interrupt, claim.run(), claim.epoch());
    }

    /** How far the run came. */
    sealed interface ForwardResult {
        record Ended(RunOutcome outcome) implements ForwardResult {}

        /** The run has to be rolled back. */
        record RollBack(Cause cause) implements ForwardResult {}
    }

    ForwardResult run(RunPlan plan) {
        var again = proofsToRepeat(plan);
        for (int at = 0; at < plan.steps().size(); ) {
            var steps = together(plan, at);
            at += steps.size();
            var step = steps.getFirst();
            if (log.state().finished().contains(step.index()) && !again.contains(step.index())) {
                continue;
            }
            var turned = take(steps);
            if (turned.isPresent()) {
                return turned.get();
            }
        }
        return new ForwardResult.Ended(first.<RunOutcome>map(cause -> new RunOutcome.Stuck(cause, true, leftovers))
                .orElse(new RunOutcome.Succeeded()));
    }

    /** The step, and those behind it without a barrier between them. What was begun before is continued step by step. */
    private List<RunPlan.Step> together(RunPlan plan, int from) {
        int to = from + 1;
        while (to < plan.steps().size() && plan.steps().get(to).barrier().isPresent()) {
            to++;
        }
        var steps = plan.steps().subList(from, to);
        boolean fresh = steps.stream().noneMatch(step -> log.state().steps().containsKey(step.index()));
        return fresh && !committed() ? steps : steps.subList(0, 1);
    }

    private boolean committed() {
        return log.state().phase() == RunState.Phase.COMMITTED;
    }

    private Optional<ForwardResult> take(List<RunPlan.Step> steps) {
        var step = steps.getFirst();
        boolean committed = committed();
        var before = "interrupted before step " + (step.index() + 1);
        if (interrupt.request() == Interrupt.Request.STOP_NOW) {
            return Optional.of(new ForwardResult.Ended(new RunOutcome.Interrupted(new Cause.Requested(before))));
        }
        if (interrupt.request() == Interrupt.Request.ROLL_BACK && !committed) {
            return Optional.of(new ForwardResult.RollBack(new Cause.Requested(before)));
        }
        if (step.question().isPresent() && !agreed(step.question().get())) {
            return Optional.of(declined(step, committed));
        }
        ReconstructedJournal.began(step, clock.instant())
                .ifPresent(note -> NodeNotes.write(fleet, claim, step.actions().keySet(), note));
        var failures = step.commits() ? commit(step) : steps.size() > 1 ? performFreely(steps) : perform(step);
        if (failures.isEmpty()) {
            return Optional.empty();
        }
        if (!committed) {
            var cause = interrupt.request() == Interrupt.Request.NONE
                    ? failures.values().iterator().next()
                    : new Cause.Requested("interrupted in step " + (step.index() + 1) + ", " + step.name());
            boolean stop = interrupt.request() == Interrupt.Request.STOP_NOW || !step.rollsBack();
            return Optional.of(
                    stop
                            ? new ForwardResult.Ended(new RunOutcome.Interrupted(cause))
                            : new ForwardResult.RollBack(cause));
        }
        if (interrupt.request() == Interrupt.Request.STOP_NOW) {
            // The actions were cancelled, so there is nothing to repair.
            return Optional.of(new ForwardResult.Ended(new RunOutcome.Interrupted(
                    new Cause.Requested("interrupted in step " + (step.index() + 1) + ", " + step.name()))));
        }
        // After the commit a run only continues forward, on the hosts that can.
        first = first.or(() -> failures.values().stream().findFirst());
        failures.forEach((host, cause) -> leftovers.add(leftover(host, step, cause)));
        dropped.addAll(failures.keySet());
        return Optional.empty();
    }

    /** Waits for the answer, an interrupt, or the end of the question's time limit. */
    private boolean agreed(Question question) {
        var answer = operator.ask(question);
        var until = System.nanoTime() + question.limit().toNanos();
        var answered = Optional.<Boolean>empty();
        while (answered.isEmpty() && interrupt.request() == Interrupt.Request.NONE && System.nanoTime() < until) {
            answered = answered(answer);
        }
        answer.cancel(true);
        return answered.orElse(false);
    }

    private static Optional<Boolean> answered(Future<Boolean> answer) {
        try {
            return Optional.of(answer.get(POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a question could not be asked", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(false);
        }
    }

    private ForwardResult declined(RunPlan.Step step, boolean committed) {
        var cause = new Cause.Requested(
                interrupt.request() == Interrupt.Request.NONE
                        ? "not confirmed in step " + (step.index() + 1) + ", " + step.name()
                        : "interrupted in step " + (step.index() + 1) + ", " + step.name());
        boolean stop = interrupt.request() == Interrupt.Request.STOP_NOW || committed || !step.rollsBack();
        return stop ? new ForwardResult.Ended(new RunOutcome.Interrupted(cause)) : new ForwardResult.RollBack(cause);
    }

    /** A proof is of its moment: the one right before what is still to be done is repeated. */
    private Set<Integer> proofsToRepeat(RunPlan plan) {
        var finished = log.state().finished();
        var again = new LinkedHashSet<Integer>();
        for (var step : plan.steps()) {
            if (!finished.contains(step.index())) {
                return committed() ? Set.of() : again;
            }
            var actions = step.actions().values().stream().flatMap(List::stream).toList();
            if (actions.stream().anyMatch(Rollforward::waits)
                    && actions.stream().allMatch(Rollforward::onlyWaits)) {
                again.add(step.index());
            } else if (!actions.isEmpty()) {
                again.clear();
            }
        }
        return Set.of();
    }

    private static boolean waits(Action action) {
        return action instanceof Await && action.direction().forward();
    }

    private static boolean onlyWaits(Action action) {
        return action instanceof Await || !action.direction().forward();
    }

    private Map<String, Cause> perform(RunPlan.Step step) {
        var pending = begin(step);
        dropped.forEach(host -> {
            var left = pending.remove(host);
            if (left != null) {
                runner.notBegun(host, left, log::write);
                leftovers.add(notReached(host, step));
            }
        });
        var scope = committed() ? StepRunner.FailureScope.PER_HOST : StepRunner.FailureScope.ALL_HOSTS;
        var failures = runner.perform(pending, scope, log::write);
        if (failures.isEmpty()
                && dropped.stream().allMatch(host -> step.actionsOn(host).isEmpty())) {
            log.write(new RunEvent.StepEnded(clock.instant(), step.index()));
        }
        return failures;
    }

    /** Each host goes through the steps without waiting for the others; a failure on one of them ends it on all. */
    private Map<String, Cause> performFreely(List<RunPlan.Step> steps) {
        log.write(new RunEvent.StepsReleased(
                clock.instant(), steps.getFirst().index(), steps.getLast().index()));
        var pending = new LinkedHashMap<String, List<PendingAction>>();
        for (var step : steps) {
            for (var host : step.actions().keySet()) {
                var ofHost = PendingAction.of(step.index(), begun(step.index()), host, true, claim.epoch(), known);
                pending.computeIfAbsent(host, _ -> new ArrayList<>()).addAll(ofHost);
            }
        }
        pending.values().removeIf(List::isEmpty);
        var results = new ResultsInOrder(log, clock, steps, pending, step -> {
            log.write(step.intended(clock.instant()));
            step.actions().keySet().forEach(host -> passOver(step.index(), begun(step.index()), host));
        });
        var failures = runner.perform(pending, StepRunner.FailureScope.ALL_HOSTS, results);
        if (!failures.isEmpty()) {
            results.stopped();
        }
        return failures;
    }

    /** Journals the intents of a step, and returns the pending actions by host. */
    private Map<String, List<PendingAction>> begin(RunPlan.Step step) {
        var before = Optional.ofNullable(log.state().steps().get(step.index()));
        if (before.isEmpty()) {
            log.write(step.intended(clock.instant()));
        }
        var state = before.orElseGet(() -> begun(step.index()));
        boolean repeated = log.state().finished().contains(step.index());
        var pending = new LinkedHashMap<String, List<PendingAction>>();
        var indexes = new TreeMap<String, List<Integer>>();
        for (var host : step.actions().keySet()) {
            passOver(step.index(), state, host);
            var ofHost = repeated
                    ? PendingAction.repeated(step.index(), state, host)
                    : PendingAction.of(step.index(), state, host, before.isEmpty(), claim.epoch(), known);
            if (!ofHost.isEmpty()) {
                pending.put(host, ofHost);
                indexes.put(host, ofHost.stream().map(PendingAction::index).toList());
            }
        }
        if (before.isPresent() && !indexes.isEmpty()) {
            log.write(new RunEvent.StepResumed(clock.instant(), step.index(), indexes));
        }
        return pending;
    }

    private StepState begun(int step) {
        return Optional.ofNullable(log.state().steps().get(step)).orElseThrow();
    }

    /** An action of rollbacks alone counts as done from the beginning, so that a rollback performs it. */
    private void passOver(int number, StepState step, String host) {
        for (int index = 0; index < step.of(host).size(); index++) {
            if (!step.of(host).get(index).direction().forward() && step.status(host, index) == ActionStatus.IN_DOUBT) {
                log.write(new RunEvent.ActionEnded(
                        clock.instant(), number, host, index, new ActionResult.Done(Duration.ZERO)));
            }
        }
    }

    /**
     * The record goes to every host; until all of them have it, a failure rolls the run back. A host that rebooted between two steps
     * is a failure, too.
     */
    private Map<String, Cause> commit(RunPlan.Step step) {
        log.write(new RunEvent.CommitBegan(clock.instant(), step.index()));
        var results = NodeSet.onEach(fleet.nodes().keySet(), host -> {
            try {
                var journal = fleet.node(host).readJournal(claim.run());
                var reboot = new NodeJournals(Map.of(host, journal))
                        .reboot(log.state())
                        .filter(_ -> new RollbackPermit(fleet).isGranted(log.state()));
                if (reboot.isEmpty()) {
                    fleet.node(host).record(claim, ReconstructedJournal.COMMIT_NOTE);
                }
                return reboot;
            } catch (LockLost e) {
                throw log.fenced(String.valueOf(e.getMessage()));
            } catch (NodeUnreachable e) {
                return Optional.<Cause>of(
                        new Cause.HostLost(step.index(), step.name(), host, String.valueOf(e.getMessage())));
            }
        });
        var failures = new LinkedHashMap<String, Cause>();
        results.forEach((host, cause) -> cause.ifPresent(why -> failures.put(host, why)));
        if (failures.isEmpty()) {
            log.write(new RunEvent.Committed(clock.instant(), step.index()));
        } else {
            // The commit record of these hosts is not on all of them.
            NodeNotes.write(
                    fleet,
                    claim,
                    results.keySet().stream()
                            .filter(host -> !failures.containsKey(host))
                            .toList(),
                    ReconstructedJournal.ROLLBACK_NOTE);
        }
        return failures;
    }

    private RunOutcome.Leftover notReached(String host, RunPlan.Step step) {
        var why = unclaimed.remove(host);
        if (why != null) {
            first = first.or(() -> Optional.of(new Cause.HostLost(
                    step.index(), step.name(), host, why.failure().summary())));
            return why;
        }
        return findAlarm(host, step)
                .orElseGet(() -> new RunOutcome.Leftover(
                        host,
                        step.name(),
                        "do this step",
                        Failure.of("not begun, because an earlier step failed here")));
    }

    /**
     * Performs the write check of a skipped step once, because an alarm is a likely cause of the earlier failure: an API server does
     * not become ready while etcd rejects writes. The result is not journaled, so a resumed run repeats the check.
     */
    private Optional<RunOutcome.Leftover> findAlarm(String host, RunPlan.Step step) {
        for (var action : step.actionsOn(host)) {
            if (action instanceof Await await && await.probe() instanceof Probe.AcceptsWrites probe) {
                try {
                    if (fleet.node(host).check(probe, ALARM_TIMEOUT)
                                    instanceof ProbeResult.DoesNotHold(var found, var forGood)
                            && forGood) {
                        return Optional.of(
                                new RunOutcome.Leftover(host, step.name(), action.describe(), Failure.of(found)));
                    }
                } catch (NodeUnreachable e) {
                    return Optional.of(new RunOutcome.Leftover(
                            host, step.name(), "reach the host", Failure.of(String.valueOf(e.getMessage()))));
                }
            }
        }
        return Optional.empty();
    }

    private static RunOutcome.Leftover leftover(String host, RunPlan.Step step, Cause cause) {
        return switch (cause) {
            case Cause.ActionFailed failed ->
                new RunOutcome.Leftover(host, step.name(), failed.action(), failed.failure());
            case Cause.HostLost lost ->
                new RunOutcome.Leftover(host, step.name(), "reach the host", Failure.of(lost.why()));
            case Cause.Requested asked ->
                new RunOutcome.Leftover(host, step.name(), "continue", Failure.of(asked.by()));
        };
    }
}
