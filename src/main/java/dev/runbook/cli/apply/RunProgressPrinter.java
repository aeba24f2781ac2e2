package dev.runbook.cli.apply;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.LiveProgressDisplay;
import dev.runbook.cli.terminal.MonotonicClock;
import dev.runbook.cli.terminal.SignalWatcher;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.FailureFormatter;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.reports.RunProgressFormatter;
import dev.runbook.engine.controller.reports.RunRecap;
import dev.runbook.engine.controller.reports.RunStatusFormatter;
import dev.runbook.engine.controller.reports.json.RunJsonOutputMapper;
import dev.runbook.engine.controller.reports.live.LiveRunTracker;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.execute.RemainingChanges;
import dev.runbook.engine.runtime.execute.RevertPlanBuilder;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.cluster.components.UnreleasedHolds;
import dev.runbook.etcd.cluster.downtime.ApiDowntimeCalculator;
import dev.runbook.etcd.cluster.downtime.ApiDowntimeFormatter;
import dev.runbook.etcd.cluster.downtime.EstimatedApiDowntime;
import dev.runbook.etcd.cluster.downtime.OutageJsonOutput;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.operations.EtcdRunSummary;
import dev.runbook.etcd.operations.VerificationSummary;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;

/** Displays the progress and outcome of a run, as text for the user or as JSON Lines for scripts. */
public final class RunProgressPrinter implements RunListener, AutoCloseable {
    private final Terminal terminal;
    private final Clock clock;
    private final boolean assumeYes;
    private final RunProgressFormatter progress;
    private final VerificationSummary verification = new VerificationSummary();
    private final ApiDowntimeCalculator outage = new ApiDowntimeCalculator();
    private Optional<EstimatedApiDowntime> predicted;
    private boolean isBrief;

    private final List<RunEvent> events = Collections.synchronizedList(new ArrayList<>());

    private Optional<SignalWatcher> signals = Optional.empty();
    private final List<Problem> warnings = new ArrayList<>();

    /** The work that the engine has left to the operator. It is printed last, where a tired reader looks. */
    private final List<String> neededActions = new ArrayList<>();

    /** The problems that keep a successful restore from its goal. */
    private final List<Problem> heldByOtherRuns = new ArrayList<>();

    /** The live progress display for the hosts. Empty for a simulated run, which finishes without delays. */
    private Optional<LiveRunTracker> live = Optional.empty();

    /**
     * Creates a progress printer.
     *
     * @param assumeYes whether to confirm the prompts of steps automatically
     * @param predicted the plan's downtime estimate, or empty if no plan was shown or the plan causes no downtime
     */
    public RunProgressPrinter(
            Terminal terminal, Clock clock, boolean assumeYes, int steps, Optional<EstimatedApiDowntime> predicted) {
        this.terminal = terminal;
        this.clock = clock;
        this.assumeYes = assumeYes;
        this.predicted = predicted;
        this.progress = new RunProgressFormatter(terminal.style(), steps);
    }

    /** Omits IDs, hashes and the phases of the downtime from the result of a successful run. */
    void shortenOutput() {
        isBrief = true;
    }

    void setVerbosity(RunProgressFormatter.Verbosity verbosity) {
        progress.setVerbosity(verbosity);
    }

    /**
     * Starts the live progress display. Also handles signals until this printer is closed, so that the run's outcome is
     * always shown.
     */
    @Override
    public ProgressTracker onRunStarted(NodeSet fleet, RunCancellationSignal interrupt) {
        signals = Optional.of(SignalWatcher.startWatching(
                interrupt, terminal, () -> RunStatusFormatter.describeResponseToSignal(events())));
        terminal.environment().hosts().markChanged();
        if (fleet.isSimulated()) {
            return ProgressTracker.NONE;
        }
        var run = new LiveRunTracker(new MonotonicClock(clock));
        run.replayJournalEvents(events());
        run.setEstimatedDowntime(predicted);
        if (!terminal.isJsonEnabled()) {
            run.shortenLog();
        }
        live = Optional.of(run);
        return LiveProgressDisplay.start(terminal, run, terminal::println)::close;
    }

    @Override
    public void close() {
        showNeededActions(List.of());
        signals.ifPresent(SignalWatcher::close);
    }

