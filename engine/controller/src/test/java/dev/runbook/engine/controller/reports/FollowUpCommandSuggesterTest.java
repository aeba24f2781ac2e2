package dev.runbook.engine.controller.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.FailureReport;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.ExitState;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState.RunPhase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FollowUpCommandSuggesterTest {
    private static final Instant AT = Instant.EPOCH;
    private static final StopCause CAUSE = new StopCause.StopRequested("the test");

    static List<List<RunEvent>> listJournals() {
        var lockedOut = new StopCause.LoginFailed(Map.of("a", "refused"), Optional.of("the key is gone"));
        var report = new FailureReport(List.of(), 0, false, false, Map.of(), Optional.empty());
        var failed = new RunEvent.RunFailed(AT, lockedOut, 1, report, List.of());
        var rollback = new RunEvent.RollbackBegan(AT, CAUSE);
        return List.of(
                List.of(),
                createJournal(),
                createJournal(new RunEvent.CommitBegan(AT, 0)),
                createJournal(new RunEvent.RunCommitted(AT, 0)),
                createJournal(failed),
                createJournal(failed, new RunEvent.RunEnded(AT, ExitState.STOPPED)),
                createJournal(rollback),
                createJournal(rollback, new RunEvent.RunEnded(AT, ExitState.PAUSED)),
                createJournal(rollback, new RunEvent.RunEnded(AT, ExitState.ROLLED_BACK)),
                createJournal(new RunEvent.RunEnded(AT, ExitState.SUCCEEDED)));
    }

    private static List<RunEvent> createJournal(RunEvent... last) {
        var step = new RunPlan.Step(
                0,
                "step",
                "checkpoint",
                Set.of(StepExecutionRole.CHECKPOINT),
                Map.of("a", List.of()),
                false,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        var call = new RunEvent.RunInvocation("site.yml", List.of(), Map.of(), "artifacts");
        var events = new ArrayList<RunEvent>(List.of(
                new RunEvent.RunBegan(AT, "run", "test", List.of("a"), 1, call, Optional.empty()),
                new RunEvent.RunPlanned(AT, new RunPlan(List.of(step)), Optional.empty()),
                step.toWriteAheadEvent(AT)));
        events.addAll(List.of(last));
        return events;
    }

    @Test
    void hasJournalForEveryPhase() {
        assertThat(listJournals().stream()
                        .map(events -> JournalFile.replayEvents(events).phase()))
                .containsOnly(RunPhase.values());
    }

    @ParameterizedTest
    @MethodSource("listJournals")
    void offersTheCommandsThatTheDecisionAccepts(List<RunEvent> events) {
        var state = JournalFile.replayEvents(events);
        var accepted = new ArrayList<String>();
        if (RunDecision.acceptsResume(state)) {
            accepted.add("resume");
        }
        // A rollback that has begun needs no second command.
        if (RunDecision.acceptsRollback(state) && state.phase() != RunPhase.BACKWARD) {
            accepted.add("rollback");
        }

        for (var outcome : List.of(
                new RunOutcome.InterruptedOutcome(CAUSE),
                new RunOutcome.DecisionRequiredOutcome(List.of()),
                new RunOutcome.CheckpointOutcome(CAUSE, 0, List.of(), List.of(), true),
                new RunOutcome.StoppedOutcome(CAUSE, "", List.of(), List.of()),
                new RunOutcome.ManualInterventionOutcome(CAUSE, false, List.of(), Set.of()))) {
            assertThat(listOffered(events, outcome))
                    .as("%s in %s", outcome, state.phase())
                    .isEqualTo(accepted);
        }
    }

    @Test
    void offersNoRollbackIfTheHostsForbidIt() {
        var blocked = new RunOutcome.InterruptedOutcome(CAUSE, Optional.of("a member has taken writes"));

        assertThat(listOffered(createJournal(), blocked)).containsExactly("resume");
        assertThat(listOffered(createJournal(), new RunOutcome.LockLostOutcome("another controller")))
                .containsExactly("resume");
    }

    private static List<String> listOffered(List<RunEvent> events, RunOutcome outcome) {
        var commands = new FollowUpCommandSuggester("run", events)
                .suggestCommandsFor(outcome).stream()
                        .map(followUp -> followUp.command().toString())
                        .toList();
        return List.of("resume", "rollback").stream()
                .filter(name -> commands.stream().anyMatch(command -> command.contains(name + " run")))
                .toList();
    }
}
