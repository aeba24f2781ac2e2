package dev.runbook.engine.controller;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.cleanup.CleanupPlan;
import dev.runbook.engine.controller.cleanup.CleanupResult;
import dev.runbook.engine.controller.cleanup.RunCleanup;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.finallysection.FinallySectionPlanner;
import dev.runbook.engine.controller.finallysection.FinallySectionRunner;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.controller.hosts.HostUnlocker;
import dev.runbook.engine.controller.hosts.LockOwnerName;
import dev.runbook.engine.controller.hosts.UnlockPlan;
import dev.runbook.engine.controller.planning.ExcludedHostGuard;
import dev.runbook.engine.controller.planning.PlanPreparer;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.planning.PreApplyDriftCheck;
import dev.runbook.engine.controller.planning.SavedPlanPreparer;
import dev.runbook.engine.controller.retention.RunRetention;
import dev.runbook.engine.controller.revert.RevertPlanner;
import dev.runbook.engine.controller.revert.RevertRunPreparer;
import dev.runbook.engine.controller.runs.AbandonedRunTracker;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.PreviousRunConnector;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.RecoveryStrategy;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.controller.runs.RevertPlan;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.runs.SupersededRunTracker;
import dev.runbook.engine.controller.stages.Correction;
import dev.runbook.engine.controller.stages.ReadGuard;
import dev.runbook.engine.controller.stages.StageDriver;
import dev.runbook.engine.controller.stages.StageDrivers;
import dev.runbook.engine.controller.store.HiddenText;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.takeover.RunTakeover;
import dev.runbook.engine.controller.takeover.TakeoverResult;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.execute.LaterRunGuard;
import dev.runbook.engine.runtime.execute.LoginPolicy;
import dev.runbook.engine.runtime.execute.OutageGuard;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunExecutor;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.execute.ServiceHolds;
import dev.runbook.engine.runtime.execute.SessionCheck;
import dev.runbook.engine.runtime.execute.StageSource;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.runtime.text.MultiHostOutputLine;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Plans, applies, resumes and rolls back runbooks. The command line uses this class, and other programs can embed it:
 *
 * {@snippet :
 * var engine = new Engine(RunStore.forDirectory(state), DefaultHostConnector.withDefaults(home), Clock.systemUTC());
 * if (engine.plan(request, problems::addAll) instanceof PlanResult.PreparedPlan plan) {
 *     try (plan) {
 *         RunOutcome outcome = engine.apply(plan, events::add).outcome();
 *     }
 * }
 * }
 *
 * <p>A step that fails does not cause an exception. The engine rolls the run back and describes the failure in the
 * {@link RunResult}. A {@link UsageException} means that the request was refused before any host was changed.
 *
 * @param catalog the step types that runbooks may use
 * @param store holds the journal and the artifacts of each run
 * @param clock the time source for real hosts. Simulated nodes have their own virtual clock.
 */
public record Engine(Catalog catalog, RunStore store, HostConnector connector, Clock clock) {
    /** Creates an engine with the step types of the installed plugins. */
    public Engine(RunStore store, HostConnector connector, Clock clock) {
        this(Catalog.installed(), store, connector, clock);
    }

    private EngineContext context() {
        return new EngineContext(catalog, store, connector, clock);
    }

    /**
     * Loads and lints a runbook, gathers facts from its hosts, and builds the plan of a new run. Reports all errors and
     * warnings to the listener, except for missing inputs, which are returned as {@link PlanResult.MissingInput}.
     */
    public PlanResult plan(RunbookLoadRequest request, PlanListener listener) throws UsageException {
        return plan(request, RunIdentityGenerator.createRunIdentity(store, clock), false, listener);
    }

    /**
     * Builds the plan of a run with a given run ID. If {@code strict} is true, rejects a plan that would skip
     * unavailable hosts or services.
     */
    public PlanResult plan(RunbookLoadRequest request, RunIdentity run, boolean strict, PlanListener listener)
            throws UsageException {
        return reportPlanningErrors(
                new PlanPreparer(context(), request, strict, /* appliesPlan= */ false, listener).prepare(run),
                listener);
    }

