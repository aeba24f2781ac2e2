package dev.runbook.cli.apply;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.inventory.FactGatheringProgress;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ProgressTicker;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Displays planning progress and any problems found, and records them for the report files. */
public final class PlanningProgressPrinter implements PlanListener {

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    private final ReportCollector reporting;
    private final boolean runsProbes;

    private final long startNanos = System.nanoTime();
    private final Set<String> reportedExclusions = new HashSet<>();
    private Duration nextProgress = PROGRESS_INTERVAL;

    public PlanningProgressPrinter(ReportCollector reporting, boolean runsProbes) {
        this.reporting = reporting;
        this.runsProbes = runsProbes;
    }

    @Override
    public boolean isProbeExecutionAllowed() {
        return runsProbes;
    }

    /** Returns the last line of a command that has started no run. */
    String describeUnchangedHosts() {
        return "Nothing was changed" + describeProbeCaveat() + ".";
    }

    private String describeProbeCaveat() {
        return runsProbes ? ", unless a command that --run-probes allowed has made a change" : "";
    }

    @Override
    public void onProblems(List<Problem> problems) {
        // A command may plan several runs without the same hosts.
        var unreported = new ArrayList<Problem>();
        for (var problem : problems) {
            var excluded = UnreachableHostPolicy.findHostsDeclaredUnreachable(List.of(problem));
            if (excluded.isEmpty() || problem.isError() || reportedExclusions.addAll(excluded)) {
                unreported.add(problem);
            }
        }
        reporting.reportProblems(unreported);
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
        return FactGatheringProgress.start(reporting.terminal(), fleet, reporting.clock());
    }

    /** Prints from the planning thread instead of a timer, so that no line interrupts a prompt. */
    @Override
    public void onPlanningProgress(String description) {
        var elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        if (elapsed.compareTo(nextProgress) >= 0) {
            nextProgress = elapsed.plus(PROGRESS_INTERVAL);
            onNotice(description + ": " + elapsed.toSeconds() + " s elapsed");
        }
    }

    @Override
    public void onPlan(Plan plan) {
        reporting.recordPlan(plan);
    }

    /** Prints that no run starts, and returns the exit status. The engine has reported all problems except missing inputs. */
    public ExitCode printRefusal(PlanResult.Refusal refusal) {
        if (refusal instanceof PlanResult.MissingInput) {
            onProblems(refusal.problems());
        }
        long errors = refusal.problems().stream().filter(Problem::isError).count();
        boolean storeFailed = refusal.problems().stream()
                .anyMatch(problem -> problem.code().equals(BackupDownloadCache.STORE_ACCESS_FAILED));
        return printRunBlockedError(
                CountFormatter.format(errors, "problem blocks", "problems block") + " the run; nothing was changed"
                        + describeProbeCaveat(),
                refusal instanceof PlanResult.PreflightFailure || storeFailed
                        ? ExitCode.PREFLIGHT
                        : ExitCode.BAD_INPUT);
    }

    /** Prints the errors of a check that follows the planning, and returns the exit status. */
    ExitCode printFailedCheck(List<Problem> problems) {
        onProblems(problems);
        return printRefusal(new PlanResult.PreflightFailure(problems));
    }

    ExitCode printRunBlockedError(String reason, ExitCode code) {
        reporting.terminal().emitJson(new CliJsonOutput.CommandRefused(reason, code.number()));
        onNotice(describeUnchangedHosts());
        return code;
    }
}
