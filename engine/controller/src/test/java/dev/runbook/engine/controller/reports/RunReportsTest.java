package dev.runbook.engine.controller.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.text.MultiHostOutputLine;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the text reports of a successful run, and of a failed run whose rollback cannot undo one action. */
class RunReportsTest {
    private static String renderReports(List<RunEvent> events) {
        var progress = new RunProgressFormatter(OutputStyle.PLAIN, 4);
        progress.setVerbosity(RunProgressFormatter.Verbosity.DETAILED);
        var lines = new ArrayList<String>();
        lines.add("--- progress");
        events.forEach(event -> lines.addAll(progress.render(event)));
        lines.add("--- timings");
        lines.addAll(RunTimingReport.render(events));
        lines.add("--- afterwards");
        lines.addAll(new RunHistoryFormatter(OutputStyle.PLAIN).render("20260102-030405-abcd", events));
        return String.join("\n", lines) + "\n";
    }

    @Test
    void rendersSuccessfulRun() throws IOException {
        GoldenFiles.assertMatches("report/succeeding.txt", renderReports(SampleRuns.successfulRun()));
    }

    @Test
    void rendersFailedRun() throws IOException {
        GoldenFiles.assertMatches("report/failing.txt", renderReports(SampleRuns.failedRun()));
    }

    @Test
    void rendersUnfinishedActionsAndFailureCauses() throws IOException {
        var failures = new FailureFormatter(OutputStyle.PLAIN);
        var lines = new ArrayList<String>();
        lines.addAll(failures.renderFailedActions(List.of(new RunOutcome.UnresolvedAction(
                "etcd1", "Stop every member", "start etcd.service", SampleRuns.FAILURE))));
        lines.addAll(failures.renderStopCause(
                new RunEvent.StopCause.HostLost(1, "Stop every member", "etcd1", "no route to host")));
        lines.addAll(failures.renderStopCause(new RunEvent.StopCause.StopRequested("Ctrl-C")));
        GoldenFiles.assertMatches("report/failures.txt", String.join("\n", lines) + "\n");
    }

    @Test
    void printsSharedFailureCauseOnlyOnce() {
        var actions = new ArrayList<RunOutcome.UnresolvedAction>();
        for (var step : List.of("Verify", "Write")) {
            for (int host = 1; host <= 3; host++) {
                actions.add(new RunOutcome.UnresolvedAction(
                        "cp" + host,
                        step,
                        "wait until 10.0.0." + host + " accepts writes",
                        OperationFailure.of("NOSPACE is active")));
            }
        }

        assertThat(new FailureFormatter(OutputStyle.PLAIN).renderFailedActions(actions))
                .containsExactly(
                        "  cp1, cp2, cp3: gave up waiting until <address> accepts writes  [Verify]",
                        "  cp1, cp2, cp3: gave up waiting until <address> accepts writes  [Write]",
                        "    because: NOSPACE is active");
    }

    @Test
    void mergesOnlyEquivalentLinesAndKeepsTheirOrder() {
        var lines = new TreeMap<>(Map.of(
                "cp1", List.of("restore cp1", "move /a", "transfer leadership to cp3", "start"),
                "cp2", List.of("restore cp2", "move /b", "transfer leadership to cp1", "start")));

        assertThat(MultiHostOutputLine.mergeLinesAcrossHosts(lines))
                .map(MultiHostOutputLine::format)
                .containsExactly(
                        "cp1, cp2: restore <host>",
                        "cp1: move /a",
                        "cp1: transfer leadership to cp3",
                        "cp2: move /b",
                        "cp2: transfer leadership to cp1",
                        "cp1, cp2: start");
    }

    @Test
    void namesSkippedStepOnlyInDetailedOutput() {
        var skipped =
                new RunEvent.StepIntended(Instant.EPOCH, 2, "Raise the quota", "restart-etcd", Set.of(), Map.of());

        var progress = new RunProgressFormatter(OutputStyle.PLAIN, 4);
        assertThat(progress.render(skipped)).isEmpty();
        assertThat(progress.render(new RunEvent.CommitBegan(Instant.EPOCH, 3))).startsWith("[ 3/4] (nothing to do)");

        progress.setVerbosity(RunProgressFormatter.Verbosity.DETAILED);
        assertThat(progress.render(skipped)).containsExactly("[ 3/4] Raise the quota  (skipped)");
    }

    @Test
    void printsNoteOnceForAllHostsThatShareIt() {
        var actions = List.<Action>of(new ControllerEvaluatedAction.PrintMessage("message"));
        var progress = new RunProgressFormatter(OutputStyle.PLAIN, 1);
        var _ = progress.render(new RunEvent.StepIntended(
                Instant.EPOCH,
                0,
                "Restore",
                "restore",
                Set.of(),
                Map.of("cp1", actions, "cp2", actions, "cp3", actions)));

        assertThat(progress.render(endWithNote("cp3", "slow"))).isEmpty();
        assertThat(progress.render(endWithNote("cp2", "other"))).isEmpty();
        assertThat(progress.render(endWithNote("cp1", "slow")))
                .containsExactly("        cp1, cp3: slow", "        cp2: other");
    }

    @Test
    void printsWaitingNoteWhenRunStops() {
        var actions = List.<Action>of(new ControllerEvaluatedAction.PrintMessage("message"));
        var progress = new RunProgressFormatter(OutputStyle.PLAIN, 1);
        var _ = progress.render(new RunEvent.StepIntended(
                Instant.EPOCH, 0, "Restore", "restore", Set.of(), Map.of("cp1", actions, "cp2", actions)));

        assertThat(progress.render(endWithNote("cp1", "slow"))).isEmpty();
        assertThat(progress.finish(Optional.empty())).containsExactly("        cp1: slow");
    }

    private static RunEvent endWithNote(String host, String note) {
        return new RunEvent.ActionEnded(
                Instant.EPOCH, 0, host, 0, new ActionResult.SuccessResult(Duration.ZERO, Optional.of(note)));
    }

    @Test
    void showsCommandWithShellQuoting() {
        assertThat(CommandText.formatCommandLine(List.of("sh", "-c", "echo it's $HOME", "", "--to=/a")))
                .isEqualTo("sh -c 'echo it'\\''s $HOME' '' --to=/a");
    }
}
