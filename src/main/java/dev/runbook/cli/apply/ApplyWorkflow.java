package dev.runbook.cli.apply;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryCheck;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.finallysection.FinallySectionRunner;
import dev.runbook.engine.controller.hosts.HostConnector;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.planning.PlanResult.PreparedPlan;
import dev.runbook.engine.controller.reports.PlanConsequences;
import dev.runbook.engine.controller.reports.RunProgressFormatter;
import dev.runbook.engine.controller.reports.RunTimingReport;
import dev.runbook.engine.controller.reports.html.PlanReportPage;
import dev.runbook.engine.controller.revert.RepeatableCommands;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.sequence.RemainingWork;
import dev.runbook.engine.controller.sequence.RunSequence;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.etcd.cluster.components.UnreleasedHolds;
import dev.runbook.etcd.cluster.downtime.DowntimeEstimate;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Implements the {@code apply} workflow: prepares a plan, shows it, asks for confirmation, and executes it. */
public final class ApplyWorkflow {
    private final ReportCollector reporting;
    private final Terminal terminal;
    private final Clock clock;
    private final RunStore store;
    private final Function<ConnectionOptions, HostConnector> connectors;
    private final PlanningProgressPrinter planning;
    private final InventoryCheck inventoryCheck;

    /** The run that the caller is reverting, and whose components the caller starts afterwards. */
    private Optional<String> revertedRun = Optional.empty();

    private Optional<RunResult> lastResult = Optional.empty();
    private PlanCheck afterConfirmation = _ -> {};

    public ApplyWorkflow(ReportCollector reporting, RunStore store) {
        this(reporting, store, CliHostConnector::new);
    }

    public ApplyWorkflow(
            ReportCollector reporting, RunStore store, Function<ConnectionOptions, HostConnector> connectors) {
        this(reporting, store, connectors, InventoryCheck.NONE);
    }

    ApplyWorkflow(
            ReportCollector reporting,
            RunStore store,
            Function<ConnectionOptions, HostConnector> connectors,
            InventoryCheck inventoryCheck) {
        this.clock = reporting.clock();
        this.connectors = connectors;
        this.planning = new PlanningProgressPrinter(reporting, /* runsProbes= */ false);
        this.inventoryCheck = inventoryCheck;
        this.reporting = reporting;
        this.terminal = reporting.terminal();
        this.store = store;
    }

    /**
     * The settings of a run.
     *
     * @param yes whether to apply the plan without asking for confirmation
     * @param timings whether to print the duration of each step after the run
     * @param details whether to show every action of the plan
     * @param strict whether to reject a run that would skip optional hosts or members
     */
    public record ApplySettings(boolean yes, boolean timings, boolean showPlan, boolean details, boolean strict) {
        public ApplySettings(boolean yes, boolean timings, boolean showPlan) {
            this(yes, timings, showPlan, false, false);
        }
    }

    public ExitCode apply(RunbookLoadRequest request, ConnectionOptions connections, ApplySettings settings)
            throws UsageException, IOException {
        return apply(request, RunIdentityGenerator.createRunIdentity(store, clock), connections, settings);
    }

    /** Checks a plan before it is shown, and throws to refuse the plan. */
    public interface PlanCheck {
        void check(PreparedPlan plan) throws UsageException;
    }

    /** Applies a runbook that creates the input for {@link #applyRevert}. Asks for no confirmation if it changes no service. */
    public ExitCode applyPrerequisite(
            RunbookLoadRequest request, RunIdentity run, ConnectionOptions connections, ApplySettings settings)
            throws UsageException, IOException {
        var engine = new Engine(store, connectors.apply(connections), clock);
        var operator = new TerminalOperator(engine, settings);
        new RunSequence(engine, settings.strict(), planning, operator)
                .applyPrerequisite(new CliHostConnector(connections).attachCredentials(request), run);
        return operator.lastExitCode;
    }