    /**
     * Builds a plan that the caller is about to apply. The attempts to reach the hosts that are declared unreachable may
     * still be running, because {@link #apply} waits for them.
     */
    public PlanResult planToApply(RunbookLoadRequest request, RunIdentity run, boolean strict, PlanListener listener)
            throws UsageException {
        return reportPlanningErrors(
                new PlanPreparer(context(), request, strict, /* appliesPlan= */ true, listener).prepare(run), listener);
    }

    /**
     * Prepares a saved plan for {@link #apply}. Rejects the plan if it has already been applied, or if its files,
     * inventory or hosts have changed.
     *
     * @param inventory a load request that provides the inventories and the secret inputs. Its runbook is ignored.
     */
    public PlanResult plan(SavedPlan saved, RunbookLoadRequest inventory, PlanListener listener) throws UsageException {
        return reportPlanningErrors(new SavedPlanPreparer(context(), listener).prepare(saved, inventory), listener);
    }

    private static PlanResult reportPlanningErrors(PlanResult result, PlanListener listener) {
        switch (result) {
            case PlanResult.InvalidInput(var problems) -> listener.onProblems(problems);
            case PlanResult.PreflightFailure(var problems) -> listener.onProblems(problems);
            case PlanResult.PreparedPlan _, PlanResult.MissingInput _ -> {}
        }
        return result;
    }

    /**
     * Locks the hosts, checks that they still match the plan, and executes the steps. If a step fails before the run's
     * commit step, rolls back every host or stops the run. Afterwards, removes the files of the runs that have expired.
     */
    public RunResult apply(PlanResult.PreparedPlan prepared, RunListener listener) throws UsageException, IOException {
        var events = new ArrayList<RunEvent>();
        var result = executePlan(prepared, events, listener);
        new AbandonedRunTracker(store).markRunsOverwrittenBy(result, events, prepared.fleet(), listener::onNotice);
        // The plan was checked against sudo's log, but the actions of a rollback were not.
        if (!(result.outcome() instanceof RunOutcome.SuccessOutcome)) {
            new SessionCheck(prepared.fleet()).describeUnacceptedLogs().forEach(listener::onNotice);
        }
        runFinallySection(
                result,
                prepared.call(),
                prepared.driver().map(this::createFinallyPlanner),
                prepared.secrets(),
                listener);
        new RunRetention(catalog, store, clock).removeExpiredRuns(result, events, prepared.fleet(), listener::onNotice);
        return result;
    }

    /**
     * Runs the runbook's {@code finally} section, unless this process has executed no step or no longer owns the run.
     */
    private void runFinallySection(
            RunResult result,
            RunEvent.RunInvocation call,
            Optional<FinallySectionPlanner> planner,
            Secrets secrets,
            RunListener listener)
            throws UsageException {
        var outcome = result.outcome();
        if (call.supplementaryPlanDataOrEmpty().finalActions().isEmpty()
                || outcome instanceof RunOutcome.NotStartedOutcome
                || outcome instanceof RunOutcome.DecisionRequiredOutcome
                || outcome instanceof RunOutcome.LockLostOutcome) {
            return;
        }
        if (RunIdentityGenerator.isSimulatedRunId(result.run())) {
            listener.onNotice("skipped the \"finally\" section because the hosts are simulated");
            return;
        }
        var state = store.requireEvents(result.run()).getLast() instanceof RunEvent.RunEnded ended
                ? ended.ending()
                : RunEvent.ExitState.INTERRUPTED;
        FinallySectionRunner.run(
                call.supplementaryPlanDataOrEmpty(), state, planner, secrets, connector.localEnvironment(), listener);
    }

    private FinallySectionPlanner createFinallyPlanner(StageDriver driver) {
        return driver.createFinallyPlanner(new LocalFileReader(
                RemoteFileResolver.NO_FETCH, connector.localEnvironment().directory()));
    }

