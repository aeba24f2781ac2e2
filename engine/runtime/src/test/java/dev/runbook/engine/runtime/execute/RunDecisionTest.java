package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.Observations.Result;
import dev.runbook.engine.runtime.execute.RunCancellationSignal.CancellationMode;
import dev.runbook.engine.runtime.execute.RunDecision.Next;
import dev.runbook.engine.runtime.execute.RunDecision.StepMode;
import dev.runbook.engine.runtime.execute.RunDecision.Task;
import dev.runbook.engine.runtime.journal.FailureReport;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.ExitState;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunPlan.StageKind;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.RunPhase;
import dev.runbook.engine.runtime.plan.Plan;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Enumerates the life of a run on three hosts, without any host. Every guard may object, every step and undo may fail, a
 * host may be lost, and the process may crash after any event. The operator then gives any command that is accepted.
 */
@Order(1) // a long class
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

    /**
     * What a process has done since its last step, which the test tracks for itself.
     *
     * @param guards the names of the guards that it has observed
     * @param hasFreshCheck whether it has run the plan's check since it started or waited for the operator
     */
    private record Trail(Set<String> guards, boolean hasFreshCheck, boolean hasWaited) {
        Trail after(Next next, Happening happening) {
            if (next instanceof StepDecision.ObserveBefore(var guard, var _)) {
                var names = new HashSet<>(guards);
                names.add(guard.name());
                return new Trail(names, hasFreshCheck, hasWaited);
            }
            if (next instanceof StepDecision.Perform(var steps, var _)) {
                return isLetter(steps.getFirst(), 'v')
                        ? new Trail(guards, true, hasWaited)
                        : new Trail(Set.of(), hasFreshCheck, false);
            }
            return happening.result().equals(Optional.of(new Observations.Confirmed(true)))
                    ? new Trail(guards, false, true)
                    : this;
        }
    }

    private record Situation(RunState journal, Observations seen, Trail trail) {}

    private final Set<RunState> found = new HashSet<>();
    private final Deque<RunState> unexplored = new ArrayDeque<>();
    private final Map<Situation, RunState> explored = new HashMap<>();
    private final Set<ExitState> endings = EnumSet.noneOf(ExitState.class);
    private List<String> stages = List.of();

    /**
     * Each letter is a step: with an undo (u), without one (x), a check (v), a prompt (p), a checkpoint (k) or the commit
     * (c). A slash begins another stage, and the first of two stages has an {@code always} section.
     */
    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT) // otherwise, the later modules would wait for this test alone
    @ValueSource(strings = {"vpucu", "ukucu", "uxu", "ukxu", "xkuc", "u/x", "x/u"})
    void keepsThePrinciplesInEveryReachableState(String letters) {
        stages = List.of(letters.split("/"));
        var plan = new Plan(LocalHostsRun.RUN, "test", List.of(), LocalHostsRun.createFacts(HOSTS), List.of());
        var apply = new RunIntent.Apply(StageSource.NextStage.only(plan), LocalHostsRun.CALL, List::of);
        assertThat(explore(RunState.initial(), apply).finished())
                .hasSize(letters.replace("/", "").length());

        while (!unexplored.isEmpty()) {
            var start = unexplored.remove();
            boolean isCommitted = start.phase() == RunPhase.COMMITTED;
            boolean isUnfinished = start.phase() != RunPhase.ENDED;
            assertThat(RunDecision.findCourse(start, RESUME).isPresent())
                    .isEqualTo(isUnfinished
                            || (start.isStopped() && start.plan().orElseThrow().hasLastStage()));
            assertThat(RunDecision.findCourse(start, ROLL_BACK).isPresent()).isEqualTo(isUnfinished && !isCommitted);
            for (var intent : List.of(RESUME, ROLL_BACK, new RunIntent.Close())) {
                if (RunDecision.findCourse(start, intent).isPresent()) {
                    var last = explore(start, intent);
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
    private RunState explore(RunState start, RunIntent intent) {
        explored.clear();
        return explore(
                start, intent, new Situation(start, Observations.none("run"), new Trail(Set.of(), false, false)));
    }

    private RunState explore(RunState start, RunIntent intent, Situation now) {
        var known = explored.get(now);
        if (known != null) {
            return known;
        }
        var journal = now.journal();
        var seen = now.seen();
        var next = RunDecision.decide(journal, seen, intent);
        assertThat(seen.done()).as("a process repeats nothing").doesNotContain(next);
        if (next instanceof RunDecision.End end) {
            if (end.outcome() instanceof RunOutcome.SuccessOutcome && !(intent instanceof RunIntent.Close)) {
                assertThat(journal.findNextStep()).isEmpty();
                assertThat(journal.plan().orElseThrow().hasLastStage()).isTrue();
                assertThat(now.trail().guards()).contains("last login");
            }
            return checkEnd(journal, end, intent instanceof RunIntent.Apply);
        }
        if (next instanceof RunDecision.Undo) {
            assertThat(start.phase()).isNotEqualTo(RunPhase.COMMITTED);
            assertThat(journal.phase()).isNotEqualTo(RunPhase.COMMITTED);
            assertThat(RollbackObstacle.find(journal)).isEmpty();
            assertThat(journal.failures().current().stream()
                            .map(event -> event.report().awaitsCleanup())
                            .reduce((_, last) -> last))
                    .as("`always` precedes the rollback")
                    .isNotEqualTo(Optional.of(true));
        }
        if (next instanceof StepDecision.Perform(var steps, var _) && journal.phase() != RunPhase.FAILED) {
            checkStep(now, steps.getFirst());
        }
        if (!(next instanceof RunDecision.Observe
                || next == Task.BEGIN
                || next == Task.LOCK
                || next == Task.RECONCILE)) {
            checkFreshObservations(start, now, intent, next);
        }
        var results = new ArrayList<RunState>();
        for (var happening : listHappenings(journal, seen, next)) {
            var state = journal;
            for (var event : happening.events()) {
                state = state.applyEvent(event);
                note(state);
            }
            var after = seen.after(next, happening.result());
            var trail = now.trail().after(next, happening);
            results.add(explore(start, intent, new Situation(state, after, trail)));
            if (next instanceof StepDecision.Perform && seen.interrupt() == CancellationMode.NONE) {
                for (var interrupt : List.of(CancellationMode.ROLL_BACK, CancellationMode.STOP_NOW)) {
                    results.add(explore(start, intent, new Situation(state, after.with(interrupt), trail)));
                }
            }
        }
        explored.put(now, results.getFirst());
        return results.getFirst();
    }

    /** Steps run in order and once, and only after observations that no pause has made stale. */
    private void checkStep(Situation now, RunPlan.Step step) {
        var journal = now.journal();
        var trail = now.trail();
        assertThat(journal.phase()).isIn(RunPhase.FORWARD, RunPhase.COMMITTING, RunPhase.COMMITTED);
        assertThat(now.seen().interrupt()).isNotEqualTo(CancellationMode.STOP_NOW);
        if (isLetter(step, 'v')) {
            return;
        }
        assertThat(journal.finished()).doesNotContain(step.index());
        assertThat(trail.guards()).contains("new login", "start during pause");
        if (journal.phase() != RunPhase.COMMITTED) {
            assertThat(journal.findNextStep()).contains(step);
            assertThat(now.seen().interrupt()).isEqualTo(CancellationMode.NONE);
            assertThat(trail.guards()).contains("outage");
        }
        if (trail.hasWaited()) {
            assertThat(trail.guards()).contains("edit during prompt", "start during prompt");
        }
        if (stages.getFirst().startsWith("v")
                && journal.steps().values().stream().noneMatch(StaleCheckFinder::hasBegunChange)) {
            assertThat(trail.hasFreshCheck())
                    .as("the check precedes the first change")
                    .isTrue();
        }
    }

    private RunState checkEnd(RunState journal, RunDecision.End end, boolean isNewRun) {
        var last = end.ending()
                .map(ending -> journal.applyEvent(new RunEvent.RunEnded(AT, ending)))
                .orElse(journal);
        end.ending().ifPresent(endings::add);
        note(last);
        boolean mayRunOthers = last.phase() == RunPhase.ENDED || last.phase() == RunPhase.COMMITTED;
        // After a refusal, the hosts may belong to another controller or to a later run.
        if ((mayRunOthers && !isNewRun) || !(end.outcome() instanceof RunOutcome.NotStartedOutcome)) {
            assertThat(end.releasesLocks()).as("%s", end).isEqualTo(mayRunOthers);
        }
        if (end.outcome() instanceof RunOutcome.NotStartedOutcome && !isNewRun) {
            assertThat(last.phase()).isEqualTo(journal.phase());
            assertThat(last.isStopped()).isEqualTo(journal.isStopped());
        }
        return last;
    }

    /** No host changes before this process has locked the hosts and looked at them. */
    private static void checkFreshObservations(RunState start, Situation now, RunIntent intent, Next next) {
        var seen = now.seen();
        boolean isNewRun = intent instanceof RunIntent.Apply;
        var required = new ArrayList<>(List.of(isNewRun ? "stale plan" : "other controller"));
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
        } else if (start.phase() != RunPhase.COMMITTED && !isNewRun) {
            required.addAll(List.of("later conflict with undo", "host ahead of undo"));
        }
        if (next instanceof StepDecision.Perform && goesForward && now.journal().phase() != RunPhase.FAILED) {
            required.add("edited file");
            required.add("running unit");
            if (start.isStopped()) {
                required.add("running command");
            }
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
        assertThat(seen.done()).contains(Task.LOCK, isNewRun ? Task.BEGIN : Task.RECONCILE);
        assertThat(seen.done().stream()
                        .flatMap(done -> done instanceof RunDecision.Observe(var guard)
                                ? Stream.of(guard.name())
                                : Stream.empty()))
                .as("the guards before %s in %s", next, start.phase())
                .containsAll(required);
    }

    /** The first entry has no fault. */
    private List<Happening> listHappenings(RunState journal, Observations seen, Next next) {
        return switch (next) {
            case Task task ->
                switch (task) {
                    case BEGIN ->
                        List.of(new Happening(
                                List.of(new RunEvent.RunBegan(
                                        AT, "run", "test", HOSTS, 1, LocalHostsRun.CALL, Optional.empty())),
                                Optional.empty()));
                    case STORE_PLAN ->
                        List.of(
                                Happening.of(
                                        new Observations.Ready(),
                                        planStage(
                                                0,
                                                stages.getFirst(),
                                                stages.size() == 1 ? StageKind.LAST : StageKind.INTERMEDIATE)),
                                Happening.of(new Observations.Refused(List.of(LOST), true)));
                    case LOCK ->
                        List.of(
                                lock(List.of(), List.of()),
                                lock(List.of(), List.of(LOST)),
                                lock(List.of(LOST), List.of()),
                                lock(List.of(), List.of(LOST, LOST, LOST)));
                    case RECONCILE, REMEMBER_EDITS, RECORD_VERSIONS -> List.of(Happening.NOTHING);
                    case ANNOUNCE_RESUME ->
                        List.of(
                                Happening.of(new Observations.Ready(), new RunEvent.RunResumed(AT)),
                                Happening.of(new Observations.Refused(List.of(LOST), true)));
                    case ANNOUNCE_RETRY ->
                        List.of(
                                Happening.of(new Observations.Ready(), new RunEvent.RetryBegan(AT, 2)),
                                Happening.of(new Observations.RetryRefused(LOST)));
                };
            case StepDecision.Answer answer -> listStepHappenings(journal, seen, answer);
            case RunDecision.Observe(var guard) -> observe(guard);
            case RunDecision.ReportFailure _ ->
                List.of(Happening.of(fail(journal, 0, false)), Happening.of(fail(journal, 1, false)));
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

    private static List<Happening> observe(RunGuard guard) {
        var interrupted = new Observations.Finished(new RunOutcome.InterruptedOutcome(CAUSE));
        Result objection = switch (guard.check()) {
            case RunGuard.Refuses(var releasesLocks, var _) -> new Observations.Refused(List.of(LOST), releasesLocks);
            case RunGuard.Asks _ -> new Observations.Finished(new RunOutcome.DecisionRequiredOutcome(List.of()));
            case RunGuard.Interrupts _ -> interrupted;
            case RunGuard.RollsBack _ -> new Observations.RollbackDue(CAUSE);
            case RunGuard.Fails(var mayRollBack, var _) ->
                mayRollBack
                        ? new Observations.Obstructed(
                                guard.name().endsWith("login")
                                        ? new StopCause.LoginFailed(Map.of("c", "refused"), Optional.empty())
                                        : CAUSE)
                        : interrupted;
        };
        return List.of(Happening.NOTHING, Happening.of(objection));
    }

    /** A run with an interpreter has results, and records its failure before the rollback. */
    private Result fail(RunState journal, long resultsLength, boolean isVerdict) {
        boolean awaitsCleanup = resultsLength > 0
                && journal.plan().filter(plan -> !plan.hasLastStage()).isPresent();
        return new Observations.Failed(createFailure(journal, resultsLength, awaitsCleanup), isVerdict);
    }

    private static RunEvent.RunFailed createFailure(RunState journal, long resultsLength, boolean awaitsCleanup) {
        var report = new FailureReport(List.of(), resultsLength, awaitsCleanup, false, Map.of(), Optional.empty());
        return new RunEvent.RunFailed(
                AT, CAUSE, journal.plan().map(plan -> plan.stages().size()).orElse(0), report, List.of());
    }

    private List<Happening> listStepHappenings(RunState journal, Observations seen, StepDecision.Answer answer) {
        int stepCount = journal.plan().orElseThrow().steps().size();
        return switch (answer) {
            case StepDecision.BeginPass _ -> List.of(Happening.of(new Observations.PassBegun()));
            case StepDecision.ObserveBefore(var guard, var _) -> observe(guard);
            case StepDecision.Confirm(var step, var _) ->
                List.of(Happening.of(new Observations.Confirmed(true)), Happening.of(new Observations.Declined(step)));
            case StepDecision.Perform(var steps, var mode) ->
                perform(
                        journal,
                        steps.getFirst(),
                        mode,
                        seen.pass().orElseThrow().repairs());
            case StepDecision.PlanStage _ ->
                List.of(
                        Happening.of(
                                new Observations.StagePlanned(planStage(stepCount, stages.getLast(), StageKind.LAST))),
                        Happening.of(fail(journal, 1, true)),
                        Happening.of(new Observations.CannotContinue("the playbook has changed")));
            case StepDecision.BeginStage(var stage) ->
                List.of(
                        Happening.of(
                                new Observations.Ready(),
                                new RunEvent.StagePlanned(AT, stage.plan(), Optional.empty())),
                        Happening.of(new Observations.Obstructed(CAUSE)));
            case StepDecision.PlanCleanup(var latest) ->
                List.of(Happening.of(
                        new Observations.FailureRecorded(),
                        latest.isPresent()
                                ? createFailure(journal, 1, false)
                                : new RunEvent.StagePlanned(
                                        AT,
                                        planStage(stepCount, "u", StageKind.CLEANUP)
                                                .plan(),
                                        Optional.empty())));
        };
    }

    /** The step succeeds, or fails or loses the connection on one host after the earlier hosts have succeeded. */
    private static List<Happening> perform(
            RunState journal,
            RunPlan.Step step,
            StepMode mode,
            Optional<RunOutcome.ManualInterventionOutcome> repairs) {
        int index = step.index();
        var failed = new Observations.Performed(
                step,
                Optional.of(CAUSE),
                mode == StepMode.REVERSIBLE
                        ? repairs
                        : Optional.of(new RunOutcome.ManualInterventionOutcome(CAUSE, true, List.of(LOST), Set.of())));
        var happenings = new ArrayList<Happening>();
        var events = new ArrayList<RunEvent>();
        if (journal.finished().contains(index)) {
            events.add(new RunEvent.StepResumed(AT, index, Map.of()));
        } else {
            events.add(step.commits() ? new RunEvent.CommitBegan(AT, index) : step.toWriteAheadEvent(AT));
        }
        for (var host : step.actionsOn("a").isEmpty() || isLetter(step, 'v') ? List.<String>of() : HOSTS) {
            for (var fault : List.of(
                    new ActionResult.FailedResult(FAILURE, Duration.ZERO),
                    new ActionResult.UnknownOutcomeResult(FAILURE, Duration.ZERO))) {
                var failing = new ArrayList<>(events);
                failing.add(new RunEvent.ActionEnded(AT, index, host, 0, fault));
                happenings.add(new Happening(failing, Optional.of(failed)));
            }
            events.add(new RunEvent.ActionEnded(AT, index, host, 0, SUCCESS));
        }
        happenings.add(new Happening(List.copyOf(events), Optional.of(failed)));
        events.add(step.commits() ? new RunEvent.RunCommitted(AT, index) : new RunEvent.StepEnded(AT, index));
        happenings.addFirst(
                new Happening(events, Optional.of(new Observations.Performed(step, Optional.empty(), repairs))));
        return happenings;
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

    private static boolean isLetter(RunPlan.Step step, char letter) {
        return step.name().charAt(0) == letter;
    }

    private static RunEvent.RunPlanned planStage(int firstStep, String letters, StageKind kind) {
        var steps = new ArrayList<RunPlan.Step>();
        for (int index = 0; index < letters.length(); index++) {
            char letter = letters.charAt(index);
            var actions = new LinkedHashMap<String, List<Action>>();
            switch (letter) {
                case 'u', 'x' -> {
                    var command = new MinimalSteps.CommandParameters(List.of("do"), List.of("undo"), letter == 'x');
                    HOSTS.forEach(host -> actions.put(host, List.of(command.toAction())));
                }
                case 'v' ->
                    actions.put(
                            "a",
                            List.of(new RunCommandAction(
                                    List.of("true"),
                                    Optional.empty(),
                                    Duration.ofMinutes(1),
                                    new CommandSideEffect.NoSideEffect())));
                case 'k' -> HOSTS.forEach(host -> actions.put(host, List.of()));
                default -> {}
            }
            var roles = letter == 'k' ? Set.of(StepExecutionRole.CHECKPOINT) : Set.<StepExecutionRole>of();
            var question = Optional.of(new ConfirmationPrompt("Go on?", Duration.ofMinutes(1)))
                    .filter(_ -> letter == 'p');
            steps.add(new RunPlan.Step(
                    firstStep + index,
                    String.valueOf(letter),
                    "command",
                    kind == StageKind.CLEANUP ? Set.of(RunPlan.CLEANUP) : roles,
                    actions,
                    letter == 'c',
                    true,
                    question,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty()));
        }
        var stage = new RunPlan.Stage(firstStep, kind, false, List.of(), 0, Optional.empty());
        return new RunEvent.RunPlanned(AT, new RunPlan(steps, List.of(stage)), Optional.empty());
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
                case RunGuard.Fails(var mayRollBack, var _) ->
                    mayRollBack
                            ? "The run fails, as if a step had failed."
                            : "The command ends, and the run stays unfinished.";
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