    /**
     * Applies the runbook that reverts a run, if its plan passes the given check. The inputs must be complete.
     *
     * @param input the file that {@link #applyPrerequisite} has created, which may be only on a host
     */
    public ExitCode applyRevert(
            String run,
            RunbookLoadRequest request,
            Optional<Path> input,
            ConnectionOptions connections,
            ApplySettings settings,
            PlanCheck check)
            throws UsageException, IOException {
        var engine = new Engine(store, connectors.apply(connections), clock);
        setRevertedRun(run);
        var complete = new CliHostConnector(connections).attachCredentials(request);
        var runs = new RunSequence(engine, settings.strict(), planning, new TerminalOperator(engine, settings));
        RunSequence.Planner planner = () -> engine.plan(complete, planning);
        try (var _ = input.isPresent() ? runs.reserveInput(input.get()) : null) {
            return usePlan(
                    input.isPresent() ? runs.planWithInput(complete, input.get(), planner) : planner.plan(), ready -> {
                        check.check(ready);
                        return confirmAndExecute(engine, ready, settings);
                    });
        } finally {
            input.ifPresent(file -> RunSequence.releaseInput(engine, complete, planning, file));
        }
    }

    /** Sets the work that follows the confirmation and precedes the run, so that no rollback takes it back. */
    public void setWorkAfterConfirmation(PlanCheck work) {
        afterConfirmation = work;
    }

    /** Declares that the runbook which this workflow applies takes back the given run. */
    public void setRevertedRun(String run) {
        revertedRun = Optional.of(run);
    }

    ExitCode apply(RunbookLoadRequest request, RunIdentity run, ConnectionOptions connections, ApplySettings settings)
            throws UsageException, IOException {
        JournalFile.warmUpSerializers();
        var engine = new Engine(store, connectors.apply(connections), clock);

        var operator = new TerminalOperator(engine, settings);
        new RunSequence(engine, settings.strict(), planning, operator)
                .apply(new CliHostConnector(connections).attachCredentials(request), run);
        return operator.lastExitCode;
    }

    /** Does the work that follows a resumed run, unless the hosts show that none is left. */
    public ExitCode continueAfter(
            Engine engine, String run, RemainingWork.Continuation work, RunbookLoadRequest hosts, boolean yes)
            throws UsageException, IOException {
        var operator = new TerminalOperator(engine, new ApplySettings(yes, false, true));
        var runs = new RunSequence(engine, false, planning, operator);
        var request = work.toRequest(hosts);
        if (runs.hasReachedGoal(request)) {
            return ExitCode.DONE;
        }
        if (work.isConfirmed()) {
            operator.announce("Run " + run + " is one of several. Continuing with "
                    + work.toCommand().inBackticks() + ".");
            // A refusal must suggest that command, and not the resume.
            var given = Invocation.current();
            Invocation.install(new Invocation(
                    given.plugins(),
                    given.inventories(),
                    given.connectionArguments(),
                    given.remainingArguments(),
                    work.listArguments(given.inventories())));
            runs.apply(request, runs.createRunIdentity());
            if (operator.lastExitCode != ExitCode.BAD_INPUT && operator.lastExitCode != ExitCode.PREFLIGHT) {
                return operator.lastExitCode;
            }
        }
        return reportRemainingWork(run, work);
    }

    /** Reports that a run has succeeded, but the command that started it has not. */
    public ExitCode reportRemainingWork(String run, RemainingWork work) {
        planning.onProblems(List.of(Problem.onCommandLine(
                "command-unfinished",
                "run " + run + " was only a part of its command, and the rest has not been done",
                "unless you have repeated the command since, run "
                        + work.toCommand().inBackticks())));
        return ExitCode.STUCK;
    }

    private final class TerminalOperator implements RunSequence.Operator {
        private final Engine engine;
        private final ApplySettings settings;
        private ExitCode lastExitCode = ExitCode.BAD_INPUT;

