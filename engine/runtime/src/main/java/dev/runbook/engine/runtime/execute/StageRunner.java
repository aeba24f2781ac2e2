package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.journal.FailureReport;
import dev.runbook.engine.runtime.journal.HostPlanFile;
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

    private static final String LOST_OUTPUT = "the output of a command was lost";

    private final NodeSet fleet;
    private final RunEventRecorder log;
    private final Clock clock;
    private final RunCancellationSignal interrupt;
    private final NodeLockRequest claim;
    private final RunLockManager locks;
    private final LoginGuard logins;
    private final ConfirmationPrompter operator;
    private final StageResultCollector collector;
    private StageSource source = StageSource.NONE;
    private OutageGuard outageGuard = OutageGuard.NONE;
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
            LoginGuard logins,
            ConfirmationPrompter operator) {
        this.fleet = fleet;
        this.log = log;
        this.clock = clock;
        this.interrupt = interrupt;
        this.claim = claim;
        this.locks = locks;
        this.logins = logins;
        this.operator = operator;
        this.collector = new StageResultCollector(fleet, claim.run());
    }

    void setSource(StageSource source) {
        this.source = source;
    }

    void setOutageGuard(OutageGuard guard) {
        outageGuard = guard;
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
        if (log.state().failures().lastStop().isPresent()) {
            // The operator resumes a stopped run in order to repeat the command that has failed.
            commands.removeIf(each ->
                    !getStep(each.step()).isCleanup() && getStep(each.step()).hasKnownFailure(each.host()));
        }
        return commands;
    }

    /** Executes the remaining steps and all further stages. For a stopped run, begins with a new stage. */
    Observations.Result runForward() {
        if (log.state().isStopped()
                && !nodeJournals.listHostsWithRunningCommand().isEmpty()) {
            // A new stage cannot attach to that command, and would start it a second time.
            return leaveRun("a command of the run is still running on "
                    + String.join(", ", nodeJournals.listHostsWithRunningCommand())
                    + ". Resume the run when it has ended");
        }
        while (log.state().isStopped()) {
            var ending = advanceForward();
            if (ending.isPresent()) {
                return ending.get();
            }
        }
        var result = createStepExecutor(locks.lockFailuresByHost()).run(getPlan());
        while (true) {
            switch (result) {
                case PlanStepExecutor.ExecutionResult.FailedResult(var cause) -> {
                    return fail(cause);
                }
                case PlanStepExecutor.ExecutionResult.FinishedResult(var outcome) -> {
                    if (getPlan().hasLastStage() || !(outcome instanceof RunOutcome.SuccessOutcome)) {
                        return new Observations.Finished(outcome);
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

    /** Starts the services that a committed run still keeps stopped, and omits its other steps. */
    Observations.Result endOutage() {
        return switch (createStepExecutor(locks.lockFailuresByHost()).endOutage(getPlan())) {
            case PlanStepExecutor.ExecutionResult.FinishedResult(var outcome) -> new Observations.Finished(outcome);
            case PlanStepExecutor.ExecutionResult.FailedResult(var cause) -> fail(cause);
        };
    }

    /** Acts on the answer to a finished stage. Returns empty if there are more steps to execute. */
    private Optional<Observations.Result> advanceForward() {
        var results = collector.collect(log.state(), Optional.empty(), Set.of());
        if (results.failure().isPresent()) {
            return Optional.of(fail(results.failure().get()));
        }
        return switch (source.continueAfter(log.state(), results)) {
            case StageSource.NextStage next -> {
                var planned = PlanJournalConverter.toJournalRecord(next, log.state(), clock.instant());
                logins.setNewestVerdicts(next.verdicts());
                yield checkLoginsBefore(planned.plan())
                        .or(() -> beginStage(planned).map(this::fail));
            }
            case StageSource.Failure(var found, var report) -> {
                var cause = found.orElseThrow();
                var steps = getPlan().steps();
                boolean isInterrupted = !log.state().isStopped()
                        && (isStopRequested()
                                || (!steps.isEmpty() && !steps.getLast().rollsBack()));
                yield Optional.of(
                        isInterrupted
                                ? new Observations.Finished(new RunOutcome.InterruptedOutcome(cause))
                                : new Observations.Failed(createEvent(cause, report, List.of())));
            }
            case StageSource.LostResults lost -> scheduleRepetition(lost).map(this::leaveRun);
            case StageSource.Unavailable(var reason) -> Optional.of(leaveRun(reason));
        };
    }

    /**
     * Makes a check that is due before the first step of a stage while the stage is not yet part of the run. A failure
     * within the stage would run the {@code always} section of a batch that has not begun.
     */
    private Optional<Observations.Result> checkLoginsBefore(RunPlan stage) {
        if (log.state().isStopped()
                || stage.steps().isEmpty()
                || !logins.isDueBefore(stage.steps().getFirst())) {
            return Optional.empty();
        }
        return createStepExecutor(Map.of())
                .checkLogins(stage.steps().getFirst().index())
                .map(result -> switch (result) {
                    case PlanStepExecutor.ExecutionResult.FailedResult(var cause) -> fail(cause);
                    case PlanStepExecutor.ExecutionResult.FinishedResult(var outcome) ->
                        new Observations.Finished(outcome);
                });
    }

    /** Ends this process without a change to the run, which stays stopped or unfinished. */
    private Observations.Result leaveRun(String reason) {
        return new Observations.Finished(
                log.state().isStopped()
                        ? RunOutcome.NotStartedOutcome.ofResume(reason)
                        : new RunOutcome.InterruptedOutcome(new StopCause.StopRequested(reason)));
    }

    /** Tells the source that the run has failed or that the operator has ended it. */
    Observations.Result fail(StopCause cause) {
        var state = log.state();
        if (state.isStopped()) {
            return leaveRun(describe(cause));
        }
        if (state.resultsLength() == 0) {
            return new Observations.Failed(createEvent(cause, FailureReport.withoutInterpreter(state), List.of()));
        }
        var results = collector.collect(
                state, Optional.of(cause), listUnavailableHosts().keySet());
        return new Observations.Failed(
                switch (source.continueAfter(state, results)) {
                    case StageSource.Failure failure -> createEvent(cause, failure.report(), List.of());
                    case StageSource.LostResults _ -> giveUpCleanup(cause, LOST_OUTPUT);
                    case StageSource.Unavailable(var reason) -> giveUpCleanup(cause, reason);
                    case StageSource.NextStage _ -> throw new IllegalStateException("a stage cannot follow a failure");
                });
    }

    /**
     * Executes the remaining tasks of {@code always} after a failure.
     *
     * @return false if the operator has forced an exit
     */
    boolean runCleanup() {
        var cause = log.state().cause().orElseThrow();
        if (awaitsCleanup()) {
            // Otherwise, a takeover would take a cleanup stage that only some hosts have for tampering.
            var _ = locks.appendNoteOnAllHosts(RunProgressJournalEntries.FAILED);
        }
        while (awaitsCleanup()) {
            StageSource.Answer answer;
            if (!log.state().isInCleanupStage()) {
                answer = source.beginCleanup(log.state(), listUnavailableHosts().keySet());
            } else if (source.findObstacle().isPresent()) {
                // The remaining steps may need secrets from the results file.
                answer = new StageSource.Unavailable(source.findObstacle().get());
            } else {
                var failure = runCleanupStage();
                if (isStopRequested()) {
                    return false;
                }
                answer = source.continueAfter(
                        log.state(),
                        collector.collect(
                                log.state(), failure, listUnavailableHosts().keySet()));
            }
            advanceCleanup(cause, answer);
        }
        return true;
    }

    private boolean awaitsCleanup() {
        return log.state().failures().current().getLast().report().awaitsCleanup();
    }

    private boolean isStopRequested() {
        return interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW;
    }

    private void advanceCleanup(StopCause cause, StageSource.Answer answer) {
        switch (answer) {
            case StageSource.NextStage next -> {
                var _ = beginStage(PlanJournalConverter.toJournalRecord(next, log.state(), clock.instant()));
            }
            case StageSource.Failure(var found, var report) -> {
                var problems = new ArrayList<String>();
                found.ifPresent(failure -> problems.add("`always` is unfinished: " + describe(failure)));
                // The source may have planned no cleanup steps for these hosts.
                listUnavailableHosts()
                        .forEach((host, lost) -> problems.add("`always` could not run on " + host + ": "
                                + lost.failure().summary()));
                log.write(createEvent(cause, report, problems));
            }
            case StageSource.LostResults lost -> {
                if (scheduleRepetition(lost).isPresent()) {
                    log.write(giveUpCleanup(cause, LOST_OUTPUT));
                }
            }
            case StageSource.Unavailable(var reason) -> log.write(giveUpCleanup(cause, reason));
        }
    }

    /** Returns the first failure on an available host. Nothing in a cleanup stage may hold up the end of the run. */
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
            case StopCause.LoginFailed failed -> failed.describe();
            case StopCause.StopRequested requested -> requested.by();
        };
    }

    private RunEvent.RunFailed createEvent(StopCause cause, FailureReport report, List<String> problems) {
        int stageCount = log.state().plan().map(plan -> plan.stages().size()).orElse(0);
        return new RunEvent.RunFailed(clock.instant(), cause, stageCount, report, problems);
    }

    /** Returns the event with which a failed run goes on to its end without the help of the source. */
    private RunEvent.RunFailed giveUpCleanup(StopCause cause, String reason) {
        boolean hasCleanup =
                getPlan().stages().getLast().insideAlways() || log.state().phase() == RunState.RunPhase.FAILED;
        return createEvent(
                cause,
                FailureReport.withoutInterpreter(log.state()),
                hasCleanup ? List.of("`always` may be unfinished, so check its tasks by hand: " + reason) : List.of());
    }

    /**
     * Stores a stage on the hosts, and then in the journal. In this order, every host has each forward stage that the
     * journal has, and a stage that only some hosts have has never started.
     *
     * @return the failure of a host, if it keeps a forward stage from beginning
     */
    private Optional<StopCause> beginStage(RunEvent.RunPlanned planned) {
        var plan = getPlan();
        if (!plan.canAppend(planned.plan())) {
            throw new IllegalStateException("stage " + (plan.stages().size() + 1) + " does not continue the plan");
        }
        var hosts = new LinkedHashSet<>(fleet.nodes().keySet());
        hosts.removeAll(listUnavailableHosts().keySet());
        new EditedFileGuard(fleet, claim, log, planned.plan()).recordInitialVersions(hosts);
        for (var failure : storeOnHosts(planned, hosts)) {
            if (log.state().phase() != RunState.RunPhase.FAILED) {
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
        var entries = createEntries(planned);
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

    /** Returns the text to append to the plan of each host. */
    private Map<String, String> createEntries(RunEvent.RunPlanned planned) {
        var plan = getPlan();
        var hosts = RunOwnershipTransfer.listStoringHosts(fleet);
        var entries = HostPlanFile.splitStage(plan.stages().size(), planned, hosts);
        // A host that was lost when the run stopped lacks the cleanup stages, and its plan must have no gap.
        int firstMissing = log.state().isStopped()
                ? plan.countForwardStages()
                : plan.stages().size();
        for (int stage = plan.stages().size() - 1; stage >= firstMissing; stage--) {
            var cleanup = new RunEvent.RunPlanned(planned.at(), plan.extractStage(stage), Optional.empty());
            HostPlanFile.splitStage(stage, cleanup, hosts)
                    .forEach((host, entry) -> entries.put(host, entry + entries.get(host)));
        }
        return entries;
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
                    refused.add(log.state().describeStep(number) + " on " + host);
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
                fleet,
                log,
                clock,
                interrupt,
                claim,
                nodeJournals,
                operator,
                files,
                logins,
                outageGuard,
                collector,
                droppedHosts);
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
