package dev.runbook.cli.runs;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.apply.ApplyWorkflow;
import dev.runbook.cli.apply.RunProgressPrinter;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.FailureFormatter;
import dev.runbook.engine.controller.reports.ReportExtension;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.controller.reports.json.RunJsonOutputMapper;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.sequence.RemainingWork;
import dev.runbook.engine.controller.sequence.RunSequence;
import dev.runbook.engine.controller.stages.Correction;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.ChangedHostFinder;
import dev.runbook.engine.runtime.execute.PendingRollbackHostFinder;
import dev.runbook.engine.runtime.execute.RemainingChanges;
import dev.runbook.engine.runtime.execute.RevertPlanBuilder;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.ServiceHolds;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.text.PlanSummaryFormatter;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.operations.EtcdRunSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Asks for confirmation, has the engine resume or roll back an earlier run, and prints the result.
 *
 * @param assumeYes whether the user has agreed to continue the run, with {@code --yes} or by confirming its takeover
 * @param hasYesOption whether that consent also covers what somebody has done on the hosts in the meantime
 */
record RunRecoveryWorkflow(
        Terminal terminal,
        Engine engine,
        ConnectionOptions connections,
        RunbookLoadRequest inventory,
        boolean assumeYes,
        boolean hasYesOption) {
    /** Calls {@link Engine#resume} or {@link Engine#rollBack}. */
    private interface EngineOperation {
        RunResult execute(NodeSet fleet, RunProgressPrinter view) throws UsageException, IOException;
    }

    private interface ResultPrinter {
        ExitCode print(RunProgressPrinter view, RunResult result) throws IOException;
    }

    /** Resumes a run. {@code values} are the arguments of {@code -e}. */
    ExitCode resume(
            PreviousRun run,
            List<UnknownOutcomeAction.UserDecision> decisions,
            List<RunbookLoadRequest.InputArgument> values)
            throws UsageException, IOException {
        var remaining = RemainingWork.find(run, engine.store());
        ExitCode code;
        if (run.hasEnded() && !run.goesForward()) {
            code = reportRunThatCannotBeResumed(run, remaining.isPresent());
        } else {
            // A superseded run can only be rolled back, which is no success for a resume.
            code = isSuperseded(run)
                    ? rollBack(run, decisions, ExitCode.ROLLED_BACK)
                    : continueRun(run, decisions, values);
        }
        if (code == ExitCode.ROLLED_BACK && !isSuperseded(run)) {
            remaining.ifPresent(work ->
                    terminal.printNote("To start again, run " + work.toCommand().inBackticks() + "."));
        }
        if (code != ExitCode.DONE) {
            return code;
        }
        return remaining.isPresent() ? finishCommand(run, remaining.get()) : closeRunRevertedBy(run);
    }

    private ExitCode finishCommand(PreviousRun run, RemainingWork work) throws UsageException, IOException {
        var workflow = new ApplyWorkflow(ReportCollector.none(terminal, engine.clock()), engine.store());
        if (!(work instanceof RemainingWork.Continuation recorded)) {
            return workflow.reportRemainingWork(run.runId(), work);
        }
        // A host must not choose a file on this machine, and the path is that of another installation.
        var name = String.valueOf(Path.of(recorded.runbook()).getFileName()).replaceFirst("\\.yml$", "");
        var continuation = run.findMissingPlanParts().isPresent() || !Files.exists(Path.of(recorded.runbook()))
                ? recorded.withRunbook(new ShippedFileLocator(terminal.environment()).resolveRunbook(name))
                : recorded;
        return workflow.continueAfter(
                engine, run.runId(), continuation, run.completeInventories(inventory), hasYesOption);
    }

    /** The revert of an unfinished run ends by closing that run. */
    private ExitCode closeRunRevertedBy(PreviousRun revert) throws UsageException, IOException {
        var store = engine.store();
        for (var id : store.listRuns()) {
            if (store.listRevertAttempts(id).contains(revert.runId())
                    && store.findOverwritingRun(id).isPresent()
                    && !PreviousRun.read(store, id).hasEnded()) {
                return closeRevertedRun(id);
            }
        }
        return ExitCode.DONE;
    }

    private ExitCode continueRun(
            PreviousRun run,
            List<UnknownOutcomeAction.UserDecision> decisions,
            List<RunbookLoadRequest.InputArgument> values)
            throws UsageException, IOException {
        var correction = engine.findCorrection(run, inventory.withValues(values));
        if (correction.isEmpty()) {
            run.requireResumable();
        } else if (!printCorrection(run, correction.get())) {
            return ExitCode.BAD_INPUT;
        }
        run.requireNoChangeByAlways();
        var hosts = String.join(", ", run.startEvent().hosts());
        var question = RunDecision.resumesRollback(run.state())
                ? "Run " + run.runId() + " was rolling back. Continue the rollback on " + hosts + "?"
                : "Resume run " + run.runId() + " on " + hosts
                        + (correction.isPresent() ? " with this plan" : describeNextStep(run.state())) + "?";
        return confirmAndExecute(
                run,
                RecoveryRequest.Purpose.RESUME,
                question,
                (fleet, view) -> correction.isPresent()
                        ? engine.resume(run, correction.get(), fleet, decisions, view)
                        : engine.resume(run, fleet, decisions, view),
                RunProgressPrinter::printRunResult);
    }

    /** Returns 0 only if the work of the run is in place, so that a job that resumes a failed run does not report success. */
    private ExitCode reportRunThatCannotBeResumed(PreviousRun run, boolean hasRemainingWork)
            throws UsageException, IOException {
        var name = "Run " + run.runId();
        if (run.state().cause().isPresent()) {
            var target = run.state().findLastCheckpoint().isPresent() ? " to its last checkpoint" : "";
            return reportRunAlreadyFinished(
                    run,
                    name + " was rolled back" + target + ", so it cannot be resumed. See "
                            + SuggestedCommand.of("runs", "show", run.runId()).inBackticks()
                            + " for the cause, and then start a new run.",
                    ExitCode.ROLLED_BACK);
        }
        if (!RunHistoryFormatter.findFinalRunState(run.events()).equals(Optional.of(RunEvent.ExitState.SUCCEEDED))) {
            return reportRunAlreadyFinished(
                    run,
                    name + " has ended before its first step, so it cannot be resumed. Start a new run.",
                    ExitCode.PREFLIGHT);
        }
        var revert = engine.store().findRevertingRun(run.runId());
        if (revert.isPresent()) {
            return reportRunAlreadyFinished(
                    run,
                    name + " was reverted by run " + revert.get() + ", so it cannot be resumed. Start a new run.",
                    ExitCode.ROLLED_BACK);
        }
        var remaining = RevertPlanBuilder.isPartialRevert(run.events())
                ? Optional.of("The changes of the commands without an undo remain. Take them back by hand.")
                : EtcdRunSummary.explainMissingBackup(run.createCommandSuggester());
        return remaining.isPresent()
                ? reportRunAlreadyFinished(run, name + " has already finished. " + remaining.get(), ExitCode.STUCK)
                : reportRunAlreadyFinished(
                        run,
                        name + " has already succeeded" + (hasRemainingWork ? "." : "; there is nothing to do."),
                        ExitCode.DONE);
    }

    /** Starts the components that a reverted run keeps stopped. The user has confirmed this with the revert. */
    ExitCode closeRevertedRun(String id) throws UsageException, IOException {
        var run = engine.findRun(id);
        return new RunRecoveryWorkflow(terminal, engine, connections, inventory, true, hasYesOption)
                .confirmAndExecute(
                        run,
                        RecoveryRequest.Purpose.RESUME,
                        "",
                        (fleet, view) -> engine.resume(run, fleet, List.of(), view),
                        RunProgressPrinter::printRunResult);
    }

    /** Prints the plan of a corrected playbook. Returns false after errors in the inventory. */
    private boolean printCorrection(PreviousRun run, Correction correction) throws UsageException {
        var opened = engine.connect(run, inventory, printer());
        if (opened.isEmpty()) {
            return false;
        }
        try (var fleet = opened.get()) {
            var preview = correction.preview(fleet);
            terminal.printProblems(preview.plan().warnings());
            terminal.println(
                    "Changed since run " + run.runId() + " was planned: " + correction.describeChanges() + ".");
            preview.notes().forEach(note -> terminal.println("  - " + note));
            if (terminal.isJsonEnabled()) {
                terminal.emitJson(JsonOutputMapper.of(preview.plan()));
            }
            terminal.println("New plan for the remaining tasks:");
            terminal.printWrapped(new PlanSummaryFormatter(terminal.style(), ReportExtension.listInstalledCondensers())
                    .renderSteps(preview.plan()));
            if (!preview.laterTasks().isEmpty()) {
                terminal.println("The tasks after those depend on results, and are planned during the run. Expected: "
                        + String.join(", ", preview.laterTasks()) + ".");
            }
            return true;
        }
    }

    private static String describeNextStep(RunState state) {
        if (state.isStopped()) {
            return ", and repeat the task that has failed";
        }
        return state.findNextStep()
                .map(step -> ", at " + step.describePosition() + ", " + step.name())
                .orElse(
                        state.plan().isPresent()
                                ? ""
                                : " (the run stopped before storing its plan, so it made no changes)");
    }

    ExitCode rollBack(PreviousRun run, List<UnknownOutcomeAction.UserDecision> decisions, ExitCode ifRolledBack)
            throws UsageException, IOException {
        if (run.isCommitted()) {
            // The run passed its commit step during the takeover and can no longer be rolled back. Release the host
            // locks before rejecting the rollback.
            engine.abandonTakeover(run, inventory, printer());
        }
        run.requireUncommitted(engine.catalog());
        if (run.hasEnded()) {
            return reportRunAlreadyFinished(
                    run,
                    run.state().findLastCheckpoint().isPresent()
                            ? "Run " + run.runId() + " has already ended at a checkpoint."
                            : "Run " + run.runId() + " has already been rolled back.",
                    ExitCode.DONE);
        }
        var successor = engine.store().findSupersedingRun(run.runId());
        var pending = PendingRollbackHostFinder.findHostsWithChanges(run.state());
        var hosts = String.join(
                ", ",
                successor.isPresent() && !pending.isEmpty()
                        ? pending
                        : run.startEvent().hosts());
        successor.ifPresent(later ->
                terminal.println("The cluster that existed before run " + run.runId() + " is gone, because run " + later
                        + " has since restored the cluster without " + hosts + ". The files and data on "
                        + hosts
                        + " will be rolled back without waiting for any service to become ready. A running kubelet"
                        + " starts the old member and API server as soon as their manifests are back. They are not part of"
                        + " the new cluster, so keep clients away from each host until it rejoins."));
        var obstacle = RunDecision.findReasonToStop(run.state());
        if (obstacle.isEmpty() && !assumeYes) {
            printStepsToUndo(run.state());
        }
        return confirmAndExecute(
                run,
                RecoveryRequest.Purpose.ROLLBACK,
                obstacle.isPresent()
                        ? "Run " + run.runId() + " cannot be rolled back, because "
                                + RemainingChanges.describeObstacle(run.state(), obstacle.get())
                                + ". End the run without undoing anything, and release its locks?"
                        : run.state()
                                .findLastCheckpoint()
                                .map(step -> "End run " + run.runId()
                                        + "? The steps after the last checkpoint will be rolled back, and "
                                        + FailureFormatter.of(terminal.style(), run.events())
                                                .describeChangesNotRolledBack(
                                                        step,
                                                        ChangedHostFinder.findChangedHosts(run.state()
                                                                .keptSteps()
                                                                .values()))
                                        + ".")
                                .orElse("Roll back run " + run.runId() + " on " + hosts + "?"),
                (fleet, view) -> engine.rollBack(run, fleet, decisions, view),
                (view, result) -> view.printRollbackResult(result, isSuperseded(run), ifRolledBack));
    }

    private void printStepsToUndo(RunState state) {
        var steps = PendingRollbackHostFinder.findHostsByStep(state);
        if (!steps.isEmpty()) {
            terminal.println("The rollback undoes these steps, as far as the hosts have executed them:");
            steps.forEach((step, hosts) ->
                    terminal.println("  " + state.describeStep(step) + " on " + String.join(", ", hosts)));
        }
    }

    private boolean isSuperseded(PreviousRun run) throws IOException {
        return engine.store().findSupersedingRun(run.runId()).isPresent();
    }

    private ExitCode confirmAndExecute(
            PreviousRun run,
            RecoveryRequest.Purpose purpose,
            String question,
            EngineOperation operation,
            ResultPrinter showResult)
            throws UsageException, IOException {
        boolean needsInspection = ServiceHolds.mayExistIn(run.state());
        if (!needsInspection && !assumeYes && !terminal.confirm(question)) {
            return ExitCode.BAD_INPUT;
        }
        var opened = engine.connect(run, inventory, printer());
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        try (var fleet = opened.get()) {
            if (needsInspection && !confirmAfterInspection(run, fleet, purpose, question)) {
                return ExitCode.BAD_INPUT;
            }
            RunResult result;
            ExitCode code;
            try (var view = new RunProgressPrinter(terminal, engine.clock(), assumeYes, 0, Optional.empty())) {
                view.loadEarlierEvents(run.events());
                result = operation.execute(fleet, view);
                var decrypted = new DecryptedFileCleaner(engine.store(), engine.clock());
                decrypted.removeUnusedRunFiles(run.runId(), terminal::printNote);
                // The files may be in the directory of the run that has created an input of this run.
                decrypted.removeLeftoverFiles(terminal::printNote);
                var replacing = engine.store().findOverwritingRun(run.runId());
                if (replacing.isPresent() && run.isCommitted()) {
                    return view.printClosedRun(result, replacing.get());
                }
                view.findComponentsHeldByOtherRuns(result, fleet, engine.store(), Optional.empty());
                // The engine may have learned only from the hosts that the run is superseded.
                code = purpose == RecoveryRequest.Purpose.RESUME && isSuperseded(run)
                        ? view.printRollbackResult(result, true, ExitCode.ROLLED_BACK)
                        : showResult.print(view, result);
                view.showRevertCommand(result, engine.catalog());
            }
            new ApplyWorkflow(ReportCollector.none(terminal, engine.clock()), engine.store())
                    .offerRevertThroughOpenSessions(engine, result);
            for (var value : run.startEvent().call().inputs().values()) {
                if (value.startsWith(engine.store().directory().toString())) {
                    RunSequence.releaseInput(engine, run.completeInventories(inventory), printer(), Path.of(value));
                }
            }
            return code;
        }
    }

    /** Prints what somebody has done on the hosts, and returns whether the user agrees to continue. */
    boolean confirmAfterInspection(PreviousRun run, NodeSet fleet, RecoveryRequest.Purpose purpose, String question) {
        var findings = engine.inspectHosts(run, fleet, purpose == RecoveryRequest.Purpose.ROLLBACK);
        findings.forEach(terminal::printNote);
        return (findings.isEmpty() ? assumeYes : hasYesOption) || terminal.confirm(question);
    }

    /** Also releases the run's host locks, in case the process that executed the run crashed before releasing them. */
    private ExitCode reportRunAlreadyFinished(PreviousRun run, String message, ExitCode status) throws UsageException {
        terminal.emitJson(RunJsonOutputMapper.of(run.runId(), run.events()));
        var state = run.state();
        if (state.isStopped()) {
            terminal.println("Run " + run.runId() + " has stopped, and cannot be "
                    + (state.canResumeAfterStop()
                            ? "rolled back."
                            : "rolled back or resumed. Apply the runbook again if its commands are safe to repeat."));
            terminal.printLines(FailureFormatter.of(terminal.style(), run.events())
                    .renderOutcomeWithFollowUps(RunOutcome.StoppedOutcome.of(state), run.events()));
        } else {
            terminal.println(message);
        }
        var code = state.isStopped() ? ExitCode.STUCK : status;
        return engine.releaseLocks(run, inventory, printer())
                .map(locked -> locked.isEmpty() ? code : ExitCode.PREFLIGHT)
                .orElse(ExitCode.BAD_INPUT);
    }

    RecoveryPrinter printer() {
        return new RecoveryPrinter(terminal, assumeYes);
    }
}