        TerminalOperator(Engine engine, ApplySettings settings) {
            this.engine = engine;
            this.settings = settings;
        }

        @Override
        public boolean confirmAndApply(PlanResult planned) throws UsageException, IOException {
            return tryPlan(planned, ready -> confirmAndExecute(engine, ready, settings));
        }

        @Override
        public boolean applyUnconfirmed(PreparedPlan planned) throws UsageException, IOException {
            return tryPlan(planned, _ -> {
                if (settings.details() || terminal.isJsonEnabled()) {
                    new PlanPrinter(terminal, true)
                            .print(planned.plan(), planned.call(), new DowntimeEstimate(Optional.empty()), List::of);
                } else {
                    planned.plan().steps().stream()
                            .flatMap(step -> step.hosts().entrySet().stream())
                            .flatMap(host -> listNotes(host.getKey(), host.getValue()))
                            .distinct()
                            .forEach(note -> terminal.println("  " + note));
                }
                return execute(engine, planned, DowntimeEstimate.of(planned.plan(), store), settings, true);
            });
        }

        /** The note of a host that does nothing says why, so it needs the name of that host. */
        private static Stream<String> listNotes(String host, HostPlan plan) {
            return plan.actions().isEmpty()
                    ? plan.notes().stream().map(note -> host + ": " + note)
                    : plan.listAllNotes().stream();
        }

        @Override
        public boolean confirm(PlanResult planned, List<String> details) throws UsageException, IOException {
            return tryPlan(planned, ready -> {
                // Before a wait, the first run has nothing to do yet.
                if (ready.plan().hasChanges()) {
                    new PlanPrinter(terminal, settings.details())
                            .print(ready.plan(), ready.call(), DowntimeEstimate.of(ready.plan(), store), List::of);
                }
                terminal.printLines(details);
                return settings.yes() || terminal.confirm("Continue?")
                        ? ExitCode.DONE
                        : planning.printRunBlockedError("the plan was not confirmed", ExitCode.BAD_INPUT);
            });
        }

        @Override
        public boolean isUnattended() {
            return settings.yes();
        }

        @Override
        public boolean applyConfirmed(PlanResult planned) throws UsageException, IOException {
            // The result of a refusal says that nothing was changed, which is not true after an earlier run.
            if (planned instanceof PlanResult.Refusal) {
                lastExitCode = ExitCode.PREFLIGHT;
                return false;
            }
            return tryPlan(
                    planned,
                    ready -> execute(engine, ready, DowntimeEstimate.of(ready.plan(), store), settings, false));
        }

        private boolean tryPlan(PlanResult planned, PlanConsumer consumer) throws UsageException, IOException {
            lastExitCode = usePlan(planned, consumer);
            return lastExitCode == ExitCode.DONE;
        }

        @Override
        public void announce(String... lines) {
            if (lines.length > 0) {
                terminal.println("");
                terminal.printLines(List.of(lines));
            }
        }

        @Override
        public boolean canRetry() {
            return lastExitCode == ExitCode.PREFLIGHT || lastExitCode == ExitCode.ROLLED_BACK;
        }

        @Override
        public void reportUnfinished(Problem problem) {
            planning.onProblems(List.of(problem));
            if (lastExitCode != ExitCode.ROLLED_BACK && lastExitCode != ExitCode.INTERRUPTED) {
                lastExitCode = ExitCode.STUCK;
            }
        }
    }

