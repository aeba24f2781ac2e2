package dev.runbook.cli.apply;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.controlplane.step.FollowUpTasks;
import dev.runbook.formats.text.CountFormatter;
import dev.runbook.language.RunbookLoadRequest;
import dev.runbook.recovery.FailedLogReplay;
import dev.runbook.reports.RunProgressFormatter;
import dev.runbook.reports.RunTimingReport;
import dev.runbook.reports.html.PlanReportPage;
import dev.runbook.runner.Engine;
import dev.runbook.runner.FinallySectionRunner;
import dev.runbook.runner.HostConnector;
import dev.runbook.runner.PlanResult;
import dev.runbook.runner.PreviousRun;
import dev.runbook.runner.RunIdentityGenerator;
import dev.runbook.runner.RunStore;
import dev.runbook.runner.SimulatedNodeFactory;
import dev.runbook.runner.UsageException;
import dev.runbook.runtime.journal.JournalFile;
import dev.runbook.runtime.plan.UnreachableHostPolicy;
import dev.runbook.runtime.planfile.SavedPlan;
import dev.runbook.steps.shared.LostQuorumGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Implements the {@code apply} workflow: prepares a plan, shows it, asks for confirmation, and executes it. */
public final class ApplyWorkflow {
    private final ReportCollector reporting;
    private final Terminal terminal;
    private final Clock clock;
    private final RunStore store;
    private final Function<ConnectionOptions, HostConnector> connectors;
    private final PlanningProgressPrinter planning;

    public ApplyWorkflow(ReportCollector reporting, Clock clock, RunStore store) {
        this(reporting, clock, store, CliHostConnector::new);
    }

    public ApplyWorkflow(
            ReportCollector reporting,
            Clock clock,
            RunStore store,
            Function<ConnectionOptions, HostConnector> connectors) {
        this.connectors = connectors;
        this.planning = new PlanningProgressPrinter(reporting, clock, true);
        this.reporting = reporting;
        this.terminal = reporting.terminal();
        this.clock = clock;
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
        void check(PlanResult.PreparedPlan plan) throws UsageException;
    }

    /** Applies a runbook whose inputs are complete, if its plan passes the given check. */
    public ExitCode applyChecked(
            RunbookLoadRequest request, ConnectionOptions connections, ApplySettings settings, PlanCheck check)
            throws UsageException, IOException {
        var engine = new Engine(store, connectors.apply(connections), clock);
        var planned = engine.plan(new CliHostConnector(connections).attachPasswordProviders(request), planning);
        return planning.handlePlanResult(planned, ready -> {
            check.check(ready);
            return confirmAndExecutePlan(engine, ready, settings);
        });
    }

    ExitCode apply(RunbookLoadRequest request, RunIdentity run, ConnectionOptions connections, ApplySettings settings)
            throws UsageException, IOException {
        JournalFile.warmUpSerializers();
        var engine = new Engine(store, connectors.apply(connections), clock);
        var withPasswords = new CliHostConnector(connections).attachPasswordProviders(request);
        var planned = engine.plan(withPasswords, run, settings.strict(), planning);
        if (!(planned instanceof PlanResult.MissingInput(var first, var file, var _))) {
            return executeTryingOtherSurvivors(engine, planned, withPasswords, connections, settings);
        }
        terminal.println(first.input()
                        .fromIf()
                        .map(name -> "Input \"" + name + "\" is set. Applying "
                                + first.request().runbook() + " first to create a new "
                                + first.input().name())
                        .orElse("Input \"" + first.input().name() + "\" was not specified. Applying "
                                + first.request().runbook() + " first to create it")
                + ", then " + request.runbook() + ".");
        var firstRequest = first.createLoadRequestWithOutputPath(file);
        var firstPlan = engine.plan(firstRequest, run, settings.strict(), planning);
        var code = executeTryingOtherSurvivors(engine, firstPlan, firstRequest, connections, settings);
        if (code != ExitCode.DONE) {
            terminal.printNote(request.runbook() + " was not started because it needs the output of "
                    + first.request().runbook() + ".");
            return code;
        }
        terminal.println("");
        terminal.println(
                "Applying " + request.runbook() + " with " + first.input().name() + "=" + file);

        var second = RunIdentityGenerator.createRunIdentity(store, clock);
        return planning.handlePlanResult(
                engine.plan(first.completeRequest(withPasswords, file), second, settings.strict(), planning), ready -> {
                    var stale = firstPlan instanceof PlanResult.PreparedPlan source
                            ? LostQuorumGuard.checkBetween(source.plan(), ready.plan())
                            : Optional.<Problem>empty();
                    if (stale.isPresent()) {
                        throw new UsageException(stale.get());
                    }
                    return confirmAndExecutePlan(engine, ready, settings);
                });
    }

