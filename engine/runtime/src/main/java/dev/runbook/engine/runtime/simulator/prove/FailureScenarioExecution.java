package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunExecutor;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulatedNodeState;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.runtime.simulator.Violation;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Executes a plan in one failure scenario on simulated hosts, restarting the runbook process as needed. */
public final class FailureScenarioExecution {
    private static final RunEvent.RunInvocation CALL = new RunEvent.RunInvocation("", List.of(), Map.of(), "");

    /**
     * The maximum number of runbook processes per scenario. The limit prevents an endless loop if a run never finishes.
     */
    private static final int MAX_CONTROLLERS = 10;

    private final Plan plan;
    private final FailureScenario scenario;
    private final Clock clock;
    private final SimulatedNodeSet nodes;
    private final Map<String, SimulatedNodeState> before;
    private final List<RunEvent> records = new ArrayList<>();
    private final List<RunOutcome> outcomes = new ArrayList<>();
    private final Deque<FailureScenario.ProcessCrash> kills;
    private final List<RollbackToCheckpoint> checkpointStops = new ArrayList<>();
    private final List<RunState> statesAtRollback = new ArrayList<>();
    private Map<String, SimulatedNodeState> checkpointState = Map.of();

    /** The number of undo actions that the hosts had received when the run last went forward. */
    private int undosBeforeFailure;

    private final List<Violation> violations = new ArrayList<>();
    private final int eventsBeforeRun;

    private long epoch;
    private int questionsAsked;

    public FailureScenarioExecution(Plan plan, FailureScenario scenario, SimulationContext context) {
        this.plan = plan;
        this.scenario = scenario;
        this.kills = new ArrayDeque<>(scenario.kills());
        this.clock = Clock.fixed(plan.run().planned(), ZoneOffset.UTC);
        this.nodes = SimulatedNodeSet.of(plan.facts(), context);
        this.before = captureState();
        this.eventsBeforeRun = nodes.simulation().eventSequence().size();
        for (var injection : scenario.injections()) {
            var node = nodes.node(injection.host());
            if (injection.inRollback()) {
                node.faultInjector().injectUndoFaultAt(injection.number(), injection.fault());
            } else {
                node.faultInjector().injectFaultAt(injection.number(), injection.fault());
            }
        }
    }

    /**
     * Runs the plan and resumes it after failures. Stops when the run finishes, or when it cannot be resumed even
     * though all hosts are reachable.
     */
    public FailureScenarioExecution run() {
        var outcome = runWithRestartsUntilFinished(executor -> executor.applyPlan(plan, CALL, List::of));
        boolean repaired = false;
        while (!hasFinished(outcome) && outcomes.size() < MAX_CONTROLLERS) {
            if (!canResumeWithoutRepair(outcome)) {
                if (repaired) {
                    break;
                }
                repaired = true;
                kills.clear();
                nodes.nodes().values().forEach(node -> node.faultInjector().clearFaults());
            }
            var decisions = resolveActionsWithUnknownOutcome(outcome);
            outcome = runWithRestartsUntilFinished(executor -> executor.resume(decisions));
        }
        return this;
    }

    /** Starts a simulated runbook process, and another after each crash, until one reports an outcome. */
    private RunOutcome runWithRestartsUntilFinished(Function<RunExecutor, RunOutcome> work) {
        int recordsBefore = records.size();
        var kill = Optional.ofNullable(kills.poll());
        var outcome = runSimulatedProcess(kill, work);
        if (outcome.isEmpty()) {
            if (kill.orElseThrow().journalLost()) {
                takeOverFromHostJournals();
            }
            return runWithRestartsUntilFinished(
                    executor -> continueRun(executor, kill.orElseThrow().next()));
        }
        if (outcome.get() instanceof RunOutcome.StoppedOutcome && countUndoActions() > undosBeforeFailure) {
            violations.add(new Violation("the run reports that it has stopped, but it has undone a step"));
        }
        if (outcome.get() instanceof RunOutcome.CheckpointOutcome stopped) {
            checkpointStops.add(new RollbackToCheckpoint(
                    stopped.checkpoint(), checkpointState, captureState(), CommandHistory.of(nodes)));
            // The simulated crash has not happened yet, so carry it over to the runbook process that retries the batch.
            kill.ifPresent(
                    pending -> kills.addFirst(pending.withRecordsAlreadyWritten(records.size() - recordsBefore)));
        }
        outcomes.add(outcome.get());
        return outcome.get();
    }