    /**
     * Applies a saved plan. A saved plan can be applied only once.
     *
     * @param inventories the inventories, or empty to use those that the plan was created with
     * @param secretValues the {@code -e} arguments with the secret inputs
     */
    ExitCode apply(
            SavedPlan saved,
            List<Path> inventories,
            List<String> secretValues,
            ConnectionOptions connections,
            ApplySettings settings)
            throws UsageException, IOException {
        boolean simulated =
                RunIdentityGenerator.isSimulatedRunId(saved.plan().run().id());
        if (connections.simulate() && !simulated) {
            throw new UsageException(
                    "this plan was created for real hosts and cannot be simulated; create a new plan with "
                            + SuggestedCommand.of("plan", "--simulate").inBackticks());
        }
        var engine = new Engine(store, connectors.apply(connections.simulate(simulated)), clock);
        Invocation.installDefaultInventories(saved.call().inventories());
        var request = RunbookTargetOptions.buildInventoryRequest(
                terminal.environment(),
                inventories.isEmpty()
                        ? saved.call().inventories().stream().map(Path::of).toList()
                        : inventories);
        var planned = engine.plan(
                saved,
                new CliHostConnector(connections)
                        .attachCredentials(request.withValues(RunbookTargetOptions.toInputArguments(secretValues))),
                planning);
        var operator = new TerminalOperator(engine, settings);
        new RunSequence(engine, settings.strict(), planning, operator).applySaved(planned);
        return operator.lastExitCode;
    }

    /** Plans and applies the run that takes back a finished run. */
    public ExitCode revert(Engine engine, PreviousRun run, RunbookLoadRequest request, ApplySettings settings)
            throws UsageException, IOException {
        var planned = engine.planRevertFromRecords(run, request, planning);
        return usePlan(planned, ready -> confirmAndExecute(engine, ready, settings));
    }

    private interface PlanConsumer {
        ExitCode use(PreparedPlan ready) throws UsageException, IOException;
    }

    /** Passes on a plan that fits the inventory, and closes the plan. Otherwise prints why no run starts. */
    private ExitCode usePlan(PlanResult planned, PlanConsumer consumer) throws UsageException, IOException {
        if (planned instanceof PlanResult.Refusal refusal) {
            return planning.printRefusal(refusal);
        }
        try (var ready = (PreparedPlan) planned) {
            var problems = inventoryCheck.findProblems(ready);
            return problems.isEmpty() ? consumer.use(ready) : planning.printFailedCheck(problems);
        }
    }

    private ExitCode confirmAndExecute(Engine engine, PreparedPlan ready, ApplySettings settings)
            throws UsageException, IOException {
        var outage = DowntimeEstimate.of(ready.plan(), store);
        var impact = new RestoreImpactPreview(ready, settings.yes());
        if (settings.showPlan()) {
            impact.startComparison(terminal, reporting.isHtmlReportEnabled());
            new PlanPrinter(terminal, settings.details())
                    .print(ready.plan(), ready.call(), outage, () -> impact.awaitLines(terminal, settings.details()));
            terminal.printLines(FinallySectionRunner.describe(ready.call().supplementaryPlanDataOrEmpty()));
        }
        reporting.setExtraDetailsForPlanPage(new PlanReportPage.PlanPageContext(
                ready.call(), outage.forecast(), impact.detailLines(), Optional.empty()));
        if (!settings.yes() && !confirm(ready)) {
            return planning.printRunBlockedError("the plan was not confirmed", ExitCode.BAD_INPUT);
        }
        afterConfirmation.check(ready);
        var code = execute(engine, ready, outage, settings, false);
        if (code == ExitCode.DONE) {
            impact.printFollowUpTasks(terminal, settings.details());
        }
        return code;
    }

    /** Asks for confirmation, unless the run has no effect and runs no command of the author. */
    private boolean confirm(PreparedPlan ready) {
        var plan = ready.plan();
        var actions = new ArrayList<Action>();
        plan.steps().forEach(step -> step.streamForwardActions().forEach(actions::add));
        ready.call().supplementaryPlanDataOrEmpty().finalActions().forEach(each -> actions.add(each.action()));
        if (plan.isObservationOnly()) {
            var commands = actions.stream()
                    .filter(ApplyWorkflow::runsCommandOfAuthor)
                    .map(Action::describe)
                    .distinct()
                    .toList();
            if (!commands.isEmpty()) {
                // The summary of such a plan shows no steps.
                terminal.printNote("The plan relies on the author's declaration that these commands change nothing:");
                commands.forEach(command -> terminal.printNote("  " + command));
            } else if (actions.stream().allMatch(Action::isObservation)) {
                return true;
            }
        }
        ready.noteWait();
        return terminal.confirm(
                "Apply this plan to " + CountFormatter.format(plan.hosts().size(), "host") + "?");
    }

