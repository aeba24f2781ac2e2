package dev.runbook.cli.apply;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.options.PlanVerbosityOptions;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.ReportFile;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.finallysection.FinallySectionRunner;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.reports.html.PlanReportPage;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.controller.reports.json.JsonOutputEnums;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.sequence.RunSequence;
import dev.runbook.engine.controller.stages.StageDriver;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.PrerequisiteRunbook;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.runtime.planfile.SavedPlanFile;
import dev.runbook.etcd.cluster.downtime.DowntimeEstimate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "plan",
        subcommands = PlanCommand.ShowPlanCommand.class,
        description = "Checks every host and shows what apply would do, including each flag change. Makes no changes.")
public final class PlanCommand extends AbstractPlanningCommand {

    @Option(
            names = "--run-probes",
            description = "Run the commands of the tasks that have `check_mode: false`. Do not use"
                    + " this option for a file that you have not reviewed.")
    boolean runProbes;

    @Option(names = "--detailed-exitcode", description = "Exit with status 6 if changes are pending.")
    boolean detailedExitCode;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description =
                    "Save the plan to a file. `runbook apply FILE` applies exactly this plan, and can do so only once.")
    @Nullable
    Path file;

    public PlanCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    ExitCode runWithReports(ReportCollector reporting) throws UsageException, IOException {
        return reporting.runAndWriteReports(() -> planRunbook(reporting));
    }

    private ExitCode planRunbook(ReportCollector reporting) throws UsageException, IOException {
        var clock = environment.clock();
        var terminal = reporting.terminal();
        var store = new StateDirectory(environment).openRunStore();
        var run = RunIdentityGenerator.createRunIdentity(store, clock);
        var decrypted = new DecryptedFileCleaner(store, clock);
        try (var directory = decrypted.getDirectoryForRun(run.id(), environment::printWarningAtExit)) {
            var backups = createBackupCache(terminal, directory);
            var code = planRunbook(
                    reporting, store, run, options.target.buildRequest().with(backups));
            if (file != null && (code == ExitCode.DONE || code == ExitCode.CHANGES)) {
                decrypted.keepForSavedPlan(run.id());
            }
            return code;
        } finally {
            decrypted.removeUnusedRunFiles(run.id(), terminal::printNote);
        }
    }

    private ExitCode planRunbook(ReportCollector reporting, RunStore store, RunIdentity run, RunbookLoadRequest request)
            throws UsageException, IOException {
        var terminal = reporting.terminal();
        var hosts = new CliHostConnector(connections);
        var view = new PlanningProgressPrinter(reporting, runProbes);
        var engine = new Engine(store, hosts, environment.clock());
        var withCredentials = hosts.attachCredentials(request);
        var sequence = RunSequence.prepare(engine, withCredentials, run, view);
        var result = sequence.isPresent()
                ? sequence.get().firstPlan()
                : engine.plan(withCredentials, run, completeness.strict, view);
        if (result instanceof PlanResult.MissingInput missing
                && request.runbook().equals(options.runbook())) {
            return planRunbookThatCreatesMissingInput(reporting, store, missing.source(), missing.file());
        }
        if (result instanceof PlanResult.Refusal refusal) {
            return view.printRefusal(refusal);
        }
        try (var ready = (PlanResult.PreparedPlan) result) {
            var problems = options.target.inventoryCheck().findProblems(ready);
            if (!problems.isEmpty()) {
                return view.printFailedCheck(problems);
            }
            if (file != null) {
                ready.requireSingleStage("save the plan");
                if (sequence.isPresent()) {
                    sequence.get().requireSingleRun();
                }
            }
            var impact = new RestoreImpactPreview(ready, false);
            impact.startComparison(terminal, file != null || reporting.isHtmlReportEnabled());
            var outage = DowntimeEstimate.of(ready.plan(), store);
            new PlanPrinter(terminal, details.isDetailed())
                    .print(ready.plan(), ready.call(), outage, () -> impact.awaitLines(terminal, details.isDetailed()));
            terminal.printLines(FinallySectionRunner.describe(ready.call().supplementaryPlanDataOrEmpty()));
            sequence.ifPresent(found -> terminal.printLines(found.details()));
            terminal.println(view.describeUnchangedHosts());
            var context = new PlanReportPage.PlanPageContext(
                    ready.call(),
                    outage.forecast(),
                    impact.detailLines(),
                    Optional.ofNullable(file).map(Path::toString));
            reporting.setExtraDetailsForPlanPage(context);

            if (file != null) {
                savePlan(
                        terminal,
                        file,
                        SavedPlan.of(
                                        Catalog.installed(),
                                        ready.plan(),
                                        ready.call(),
                                        ready.inventory().get(),
                                        impact.detailLines())
                                .withTasks(ready.listTasks(), ready.driver().map(StageDriver::saveEvaluation)),
                        !ready.secrets().values().isEmpty());
            }
            boolean pending = detailedExitCode && (ready.plan().hasChanges() || sequence.isPresent());
            return pending ? ExitCode.CHANGES : ExitCode.DONE;
        }
    }

    /**
     * Plans the prerequisite runbook that creates a missing input file. The main runbook can be planned only after the
     * file exists.
     */
    private ExitCode planRunbookThatCreatesMissingInput(
            ReportCollector reporting, RunStore store, PrerequisiteRunbook source, Path target)
            throws UsageException, IOException {
        var name = source.input().name();
        var create = "run "
                + SuggestedCommand.apply(source.request().runbook().toString())
                        .withInputs("to=FILE")
                        .inBackticks();
        var repeat = ", then repeat this command with -e " + name + "=FILE";
        var condition = source.input().fromIf();
        var separately = condition
                .map(input -> create + " with the same " + name + " and " + input + repeat + " and without " + input)
                .orElse(create + repeat);
        if (file != null) {
            throw new UsageException("cannot save a plan "
                    + condition.map(input -> "with the input \"" + input).orElse("without the input \"" + name)
                    + "\"; " + separately);
        }
        var run = RunIdentityGenerator.createRunIdentity(store, environment.clock());
        var code = planRunbook(reporting, store, run, source.createLoadRequestWithOutputPath(target));
        if (code == ExitCode.DONE || code == ExitCode.CHANGES) {
            var text =
                    "This is the plan for " + source.request().runbook() + ", which creates the file for the input \""
                            + name + "\". `apply` runs this plan first, then plans " + options.runbook()
                            + " with the result, and asks for confirmation. --yes confirms both plans. To read the second"
                            + " plan without a terminal, " + separately + ".";
            reporting.terminal().println(text);
        }
        return code;
    }

    private static void savePlan(Terminal terminal, Path file, SavedPlan saved, boolean hasSecrets)
            throws UsageException {
        AtomicFile.writePrivate(file, SavedPlanFile.write(Catalog.installed(), saved));
        terminal.emitJson(new CliJsonOutput.FileWritten(file.toString(), JsonOutputEnums.FileKind.PLAN));
        terminal.println("Saved the plan to " + file + ". Keep it private, because it includes file contents.");
        var apply = SuggestedCommand.of("apply", file.toString());
        if (hasSecrets && RunSecrets.areSecretInputsUsedBy(saved)) {
            terminal.println("  next: " + apply.withInputs("@FILE") + "   with the secret inputs");
        } else if (saved.lacksArguments()) {
            terminal.println("  next: " + apply + "   with the same arguments of -e"
                    + (hasSecrets && RunSecrets.areSecretsUsedBy(saved) ? ", and the same vault password or key" : ""));
        } else if (hasSecrets && RunSecrets.areSecretsUsedBy(saved)) {
            terminal.println("  next: " + apply + "   with the same vault password or key");
        } else {
            terminal.println("  next: " + apply);
        }
    }

    @Command(name = "show", description = "Shows a saved plan without connecting to any host.")
    static final class ShowPlanCommand extends AbstractCommand {
        @Parameters(paramLabel = "FILE", description = "A plan file created by `runbook plan -o`.")
        Path file = Path.of("");

        @Option(
                names = "--html",
                paramLabel = "FILE",
                description = "Write the plan as a self-contained HTML page instead of printing it.")
        @Nullable
        Path html;

        @Mixin
        PlanVerbosityOptions details = new PlanVerbosityOptions();

        ShowPlanCommand(CommandEnvironment environment) {
            super(environment);
        }

        @Override
        protected ExitCode execute(Terminal terminal) throws UsageException {
            var saved = PlanFile.read(file);
            var outage = DowntimeEstimate.of(saved.plan(), new StateDirectory(environment).openRunStore());
            if (html != null) {
                var context = new PlanReportPage.PlanPageContext(
                        saved.call(), outage.forecast(), saved.impact(), Optional.of(file.toString()));
                ReportFile.writePage(terminal, html, PlanReportPage.render(saved.plan(), context));
                return ExitCode.DONE;
            }
            terminal.printProblems(saved.plan().warnings());
            new PlanPrinter(terminal, details.isDetailed()).print(saved.plan(), saved.call(), outage, saved::impact);
            terminal.printLines(FinallySectionRunner.describe(saved.call().supplementaryPlanDataOrEmpty()));
            terminal.println("Created at " + saved.plan().run().planned() + " from "
                    + saved.call().runbookFile() + ".");
            return ExitCode.DONE;
        }
    }
}
