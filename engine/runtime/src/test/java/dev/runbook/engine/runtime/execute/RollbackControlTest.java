package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.runtime.execute.RunCancellationSignal.CancellationMode;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when a rollback starts, stops and continues. */
@Tag("root")
class RollbackControlTest extends TwoHostsFixture {
    private static Predicate<RunEvent> isStartOfStep(int step) {
        return event -> event instanceof RunEvent.StepIntended intended && intended.step() == step;
    }

    private RunOutcome applyAndRequestRollback(Predicate<RunEvent> after) throws IOException {
        // The executor checks for a request before each step, so another step must follow the last request.
        var lastStep = "  - {name: last, command: {argv: [mkdir, /var/lib/four], undo: [rm, -df, /var/lib/four]}}\n";
        var run = new LocalHostsRun(directory, RUNBOOK + lastStep, a, b);
        var outcome = run.newController()
                .withStopRequest(CancellationMode.ROLL_BACK, after)
                .apply();
        assertThat(run.events()).anyMatch(after);
        return outcome;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void honorsRollbackRequestBeforeCommit(int step) throws IOException {
        assertThat(applyAndRequestRollback(isStartOfStep(step))).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertAllRolledBack();
    }

    @ParameterizedTest
    @ValueSource(classes = {RunEvent.CommitBegan.class, RunEvent.RunCommitted.class})
    void ignoresRollbackRequestDuringCommit(Class<?> event) throws IOException {
        assertThat(applyAndRequestRollback(event::isInstance)).isEqualTo(new RunOutcome.SuccessOutcome());
        assertCreatedOnAllHosts("one", "two", "three", "four");
    }

    @Test
    void ignoresRollbackRequestAfterCommit() throws IOException {
        assertThat(applyAndRequestRollback(isStartOfStep(3))).isEqualTo(new RunOutcome.SuccessOutcome());
        assertCreatedOnAllHosts("one", "two", "three", "four");
    }

    @Test
    void interruptsRollbackOnImmediateStopRequest() throws IOException {
        var run = new LocalHostsRun(directory, """
            name: Test
            hosts: all
            steps:
              - {name: first, command: {argv: [mkdir, /var/lib/one], undo: [rm, -df, /var/lib/one]}}
              - {name: second, command: {argv: [mkdir, /var/lib/two], undo: [rm, -df, /var/lib/two]}}
              - {name: fails, hosts: a, command: {argv: ["false"], undo: ["true"]}}
              - {name: Commit, commit: }
            """, a, b);
        var outcome = run.newController()
                .withStopRequest(
                        CancellationMode.STOP_NOW,
                        event -> event instanceof RunEvent.StepUndoBegan began && began.step() == 1)
                .apply();
        assertThat(outcome).isInstanceOf(RunOutcome.InterruptedOutcome.class);
        assertAllLocked();
        assertThat(run.events()).noneMatch(event -> event instanceof RunEvent.StepUndoBegan began && began.step() < 1);

        assertThat(run.rollBack()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertAllRolledBack();
    }

    @Test
    void neverRollsBackCommittedRun() throws IOException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        // The step after the commit fails if its directory exists.
        Files.createDirectory(b.disk().resolve("three"));
        assertThat(run.apply()).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        assertThat(run.state().phase()).isEqualTo(RunState.RunPhase.COMMITTED);
        assertThat(run.state()
                        .applyEvent(new RunEvent.CommitBegan(LocalHostsRun.NOW, 4))
                        .phase())
                .isEqualTo(RunState.RunPhase.COMMITTED);
        assertThatThrownBy(run::rollBack).hasMessageContaining("committed");
        assertCreatedOnAllHosts("one", "two", "three");
    }

    /**
     * Hosts identify commands by sequence number, so each undo action needs a unique number that stays the same when
     * the rollback is retried.
     */
    @ParameterizedTest
    @ValueSource(strings = {"one", "two", "three"})
    void runsEachUndoCommandOnceWhenRollbackIsRetried(String blocked) throws IOException {
        var run = new LocalHostsRun(directory, """
            name: Test
            hosts: all
            steps:
              - name: create
                commands:
                  items:
                    - {argv: [mkdir, /var/lib/one], undo: [rmdir, /var/lib/one]}
                    - {argv: [mkdir, /var/lib/two], undo: [rmdir, /var/lib/two]}
                    - {argv: [mkdir, /var/lib/three], undo: [rmdir, /var/lib/three]}
              - {name: blocks an undo, command: {argv: [touch, /var/lib/%s/file], undo: ["true"]}}
              - {name: fails, command: {argv: ["false"], undo: ["true"]}}
              - {name: Commit, commit: }
            """.formatted(blocked), a);
        assertThat(run.apply()).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        Files.delete(a.disk().resolve(blocked).resolve("file"));
        // A repeated rmdir would fail, and a skipped rmdir would leave its directory.
        assertThat(run.rollBack()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertAllRolledBack();
    }
}