    /** Returns a journal that also adds its events to a list, because parsing the file would slow down a short run. */
    private static RunJournal copyEventsTo(List<RunEvent> events, RunJournal journal) {
        return event -> {
            journal.append(event);
            events.add(event);
        };
    }

    private RunResult executePlan(PlanResult.PreparedPlan prepared, List<RunEvent> events, RunListener listener)
            throws UsageException, IOException {
        var plan = prepared.plan();
        var run = plan.run().id();
        var fleet = prepared.fleet();
        var time = fleet.findVirtualClock().orElse(clock);
        var interrupt = new RunCancellationSignal();
        var superseded =
                new SupersededRunTracker(store, UnreachableHostPolicy.findHostsDeclaredUnreachable(plan.warnings()));
        store.create(plan.run());
        var journaled = prepared.moveHiddenText(HiddenText.load(store, run));

        try (var lock = RunLock.acquire(store, run, clock);
                var journal = JournalFile.openWithReserve(store.journalPath(run), RunPlan.EMPTY);
                var _ = listener.onRunStarted(fleet, interrupt)) {
            lock.watchForStopRequest(interrupt, listener);
            var claim = new NodeLockRequest(run, 1, LockOwnerName.formatOwner(), time.instant());
            var executor = new RunExecutor(
                    fleet,
                    copyEventsTo(events, journal),
                    listener,
                    time,
                    interrupt,
                    claim,
                    RunState.initial(),
                    superseded::canReleaseLock,
                    listener::confirm);
            configure(executor, prepared.call(), listener);
            var first = StageSource.NextStage.only(journaled.plan(), prepared.savedTasks());
            if (prepared.driver().isPresent()) {
                var driver = prepared.driver().get();
                driver.attach(fleet, prepared.call(), journaled.secrets(), interrupt, listener);
                first = driver.begin(journaled.plan());
                executor.setStageSource(driver);
            }
            RunSecrets.of(journaled.plan(), journaled.call()).distribute(journaled.secrets(), fleet);
            var check = new PreApplyDriftCheck(catalog, journaled, time, listener);
            executor.setOutageGuard(check.createOutageGuard());
            var outcome = lock.adjustForTakeover(executor.applyStages(first, prepared.call(), check));
            prepared.driver().ifPresent(driver -> driver.observeStop(outcome));
            prepared.savedDecisions().ifPresent(saved -> saved.observeStop(outcome));
            deleteUnusableResults(run, events);
            var unfinishedRuns =
                    events.isEmpty() ? List.<String>of() : superseded.recordEndOf(PreviousRun.of(run, events));
            var secrets = prepared.driver().map(StageDriver::secrets).orElse(journaled.secrets());
            return createResult(run, outcome, executor, unfinishedRuns, fleet, secrets);
        }
    }

    private void configure(RunExecutor executor, RunEvent.RunInvocation call, RunListener listener) {
        executor.setLocalJournalCheck(store::hasJournalOf);
        // A plugin that stops the members of a cluster changes only that cluster, so its runs need no more logins.
        var clusterSteps = new HashSet<String>();
        for (var plugin : catalog.plugins()) {
            var types = plugin.steps();
            if (types.stream().anyMatch(type -> type.hasRole(StepExecutionRole.STOPS_MEMBERS))) {
                types.forEach(type -> clusterSteps.add(type.name()));
            }
        }
        executor.setLoginPolicy(new LoginPolicy(
                type -> !clusterSteps.contains(type),
                new RecordedArguments(call.inputs()).allowsClosedLogin(),
                listener.isAttended()));
    }

    private static RunResult createResult(
            String run,
            RunOutcome outcome,
            RunExecutor executor,
            List<String> takenOver,
            NodeSet fleet,
            Secrets secrets) {
        var logins = executor.createLoginReport();
        var sessions = fleet.select(logins.rescuableHosts()::contains);
        Optional<RunResult.LockOut> lockOut =
                sessions.nodes().isEmpty() ? Optional.empty() : Optional.of(new RunResult.LockOut(sessions, secrets));
        List<String> superseded = outcome instanceof RunOutcome.SuccessOutcome ? takenOver : List.of();
        return new RunResult(run, outcome, executor.lockedHosts(), superseded, logins, lockOut);
    }

