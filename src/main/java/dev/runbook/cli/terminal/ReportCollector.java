package dev.runbook.cli.terminal;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.options.ReportOptions;
import dev.runbook.cli.options.RunbookOptions;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.LockOwnerName;
import dev.runbook.engine.controller.reports.CliCommandResults;
import dev.runbook.engine.controller.reports.FailureFormatter;
import dev.runbook.engine.controller.reports.html.PlanReportPage;
import dev.runbook.engine.controller.reports.html.ReportPages;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.controller.reports.json.JsonOutputEnums;
import dev.runbook.engine.controller.reports.junit.JunitSuiteBuilder;
import dev.runbook.engine.controller.reports.junit.JunitXmlWriter;
import dev.runbook.engine.controller.reports.markdown.MarkdownSummary;
import dev.runbook.engine.controller.reports.sarif.SarifReport;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.prove.SimulationResults;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects a command's problems and events, and writes them to the requested report files when it finishes. */
public final class ReportCollector {
    private final Terminal terminal;
    private final ReportOptions options;
    private final CiEnvironment server;
    private final Clock clock;
    private final String command;
    private final String subject;
    private final Instant startedAt;

    private final List<Problem> problems = new ArrayList<>();
    private final List<RunEvent> events = new ArrayList<>();
    private Optional<Plan> plan = Optional.empty();
    private Optional<RunOutcome> outcome = Optional.empty();
    private Optional<SimulationResults> proof = Optional.empty();
    private Optional<Path> sarif = Optional.empty();
    private Optional<PlanReportPage.PlanPageContext> context = Optional.empty();

    /** The name of a similar shipped runbook, if the requested runbook does not exist. */
    private Optional<String> suggestedRunbook = Optional.empty();

    @FunctionalInterface
    public interface CommandCallback {
        ExitCode runAndWriteReports() throws UsageException, IOException;
    }

    public ReportCollector(Terminal terminal, ReportOptions options, Clock clock, String command, String subject) {
        this.terminal = terminal;
        this.options = options;
        this.server = CiEnvironment.of(terminal.environment());
        this.clock = clock;
        this.command = command;
        this.subject = subject;
        this.startedAt = clock.instant();
    }

    /** Creates a report collector for a command that operates on a runbook. */
    public static ReportCollector of(Terminal terminal, RunbookOptions options, String command) {
        options.target.findShippedRunbook().ifPresent(file -> {
            terminal.emitJson(new CliJsonOutput.ShippedRunbook(file.toString()));
            terminal.println("Using the runbook " + file + ", which is shipped with this program.");
        });
        var collector = new ReportCollector(
                terminal,
                options.reports,
                terminal.environment().clock(),
                command,
                options.runbook().toString());
        collector.suggestedRunbook = options.target.suggestRunbook();
        return collector;
    }

    /** Creates a report collector for a command that writes no report files. */
    public static ReportCollector none(Terminal terminal, Clock clock) {
        return new ReportCollector(terminal, new ReportOptions(), clock, "", "");
    }

    /** Returns the errors and warnings that have been reported so far. */
    public List<Problem> problems() {
        return List.copyOf(problems);
    }

    /** Returns the events of the runs that have ended so far. */
    public List<RunEvent> events() {
        return List.copyOf(events);
    }

    public Terminal terminal() {
        return terminal;
    }

    public Clock clock() {
        return clock;
    }

    /** Returns whether HTML reports are written when the command finishes. */
    public boolean isHtmlReportEnabled() {
        return options.htmlReportDirectory().isPresent()
                || options.htmlReportFile().isPresent();
    }

    /** Enables writing the reported problems to a SARIF file for code scanning tools. */
    public void enableSarif(Path file) {
        sarif = Optional.of(file);
    }

