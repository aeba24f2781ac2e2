package dev.runbook.cli.apply;

import dev.runbook.cli.inventory.HostNodes;
import dev.runbook.cli.inventory.SimulatedNodes;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.ControllerName;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Prompt;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Signals;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.Touched;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.execute.Executor;
import dev.runbook.execute.Interrupt;
import dev.runbook.execute.RunOutcome;
import dev.runbook.journal.JournalFile;
import dev.runbook.journal.RunEvent;
import dev.runbook.journal.RunState;
import dev.runbook.load.Request;
import dev.runbook.node.Claim;
import dev.runbook.plan.AbsentHosts;
import dev.runbook.report.Timings;
import dev.runbook.report.line.InvocationLine;
import dev.runbook.report.page.PlanPage;
import dev.runbook.saved.SavedPlan;
import dev.runbook.step.RunIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** A run of {@code apply}: prepares a plan, shows it, asks for confirmation, and executes it. */
public final class ApplyRun {
    private final ReportCollector reporting;
    private final Terminal terminal;
    private final Clock clock;
    private final RunStore store;
    private final HostNodes.Opener opener;

    public ApplyRun(ReportCollector reporting, Clock clock, RunStore store) {
        this(reporting, clock, store, HostNodes::open);
    }

    /** Runs on nodes that the opener makes. */
    public ApplyRun(ReportCollector reporting, Clock clock, RunStore store, HostNodes.Opener opener) {
        this.opener = opener;
        this.reporting = reporting;
        this.terminal = reporting.terminal();
        this.clock = clock;
        this.store = store;
    }

    /**
     * Settings of a run.
     *
     * @param yes apply without asking for confirmation
     * @param timings print the duration of each step after the run
     * @param details show every action of the plan
     * @param strict refuse a run that leaves out what it could do without
     */
    public record Settings(boolean yes, boolean timings, boolean showPlan, boolean details, boolean strict) {
        public Settings(boolean yes, boolean timings, boolean showPlan) {
            this(yes, timings, showPlan, false, false);
        }
    }

    public ExitCode apply(Request request, ConnectionOptions connections, Settings settings)
            throws UsageError, IOException {
        return apply(request, NewRun.fresh(store, clock), connections, settings);
    }

    ExitCode apply(Request request, RunIdentity run, ConnectionOptions connections, Settings settings)
            throws UsageError, IOException {
        var prepared = prepare(request, run, connections, settings);
        if (!(prepared instanceof PlanPreparation.Result.Lacking(var first, var file, var _))) {
            return proceed(prepared, settings);
        }
        terminal.line("No " + first.input().name() + " is given, so "
                + first.request().runbook() + " is applied first, to write one; then " + request.runbook() + ".");
        var code = proceed(prepare(first.writing(file), run, connections, settings), settings);
        if (code != ExitCode.DONE) {
            terminal.note(request.runbook() + " was not begun, because it needs what "
                    + first.request().runbook() + " writes.");
            return code;
        }
        terminal.line("");
        terminal.line("Now " + request.runbook() + ", with " + first.input().name() + "=" + file);
        var value = new Request.GivenText(first.input().name() + "=" + file, "from");
        return proceed(prepare(request.with(value), NewRun.fresh(store, clock), connections, settings), settings);
    }

    private PlanPreparation.Result prepare(
            Request request, RunIdentity run, ConnectionOptions connections, Settings settings) throws UsageError {
        HostNodes.Opener opening = (hosts, password, options) -> {
            JournalFile.prepare();
            return opener.open(hosts, password, options);
        };
        return new PlanPreparation(reporting, clock, opening, settings.strict()).prepare(request, connections, run);
    }

    /** Applies a saved plan, once. */
    public ExitCode apply(SavedPlan saved, List<Path> inventories, ConnectionOptions connections, Settings settings)
            throws UsageError, IOException {
        return proceed(
                new SavedPlanPreparation(reporting, clock, store).prepare(saved, inventories, connections), settings);
    }

    private ExitCode proceed(PlanPreparation.Result prepared, Settings settings) throws UsageError, IOException {
        return switch (prepared) {
            case PlanPreparation.Result.Stopped(var code) -> code;
            case PlanPreparation.Result.Lacking lacking -> PlanPreparation.refused(reporting, lacking.problems());
            case PlanPreparation.Result.Ready ready -> {
                try (var _ = ready.fleet()) {
                    var outage = PlannedOutage.of(ready.plan(), store);
                    var impact = new RestoreImpact(ready);
                    if (settings.showPlan()) {
                        impact.begin(terminal, reporting.writesPages());
                        terminal.plan(
                                ready.plan(),
                                () -> {
                                    outage.show(terminal);
                                    impact.show(terminal, settings.details());
                                },
                                settings.details());
                    }
                    reporting.context(
                            new PlanPage.Context(ready.call(), outage.forecast(), impact.shown(), Optional.empty()));
                    if (!settings.yes()
                            && !terminal.confirm(
                                    "Apply this plan to " + ready.plan().hosts().size() + " hosts?")) {
                        terminal.emit(
                                new InvocationLine.Refused("the plan was not confirmed", ExitCode.BAD_INPUT.number()));
                        terminal.note("Nothing was changed.");
                        yield ExitCode.BAD_INPUT;
                    }
                    var code = execute(ready, outage, settings);
                    if (code == ExitCode.DONE) {
                        impact.remind(terminal);
                    }
                    yield code;
                }
            }
        };
    }

    private ExitCode execute(PlanPreparation.Result.Ready ready, PlannedOutage outage, Settings settings)
            throws UsageError, IOException {
        var plan = ready.plan();
        var run = plan.run().id();
        var time = SimulatedNodes.clock(ready.fleet(), clock);
        store.create(plan.run());
        var events = Collections.synchronizedList(new ArrayList<RunEvent>());
        var view = new RunView(terminal, plan.steps().size(), outage.forecast()).also(event -> {
            events.add(event);
            reporting.accept(event);
        });
        var interrupt = new Interrupt();
        var superseded = new SupersededRuns(store, AbsentHosts.declared(plan.warnings()));
        try (var lock = RunLock.take(store, run, clock).orElseThrow(() -> RunLock.held(run));
                var journal = JournalFile.open(store.journalOf(run));
                var _ = Signals.watch(interrupt, terminal, view::phase)) {
            lock.watch(interrupt, terminal);
            var executor = new Executor(
                    ready.fleet(),
                    journal,
                    view,
                    time,
                    interrupt,
                    new Claim(run, 1, ControllerName.owner(), time.instant()),
                    RunState.initial(),
                    superseded::mayBeReleased,
                    new Prompt(terminal, settings.yes()));
            Touched.mark();
            RunOutcome outcome;
            try (var _ = view.display(ready.fleet(), time)) {
                outcome = lock.handedOver(executor.apply(plan, ready.call(), new PreApplyCheck(ready, time, view)));
            }
            view.setLockedHosts(executor.lockedHosts());
            reporting.finish(outcome);
            PlannedOutage.store(run, List.copyOf(events), store);
            if (settings.timings()) {
                Timings.lines(List.copyOf(events)).forEach(terminal::line);
            }
            var code = view.finish(run, outcome);
            view.leftOut(AbsentHosts.among(plan.warnings()));
            if (code == ExitCode.DONE) {
                view.afterwards(AbsentHosts.afterwards(plan.warnings()), superseded.supersededBy(run));
            }
            new DecryptedFiles(store, clock).release(run, terminal::note);
            SimulatedNodes.conclude(ready.fleet(), terminal);
            return code;
        }
    }
}