    /** Deletes the results of a run unless they are still needed, because they can hold secrets. */
    private void deleteUnusableResults(String run, List<RunEvent> events) throws IOException, UsageException {
        if (events.isEmpty()) {
            Files.deleteIfExists(store.resultsPath(run));
            Files.deleteIfExists(store.hiddenTextPath(run));
        } else {
            PreviousRun.of(run, events).deleteUnneededResults(store);
        }
    }

    /** Reads an earlier run from its journal in the local state directory. */
    public PreviousRun findRun(String run) throws UsageException {
        return PreviousRun.read(store, run);
    }

    /**
     * Makes an earlier run available to this process. Stops the process that is executing the run, or rebuilds the run's
     * journal from its hosts, if the request says so and the listener confirms.
     *
     * @throws UsageException if the run is unknown, or the purpose of the request does not apply to it
     */
    public TakeoverResult takeOver(RecoveryRequest request, RecoveryListener listener)
            throws UsageException, IOException {
        return new RunTakeover(context(), request, listener).takeOver();
    }

    /**
     * Releases the host locks of a run, which a crashed process or a takeover has left behind.
     *
     * @param inventory see {@link #connect}
     * @return the hosts that are still locked, or empty after inventory errors were reported to the listener
     */
    public Optional<List<String>> releaseLocks(PreviousRun run, RunbookLoadRequest inventory, RecoveryListener listener)
            throws UsageException {
        return new PreviousRunConnector(context()).releaseLocks(run, inventory, listener);
    }

    /**
     * Finds out which runs have locked the given hosts. Changes nothing.
     *
     * @param fleets the connections, optionally followed by those from {@code InventoryHostConnector.openWithSudoWhereNeeded}
     */
    public UnlockPlan planUnlock(NodeSet... fleets) {
        return HostUnlocker.plan(List.of(fleets));
    }

    /**
     * Releases the locks in a plan, except for those that have a new holder. Rolls nothing back.
     *
     * @return an error message for each host that may still be locked
     * @throws UsageException if the plan {@linkplain UnlockPlan#requiresForce requires force} and {@code force} is false
     */
    public List<String> unlock(UnlockPlan plan, boolean force) throws UsageException {
        if (plan.requiresForce() && !force) {
            throw new UsageException("no locks were released, because a run is still active or has stopped a member");
        }
        return HostUnlocker.releaseLocks(plan.locks());
    }

    /** Releases the host locks that {@link #takeOver} has acquired, if this process does not continue the run. */
    public void abandonTakeover(PreviousRun run, RunbookLoadRequest inventory, RecoveryListener listener)
            throws UsageException {
        new PreviousRunConnector(context()).abandonTakeover(run, inventory, listener);
    }

    /**
     * Decides how to revert a committed run, and releases the locks that the run has left.
     *
     * @param given the inventories, the unreachable hosts, and inputs that override the recorded ones
     * @return the plan, or empty after errors in the inputs or the inventory were reported to the listener
     * @throws UsageException if the run cannot be reverted. The message names the alternative.
     */
    public Optional<RevertPlan> planRevert(PreviousRun run, RunbookLoadRequest given, RecoveryListener listener)
            throws UsageException, IOException {
        return new RevertPlanner(context(), run, run.completeInventories(given), listener).plan();
    }

    /**
     * Builds the plan of a new run that takes back a run for which {@link PreviousRun#canRevertFromRecords} holds. Pass the
     * plan to {@link #apply}. Rejects the revert if something has changed since the run.
     *
     * @param given the inventories, the limit, the unreachable hosts and the secret inputs. Its runbook is ignored.
     */
    public PlanResult planRevertFromRecords(PreviousRun run, RunbookLoadRequest given, PlanListener listener)
            throws UsageException {
        if (!run.canRevertFromRecords(catalog)) {
            throw new UsageException("run " + run.runId() + " cannot be reverted from its records");
        }
        return reportPlanningErrors(
                new RevertRunPreparer(context(), run, listener).prepare(run.completeInventories(given)), listener);
    }

