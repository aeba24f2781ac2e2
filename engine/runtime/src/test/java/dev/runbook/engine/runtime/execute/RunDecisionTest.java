package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.Observations.Result;
import dev.runbook.engine.runtime.execute.RunDecision.Next;
import dev.runbook.engine.runtime.execute.RunDecision.Task;
import dev.runbook.engine.runtime.journal.FailureReport;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.ExitState;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.RunPhase;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Enumerates the life of a run on three hosts, without any host. Every guard may object, every step and undo may fail, a
 * host may be lost, and the process may crash after any event. The operator then gives any command that is accepted.
 */
class RunDecisionTest {
    private static final Instant AT = Instant.EPOCH;
    private static final List<String> HOSTS = List.of("a", "b", "c");
    private static final StopCause CAUSE = new StopCause.StopRequested("the test");
    private static final OperationFailure FAILURE = OperationFailure.of("it has failed");
    private static final RunOutcome.UnresolvedAction LOST =
            new RunOutcome.UnresolvedAction("c", "lock", "reach the host", FAILURE);
    private static final ActionResult SUCCESS = new ActionResult.SuccessResult(Duration.ZERO);
    private static final RunIntent RESUME = new RunIntent.Resume(List.of());
    private static final RunIntent ROLL_BACK = new RunIntent.RollBack(CAUSE, List.of(), false);

    /** One thing that can happen when the executor carries out an answer. */
    private record Happening(List<RunEvent> events, Optional<Result> result) {
        static final Happening NOTHING = new Happening(List.of(), Optional.empty());

        static Happening of(Result result, RunEvent... events) {
            return new Happening(List.of(events), Optional.of(result));
        }
    }

    private final Set<RunState> found = new HashSet<>();
    private final Deque<RunState> unexplored = new ArrayDeque<>();
    private final Set<ExitState> endings = EnumSet.noneOf(ExitState.class);

    /** Each letter is a step: with an undo, without one (x), a checkpoint (k) or the commit (c). */
    @ParameterizedTest
    @ValueSource(strings = {"uucu", "ukucu", "uxu", "ukxu", "xkuc"})
    void keepsThePrinciplesInEveryReachableState(String letters) {
        var plan = createPlan(letters);
        var began = RunState.initial()
                .applyEvent(new RunEvent.RunBegan(AT, "run", "test", HOSTS, 1, LocalHostsRun.CALL, Optional.empty()));
        note(began);
        note(began.applyEvent(new RunEvent.RunPlanned(AT, plan, Optional.empty())));

        while (!unexplored.isEmpty()) {
            var start = unexplored.remove();
            boolean isCommitted = start.phase() == RunPhase.COMMITTED;
            boolean isUnfinished = start.phase() != RunPhase.ENDED;
            assertThat(RunDecision.findCourse(start, RESUME).isPresent()).isEqualTo(isUnfinished || start.isStopped());
            assertThat(RunDecision.findCourse(start, ROLL_BACK).isPresent()).isEqualTo(isUnfinished && !isCommitted);
            for (var intent : List.of(RESUME, ROLL_BACK, new RunIntent.Close())) {
                if (RunDecision.findCourse(start, intent).isPresent()) {
                    var last = explore(start, start, Observations.none("run"), intent);
                    // A resume of a failed run may pause at its checkpoint, from where the next resume finishes it.
                    assertThat(last.phase())
                            .as("%s without further faults", intent)
                            .isIn(RunPhase.ENDED, RunPhase.PAUSED);
                    assertThat(last.phase() == RunPhase.PAUSED
                                    && (start.phase() == RunPhase.PAUSED || intent.equals(ROLL_BACK)))
                            .isFalse();
                }
            }
        }

        assertThat(found).hasSizeGreaterThan(50);
        assertThat(endings).contains(ExitState.SUCCEEDED, ExitState.STUCK, ExitState.INTERRUPTED);
        assertThat(endings.contains(ExitState.STOPPED)).isEqualTo(letters.contains("x"));
        assertThat(endings.contains(ExitState.PAUSED)).isEqualTo(letters.contains("k"));
    }

