package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import dev.runbook.engine.runtime.journal.RollbackPass;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.transport.LockLostException;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Executes the stages of a run, and asks a {@link StageSource} what follows each of them. */
final class StageRunner {
    /** How a sequence of stages has ended. */
    sealed interface Ending {
        /** This process has nothing more to do. */
        record Finished(RunOutcome outcome) implements Ending {}

        /** A rollback or its next pass must follow. */
        record RollBack(StopCause cause, Optional<RollbackPass> pass) implements Ending {}
    }

    private final NodeSet fleet;
    private final RunEventRecorder log;
    private final Clock clock;
    private final RunCancellationSignal interrupt;
    private final NodeLockRequest claim;
    private final RunLockManager locks;
    private final ConfirmationPrompter operator;
    private final StageResultCollector collector;
    private StageSource source = StageSource.NONE;
    private NodeJournalReconciler nodeJournals = new NodeJournalReconciler(Map.of(), 1);
    private List<UnknownOutcomeAction.UserDecision> decisions = List.of();

    /** The hosts that take no part in {@code always}, because they are lost or could not store a cleanup stage. */
    private final Map<String, RunOutcome.UnresolvedAction> excludedHosts = new TreeMap<>();

    /** The space that the hosts have reserved in their journals, or 0 before this process has stored a stage. */
    private int reservedRecords;

    StageRunner(
            NodeSet fleet,
            RunEventRecorder log,
            Clock clock,
            RunCancellationSignal interrupt,
            NodeLockRequest claim,
            RunLockManager locks,
            ConfirmationPrompter operator) {
        this.fleet = fleet;
        this.log = log;
        this.clock = clock;
        this.interrupt = interrupt;
        this.claim = claim;
        this.locks = locks;
        this.operator = operator;
        this.collector = new StageResultCollector(fleet, claim.run());
    }

    void setSource(StageSource source) {
        this.source = source;
    }

    /** Sets what the hosts and the operator know about the work of earlier processes. */
    void setEarlierProgress(NodeJournalReconciler records, List<UnknownOutcomeAction.UserDecision> userDecisions) {
        nodeJournals = records;
        decisions = userDecisions;
        collector.setEarlierRecords(records);
    }

    /** Returns why this process could not bring the run to its last stage. */
    Optional<String> findObstacle() {
        return getPlan().hasLastStage() ? Optional.empty() : source.findObstacle();
    }

    /** Returns the commands that may run again only with the operator's consent. */
    List<UnknownOutcomeAction> findUndecidedCommands() {
        var commands = new ArrayList<>(UnknownOutcomeAction.findAll(log.state(), nodeJournals));
        commands.removeIf(each -> collector.hasFailureToJudge(each.step(), getStep(each.step()), each.host()));
        return commands;
    }

    /** Executes the remaining steps and all further stages. */
    Ending runForward() {
        var result = createStepExecutor(locks.lockFailuresByHost()).run(getPlan());
        while (true) {
            switch (result) {
                case PlanStepExecutor.ExecutionResult.RollbackRequiredResult(var cause) -> {
                    return prepareRollback(cause);
                }
                case PlanStepExecutor.ExecutionResult.FinishedResult(var outcome) -> {
                    if (getPlan().hasLastStage() || !(outcome instanceof RunOutcome.SuccessOutcome)) {
                        return new Ending.Finished(outcome);
                    }
                }
            }
            var ending = advanceForward();
            if (ending.isPresent()) {
                return ending.get();
            }
            result = createStepExecutor(Map.of()).runNewestStage(getPlan());
        }
    }

    /** Acts on the answer to a finished stage. Returns empty if there are more steps to execute. */
    private Optional<Ending> advanceForward() {
        var results = collector.collect(log.state(), Optional.empty(), Set.of());
        if (results.failure().isPresent()) {
            return Optional.of(prepareRollback(results.failure().get()));
        }
        return switch (source.continueAfter(log.state(), results)) {
            case StageSource.NextStage next ->
                beginStage(next, /* isCleanup= */ false).map(this::prepareRollback);
            case StageSource.RollBack answer -> {
                var cause = answer.failure().orElseThrow();
                var steps = getPlan().steps();
                boolean stops = interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW
                        || (!steps.isEmpty() && !steps.getLast().rollsBack());
                yield Optional.of(
                        stops
                                ? new Ending.Finished(new RunOutcome.InterruptedOutcome(cause))
                                : new Ending.RollBack(cause, Optional.of(createPass(answer, Optional.empty()))));
            }
            case StageSource.LostResults lost -> scheduleRepetition(lost).map(StageRunner::interruptRun);
            case StageSource.Unavailable(var reason) -> Optional.of(interruptRun(reason));
        };
    }