    /** Runs the command and writes the report files, even if the command line turns out to be invalid. */
    public ExitCode runAndWriteReports(CommandCallback work) throws UsageException, IOException {
        for (var file :
                List.of(options.junitReportFile(), options.markdownSummaryFile(), options.htmlReportFile(), sarif)) {
            if (file.isPresent()) {
                ReportFile.requireWritable(file.get());
            }
        }
        if (options.htmlReportDirectory().isPresent()) {
            ReportFile.createDirectory(options.htmlReportDirectory().get());
        }
        try {
            var code = work.runAndWriteReports();
            writeReports();
            return code;
        } catch (UsageException e) {
            problems.add(Problem.onCommandLine("usage-error", String.valueOf(e.getMessage()), ""));
            writeReports();
            throw e;
        }
    }

    public void reportProblems(List<Problem> found) {
        var shown = found.stream().map(this::addRunbookNameHint).toList();

        terminal.printProblems(shown);
        problems.addAll(shown);
    }

    private Problem addRunbookNameHint(Problem problem) {
        return suggestedRunbook.isPresent()
                        && problem.code().equals("file-missing")
                        && problem.summary().startsWith(subject + " ")
                ? Problem.onCommandLine(
                        problem.code(),
                        problem.summary(),
                        problem.next()
                                + ". To use the runbook that is shipped with this program, specify only its name: "
                                + suggestedRunbook.get())
                : problem;
    }

    public void recordPlan(Plan newPlan) {
        plan = Optional.of(newPlan);
    }

    /** Sets the additional information that the plan's HTML page shows. */
    public void setExtraDetailsForPlanPage(PlanReportPage.PlanPageContext pageContext) {
        context = Optional.of(pageContext);
    }

    public void recordSimulationResults(SimulationResults found) {
        proof = Optional.of(found);
        found.groupFailuresByCause()
                .forEach((verdict, count) -> terminal.emitCiErrorAnnotation(
                        "runbook " + command + " " + subject + ": a safety check failed in "
                                + CountFormatter.format(count, "simulated scenario"),
                        String.join("\n", verdict.trace())));
    }

    public void recordEvent(RunEvent event) {
        events.add(event);
    }

    public void recordRunOutcome(RunOutcome result) {
        outcome = Optional.of(result);
        var lines = FailureFormatter.of(OutputStyle.PLAIN, events).renderOutcome(result);
        if (!lines.isEmpty()) {
            terminal.emitCiErrorAnnotation("runbook " + command + " " + subject, String.join("\n", lines));
        }
    }

    private void writeReports() {
        var findings = new CliCommandResults(
                command,
                subject,
                startedAt,
                Duration.between(startedAt, clock.instant()),
                problems,
                plan,
                events,
                outcome,
                proof);
        options.junitReportFile()
                .ifPresent(file -> writeReport(
                        file,
                        JsonOutputEnums.FileKind.JUNIT,
                        JunitXmlWriter.write(JunitSuiteBuilder.build(findings), LockOwnerName.readHostName())));
        sarif.ifPresent(file -> writeReport(
                file,
                JsonOutputEnums.FileKind.SARIF,
                SarifReport.render(
                        ProgramVersion.number(),
                        server.root(),
                        terminal.environment().directory().toAbsolutePath(),
                        subject,
                        problems)));
        options.markdownSummaryFile()
                .ifPresent(
                        file -> writeReport(file, JsonOutputEnums.FileKind.SUMMARY, MarkdownSummary.render(findings)));
        options.htmlReportDirectory()
                .ifPresent(directory -> ReportPages.render(findings, context)
                        .forEach((name, page) ->
                                writeReport(directory.resolve(name), JsonOutputEnums.FileKind.PAGE, page)));
        options.htmlReportFile().ifPresent(file -> {
            // If the command had several runs, the earlier runs only produced inputs for the last run.
            var page = ReportPages.render(findings, context).lastEntry().getValue();
            if (writeReport(file, JsonOutputEnums.FileKind.PAGE, page)) {
                terminal.println("Wrote " + file + ".");
            }
        });
        server.stepSummary()
                .ifPresent(file -> ReportFile.write(
                        terminal,
                        file,
                        MarkdownSummary.render(findings),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND));
    }

    private boolean writeReport(Path file, JsonOutputEnums.FileKind content, String text) {
        boolean written = ReportFile.write(terminal, file, text);
        if (written) {
            terminal.emitJson(new CliJsonOutput.FileWritten(file.toString(), content));
        }
        return written;
    }
}