    private void note(RunState state) {
        if (found.add(state)) {
            unexplored.add(state);
        }
    }

    /** Follows every path of one process, and returns the state at the end of the path without faults. */
    private RunState explore(RunState start, RunState journal, Observations seen, RunIntent intent) {
        var next = RunDecision.decide(journal, seen, intent);
        assertThat(seen.done()).as("a process repeats nothing").doesNotContain(next);
        if (next instanceof RunDecision.End end) {
            return checkEnd(journal, end);
        }
        if (next instanceof RunDecision.Undo) {
            assertThat(start.phase()).isNotEqualTo(RunPhase.COMMITTED);
            assertThat(journal.phase()).isNotEqualTo(RunPhase.COMMITTED);
            assertThat(RollbackObstacle.find(journal)).isEmpty();
        }
        if (!(next instanceof RunDecision.Observe
                || next == Task.LOCK
                || next == Task.RECONCILE
                || seen.latest() instanceof Observations.RollbackDue)) {
            checkFreshObservations(start, seen, intent, next);
        }
        var results = new ArrayList<RunState>();
        for (var happening : listHappenings(journal, next)) {
            var state = journal;
            for (var event : happening.events()) {
                state = state.applyEvent(event);
                note(state);
            }
            results.add(explore(start, state, seen.after(next, happening.result()), intent));
        }
        return results.getFirst();
    }

    private RunState checkEnd(RunState journal, RunDecision.End end) {
        var last = end.ending()
                .map(ending -> journal.applyEvent(new RunEvent.RunEnded(AT, ending)))
                .orElse(journal);
        end.ending().ifPresent(endings::add);
        note(last);
        boolean mayRunOthers = last.phase() == RunPhase.ENDED || last.phase() == RunPhase.COMMITTED;
        // After a refusal, the hosts may belong to another controller or to a later run.
        if (mayRunOthers || !(end.outcome() instanceof RunOutcome.NotStartedOutcome)) {
            assertThat(end.releasesLocks()).as("%s", end).isEqualTo(mayRunOthers);
        }
        if (end.outcome() instanceof RunOutcome.NotStartedOutcome) {
            assertThat(last.phase()).isEqualTo(journal.phase());
            assertThat(last.isStopped()).isEqualTo(journal.isStopped());
        }
        return last;
    }

    /** No host changes before this process has locked the hosts and looked at them. */
    private static void checkFreshObservations(RunState start, Observations seen, RunIntent intent, Next next) {
        var required = new ArrayList<>(List.of("other controller"));
        boolean goesForward = intent.equals(RESUME)
                && start.plan().isPresent()
                && start.phase() != RunPhase.FAILED
                && start.phase() != RunPhase.BACKWARD;
        if (goesForward) {
            required.addAll(
                    switch (start.phase()) {
                        case NEW, FORWARD, COMMITTING ->
                            List.of("remaining stages", "later conflict", "host ahead", "reboot");
                        case PAUSED -> List.of("later conflict", "host ahead of undo");
                        case ENDED -> List.of("later change");
                        case COMMITTED, FAILED, BACKWARD -> List.of();
                    });
        } else if (start.phase() != RunPhase.COMMITTED) {
            required.addAll(List.of("later conflict with undo", "host ahead of undo"));
        }
        if (next == Task.RUN_STEPS) {
            required.add("edited file");
            if (start.phase() != RunPhase.COMMITTED && !start.isStopped()) {
                required.add("released service");
            }
            // The steps after the checkpoint of a paused run have been undone.
            if (start.phase() != RunPhase.PAUSED) {
                required.add("unknown outcome");
            }
        }
        if (next instanceof RunDecision.Undo && seen.latest() instanceof Observations.Failed) {
            required.add("rollback blocker");
        }
        assertThat(seen.done()).contains(Task.LOCK, Task.RECONCILE);
        assertThat(seen.done().stream()
                        .flatMap(done -> done instanceof RunDecision.Observe(var guard)
                                ? Stream.of(guard.name())
                                : Stream.empty()))
                .as("the guards before %s in %s", next, start.phase())
                .containsAll(required);
    }