    private static boolean runsCommandOfAuthor(Action action) {
        if (action instanceof RunCommandAction command) {
            return command.options()
                    .filter(options -> options.request().isEmpty())
                    .isPresent();
        }
        return action instanceof WaitForProbeAction wait && wait.probe() instanceof Probe.ExecProbe;
    }

    private ExitCode execute(
            Engine engine, PreparedPlan ready, DowntimeEstimate outage, ApplySettings settings, boolean isPreparation)
            throws UsageException, IOException {
        var plan = ready.plan();
        RunResult result;
        ExitCode code;
        try (var view = new RunProgressPrinter(
                terminal, clock, settings.yes(), plan.steps().size(), outage.forecast())) {
            if (settings.details()) {
                view.setVerbosity(RunProgressFormatter.Verbosity.DETAILED);
            } else if (isPreparation
                    || plan.isObservationOnly()
                    || PlanConsequences.of(plan, ready.call().inputs()).onlyCopiesData()) {
                view.setVerbosity(RunProgressFormatter.Verbosity.QUIET);
            }
            if (!settings.details() && !terminal.isJsonEnabled()) {
                view.shortenOutput();
            }
            if (revertedRun.isPresent() && !isPreparation) {
                store.recordRevertAttempt(revertedRun.get(), plan.run().id());
            }
            result = engine.apply(ready, view);
            lastResult = Optional.of(result);
            var events = view.events();
            events.forEach(reporting::recordEvent);
            reporting.recordRunOutcome(result.outcome());
            DowntimeEstimate.saveMeasurement(result.run(), events, store);
            if (settings.timings()) {
                RunTimingReport.render(events).forEach(terminal::println);
            }
            var cluster = plan.facts().find(ClusterFacts.class);
            if (cluster.isPresent()
                    && cluster.get().hosts().values().stream()
                            .anyMatch(host -> UnreleasedHolds.mayExistOn(host, cluster.get()))) {
                view.findComponentsHeldByOtherRuns(result, ready.fleet(), store, revertedRun);
            }
            code = isPreparation ? view.printPreparationResult(result) : view.printRunResult(result);
            view.showSkippedHosts(UnreachableHostPolicy.filterUnrequestedSkipWarnings(plan.warnings()));
            if (code == ExitCode.DONE) {
                view.showFollowUpSteps(FollowUpTasks.listFollowUpTasks(plan.warnings()), result.supersededRuns());
            }
            new DecryptedFileCleaner(store, clock).removeUnusedRunFiles(result.run(), terminal::printNote);
            SimulatedNodeFactory.reportOperationsAssumedToSucceed(ready.fleet(), terminal::printNote);
            view.showRevertCommand(result, engine.catalog());
        }
        offerRevertThroughOpenSessions(engine, result);
        return code;
    }