    private static Ending interruptRun(String reason) {
        return new Ending.Finished(new RunOutcome.InterruptedOutcome(new StopCause.StopRequested(reason)));
    }

    /** Returns the pass with which this process begins or continues a rollback. */
    Ending.RollBack prepareRollback(StopCause cause) {
        var state = log.state();
        if (state.plan().isEmpty() || getPlan().hasLastStage() || state.pass().isPresent()) {
            return new Ending.RollBack(cause, state.pass());
        }
        // A rollback without a pass comes from a takeover, which does not know how far the interpreter has come.
        var asked = state.phase() == RunState.RunPhase.BACKWARD ? StageSource.NONE : source;
        var unavailable = listUnavailableHosts().keySet();
        var pass = switch (asked.continueAfter(state, collector.collect(state, Optional.of(cause), unavailable))) {
            case StageSource.RollBack answer -> createPass(answer, Optional.empty());
            case StageSource.LostResults _ -> createFinalPass("the output of a command was lost");
            case StageSource.Unavailable(var reason) -> createFinalPass(reason);
            case StageSource.NextStage _ -> throw new IllegalStateException("a stage cannot follow a failure");
        };
        return new Ending.RollBack(cause, Optional.of(pass));
    }

    void excludeFromCleanup(RunOutcome.UnresolvedAction lost) {
        excludedHosts.put(lost.host(), lost);
    }

    /** Executes the cleanup stages after a pass of the rollback, or continues them. */
    Ending runCleanup(StopCause cause) {
        while (true) {
            StageSource.Answer answer;
            if (log.state().isInCleanupStage()) {
                if (source.findObstacle().isPresent()) {
                    // The remaining steps may need secrets from the results file.
                    return new Ending.RollBack(
                            cause,
                            Optional.of(createFinalPass(source.findObstacle().get())));
                }
                var failure = runCleanupStage();
                if (interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW) {
                    return new Ending.Finished(new RunOutcome.InterruptedOutcome(cause));
                }
                answer = source.continueAfter(
                        log.state(),
                        collector.collect(
                                log.state(), failure, listUnavailableHosts().keySet()));
            } else {
                answer = source.beginCleanup(log.state(), listUnavailableHosts().keySet());
            }
            var pass = advanceCleanup(answer);
            if (pass.isPresent()) {
                return new Ending.RollBack(cause, pass);
            }
        }
    }

    /** Returns the next pass, or empty if there are more cleanup steps to execute. */
    private Optional<RollbackPass> advanceCleanup(StageSource.Answer answer) {
        return switch (answer) {
            case StageSource.NextStage next -> {
                var _ = beginStage(next, /* isCleanup= */ true);
                yield Optional.empty();
            }
            case StageSource.RollBack next ->
                Optional.of(createPass(
                        next, next.failure().map(failure -> "`always` is unfinished: " + describe(failure))));
            case StageSource.LostResults lost ->
                scheduleRepetition(lost).map(_ -> createFinalPass("the output of a command was lost"));
            case StageSource.Unavailable(var reason) -> Optional.of(createFinalPass(reason));
        };
    }