    /** The first entry has no fault. */
    private static List<Happening> listHappenings(RunState journal, Next next) {
        return switch (next) {
            case Task task ->
                switch (task) {
                    case BEGIN, STORE_PLAN -> throw new AssertionError("the run has begun");
                    case LOCK ->
                        List.of(
                                lock(List.of(), List.of()),
                                lock(List.of(), List.of(LOST)),
                                lock(List.of(LOST), List.of()),
                                lock(List.of(), List.of(LOST, LOST, LOST)));
                    case RECONCILE, REMEMBER_EDITS -> List.of(Happening.NOTHING);
                    case ANNOUNCE_RESUME ->
                        List.of(
                                Happening.of(new Observations.Ready(), new RunEvent.RunResumed(AT)),
                                Happening.of(new Observations.Refused(List.of(LOST), true)));
                    case ANNOUNCE_RETRY ->
                        List.of(
                                Happening.of(new Observations.Ready(), new RunEvent.RetryBegan(AT, 2)),
                                Happening.of(new Observations.RetryRefused(LOST)));
                    case RUN_STEPS, END_OUTAGE -> runSteps(journal);
                    case CLEAN_UP ->
                        List.of(
                                Happening.NOTHING,
                                Happening.of(new Observations.Finished(new RunOutcome.InterruptedOutcome(CAUSE))));
                };
            case RunDecision.Observe(var guard) ->
                List.of(
                        Happening.NOTHING,
                        Happening.of(
                                switch (guard.check()) {
                                    case RunGuard.Refuses(var releasesLocks, var _) ->
                                        new Observations.Refused(List.of(LOST), releasesLocks);
                                    case RunGuard.Asks _ ->
                                        new Observations.Finished(new RunOutcome.DecisionRequiredOutcome(List.of()));
                                    case RunGuard.Interrupts _ ->
                                        new Observations.Finished(new RunOutcome.InterruptedOutcome(CAUSE));
                                    case RunGuard.RollsBack _ -> new Observations.RollbackDue(CAUSE);
                                }));
            case RunDecision.ReportFailure _ -> List.of(Happening.of(fail(journal, 0)), Happening.of(fail(journal, 1)));
            case RunDecision.RecordFailure(var event) ->
                List.of(Happening.of(new Observations.FailureRecorded(), event));
            case RunDecision.Undo _ ->
                List.of(
                        undo(journal, HOSTS, false),
                        undo(journal, HOSTS.subList(0, 2), false),
                        undo(journal, List.of(), true));
            case RunDecision.CheckLogins(var cause) ->
                List.of(
                        Happening.of(new Observations.AtCheckpoint(cause, false)),
                        Happening.of(new Observations.AtCheckpoint(cause, true)));
            case RunDecision.Archive _, RunDecision.Note _, RunDecision.End _ -> List.of(Happening.NOTHING);
        };
    }

    private static Happening lock(
            List<RunOutcome.UnresolvedAction> rejected, List<RunOutcome.UnresolvedAction> unavailable) {
        return Happening.of(
                new Observations.Locked(new RunLockManager.LockAcquisitionResult(rejected, unavailable), HOSTS.size()));
    }

    /** A run with an interpreter has results, and records its failure before the rollback. */
    private static Result fail(RunState journal, long resultsLength) {
        if (journal.phase() == RunPhase.COMMITTED) {
            return new Observations.Finished(
                    new RunOutcome.ManualInterventionOutcome(CAUSE, true, List.of(LOST), Set.of()));
        }
        var report = new FailureReport(List.of(), resultsLength, false, false, Map.of(), Optional.empty());
        return new Observations.Failed(new RunEvent.RunFailed(AT, CAUSE, 1, report, List.of()));
    }

