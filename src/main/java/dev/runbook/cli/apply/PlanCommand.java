package dev.runbook.cli.apply;

import dev.runbook.cli.inventory.HostNodes;
import dev.runbook.cli.inventory.StoreAccess;
import dev.runbook.cli.options.CompletenessOptions;
import dev.runbook.cli.options.DetailOptions;
import dev.runbook.cli.options.DownloadOptions;
import dev.runbook.cli.options.NodeOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.options.RunbookOptions;
import dev.runbook.cli.options.StoreOptions;
import dev.runbook.cli.snapshot.FetchedBackups;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.HtmlPage;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.load.Request;
import dev.runbook.load.SourceRunbook;
import dev.runbook.report.line.InvocationLine;
import dev.runbook.report.line.LineVocabulary;
import dev.runbook.report.page.PlanPage;
import dev.runbook.saved.SavedPlan;
import dev.runbook.step.RunIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code runbook plan}. */
@Command(
        name = "plan",
        mixinStandardHelpOptions = true,
        subcommands = PlanCommand.Show.class,
        description = "Checks every host and shows what apply would do, flag by flag; changes nothing.")
public final class PlanCommand implements Callable<Integer> {
    @Mixin
    RunbookOptions options = new RunbookOptions();

    @Mixin
    NodeOptions nodes = new NodeOptions();

    @Mixin
    CompletenessOptions completeness = new CompletenessOptions();

    @Mixin
    StoreOptions keys = new StoreOptions();

    @Mixin
    DownloadOptions downloads = new DownloadOptions();

    @Mixin
    DetailOptions details = new DetailOptions();

    @Option(names = "--detailed-exitcode", description = "End with 6 when changes are pending.")
    boolean detailedExitCode;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Save the plan to a file; `runbook apply FILE` applies exactly this plan, once.")
    @Nullable
    Path file;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Write the plan as one HTML page, for the one who has to approve it; it needs no network.")
    @Nullable
    Path html;

    @Override
    public Integer call() throws Exception {
        var clock = Clock.systemUTC();
        var reporting = ReportCollector.of(options, clock, "plan");
        return reporting.run(() -> plan(reporting, clock)).number();
    }

    private ExitCode plan(ReportCollector reporting, Clock clock) throws UsageError, IOException {
        var terminal = reporting.terminal();
        var store = RunStore.ofEnvironment();
        var run = NewRun.fresh(store, clock);
        var decrypted = new DecryptedFiles(store, clock);
        try (var directory = decrypted.forRun(run.id())) {
            var backups = new FetchedBackups(
                    terminal, new StoreAccess(keys, nodes.connections()), directory, downloads.wanted());
            var code = plan(
                    reporting, clock, store, run, options.target().request().with(backups));
            if (file != null && (code == ExitCode.DONE || code == ExitCode.CHANGES)) {
                decrypted.keepForSavedPlan(run.id());
            }
            return code;
        } finally {
            decrypted.release(run.id(), terminal::note);
        }
    }

    private ExitCode plan(ReportCollector reporting, Clock clock, RunStore store, RunIdentity run, Request request)
            throws UsageError {
        var terminal = reporting.terminal();
        return switch (new PlanPreparation(reporting, clock, HostNodes::open, completeness.strict())
                .prepare(request, nodes.connections(), run)) {
            case PlanPreparation.Result.Stopped(var code) -> code;
            case PlanPreparation.Result.Lacking(var source, var written, var problems) ->
                request.runbook().equals(options.runbook())
                        ? planSource(reporting, clock, store, source, written)
                        : PlanPreparation.refused(reporting, problems);
            case PlanPreparation.Result.Ready ready -> {
                try (var _ = ready.fleet()) {
                    var impact = new RestoreImpact(ready);
                    impact.begin(terminal, html != null || file != null || reporting.writesPages());
                    var outage = PlannedOutage.of(ready.plan(), store);
                    terminal.plan(
                            ready.plan(),
                            () -> {
                                outage.show(terminal);
                                impact.show(terminal, details.shown());
                            },
                            details.shown());
                    terminal.line("Nothing was changed.");
                    var context = new PlanPage.Context(
                            ready.call(),
                            outage.forecast(),
                            impact.shown(),
                            Optional.ofNullable(file).map(Path::toString));
                    reporting.context(context);
                    if (html != null) {
                        HtmlPage.write(terminal, html, PlanPage.of(ready.plan(), context));
                    }
                    if (file != null) {
                        save(
                                terminal,
                                file,
                                SavedPlan.of(
                                        ready.plan(),
                                        ready.call(),
                                        ready.inventory().get(),
                                        impact.shown()));
                    }
                    boolean pending = detailedExitCode && ready.plan().changes();
                    yield pending ? ExitCode.CHANGES : ExitCode.DONE;
                }
            }
        };
    }

    /** What needs the file can only be planned once it is there. */
    private ExitCode planSource(
            ReportCollector reporting, Clock clock, RunStore store, SourceRunbook source, Path target)
            throws UsageError {
        var name = source.input().name();
        if (file != null) {
            throw new UsageError("no plan to be saved without a " + name + "; try `runbook apply "
                    + source.request().runbook() + " -i INVENTORY -e to=FILE`, then this with -e " + name + "=FILE");
        }
        var code = plan(reporting, clock, store, NewRun.fresh(store, clock), source.writing(target));
        if (code == ExitCode.DONE || code == ExitCode.CHANGES) {
            reporting
                    .terminal()
                    .line("This is the plan of " + source.request().runbook() + ", which writes the " + name
                            + ". `apply` applies it, and then plans " + options.runbook() + " with that file and asks"
                            + " again.");
        }
        return code;
    }

    private static void save(Terminal terminal, Path file, SavedPlan saved) throws UsageError {
        PlanFile.write(file, saved);
        terminal.emit(new InvocationLine.Written(file.toString(), LineVocabulary.Content.PLAN));
        terminal.line("Saved as " + file + ". Keep it private, because it has the contents of files.");
        terminal.line("  next: runbook apply " + file);
    }

    /** {@code runbook plan show FILE}. */
    @Command(name = "show", mixinStandardHelpOptions = true, description = "Shows a saved plan; connects to no host.")
    static final class Show implements Callable<Integer> {
        @Parameters(paramLabel = "FILE", description = "A plan that `runbook plan -o` saved.")
        Path file = Path.of("");

        @Option(
                names = "--html",
                paramLabel = "FILE",
                description = "Write the plan as one HTML page instead; it needs no network.")
        @Nullable
        Path html;

        @Mixin
        OutputOptions output = new OutputOptions();

        @Mixin
        DetailOptions details = new DetailOptions();

        @Override
        public Integer call() throws UsageError {
            var terminal = Terminal.ofProcess(output);
            var saved = PlanFile.read(file);
            var outage = PlannedOutage.of(saved.plan(), RunStore.ofEnvironment());
            if (html != null) {
                var context = new PlanPage.Context(
                        saved.call(), outage.forecast(), saved.impact(), Optional.of(file.toString()));
                HtmlPage.write(terminal, html, PlanPage.of(saved.plan(), context));
                return ExitCode.DONE.number();
            }
            terminal.problems(saved.plan().warnings());
            terminal.plan(
                    saved.plan(),
                    () -> {
                        outage.show(terminal);
                        terminal.lines(saved.impact());
                    },
                    details.shown());
            terminal.line("Made " + saved.plan().run().planned() + " from "
                    + saved.call().runbookFile() + ".");
            return ExitCode.DONE.number();
        }
    }
}
