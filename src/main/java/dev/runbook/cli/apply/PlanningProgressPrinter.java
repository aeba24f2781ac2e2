package dev.runbook.cli.apply;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.inventory.FactGatheringProgress;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ProgressTicker;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.formats.text.ByteSizeFormatter;
import dev.runbook.formats.text.CountFormatter;
import dev.runbook.reports.json.CliJsonOutput;
import dev.runbook.runner.PlanListener;
import dev.runbook.runner.PlanResult;
import dev.runbook.runner.ProgressTracker;
import dev.runbook.runner.UsageException;
import dev.runbook.runtime.plan.Plan;
import dev.runbook.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;

/** Displays planning progress and any problems found, and records them for the report files. */
public record PlanningProgressPrinter(ReportCollector reporting, Clock clock, boolean isProbeExecutionAllowed)
        implements PlanListener {
    @Override
    public void onProblems(List<Problem> problems) {
        reporting.reportProblems(problems);
    }

    @Override
    public void onNotice(String text) {
        reporting.terminal().printNote(text);
    }

    @Override
    public ProgressTracker onFileRead(Path file) {
        return ProgressTicker.start(
                reporting.terminal(),
                () -> "Reading " + file + " ("
                        + ByteSizeFormatter.format(file.toFile().length()) + ")")::close;
    }

    @Override
    public ProgressTracker onFactGathering(NodeSet fleet) {
        return FactGatheringProgress.start(reporting.terminal(), fleet, clock);
    }

    @Override
    public void onPlan(Plan plan) {
        reporting.recordPlan(plan);
    }

    public interface PlanConsumer {
        ExitCode use(PlanResult.PreparedPlan prepared) throws UsageException, IOException;
    }

    /** Passes a prepared plan to the command and then closes the plan. If planning failed, reports the failure. */
    public ExitCode handlePlanResult(PlanResult result, PlanConsumer command) throws UsageException, IOException {
        return switch (result) {
            case PlanResult.PreparedPlan prepared -> {
                try (prepared) {
                    yield command.use(prepared);
                }
            }
            case PlanResult.InvalidInput(var problems) -> printRunBlockedError(problems, ExitCode.BAD_INPUT);
            case PlanResult.PreflightFailure(var problems) -> printRunBlockedError(problems, ExitCode.PREFLIGHT);
            case PlanResult.MissingInput missing -> {
                onProblems(missing.problems());
                yield printRunBlockedError(missing.problems(), ExitCode.BAD_INPUT);
            }
        };
    }

    private ExitCode printRunBlockedError(List<Problem> problems, ExitCode code) {
        long errors = problems.stream().filter(Problem::isError).count();
        return printRunBlockedError(
                CountFormatter.format(errors, "problem blocks", "problems block") + " the run; nothing was changed",
                code);
    }

    ExitCode printRunBlockedError(String reason, ExitCode code) {
        reporting.terminal().emitJson(new CliJsonOutput.CommandRefused(reason, code.number()));
        onNotice("Nothing was changed.");
        return code;
    }
}