    /**
     * Like {@link #planRevertFromRecords}, for the hosts that a run of this process has locked out. Needs no new login.
     * Closing the plan closes the sessions.
     */
    public PlanResult planRevertThroughOpenSessions(PreviousRun run, RunResult.LockOut lockOut, PlanListener listener)
            throws UsageException {
        return reportPlanningErrors(new RevertRunPreparer(context(), run, listener).prepare(lockOut), listener);
    }

    /**
     * Builds the plan of a new run that repeats commands on the hosts that a run of this process has locked out. Closing
     * the plan closes the sessions.
     *
     * @param steps some of the steps from {@code RepeatableCommands.list}
     */
    public PlanResult planRepetitionThroughOpenSessions(
            PreviousRun run, RunResult.LockOut lockOut, List<RunPlan.Step> steps, PlanListener listener)
            throws UsageException {
        return reportPlanningErrors(
                new RevertRunPreparer(context(), run, listener).prepareRepetition(lockOut, steps), listener);
    }

    /**
     * Lists the retained artifacts of finished runs. Changes nothing. The caller must close the plan.
     *
     * @param inventory see {@link #connect}
     * @return the plan, or empty after inventory errors were reported to the listener
     * @throws UsageException if a named run does not exist or has not finished
     */
    public Optional<CleanupPlan> planCleanup(
            CleanupPlan.Selection selection, RunbookLoadRequest inventory, RecoveryListener listener)
            throws UsageException, IOException {
        return new RunCleanup(context(), listener).plan(selection, inventory);
    }

    /** Removes the artifacts in a plan, except for those that are in use now. Returns one result for each run. */
    public List<CleanupResult> cleanUp(CleanupPlan plan, RecoveryListener listener) throws UsageException, IOException {
        return new RunCleanup(context(), listener).execute(plan);
    }

    /**
     * Connects to the hosts of an earlier run, for {@link #resume} and {@link #rollBack}. The caller must close the
     * connections.
     *
     * @param inventory a load request that provides the inventories. If it has none, the run's own are used. Its
     *     runbook is ignored.
     * @return the connections, or empty after inventory errors were reported to the listener
     */
    public Optional<NodeSet> connect(PreviousRun run, RunbookLoadRequest inventory, PlanListener listener)
            throws UsageException {
        var fleet = new PreviousRunConnector(context()).connect(run, inventory, listener);
        fleet.ifPresent(new RecordedArguments(run.startEvent().call().inputs())::applySudoLogPolicy);
        return fleet;
    }

    /**
     * Resumes an unfinished or stopped run. A run that was rolling back continues to roll back. If a later run has replaced the data of
     * a committed run, only starts the stopped services, and then marks the run as abandoned.
     *
     * @param decisions the user's answers for the actions whose results are unknown
     * @throws UsageException if {@link PreviousRun#requireResumable} fails, or another process is executing the run
     */
    public RunResult resume(
            PreviousRun run, NodeSet fleet, List<UnknownOutcomeAction.UserDecision> decisions, RunListener listener)
            throws UsageException, IOException {
        if (isSuperseded(run, fleet, listener)) {
            return rollBack(run, fleet, decisions, listener);
        }
        var later = new LaterRunGuard(fleet, run.runId(), run.state())
                .findRunThatReplacedData(stored -> PreviousRun.of(stored).hasRecoveryStrategy(catalog));
        if (later.isPresent()) {
            return closeReplacedRun(run, later.get(), fleet, listener);
        }
        run.requireResumable();
        run.requireSecrets(false);
        return continueRun(run, fleet, listener, run.goesForward(), executor -> executor.resume(decisions));
    }

    /**
     * Returns the changes that the operator has made to the playbook of a stopped run, to its files or to its variables.
     *
     * @param inventory see {@link #connect}. Its values are new extra variables.
     * @throws UsageException if a resume would ignore a change
     */
    public Optional<Correction> findCorrection(PreviousRun run, RunbookLoadRequest inventory) throws UsageException {
        return Correction.find(context(), run, run.completeInventories(inventory));
    }