    private int countUndoActions() {
        int count = 0;
        for (var node : nodes.nodes().values()) {
            count += node.executedUndoActions().size();
        }
        return count;
    }

    /** Returns the violations that only the course of the run shows. */
    List<Violation> violations() {
        return violations;
    }

    private static boolean hasFinished(RunOutcome outcome) {
        return outcome instanceof RunOutcome.SuccessOutcome
                || outcome instanceof RunOutcome.RolledBackOutcome
                || (outcome instanceof RunOutcome.CheckpointOutcome stopped && !stopped.paused());
    }

    /**
     * Returns whether the run can be resumed without repairing a host. If not, the simulation repairs the hosts by
     * removing the injected faults.
     */
    private boolean canResumeWithoutRepair(RunOutcome outcome) {
        return outcome instanceof RunOutcome.DecisionRequiredOutcome
                || (outcome instanceof RunOutcome.CheckpointOutcome && checkpointStops.size() < 3);
    }

    /** Simulates a user who checks on the hosts whether each command that has not succeeded has taken effect. */
    private List<UnknownOutcomeAction.UserDecision> resolveActionsWithUnknownOutcome(RunOutcome outcome) {
        if (!(outcome instanceof RunOutcome.DecisionRequiredOutcome || outcome instanceof RunOutcome.StoppedOutcome)) {
            return List.of();
        }
        var history = CommandHistory.of(nodes);
        return UnknownOutcomeAction.findAll(replayState()).stream()
                .map(action -> new UnknownOutcomeAction.UserDecision(
                        action.step(),
                        action.host(),
                        history.isApplied(action.host(), action.step(), action.program())))
                .toList();
    }

    private void onRunEvent(RunEvent event) {
        if (event instanceof RunEvent.StepIntended step
                && plan.steps().get(step.step()).isCheckpoint()) {
            checkpointState = captureState();

        } else if (event instanceof RunEvent.RetryBegan) {
            undosBeforeFailure = countUndoActions();
        } else if (event instanceof RunEvent.RollbackBegan) {
            statesAtRollback.add(replayState());
        }
    }

    /**
     * A rollback that ended at a checkpoint.
     *
     * @param expected the state of the hosts when the run passed the checkpoint
     * @param found the state of the hosts after the rollback
     */
    record RollbackToCheckpoint(
            int checkpoint,
            Map<String, SimulatedNodeState> expected,
            Map<String, SimulatedNodeState> found,
            CommandHistory commands) {}

    /** Returns the service starts, service stops and reboots that happened during the run. */
    List<String> listServiceEvents() {
        return nodes.simulation().eventSequence().stream().skip(eventsBeforeRun).toList();
    }

    public List<RollbackToCheckpoint> checkpointStops() {
        return checkpointStops;
    }

    /** Returns the state of the run at the start of each rollback. */
    List<RunState> statesAtRollback() {
        return statesAtRollback;
    }

