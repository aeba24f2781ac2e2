package dev.runbook.cli.apply;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.inventory.FactGatheringProgress;
import dev.runbook.cli.options.InventoryCheck;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ProgressTicker;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.engine.controller.PlanListener;
import dev.runbook.engine.controller.PlanResult;
import dev.runbook.engine.controller.ProgressTracker;
import dev.runbook.engine.controller.UsageException;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;

/** Displays planning progress and any problems found, and records them for the report files. */
public final class PlanningProgressPrinter implements PlanListener {
    /** Decides which commands of an author may run during planning. */
    public enum ProbePolicy {
        REFUSE,
        /** A runbook's probes run if the user confirms them at a prompt. */
        ASK,
        /** A runbook's probes run, because the user has passed {@code --yes}. */
        CONFIRMED,
        /** A runbook's probes and a playbook's tasks with {@code check_mode: false} run, for {@code --run-probes}. */
        RUN_ALL
    }

    private final ReportCollector reporting;
    private final Clock clock;
    private final ProbePolicy probes;
    private final InventoryCheck inventoryCheck;
    private boolean hasConfirmedProbes;

    public PlanningProgressPrinter(
            ReportCollector reporting, Clock clock, ProbePolicy probes, InventoryCheck inventoryCheck) {
        this.reporting = reporting;
        this.clock = clock;
        this.probes = probes;
        this.inventoryCheck = inventoryCheck;
    }

    InventoryCheck inventoryCheck() {
        return inventoryCheck;
    }

    @Override
    public boolean isProbeExecutionAllowed() {
        return probes == ProbePolicy.RUN_ALL;
    }

    @Override
    public boolean confirmProbes(List<String> commands) {
        if (probes == ProbePolicy.REFUSE) {
            return false;
        }
        onNotice("The plan needs the output of these probes, which the runbook declares read-only:");
        commands.forEach(command -> onNotice("  " + command));
        boolean isConfirmed = probes != ProbePolicy.ASK || reporting.terminal().confirm("Run these commands now?");
        hasConfirmedProbes |= isConfirmed;
        return isConfirmed;
    }

    /** Returns the last line of a command that has started no run. */
    String describeUnchangedHosts() {
        return "Nothing was changed" + describeProbeCaveat() + ".";
    }

    private String describeProbeCaveat() {
        if (isProbeExecutionAllowed()) {
            return ", unless a command that --run-probes allowed has made a change";
        }
        return hasConfirmedProbes ? ", unless a probe has made a change" : "";
    }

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
                    var problems = inventoryCheck.findProblems(prepared);
                    if (!problems.isEmpty()) {
                        onProblems(problems);
                        yield printRunBlockedError(problems, ExitCode.PREFLIGHT);
                    }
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
                CountFormatter.format(errors, "problem blocks", "problems block") + " the run; nothing was changed"
                        + describeProbeCaveat(),
                code);
    }

    ExitCode printRunBlockedError(String reason, ExitCode code) {
        reporting.terminal().emitJson(new CliJsonOutput.CommandRefused(reason, code.number()));
        onNotice(describeUnchangedHosts());
        return code;
    }
}