    @Override
    public ProgressTracker onDriftCheckStarted(Set<String> hosts) {
        live.ifPresent(run -> run.recordDriftCheckStarted(hosts));
        return new ProgressTracker() {
            @Override
            public void onHostFinished(String host) {
                live.ifPresent(run -> run.recordDriftCheckFinished(host));
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Future<Boolean> confirm(ConfirmationPrompt question) {
        return terminal.confirmAsync(question, assumeYes);
    }

    @Override
    public Future<String> ask(String prompt, boolean echoes) {
        return terminal.askAsync(prompt, echoes);
    }

    @Override
    public boolean isAttended() {
        return terminal.environment().console().isPresent();
    }

    @Override
    public void onWarnings(List<Problem> found) {
        terminal.printProblems(found);
    }

    @Override
    public void onNotice(String text) {
        terminal.printNote(text);
    }

    @Override
    public void onActionNeeded(String text) {
        neededActions.add(text);
    }

    /** Prints the work that an outcome and the engine leave to the operator. */
    private void showNeededActions(List<String> remainingChanges) {
        var label = terminal.style().yellow("action needed") + ": ";
        selectWorkLeft(remainingChanges).forEach(work -> terminal.println(label + work));
        neededActions.forEach(text -> ("action needed: " + text).lines().forEach(terminal::printNote));
        neededActions.clear();
    }

    private List<String> selectWorkLeft(List<String> remainingChanges) {
        return remainingChanges.isEmpty()
                ? List.of()
                : RemainingChanges.selectWorkLeft(JournalFile.replayEvents(events()), remainingChanges);
    }

    /** Prints the remaining changes that need no action. */
    private void showNotes(List<String> remainingChanges) {
        var notes = new ArrayList<>(remainingChanges);
        notes.removeAll(selectWorkLeft(remainingChanges));
        terminal.printLines(new FailureFormatter(terminal.style()).renderRemainingChanges(notes));
    }

    private void showFailure(FailureFormatter failures, RunOutcome outcome) {
        failures.renderCause(outcome).forEach(terminal::println);
        showNotes(outcome.remainingChanges());
    }

    @Override
    public void onActionStart(int step, String host, int index, Action action) {
        live.ifPresent(run -> run.onActionStart(step, host, index, action));
    }

    @Override
    public void onWaiting(String host, String seen) {
        live.ifPresent(run -> run.onWaiting(host, seen));
    }

    @Override
    public void onReconnecting(String host) {
        RunListener.super.onReconnecting(host);
        if (!terminal.isJsonEnabled()) {
            terminal.printLines(List.of("        " + host + " has lost its session; reconnecting"));
        }
    }

    @Override
    public void onTransferProgress(String host, long bytes, OptionalLong total) {
        live.ifPresent(run -> run.onTransferProgress(host, bytes, total));
    }

    @Override
    public void accept(RunEvent event) {
        events.add(event);

        live.ifPresent(run -> run.accept(event));
        verification.processEvent(event);
        verification.findWarning(event).ifPresent(warnings::add);
        trackEvent(event);
        if (terminal.isJsonEnabled()) {
            terminal.emitJson(RunJsonOutputMapper.of(event));
        } else {
            terminal.printLines(progress.render(event));
        }
    }

    /** Loads the events from before the run was resumed without printing them, because later events refer to them. */
    public void loadEarlierEvents(List<RunEvent> events) {
        this.events.addAll(events);
        for (var event : events) {
            trackEvent(event);
            if (event instanceof RunEvent.RunPlanned
                    || event instanceof RunEvent.StagePlanned
                    || event instanceof RunEvent.StepIntended) {
                verification.processEvent(event);
            }
            progress.skip(event);
        }
    }

    /** Prints the remaining tasks of a playbook, and the cause of its failure unless the result will describe that cause. */
    public void finishProgress(Optional<RunEvent.StopCause> causeInResult) {
        if (!terminal.isJsonEnabled()) {
            terminal.printLines(progress.finish(causeInResult));
        }
    }

    private void trackEvent(RunEvent event) {
        outage.processEvent(event);
        if (event instanceof RunEvent.RunBegan began) {
            var inventories = began.call().inventories();
            Invocation.installDefaultInventories(inventories);
            var remaining = inventories.size() == 1
                    ? Invocation.current().remainingArguments().get(inventories.getFirst())
                    : null;
            if (remaining != null) {
                Invocation.installRemainingArguments(began.run(), remaining);
            }
        }
        if (event instanceof RunEvent.RunPlanned planned) {
            predicted = predicted.or(() -> EstimatedApiDowntime.of(planned.plan()));
        }
    }

    /** Returns the run's events so far, including those that were loaded from its journal. */
    List<RunEvent> events() {
        return List.copyOf(events);
    }

    /**
     * Shows the result of a rollback that the user requested. If a later run has replaced the cluster, also explains
     * how to rejoin the hosts.
     */
    public ExitCode printRollbackResult(RunResult result, boolean superseded, ExitCode ifRolledBack) {
        if (result.logins().hasErrors()) {
            return printRunResult(result);
        }
        if (result.outcome() instanceof RunOutcome.CheckpointOutcome checkpoint && !checkpoint.paused()) {
            return printRequestedRollback(
                    result,
                    terminal.style().yellow("Partly applied.") + " Run " + result.run() + " has ended, and "
                            + FailureFormatter.of(terminal.style(), events()).describeChangesNotRolledBack(checkpoint)
                            + ".",
                    checkpoint.remainingChanges(),
                    ifRolledBack);
        }
        if (!(result.outcome() instanceof RunOutcome.RolledBackOutcome outcome)) {
            return printRunResult(result);
        }
        if (superseded) {
            showNotes(outcome.remainingChanges());
            warnAboutUnreleasedLocks(result.lockedHosts());
            showNeededActions(outcome.remainingChanges());
            terminal.println("The old members may be running, and a majority of them would form a second cluster."
                    + " Keep clients away from their hosts, because a rejoin does not carry over their writes.");
            terminal.println("Rolled back. To rejoin each host to the cluster, try "
                    + SuggestedCommand.apply("rejoin").withInputs("member=HOST").inBackticks() + ".");
            return emitOutcome(result, ifRolledBack);
        }
        return printRequestedRollback(
                result,
                terminal.style().green("Done.") + " " + FailureFormatter.describeRollback(outcome.remainingChanges())
                        + " (run " + result.run() + ").",
                outcome.remainingChanges(),
                ifRolledBack);
    }

    private ExitCode emitOutcome(RunResult result, ExitCode code) {
        var next = new FollowUpCommandSuggester(result.run(), events());
        terminal.emitJson(
                RunJsonOutputMapper.of(next, result.outcome(), code.number(), List.of(), result.lockedHosts()));
        return code;
    }

    private ExitCode printRequestedRollback(
            RunResult result, String summary, List<String> remainingChanges, ExitCode code) {
        finishProgress(Optional.empty());
        showRecap(result.outcome());
        terminal.println(summary);
        showNotes(remainingChanges);
        terminal.printProblems(result.logins().problems());
        warnAboutUnreleasedLocks(result.lockedHosts());
        showNeededActions(remainingChanges);
        return emitOutcome(result, code);
    }

    /** Warns about hosts whose lock could not be released, because the lock would block the next run. */
    private void warnAboutUnreleasedLocks(List<String> lockedHosts) {
        if (!lockedHosts.isEmpty()) {
            terminal.printNote("The lock on " + String.join(", ", lockedHosts)
                    + " could not be released and may still be held. If the lock blocks a later run, use "
                    + SuggestedCommand.of("unlock")
                            .with(lockedHosts)
                            .withInventory()
                            .inBackticks() + ".");
        }
    }

    /** Shows the outcome of a run that prepares the next plan. Its success is not the end of the user's work. */
    ExitCode printPreparationResult(RunResult result) {
        if (terminal.isJsonEnabled()
                || !(result.outcome() instanceof RunOutcome.SuccessOutcome)
                || EtcdRunSummary.explainMissingBackup(new FollowUpCommandSuggester(result.run(), events()))
                        .isPresent()) {
            return printRunResult(result);
        }
        terminal.printProblems(warnings);
        terminal.printProblems(result.logins().problems());
        warnAboutUnreleasedLocks(result.lockedHosts());
        return ExitCode.DONE;
    }

    /** Shows the outcome of the run, and what the user has to do next. */
    public ExitCode printRunResult(RunResult result) {
        var run = result.run();
        var outcome = result.outcome();
        var lockedHosts = result.lockedHosts();
        finishProgress(FailureFormatter.findCause(outcome));
        terminal.printProblems(warnings);
        var next = new FollowUpCommandSuggester(run, List.copyOf(events));
        if (outcome instanceof RunOutcome.SuccessOutcome) {
            showVerificationAndDowntime();
        }
        boolean needsRecap = !isBrief
                || !(outcome instanceof RunOutcome.SuccessOutcome)
                || !EtcdRunSummary.hasOnlyEtcdSteps(next.plan());
        RunRecap.of(events(), outcome)
                .filter(recap -> needsRecap || !recap.failed().isEmpty())
                .ifPresent(recap -> terminal.printLines(recap.render()));
        showOutcome(next, outcome, lockedHosts);
        showRetainedData(next, outcome);
        showHeldComponents(next, outcome);
        terminal.printProblems(heldByOtherRuns);
        terminal.printProblems(result.logins().problems());
        var code = leavesWorkToUser(result, next) ? ExitCode.STUCK : ExitCode.of(outcome);
        if (code == ExitCode.DONE && verification.hasFailedDrill()) {
            code = ExitCode.CHANGES;
        }
        showNeededActions(outcome.remainingChanges());
        var label = "  next: ";
        for (var step : next.suggestCommandsFor(outcome)) {
            terminal.println(label + (step.condition().isEmpty() ? "" : step.condition() + ": ") + step.command()
                    + "   " + step.purpose());
            label = "    or: ";
        }
        // Do not warn about the host locks of a run that stopped before its commit step, because such a run keeps its
        // locks intentionally. Also do not warn if another runbook process has taken over the run, because the locks
        // then belong to that process.
        if (!RunDecision.acceptsRollback(JournalFile.replayEvents(events()))
                && !(outcome instanceof RunOutcome.LockLostOutcome)) {
            warnAboutUnreleasedLocks(lockedHosts);
        }
        outage.downtimeDuration()
                .ifPresent(
                        length -> terminal.emitJson(OutageJsonOutput.of(run, length, outage.computePhaseDurations())));
        terminal.emitJson(
                RunJsonOutputMapper.of(next, outcome, code.number(), verification.describePassedChecks(), lockedHosts));
        return code;
    }

    /** Returns whether the user must act for a reason that the outcome of the run does not show. */
    private boolean leavesWorkToUser(RunResult result, FollowUpCommandSuggester run) {
        if (result.logins().hasErrors() || !heldByOtherRuns.isEmpty()) {
            return true;
        }
        return result.outcome() instanceof RunOutcome.SuccessOutcome
                && (RevertPlanBuilder.isPartialRevert(run.events())
                        || EtcdRunSummary.explainMissingBackup(run).isPresent());
    }

    /** Names the components that stay stopped if a committed run is left unfinished. */
    private void showHeldComponents(FollowUpCommandSuggester run, RunOutcome outcome) {
        if (!run.isRunCommitted()
                || outcome instanceof RunOutcome.SuccessOutcome
                || outcome instanceof RunOutcome.LockLostOutcome) {
            return;
        }
        UnreleasedHolds.findInJournal(JournalFile.replayEvents(run.events()))
                .forEach((component, hosts) -> terminal.println("  The unfinished run " + run.run() + " keeps "
                        + component + " stopped on " + String.join(", ", hosts) + "."));
    }

    /**
     * Looks for the components that an earlier committed run keeps stopped, because a restore starts only what it has stopped.
     *
     * @param ignored a run that the caller is about to close
     */
    public void findComponentsHeldByOtherRuns(
            RunResult result, NodeSet fleet, RunStore store, Optional<String> ignored) {
        if (!(result.outcome() instanceof RunOutcome.SuccessOutcome)
                || !new FollowUpCommandSuggester(result.run(), events())
                        .hasStepWithExecutionRole(ControlPlaneRoles.RESTORES_DATA)) {
            return;
        }
        for (var host : fleet.nodes().keySet()) {
            try {
                var held = UnreleasedHolds.findOnHost(fleet.node(host));
                ignored.ifPresent(held::remove);
                for (var run : held.keySet()) {
                    if (!RunOwnershipTransfer.hasCommitRecord(fleet.node(host).readJournal(run))) {
                        continue;
                    }
                    var components = held.getOrDefault(run, List.of());
                    var resume = SuggestedCommand.of("resume", run);
                    heldByOtherRuns.add(Problem.onHost(
                            host,
                            "components-held",
                            "the unfinished run " + run + " still keeps " + String.join(", ", components) + " stopped",
                            "to start them and close that run, run "
                                    + (store.hasArtifacts(run)
                                                    ? resume
                                                    : resume.with("--from-node", host)
                                                            .withInventory())
                                            .inBackticks()));
                }
            } catch (NodeUnreachableException e) {
                terminal.printNote("cannot check whether an earlier run keeps components stopped: "
                        + e.formatMessageWithHost(host));
            }
        }
    }

    /** Shows the result of a resume that has only closed a run, because a later run had replaced its data. */
    public ExitCode printClosedRun(RunResult result, String later) {
        finishProgress(Optional.empty());
        terminal.println(terminal.style().green("Done.") + " Run " + result.run()
                + " is closed, and keeps no component stopped. The cluster has the data of run " + later + ".");
        warnAboutUnreleasedLocks(result.lockedHosts());
        return emitOutcome(result, ExitCode.DONE);
    }

    /** Says where the data is if a run is left unfinished. The result of a finished run says that itself. */
    private void showRetainedData(FollowUpCommandSuggester run, RunOutcome outcome) {
        if (outcome instanceof RunOutcome.SuccessOutcome
                || outcome instanceof RunOutcome.RolledBackOutcome
                || outcome instanceof RunOutcome.CheckpointOutcome) {
            return;
        }
        showNotes(RemainingChanges.describeUndoNotes(JournalFile.replayEvents(events())));
        EtcdRunSummary.describeOldData(run).ifPresent(sentence -> terminal.println("  " + sentence));
    }

    /** Prints the command that takes back a successful run, if the run has changed something that can be reverted. */
    public void showRevertCommand(RunResult result, Catalog catalog) throws UsageException {
        if (result.outcome() instanceof RunOutcome.SuccessOutcome
                && result.logins().closedHosts().isEmpty()
                && PreviousRun.of(result.run(), events()).canRevertFromRecords(catalog)) {
            terminal.println("To take these changes back, run "
                    + SuggestedCommand.of("revert", result.run()).inBackticks() + ".");
        }
    }

    /** Lists the skipped hosts and members again at the end of the output. */
    public void showSkippedHosts(List<Problem> warnings) {
        warnings.forEach(problem -> {
            var host =
                    problem.where() instanceof Problem.ProblemLocation.HostLocation(var name, var _) ? name + ": " : "";
            terminal.println("  skipped: " + host + problem.summary());
        });
    }

    /**
     * Prints follow-up commands for hosts that were down, including the rollback of runs interrupted on those hosts.
     */
    void showFollowUpSteps(List<String> remedies, List<String> superseded) {
        superseded.forEach(run -> terminal.println(
                "  next: run " + run + " was interrupted on a host that is down. When the host is back up, run "
                        + SuggestedCommand.of("rollback", run).inBackticks()));
        remedies.forEach(next -> terminal.println("  next: " + next));
    }

    private void showVerificationAndDowntime() {
        if (isBrief) {
            terminal.printWrapped(verification.renderBriefly());
            outage.downtimeDuration()
                    .ifPresent(length -> terminal.printLines(ApiDowntimeFormatter.format(length, Map.of(), predicted)));
            return;
        }
        terminal.printLines(verification.render());
        outage.downtimeDuration()
                .ifPresent(length -> terminal.printLines(
                        ApiDowntimeFormatter.format(length, outage.computePhaseDurations(), predicted)));
        outage.describeEndOfDowntime().ifPresent(terminal::println);
    }

    private void showRecap(RunOutcome outcome) {
        RunRecap.of(events(), outcome).ifPresent(recap -> terminal.printLines(recap.render()));
    }

    private void showOutcome(FollowUpCommandSuggester next, RunOutcome outcome, List<String> lockedHosts) {
        var run = next.run();
        var style = terminal.style();
        var failures = FailureFormatter.of(style, events());
        switch (outcome) {
            case RunOutcome.SuccessOutcome _
            when RevertPlanBuilder.isPartialRevert(events()) -> {
                terminal.println(style.yellow("Partly reverted.") + " Run " + run
                        + " has taken back the steps that have an undo.");
                terminal.println(
                        "  The changes of the commands without an undo remain. Take them back by hand. The warnings of the plan name the commands.");
            }
            case RunOutcome.SuccessOutcome _
            when EtcdRunSummary.explainMissingBackup(next).isPresent() -> {
                terminal.printWrapped(List.of(style.yellow("Decision required.") + " "
                        + EtcdRunSummary.explainMissingBackup(next).orElseThrow()));
                terminal.printWrapped(EtcdRunSummary.describe(next).stream()
                        .map(line -> "  " + line)
                        .toList());
                EtcdRunSummary.findLoss(next)
                        .map(LossReport::listChoices)
                        .orElse(List.of(
                                SuggestedCommand.of("doctor").withInventory().inBackticks()
                                        + " shows the evidence for each side"))
                        .forEach(choice -> terminal.println("  next: " + choice));
            }
            case RunOutcome.SuccessOutcome _
            when verification.hasFailedDrill() ->
                terminal.println(style.red("Errors found.") + " Run " + run
                        + " has restored the snapshot, but Kubernetes cannot read all of its data.");
            case RunOutcome.SuccessOutcome _ -> {
                terminal.println(style.green("Done.") + " Run " + run + " succeeded.");
                terminal.printWrapped(EtcdRunSummary.describe(next).stream()
                        .map(line -> "  " + line)
                        .toList());
                verification.activeAlarmHint().ifPresent(advice -> terminal.println("  next: " + advice));
            }
            case RunOutcome.RolledBackOutcome rolledBack -> {
                terminal.println(style.yellow("Rolled back.") + " "
                        + FailureFormatter.describeRollback(rolledBack.remainingChanges()) + " (run " + run
                        + "). Cause:");
                showFailure(failures, outcome);
                verification.retainedArtifacts().forEach(line -> terminal.println("  " + line));
            }
            case RunOutcome.CheckpointOutcome stopped
            when !stopped.paused() -> {
                terminal.println(style.yellow("Rolled back.") + " Run " + run + " has ended, and "
                        + failures.describeChangesNotRolledBack(stopped) + ". Cause:");
                showFailure(failures, outcome);
                verification.retainedArtifacts().forEach(line -> terminal.println("  " + line));
            }
            case RunOutcome.CheckpointOutcome stopped -> {
                terminal.println(style.yellow("Paused.") + " Run " + run
                        + " was rolled back to its last checkpoint and still holds the host locks. Cause:");
                showFailure(failures, outcome);
                terminal.println("  kept: " + failures.describeChangesNotRolledBack(stopped));
            }
            case RunOutcome.StoppedOutcome _ -> {
                terminal.println(style.red("Stopped.") + " Run " + run + " has failed, and nothing was undone. Cause:");
                showFailure(failures, outcome);
            }
            case RunOutcome.InterruptedOutcome(var cause, var onlyForward) -> {
                terminal.println(style.yellow("Interrupted.") + " Run " + run
                        + (next.isRunCommitted()
                                ? " stopped after the commit and cannot be rolled back."
                                : " stopped before it finished.")
                        + (lockedHosts.isEmpty()
                                ? " No hosts are locked."
                                : " Locked hosts: " + String.join(", ", lockedHosts) + "."));
                failures.renderStopCause(cause).forEach(terminal::println);
                onlyForward.ifPresent(reason -> terminal.println("  The run cannot be rolled back: " + reason));
            }
            case RunOutcome.LockLostOutcome(var by) -> {
                terminal.println(style.yellow("Taken over.") + " This process is no longer executing run " + run
                        + ". It has stopped and will not write to the journal or roll anything back.");
                terminal.println("  " + by);
            }
            case RunOutcome.ManualInterventionOutcome stuck -> {
                terminal.println(style.red("Manual intervention required.") + " Run " + run
                        + (stuck.committed()
                                ? " is committed and cannot be rolled back. Remaining actions:"
                                : " could not be rolled back completely. Remaining undo actions:"));
                showFailure(failures, outcome);
            }
            case RunOutcome.DecisionRequiredOutcome(var inDoubt) -> {
                terminal.println(style.red("Decision required.")
                        + " The run cannot continue, because it is unknown whether the following actions completed:");
                inDoubt.forEach(action ->
                        failures.renderCommandWithUnknownOutcome(action).forEach(terminal::println));
            }
            case RunOutcome.NotStartedOutcome(var reasons) -> {
                terminal.println(style.red("Not started.") + " Nothing was changed:");
                failures.renderFailedActions(reasons).forEach(terminal::println);
            }
        }
    }
}