    /**
     * Simulates another machine taking over the run. The new process locks out the previous process and reconstructs
     * the journal from the hosts.
     */
    private void takeOverFromHostJournals() {
        var fleet = createNodeSet();
        var host = plan.hosts().getLast();
        try {
            var run = plan.run().id();
            var sha256 = RunOwnershipTransfer.readStoredPlanDigest(fleet, host, run)
                    .orElseThrow(() -> new IllegalStateException("no stored plan found on " + host));
            var beginning =
                    RunOwnershipTransfer.collectStoredPlan(fleet, run, sha256).orElseThrow();
            switch (RunOwnershipTransfer.takeOver(fleet, beginning, "prove", clock)) {
                case RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover taken -> {
                    records.clear();
                    records.addAll(taken.events());
                    epoch = taken.claim().epoch();
                }
                case RunOwnershipTransfer.TakeoverResult.RejectedTakeover refused ->
                    throw new IllegalStateException(
                            "another controller could not take over the run, because the hosts refused to transfer"
                                    + " their locks: "
                                    + refused.reasons());
            }
        } catch (NodeUnreachableException | IOException lost) {
            throw new IllegalStateException("cannot read the plan on " + host, lost);
        }
    }

    private NodeSet createNodeSet() {
        return new NodeSet(nodes.asNodes());
    }

    /** Runs the next simulated runbook process and returns its outcome, or empty if that process crashes. */
    private Optional<RunOutcome> runSimulatedProcess(
            Optional<FailureScenario.ProcessCrash> kill, Function<RunExecutor, RunOutcome> work) {
        epoch++;
        var claim =
                new NodeLockRequest(plan.run().id(), epoch, "prove", plan.run().planned());
        var executor = new RunExecutor(
                createNodeSet(),
                new CrashSimulatingJournal(records, kill),
                this::onRunEvent,
                clock,
                new RunCancellationSignal(),
                claim,
                replayState(),
                _ -> false,
                this::answerPrompt);
        try {
            return Optional.of(work.apply(executor));
        } catch (RuntimeException thrown) {
            if (CrashSimulatingJournal.isSimulatedCrash(thrown)) {
                return Optional.empty();
            }
            throw thrown;
        }
    }

    /** Answers a confirmation prompt. A scenario declines a prompt only once, so a repeated prompt is confirmed. */
    private Future<Boolean> answerPrompt(ConfirmationPrompt question) {
        return CompletableFuture.completedFuture(!scenario.declined().contains(questionsAsked++));
    }

    private RunOutcome continueRun(RunExecutor executor, FailureScenario.RecoveryCommand next) {
        var state = replayState();
        if (!RunDecision.isUnfinished(state)) {
            if (!state.isStopped()) {
                return new RunOutcome.SuccessOutcome();
            }
            // Like the command line, only release the locks. The invariants report a lock that remains.
            var _ = RunOwnershipTransfer.releaseLocks(
                    createNodeSet(),
                    new NodeLockRequest(
                            plan.run().id(), epoch, "prove", plan.run().planned()));
            return RunOutcome.StoppedOutcome.of(state);
        }
        boolean forward = RunDecision.mustGoForward(state) || next == FailureScenario.RecoveryCommand.RESUME;
        return forward
                ? executor.resume(List.of())
                : executor.rollBack(new RunEvent.StopCause.StopRequested("`prove` requested a rollback"));
    }

    private RunState replayState() {
        return JournalFile.replayEvents(records);
    }

    public Map<String, SimulatedNodeState> captureState() {
        return nodes.captureState(plan.run().id());
    }

    public Map<String, SimulatedNodeState> initialState() {
        return before;
    }

    Plan plan() {
        return plan;
    }

    FailureScenario scenario() {
        return scenario;
    }

    public SimulatedNodeSet nodes() {
        return nodes;
    }

    /** Returns the outcomes of the simulated runbook processes that did not crash, in order. */
    public List<RunOutcome> outcomes() {
        return outcomes;
    }

    public List<RunEvent> records() {
        return records;
    }

    /** Returns the action into which the fault is injected, or empty if the host never received that action. */
    Optional<String> findAction(FaultInjection injection) {
        var node = nodes.node(injection.host());
        var received = injection.inRollback() ? node.executedUndoActions() : node.executedActions();
        return injection.number() < received.size() ? Optional.of(received.get(injection.number())) : Optional.empty();
    }
}