    /** Resumes a stopped run with a correction whose {@linkplain Correction#preview preview} the operator has accepted. */
    public RunResult resume(
            PreviousRun run,
            Correction correction,
            NodeSet fleet,
            List<UnknownOutcomeAction.UserDecision> decisions,
            RunListener listener)
            throws UsageException, IOException {
        run.requireSecrets(false);
        return continueRun(run, fleet, listener, true, Optional.of(correction), executor -> executor.resume(decisions));
    }

    /** Omits the {@code finally} section, which would announce a success. */
    private RunResult closeReplacedRun(PreviousRun run, String later, NodeSet fleet, RunListener listener)
            throws UsageException, IOException {
        listener.onNotice("Run " + later + " has replaced the data of run " + run.runId() + ". The components that run "
                + run.runId() + " still keeps stopped are started, and its other steps are omitted.");
        var events = new ArrayList<>(run.events());
        var result = executeFromJournal(run, events, fleet, StageSource.NONE, listener, RunExecutor::closeReplacedRun);
        if (result.outcome() instanceof RunOutcome.SuccessOutcome) {
            store.markAbandoned(run.runId(), later);
            deleteUnusableResults(run.runId(), events);
        }
        return result;
    }

    /**
     * Rolls back an unfinished run. If a later run has already changed the cluster, undoes only the file and data
     * changes on the hosts that were down.
     *
     * @param decisions the user's answers for the actions whose results are unknown
     * @throws UsageException if the run is committed or finished, or another process is executing the run
     */
    public RunResult rollBack(
            PreviousRun run, NodeSet fleet, List<UnknownOutcomeAction.UserDecision> decisions, RunListener listener)
            throws UsageException, IOException {
        run.requireUncommitted(catalog);
        run.requireSecrets(true);
        // The journal records which command stopped the run. Nobody repeats that command, so it has no options.
        var command = SuggestedCommand.of("rollback", run.runId()).format(SuggestedCommand.Invocation.NONE);
        var cause = new RunEvent.StopCause.StopRequested("`" + command + "`");
        return isSuperseded(run, fleet, listener)
                ? continueRun(run, fleet, listener, false, executor -> executor.rollBackSupersededRun(cause))
                : continueRun(run, fleet, listener, false, executor -> executor.rollBack(cause, decisions));
    }

    /**
     * Looks at what runs now on the hosts of a run for which {@link ServiceHolds#mayExistIn} holds. Changes nothing.
     *
     * @param isRollback whether the user has asked for a rollback instead of a resume
     * @return what the user must know before the run continues, or an empty list if the hosts are as the run left them
     */
    public List<String> inspectHosts(PreviousRun run, NodeSet fleet, boolean isRollback) {
        var inspection = ServiceHolds.inspect(fleet, run.runId(), run.state(), isRollback || !run.goesForward(), clock);
        var lines = new ArrayList<String>();
        var found = MultiHostOutputLine.mergeLinesAcrossHosts(new TreeMap<>(inspection.findings()));
        if (!found.isEmpty()) {
            lines.add(
                    "Somebody has started or released services that the run had stopped. They will be stopped again:");
            found.forEach(line -> lines.add("  " + line.format()));
        }
        for (var strategy : catalog.extensions(RecoveryStrategy.class)) {
            lines.addAll(strategy.describeNewData(inspection, fleet));
        }
        return lines;
    }

    /** Also queries the hosts, because another controller may have executed the later run. */
    private boolean isSuperseded(PreviousRun run, NodeSet fleet, RunListener listener) throws IOException {
        if (store.findSupersedingRun(run.runId()).isPresent()) {
            return true;
        }
        var later = new LaterRunGuard(fleet, run.runId(), run.state()).findSupersedingRun();
        if (later.isPresent()) {
            store.markSuperseded(run.runId(), later.get());
            listener.onNotice(
                    "Run " + later.get()
                            + " has since restored the cluster without some hosts. Their files and data are rolled back, but no service is started. A member that starts by itself, at boot or through a running kubelet, is not part of the new cluster, so keep clients away from it until it rejoins.");
        }
        return later.isPresent();
    }