    /** Returns the first failure on an available host. Nothing in a cleanup stage may hold up the rollback. */
    private Optional<StopCause> runCleanupStage() {
        var unavailable = listUnavailableHosts();
        var dropped = new TreeMap<>(unavailable);
        for (var command : findUndecidedCommands()) {
            if (command.step() >= getPlan().stages().getLast().firstStep()) {
                dropped.putIfAbsent(
                        command.host(),
                        new RunOutcome.UnresolvedAction(
                                command.host(),
                                command.stepName(),
                                command.program().describe(),
                                OperationFailure.of("the command has not succeeded, and is not repeated")));
            }
        }
        if (!(createStepExecutor(dropped).runNewestStage(getPlan())
                instanceof PlanStepExecutor.ExecutionResult.FinishedResult(var outcome))) {
            throw new IllegalStateException("a cleanup stage cannot start a rollback");
        }
        if (outcome instanceof RunOutcome.ManualInterventionOutcome failed) {
            for (var action : failed.unresolvedActions()) {
                if (!unavailable.containsKey(action.host())) {
                    return Optional.of(new StopCause.TaskFailed(
                            action.step(),
                            Optional.of(action.host()),
                            action.failure().summary()));
                }
            }
        }
        return outcome instanceof RunOutcome.InterruptedOutcome stopped
                ? Optional.of(stopped.cause())
                : Optional.empty();
    }

    private static String describe(StopCause cause) {
        return switch (cause) {
            case StopCause.TaskFailed failed -> failed.describe();
            case StopCause.ActionFailed failed ->
                new StopCause.TaskFailed(
                                failed.stepName(),
                                Optional.of(failed.host()),
                                failed.failure().summary())
                        .describe();
            case StopCause.HostLost lost -> lost.host() + " is unreachable: " + lost.reason();
            case StopCause.StopRequested requested -> requested.by();
        };
    }

    private RollbackPass createPass(StageSource.RollBack answer, Optional<String> problem) {
        var problems =
                new ArrayList<>(log.state().pass().map(RollbackPass::problems).orElse(List.of()));
        problem.ifPresent(problems::add);
        if (log.state().pass().isPresent()) {
            // The source may have planned no cleanup steps for these hosts.
            listUnavailableHosts()
                    .forEach((host, cause) -> problems.add("`always` could not run on " + host + ": "
                            + cause.failure().summary()));
        }
        return new RollbackPass(
                answer.floor(), getPlan().stages().size(), answer.resultsLength(), answer.verdicts(), problems);
    }

    /** Returns the pass that ends a rollback without the help of the source. */
    private RollbackPass createFinalPass(String reason) {
        var stage = getPlan().stages().getLast();
        boolean awaitsCleanup = stage.insideAlways()
                || stage.kind() == RunPlan.StageKind.CLEANUP
                || log.state().pass().isPresent();
        return createPass(
                new StageSource.RollBack(
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        log.state().resultsLength()),
                awaitsCleanup
                        ? Optional.of("`always` may be unfinished, so check its tasks by hand: " + reason)
                        : Optional.empty());
    }

    /**
     * Stores a stage on the hosts, and then in the journal. In this order, every host has each forward stage that the
     * journal has, and a stage that only some hosts have has never started.
     *
     * @return the failure of a host, if it keeps a forward stage from beginning
     */
    private Optional<StopCause> beginStage(StageSource.NextStage next, boolean isCleanup) {
        var plan = getPlan();
        var planned = PlanJournalConverter.toJournalRecord(next, plan.steps().size(), isCleanup, clock.instant());
        if (!plan.canAppend(planned.plan())) {
            throw new IllegalStateException("stage " + (plan.stages().size() + 1) + " does not continue the plan");
        }
        var hosts = new LinkedHashSet<>(fleet.nodes().keySet());
        hosts.removeAll(listUnavailableHosts().keySet());
        new EditedFileGuard(fleet, claim, log, planned.plan()).recordInitialVersions(hosts);
        for (var failure : storeOnHosts(planned, hosts)) {
            if (!isCleanup) {
                return Optional.of(new StopCause.TaskFailed(
                        failure.step(),
                        Optional.of(failure.host()),
                        failure.failure().summary()));
            }
            excludedHosts.put(failure.host(), failure);
        }
        log.write(new RunEvent.StagePlanned(planned.at(), planned.plan(), planned.review()));
        collector.clear();
        return Optional.empty();
    }