    /**
     * Executes a plan. If the plan salvages data that etcd cannot start with, plans and applies the runbook again for
     * each of the other survivors.
     */
    private ExitCode executeTryingOtherSurvivors(
            Engine engine,
            PlanResult planned,
            RunbookLoadRequest request,
            ConnectionOptions connections,
            ApplySettings settings)
            throws UsageException, IOException {
        var code = new AtomicReference<>(confirmAndExecute(engine, planned, settings));
        var failure = FailedLogReplay.find(planned, store);
        FailedLogReplay.Attempt attempt = (survivor, input) -> {
            terminal.println("");
            terminal.println("The write-ahead log could not be replayed. Trying the data on " + survivor + ".");
            var run = RunIdentityGenerator.createRunIdentity(store, clock);
            var next = engine.plan(request.with(input), run, settings.strict(), planning);
            code.set(confirmAndExecute(engine, next, settings));
            return next;
        };
        if (failure.isPresent() && !failure.get().retry(store, attempt)) {
            failure.get().formatAdvice(connections.toArguments()).forEach(terminal::printNote);
        }
        return Objects.requireNonNull(code.get());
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
                    "this plan was created for real hosts and cannot be simulated; create a new plan with `runbook"
                            + " plan --simulate`");
        }
        var engine = new Engine(store, connectors.apply(connections.simulate(simulated)), clock);
        var request = RunbookTargetOptions.buildInventoryRequest(
                inventories.isEmpty()
                        ? saved.call().inventories().stream().map(Path::of).toList()
                        : inventories);
        var planned = engine.plan(
                saved,
                new CliHostConnector(connections)
                        .attachPasswordProviders(
                                request.withValues(RunbookTargetOptions.toInputArguments(secretValues))),
                planning);
        var code = confirmAndExecute(engine, planned, settings);
        FailedLogReplay.find(planned, store)
                .ifPresent(failure ->
                        failure.formatAdvice(connections.toArguments()).forEach(terminal::printNote));
        return code;
    }

    /** Plans and applies the run that takes back a finished run. */
    public ExitCode revert(Engine engine, PreviousRun run, RunbookLoadRequest request, ApplySettings settings)
            throws UsageException, IOException {
        return confirmAndExecute(engine, engine.planRevertFromRecords(run, request, planning), settings);
    }

    private ExitCode confirmAndExecute(Engine engine, PlanResult planned, ApplySettings settings)
            throws UsageException, IOException {
        return planning.handlePlanResult(planned, ready -> confirmAndExecutePlan(engine, ready, settings));
    }

    private ExitCode confirmAndExecutePlan(Engine engine, PlanResult.PreparedPlan ready, ApplySettings settings)
            throws UsageException, IOException {
        var outage = DowntimeEstimate.of(ready.plan(), store);
        var impact = new RestoreImpactPreview(ready, settings.yes());
        if (settings.showPlan()) {
            impact.startComparison(terminal, reporting.isHtmlReportEnabled());
            terminal.printPlan(
                    ready.plan(),
                    () -> {
                        outage.show(terminal);
                        impact.show(terminal, settings.details());
                        terminal.printLines(
                                FinallySectionRunner.describe(ready.call().supplementaryPlanDataOrEmpty()));
                    },
                    settings.details());
        }
        reporting.setExtraDetailsForPlanPage(new PlanReportPage.PlanPageContext(
                ready.call(), outage.forecast(), impact.detailLines(), Optional.empty()));
        int hosts = ready.plan().hosts().size();
        if (!settings.yes()
                && needsConfirmation(ready)
                && !terminal.confirm("Apply this plan to " + CountFormatter.format(hosts, "host") + "?")) {
            return planning.printRunBlockedError("the plan was not confirmed", ExitCode.BAD_INPUT);
        }
        var code = execute(engine, ready, outage, settings);
        if (code == ExitCode.DONE) {
            impact.printFollowUpTasks(terminal);
        }
        return code;
    }

    private static boolean needsConfirmation(PlanResult.PreparedPlan ready) {
        return !ready.plan().isObservationOnly()
                || !ready.call().supplementaryPlanDataOrEmpty().finalActions().stream()
                        .allMatch(each -> each.action().isObservation());
    }

    private ExitCode execute(
            Engine engine, PlanResult.PreparedPlan ready, DowntimeEstimate outage, ApplySettings settings)
            throws UsageException, IOException {
        var plan = ready.plan();
        try (var view = new RunProgressPrinter(
                terminal, clock, settings.yes(), plan.steps().size(), outage.forecast())) {
            if (settings.details()) {
                view.setVerbosity(RunProgressFormatter.Verbosity.DETAILED);
            } else if (plan.isObservationOnly()) {
                view.setVerbosity(RunProgressFormatter.Verbosity.QUIET);
            }
            var result = engine.apply(ready, view);
            var events = view.events();
            events.forEach(reporting::recordEvent);
            reporting.recordRunOutcome(result.outcome());
            DowntimeEstimate.saveMeasurement(result.run(), events, store);
            if (settings.timings()) {
                RunTimingReport.render(events).forEach(terminal::println);
            }
            var code = view.printRunResult(result);
            view.showSkippedHosts(UnreachableHostPolicy.filterSkippedHostWarnings(plan.warnings()));
            if (code == ExitCode.DONE) {
                view.showFollowUpSteps(FollowUpTasks.listFollowUpTasks(plan.warnings()), result.supersededRuns());
            }
            new DecryptedFileCleaner(store, clock).removeUnusedRunFiles(result.run(), terminal::printNote);
            SimulatedNodeFactory.reportOperationsAssumedToSucceed(ready.fleet(), terminal::printNote);
            view.showRevertCommand(result, engine.catalog());
            return code;
        }
    }
}
