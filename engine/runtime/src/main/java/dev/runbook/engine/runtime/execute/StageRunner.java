package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.journal.FailureReport;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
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

/** Asks a {@link StageSource} what follows each stage of a run, and stores the answer. */
final class StageRunner {

    private static final String LOST_OUTPUT = "the output of a command was lost";

    private final NodeSet fleet;
    private final RunEventRecorder log;
    private final Clock clock;
    private final RunCancellationSignal interrupt;
    private final NodeLockRequest claim;
    private final RunLockManager locks;
    private final LoginGuard logins;

    private final StageResultCollector collector;
    private StageSource source = StageSource.NONE;
    private Optional<PlanStepExecutor> steps = Optional.empty();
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
            LoginGuard logins) {
        this.fleet = fleet;
        this.log = log;
        this.clock = clock;
        this.interrupt = interrupt;
        this.claim = claim;
        this.locks = locks;
        this.logins = logins;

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

    List<RunOutcome.UnresolvedAction> findChangedDecisions() {
        return source.findChangedDecisions(log.state());
    }

    /** Returns whether a resume executes the remaining actions of the stored plan, instead of planning a new stage. */
    boolean resumesStoredPlan() {
        return getPlan().hasLastStage() && !source.hasCorrection();
    }

    /** Returns the commands that may run again only with the operator's consent. */
    List<UnknownOutcomeAction> findUndecidedCommands() {
        var commands = new ArrayList<>(UnknownOutcomeAction.findAll(log.state(), nodeJournals));
        boolean hasStopped = log.state().failures().lastStop().isPresent();
        commands.removeIf(each -> {
            var step = log.state().getStep(each.step());
            // The operator resumes a stopped run in order to repeat the command that has failed.
            return collector.hasFailureToJudge(each.step(), step, each.host())
                    || (hasStopped && !step.isCleanup() && step.hasKnownFailure(each.host()));
        });
        return commands;
    }

    /** Returns the executor of the current pass through the steps. */
    PlanStepExecutor getSteps() {
        return steps.orElseThrow();
    }

    /** Chooses the hosts that take part in the next steps. Nothing in a cleanup stage may hold up the end of the run. */
    Observations.Result beginPass() {
        var dropped = new TreeMap<>(locks.lockFailuresByHost());
        if (isCleanup()) {
            // The remaining steps may need secrets from the results file.
            if (source.findObstacle().isPresent()) {
                return advanceCleanup(
                        new StageSource.Unavailable(source.findObstacle().get()));
            }
            excludedHosts.forEach(dropped::putIfAbsent);
            for (var command : findUndecidedCommands()) {
                if (command.step() >= getPlan().stages().getLast().firstStep()) {
                    dropped.putIfAbsent(
                            command.host(),
                            new RunOutcome.UnresolvedAction(
                                    command.host(),
                                    command.stepName(),
                                    command.program().describe(),
                                    "the command has not succeeded, and is not repeated"));
                }
            }
        }
        var runner = new StepRunner(fleet, log, clock, interrupt, claim, collector);
        steps = Optional.of(new PlanStepExecutor(runner, nodeJournals, createFileGuard(), dropped));
        return new Observations.PassBegun();
    }

    /** Gives the results of the newest stage to the source. */
    Observations.Result planStage() {
        var results = collector.collect(log.state(), Optional.empty(), Set.of());
        if (results.failure().isPresent()) {
            return new Observations.Obstructed(results.failure().get());
        }
        return switch (source.continueAfter(log.state(), results)) {
            case StageSource.NextStage next -> {
                logins.setNewestVerdicts(next.verdicts());
                yield new Observations.StagePlanned(
                        PlanJournalConverter.toJournalRecord(next, log.state(), clock.instant()));
            }
            case StageSource.Failure(var found, var report) ->
                new Observations.Failed(createEvent(found.orElseThrow(), report, List.of()), /* isVerdict= */ true);
            case StageSource.LostResults lost ->
                scheduleRepetition(lost)
                        .<Observations.Result>map(Observations.CannotContinue::new)
                        .orElse(new Observations.Ready());
            case StageSource.Unavailable(var reason) -> new Observations.CannotContinue(reason);
        };
    }

    /** Tells the source that the run has failed or that the operator has ended it. */
    Observations.Result fail(StopCause cause) {
        var state = log.state();
        if (state.isStopped()) {
            return new Observations.CannotContinue(describe(cause));
        }
        if (state.resultsLength() == 0) {
            return new Observations.Failed(
                    createEvent(cause, FailureReport.withoutInterpreter(state), List.of()), /* isVerdict= */ false);
        }
        var results = collector.collect(
                state, Optional.of(cause), listUnavailableHosts().keySet());
        return new Observations.Failed(
                switch (source.continueAfter(state, results)) {
                    case StageSource.Failure failure -> createEvent(cause, failure.report(), List.of());
                    case StageSource.LostResults _ -> giveUpCleanup(cause, LOST_OUTPUT);
                    case StageSource.Unavailable(var reason) -> giveUpCleanup(cause, reason);
                    case StageSource.NextStage _ -> throw new IllegalStateException("a stage cannot follow a failure");
                },
                /* isVerdict= */ false);
    }

    /** Asks the source for the next tasks of {@code always}, and records its answer. */
    Observations.Result planCleanup(Optional<RunOutcome> latest) {
        var unavailable = listUnavailableHosts().keySet();
        return advanceCleanup(
                latest.isEmpty()
                        ? source.beginCleanup(log.state(), unavailable)
                        : source.continueAfter(
                                log.state(),
                                collector.collect(log.state(), findFailure(latest.get(), unavailable), unavailable)));
    }

    private Observations.Result advanceCleanup(StageSource.Answer answer) {
        var cause = log.state().cause().orElseThrow();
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
        return new Observations.FailureRecorded();
    }

    /** Returns the first failure of a cleanup stage on an available host. */
    private static Optional<StopCause> findFailure(RunOutcome outcome, Set<String> unavailable) {
        if (outcome instanceof RunOutcome.ManualInterventionOutcome failed) {
            for (var action : failed.unresolvedActions()) {
                if (!unavailable.contains(action.host())) {
                    return Optional.of(toCause(action));
                }
            }
        }
        return outcome instanceof RunOutcome.InterruptedOutcome stopped
                ? Optional.of(stopped.cause())
                : Optional.empty();
    }

    private static StopCause toCause(RunOutcome.UnresolvedAction action) {
        return new StopCause.TaskFailed(
                action.step(), Optional.of(action.host()), action.failure().summary());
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
        boolean hasCleanup = getPlan().stages().getLast().insideAlways() || isCleanup();
        return createEvent(
                cause,
                FailureReport.withoutInterpreter(log.state()),
                hasCleanup ? List.of("`always` may be unfinished, so check its tasks by hand: " + reason) : List.of());
    }

    /**
     * Stores a stage on the hosts, and then in the journal. In this order, every host has each forward stage that the
     * journal has, and a stage that only some hosts have has never started.
     *
     * <p>A host that cannot store a cleanup stage takes no part in it.
     */
    Observations.Result beginStage(RunEvent.RunPlanned planned) {
        var plan = getPlan();
        if (!plan.canAppend(planned.plan())) {
            throw new IllegalStateException("stage " + (plan.stages().size() + 1) + " does not continue the plan");
        }
        var hosts = new LinkedHashSet<>(fleet.nodes().keySet());
        hosts.removeAll(listUnavailableHosts().keySet());
        new EditedFileGuard(fleet, claim, log, planned.plan()).recordInitialVersions(hosts);
        for (var failure : storeOnHosts(planned, hosts)) {
            if (!isCleanup()) {
                return new Observations.Obstructed(toCause(failure));
            }
            excludedHosts.put(failure.host(), failure);
        }
        log.write(new RunEvent.StagePlanned(planned.at(), planned.plan(), planned.review()));
        collector.clear();
        return new Observations.Ready();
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
        var failures = NodeSet.findInParallel(entries.keySet(), host -> {
            var entry = Objects.requireNonNull(entries.get(host));
            return log.sendWithLock(() ->
                            fleet.node(host).appendRunFile(claim, RunOwnershipTransfer.PLAN, entry, reservedRecords))
                    .map(e -> "cannot store the next stage of the plan: " + e.formatMessageWithoutHost(host))
                    .map(reason -> new RunOutcome.UnresolvedAction(host, name, "store the stage", reason));
        });
        return List.copyOf(failures.values());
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
        var actions = log.state().getStep(number).actionsOn(host);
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
        var command = log.state().getStep(number).actionsOn(host).get(index);
        return command.streamEffects(Effect.RunsCommand.class).allMatch(Effect.RunsCommand::isRepeatable);
    }

    EditedFileGuard createFileGuard() {
        return new EditedFileGuard(fleet, claim, log, new RunPlan(getPlan().listNewestSteps()));
    }

    private boolean isCleanup() {
        return RunDecision.findStepMode(log.state()) == RunDecision.StepMode.CLEANUP;
    }

    private Map<String, RunOutcome.UnresolvedAction> listUnavailableHosts() {
        var hosts = new TreeMap<>(excludedHosts);
        hosts.putAll(locks.lockFailuresByHost());
        return hosts;
    }

    private RunPlan getPlan() {
        return log.state().plan().orElseThrow();
    }
}