    private List<RunOutcome.UnresolvedAction> storeOnHosts(RunEvent.RunPlanned planned, Set<String> hosts) {
        if (reservedRecords == 0) {
            reservedRecords = ActionSequenceNumbers.computeMaxRecordsPerNode(getPlan());
        }
        reservedRecords += ActionSequenceNumbers.computeMaxRecordsPerNode(planned.plan());
        var entries = HostPlanFile.splitStage(
                getPlan().stages().size(), planned, RunOwnershipTransfer.listStoringHosts(fleet));
        entries.keySet().retainAll(hosts);
        var steps = planned.plan().steps();
        var name = steps.isEmpty() ? "finish the run" : steps.getFirst().name();
        var failures = NodeSet.runInParallel(entries.keySet(), host -> {
            try {
                fleet.node(host)
                        .appendRunFile(
                                claim,
                                RunOwnershipTransfer.PLAN,
                                Objects.requireNonNull(entries.get(host)),
                                reservedRecords);
                return Optional.<RunOutcome.UnresolvedAction>empty();
            } catch (LockLostException e) {
                throw log.markLockLost(String.valueOf(e.getMessage()));
            } catch (NodeUnreachableException e) {
                return Optional.of(new RunOutcome.UnresolvedAction(
                        host,
                        name,
                        "store the stage",
                        OperationFailure.of(
                                "cannot store the next stage of the plan: " + e.formatMessageWithoutHost(host))));
            }
        });
        return failures.values().stream().flatMap(Optional::stream).toList();
    }

    /** Reopens the steps of commands whose output is lost. Returns the reason if any of them must not run again. */
    private Optional<String> scheduleRepetition(StageSource.LostResults lost) {
        var events = new ArrayList<RunEvent>();
        var refused = new ArrayList<String>();
        var resume = SuggestedCommand.of("resume", claim.run());
        for (var entry : new TreeMap<>(lost.hostsByStep()).entrySet()) {
            int number = entry.getKey();
            for (var host : new TreeSet<>(entry.getValue())) {
                int index = findCommand(number, host);
                events.add(new RunEvent.StepResumed(clock.instant(), number, Map.of(host, List.of(index))));
                resume = resume.with("--assume-not-done", (number + 1) + ":" + host);
                if (!canRepeat(number, host, index)) {
                    refused.add("step " + (number + 1) + " (" + getStep(number).name() + ") on " + host);
                }
            }
        }
        if (!refused.isEmpty()) {
            return Optional.of("a later task needs the output of " + String.join(", ", refused)
                    + ", which was lost. The command has run. To run it again, use " + resume.inBackticks());
        }
        events.forEach(log::write);
        return Optional.empty();
    }

    private int findCommand(int number, String host) {
        var actions = getStep(number).actionsOn(host);
        for (int index = actions.size() - 1; index >= 0; index--) {
            if (actions.get(index).hasEffect(Effect.RunsCommand.class)) {
                return index;
            }
        }
        throw new IllegalStateException("step " + (number + 1) + " has no command on " + host);
    }

    private boolean canRepeat(int number, String host, int index) {
        if (collector.wasExecutedByThisProcess(number, host, index)
                || listUnavailableHosts().containsKey(host)) {
            return false;
        }
        if (decisions.contains(new UnknownOutcomeAction.UserDecision(number, host, false))) {
            return true;
        }
        // After a later change, a read-only command would no longer see what it saw at its place.
        for (var later :
                new TreeMap<>(log.state().steps()).tailMap(number, false).values()) {
            if (StaleCheckFinder.hasBegunChange(later)) {
                return false;
            }
        }
        return getStep(number)
                .actionsOn(host)
                .get(index)
                .streamEffects(Effect.RunsCommand.class)
                .allMatch(Effect.RunsCommand::isRepeatable);
    }

    private PlanStepExecutor createStepExecutor(Map<String, RunOutcome.UnresolvedAction> droppedHosts) {
        var files = new EditedFileGuard(fleet, claim, log, new RunPlan(getPlan().listNewestSteps()));
        return new PlanStepExecutor(
                fleet, log, clock, interrupt, claim, nodeJournals, operator, files, collector, droppedHosts);
    }

    private Map<String, RunOutcome.UnresolvedAction> listUnavailableHosts() {
        var hosts = new TreeMap<>(excludedHosts);
        hosts.putAll(locks.lockFailuresByHost());
        return hosts;
    }

    private RunPlan getPlan() {
        return log.state().plan().orElseThrow();
    }

    private StepState getStep(int number) {
        return Objects.requireNonNull(log.state().steps().get(number));
    }
}