    private static List<Happening> runSteps(RunState journal) {
        var happenings = new ArrayList<Happening>();
        var events = new ArrayList<RunEvent>();
        for (var step : journal.plan().orElseThrow().steps()) {
            int index = step.index();
            if (journal.finished().contains(index)) {
                continue;
            }
            events.add(step.commits() ? new RunEvent.CommitBegan(AT, index) : step.toWriteAheadEvent(AT));
            for (var host : step.actionsOn("a").isEmpty() ? List.<String>of() : HOSTS) {
                for (var fault : List.of(
                        new ActionResult.FailedResult(FAILURE, Duration.ZERO),
                        new ActionResult.UnknownOutcomeResult(FAILURE, Duration.ZERO))) {
                    var failing = new ArrayList<>(events);
                    failing.add(new RunEvent.ActionEnded(AT, index, host, 0, fault));
                    addFailures(happenings, journal, failing);
                }
                events.add(new RunEvent.ActionEnded(AT, index, host, 0, SUCCESS));
            }
            addFailures(happenings, journal, events);
            events.add(step.commits() ? new RunEvent.RunCommitted(AT, index) : new RunEvent.StepEnded(AT, index));
        }
        happenings.addFirst(
                new Happening(events, Optional.of(new Observations.Finished(new RunOutcome.SuccessOutcome()))));
        return happenings;
    }

    private static void addFailures(List<Happening> happenings, RunState journal, List<RunEvent> events) {
        var state = journal;
        for (var event : events) {
            state = state.applyEvent(event);
        }
        happenings.add(new Happening(List.copyOf(events), Optional.of(fail(state, 0))));
        happenings.add(new Happening(List.copyOf(events), Optional.of(fail(state, 1))));
    }

    private static Happening undo(RunState journal, List<String> hosts, boolean isForced) {
        var events = new ArrayList<RunEvent>(List.of(new RunEvent.RollbackBegan(AT, CAUSE)));
        journal.undoableSteps()
                .descendingMap()
                .forEach((index, step) -> hosts.stream()
                        .filter(host -> !step.actionsOn(host).isEmpty()
                                && step.status(host, 0).hasBegun())
                        .forEach(host -> events.add(new RunEvent.UndoEnded(AT, index, host, 0, SUCCESS))));
        var result = new RollbackRunner.RollbackResult(
                hosts.equals(HOSTS) ? Map.of() : Map.of("c", LOST), Set.of(), !isForced);
        return new Happening(events, Optional.of(new Observations.Undone(CAUSE, result, isForced)));
    }

    private static RunPlan createPlan(String letters) {
        var steps = new ArrayList<RunPlan.Step>();
        for (int index = 0; index < letters.length(); index++) {
            char letter = letters.charAt(index);
            var actions = new LinkedHashMap<String, List<Action>>();
            if (letter == 'u' || letter == 'x') {
                var command = new MinimalSteps.CommandParameters(List.of("do"), List.of("undo"), letter == 'x');
                HOSTS.forEach(host -> actions.put(host, List.of(command.toAction())));
            } else if (letter == 'k') {
                HOSTS.forEach(host -> actions.put(host, List.of()));
            }
            var roles = letter == 'k' ? Set.of(StepExecutionRole.CHECKPOINT) : Set.<StepExecutionRole>of();
            steps.add(new RunPlan.Step(
                    index, "step", "command", roles, actions, letter == 'c', true, Optional.empty(), Optional.empty()));
        }
        return new RunPlan(steps);
    }

    @Test
    void documentsEveryGuard() throws IOException {
        var table = new StringBuilder("| Guard | When | Courses | Objection | What follows |\n|---|---|---|---|---|\n");
        for (var guard : RunGuard.TABLE) {
            var courses = guard.courses().stream().map(RunDecisionTest::toWords).collect(Collectors.joining(", "));
            var consequence = switch (guard.check()) {
                case RunGuard.Refuses(var releasesLocks, var _) ->
                    "The command executes nothing" + (releasesLocks ? ", and releases the locks." : ".");
                case RunGuard.Asks _ -> "The command asks for `--assume-done` or `--assume-not-done`.";
                case RunGuard.Interrupts _ -> "The command ends, and the run stays unfinished.";
                case RunGuard.RollsBack _ -> "The run rolls back.";
            };
            table.append("| %s | %s | %s | %s | %s |\n"
                    .formatted(guard.name(), toWords(guard.moment()), courses, guard.observes(), consequence));
        }

        GoldenFiles.assertReferencePageMatches("guards.md", table.toString());
    }

    private static String toWords(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