    /**
     * Offers to revert a run on the hosts that it has locked out, before their sessions close. If the earlier files are
     * back and a login is still closed, offers to repeat commands. {@code --yes} accepts neither, because the operator has
     * not seen them.
     */
    public void offerRevertThroughOpenSessions(Engine engine, RunResult result) throws UsageException, IOException {
        if (result.lockOut().isEmpty() || terminal.environment().console().isEmpty()) {
            return;
        }
        var run = engine.findRun(result.run());
        var lockOut = result.lockOut().get();
        var hosts = result.logins().rescuableHosts();
        // The reports and the exit status describe the run that has failed.
        var repair = new ApplyWorkflow(ReportCollector.none(terminal, clock), store, connectors);
        if (!run.canRevertFromRecords(engine.catalog())) {
            if (result.outcome() instanceof RunOutcome.RolledBackOutcome
                    || result.outcome() instanceof RunOutcome.CheckpointOutcome) {
                repair.offerToRepeatCommands(engine, run, lockOut, hosts);
            }
            return;
        }
        announceOpenSessions(hosts);
        terminal.println(
                "Run " + run.runId() + " can be reverted on " + String.join(", ", hosts) + " through that session:");
        var _ = usePlan(engine.planRevertThroughOpenSessions(run, lockOut, planning), ready -> {
            var code = repair.confirmAndExecute(engine, ready, new ApplySettings(false, false, true));
            var reverted = repair.lastResult.filter(each -> each.outcome() instanceof RunOutcome.SuccessOutcome);
            if (reverted.isPresent()) {
                repair.offerToRepeatCommands(
                        engine, run, lockOut, reverted.get().logins().closedHosts());
            }
            return code;
        });
    }

    private void announceOpenSessions(List<String> hosts) {
        terminal.println("");
        terminal.println("The session to " + String.join(", ", hosts)
                + " is still open, and may be the last one. It closes when this command ends.");
    }

    /**
     * Offers the handlers, and then the other commands for the hosts that still refuse a login. Each group is one run,
     * because every denied login brings a ban by fail2ban closer.
     */
    private void offerToRepeatCommands(Engine engine, PreviousRun run, RunResult.LockOut lockOut, List<String> hosts)
            throws UsageException, IOException {
        var closedHosts = new ArrayList<>(hosts);
        for (boolean isHandler : List.of(true, false)) {
            var steps = new ArrayList<>(RepeatableCommands.list(run.state(), closedHosts));
            steps.removeIf(step -> step.roles().contains(Planner.HANDLER) != isHandler);
            if (steps.isEmpty()) {
                continue;
            }
            announceOpenSessions(closedHosts);
            terminal.println(
                    "The earlier files are back, but new logins still fail. A service such as sshd may have to read its files again.");
            terminal.println(
                    isHandler
                            ? "These handlers can run again through that session:"
                            : "These commands are not handlers, and may be unsafe to repeat. Accept only a command that reloads a configuration:");
            steps.removeIf(step -> !confirmRepetition(step));
            if (!steps.isEmpty()) {
                closedHosts.removeAll(repeatCommands(engine, run, lockOut, steps));
            }
        }
    }

    private boolean confirmRepetition(RunPlan.Step step) {
        step.actions()
                .forEach((host, commands) ->
                        commands.forEach(command -> terminal.println("  " + host + ": " + command.describe())));
        return terminal.confirm("Repeat " + step.describe() + "?");
    }

    /** Returns the hosts that accept a new login afterwards. Leaves the plan open, because it shares the sessions. */
    private Set<String> repeatCommands(
            Engine engine, PreviousRun run, RunResult.LockOut lockOut, List<RunPlan.Step> steps)
            throws UsageException, IOException {
        if (!(engine.planRepetitionThroughOpenSessions(run, lockOut, steps, planning) instanceof PreparedPlan ready)) {
            return Set.of();
        }
        var settings = new ApplySettings(true, false, false);
        if (execute(engine, ready, new DowntimeEstimate(Optional.empty()), settings, false) != ExitCode.DONE) {
            return Set.of();
        }
        var reopened = new TreeSet<String>();
        steps.forEach(step -> reopened.addAll(step.actions().keySet()));
        reopened.removeAll(lastResult.orElseThrow().logins().closedHosts());
        if (!reopened.isEmpty()) {
            terminal.println("A new login to " + String.join(", ", reopened) + " works again.");
        }
        return Collections.unmodifiableSet(reopened);
    }
}