    private RunResult continueRun(
            PreviousRun run,
            NodeSet fleet,
            RunListener listener,
            boolean goesForward,
            Function<RunExecutor, RunOutcome> operation)
            throws UsageException, IOException {
        return continueRun(run, fleet, listener, goesForward, Optional.empty(), operation);
    }

    private RunResult continueRun(
            PreviousRun run,
            NodeSet fleet,
            RunListener listener,
            boolean goesForward,
            Optional<Correction> correction,
            Function<RunExecutor, RunOutcome> operation)
            throws UsageException, IOException {
        run.startEvent()
                .call()
                .supplementaryPlanDataOrEmpty()
                .listMissingPlugins(catalog)
                .forEach(plugin -> listener.onNotice(
                        "the run was started with the plugin " + plugin + ", but that version is not loaded"));

        if (run.hasEnded() && !goesForward) {
            run.releaseDirectoryLock();
            throw new UsageException("run " + run.runId() + " has already finished; there is nothing to do");
        }

        if (!goesForward) {
            fleet.relaxSudoLogPolicy(SudoLogPolicy.REPORT);
        }
        var events = new ArrayList<>(run.events());
        run.setSecrets(run.secrets().with(HiddenText.load(store, run.runId()).toSecrets()));
        if (goesForward) {
            run.requireHiddenText(store, SuggestedCommand.of("rollback", run.runId()));
        }
        var source = correction.isPresent() ? correction.get().openDriver() : replayStages(run, goesForward);
        RunResult result;
        Optional<FinallySectionPlanner> planner;
        try {
            RunSecrets.of(run.events()).distribute(run.secrets(), fleet);
            result = executeFromJournal(run, events, fleet, source, listener, operation);
            planner =
                    source instanceof StageDriver driver ? Optional.of(createFinallyPlanner(driver)) : Optional.empty();
        } finally {
            if (source instanceof StageDriver driver) {
                driver.close();
            }
        }
        deleteUnusableResults(run.runId(), events);
        new AbandonedRunTracker(store).markRunsOverwrittenBy(result, events, fleet, listener::onNotice);
        reportOmittedSteps(run, events, listener);
        new SessionCheck(fleet).describeUnacceptedLogs().forEach(listener::onNotice);
        runFinallySection(result, run.startEvent().call(), planner, run.secrets(), listener);
        new RunRetention(catalog, store, clock).removeExpiredRuns(result, events, fleet, listener::onNotice);
        return result;
    }

    /** Restores the interpreter and the secrets of a run with stages. A failure never prevents a rollback. */
    private StageSource replayStages(PreviousRun run, boolean goesForward) throws UsageException {
        boolean hasResults = run.state().resultsLength() > 0;
        if (!hasResults && !goesForward) {
            return StageSource.NONE;
        }
        try {
            var driver = hasResults
                    ? StageDrivers.replay(context(), run, run.inventory())
                    : StageDrivers.reloadSavedPlan(context(), run);
            run.setSecrets(run.secrets().with(driver.secrets()));
            return driver;
        } catch (ReplayException e) {
            var reason = String.valueOf(e.getMessage());
            if (goesForward) {
                if (hasResults) {
                    run.requireResumableWithoutResults(reason, SuggestedCommand.of("rollback", run.runId()));
                }
                ReadGuard.requireNoGuardedSteps(run, reason);
            }
            return hasResults ? StageSource.unavailable(reason) : StageSource.NONE;
        }
    }

    /** Names the steps of the controller that this process has passed over and that no rollback has made unnecessary. */
    private static void reportOmittedSteps(PreviousRun run, List<RunEvent> events, RunListener listener) {
        var state = JournalFile.replayEvents(events);
        var passed = new HashSet<>(state.finished());
        passed.removeAll(run.state().finished());
        if (state.cause().isPresent() && !state.isStopped()) {
            passed.retainAll(state.keptSteps().keySet());
        }
        for (var step : run.plan().describeOmittedSteps(each -> passed.contains(each.index()))) {
            listener.onActionNeeded(
                    step + " was omitted on the controller. If the step is still needed, do it by hand.");
        }
    }

    private OutageGuard createOutageGuard(PreviousRun run, RunListener listener) {
        var excluded = new RecordedArguments(run.startEvent().call().inputs()).listUnreachableHosts();
        boolean stopsMembers =
                run.plan().steps().stream().anyMatch(step -> step.roles().contains(StepExecutionRole.STOPS_MEMBERS));
        // A run with an interpreter has waited for the attempts before its first step.
        if (excluded.isEmpty() || !stopsMembers || run.state().resultsLength() > 0) {
            return OutageGuard.NONE;
        }
        return () -> new ExcludedHostGuard(connector, run.inventory(), excluded, listener).findObstacle();
    }

    private RunResult executeFromJournal(
            PreviousRun run,
            List<RunEvent> events,
            NodeSet fleet,
            StageSource source,
            RunListener listener,
            Function<RunExecutor, RunOutcome> operation)
            throws UsageException, IOException {
        var id = run.runId();
        var interrupt = new RunCancellationSignal();
        try (var lock = run.lock().isPresent() ? run.lock().get() : RunLock.acquire(store, id, clock);
                var journal = JournalFile.openWithReserve(
                        store.journalPath(id), run.state().plan().orElse(RunPlan.EMPTY))) {

            // The hosts refuse an abandoned run only while they have the journals of both runs.
            var overwriting = store.findOverwritingRun(id);
            if (overwriting.isPresent() && !(store.hasArtifacts(id) && store.hasArtifacts(overwriting.get()))) {
                throw new UsageException("run " + id + " is abandoned, because the later run " + overwriting.get()
                        + " has changed the same paths. To get another state, apply a runbook again");
            }
            // Another process may have continued the run while the caller was waiting for confirmation.
            if (store.readEvents(id).map(List::size).orElse(0) != run.events().size()) {
                throw new UsageException("another process has continued run " + id
                        + " in the meantime, so this command made no changes; run "
                        + SuggestedCommand.of("runs", "show", id).inBackticks() + " to see the current state");
            }
            try (var _ = listener.onRunStarted(fleet, interrupt)) {
                lock.watchForStopRequest(interrupt, listener);
                var claim =
                        run.getLockRequestUsedForTakeover().orElseGet(() -> run.createLockRequestForNextEpoch(clock));
                if (run.getLockRequestUsedForTakeover().isEmpty()) {
                    copyEventsTo(events, journal)
                            .append(RunOwnershipTransfer.createResumeEvent(run.startEvent(), claim, clock));
                }
                var executor = new RunExecutor(
                        fleet,
                        copyEventsTo(events, journal),
                        listener,
                        clock,
                        interrupt,
                        claim,
                        run.state(),
                        store::hasEnded,
                        listener::confirm);
                configure(executor, run.startEvent().call(), listener);
                executor.setAllowsRunningUnits(run.allowedProblems().contains(AllowedProblems.UNIT_RUNNING));
                executor.setStageSource(source);
                executor.setOutageGuard(createOutageGuard(run, listener));
                if (source instanceof StageDriver driver) {
                    driver.attach(fleet, run.startEvent().call(), run.secrets(), interrupt, listener);
                    driver.setResumeOptions(run.resumeOptions());
                }
                store.findUntrustedPlanDigest(id).ifPresent(executor::requireStoredPlan);
                var outcome = lock.adjustForTakeover(operation.apply(executor));
                if (source instanceof StageDriver driver) {
                    driver.observeStop(outcome);
                }
                var secrets = source instanceof StageDriver driver ? driver.secrets() : run.secrets();
                return createResult(id, outcome, executor, List.of(), fleet, secrets);
            }
        }
    }
}
