package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.local.NamespacedHost;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that another process comes to the same decision as the process that was killed. */
@SuppressWarnings("NullAway.Init") // set before every test
@Tag("root")
class RecoveryWithoutUndoTest {
    private static final String RUNBOOK = """
            hosts: a
            steps:
              - command: {argv: [mkdir, /var/lib/before], undo: [rmdir, /var/lib/before]}
              - {command: {argv: [mkdir, /var/lib/migrated], irreversible: true}, hosts: b}
              - command: {argv: [mkdir, /var/lib/after], undo: [rmdir, /var/lib/after]}
              - command: {argv: ['false'], irreversible: true}
            """;

    @TempDir
    private Path directory;

    private NamespacedHost a;
    private NamespacedHost b;
    private LocalHostsRun run;

    @BeforeEach
    void startHosts() throws Exception {
        a = NamespacedHost.start(directory, "a");
        b = NamespacedHost.start(directory, "b");
        run = new LocalHostsRun(directory, RUNBOOK, a, b);
    }

    @AfterEach
    void stopHosts() {
        a.close();
        b.close();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void stopsAfterCrash(boolean crashesAfterFailure, boolean losesJournal) throws Exception {
        run.applyUntil(event -> crashesAfterFailure
                ? event instanceof RunEvent.RunFailed
                : event instanceof RunEvent.StepEnded ended && ended.step() == 2);
        if (losesJournal) {
            run.adoptJournal(run.takeOver(a));
        }

        assertStoppedAtCommand(run.rollBack());
        assertThat(a.disk().resolve("after")).exists();
        assertThat(a.disk().resolve("runbook/lock")).doesNotExist();
    }

    @Test
    void countsCommandOfUnreachableHostAsChange() throws Exception {
        run.applyUntil(event -> event instanceof RunEvent.StepEnded ended && ended.step() == 1);
        b.powerOff();
        run.adoptJournal(run.takeOver(a));

        assertStoppedAtCommand(run.rollBack());
    }

    @Test
    void passesCommandThatNeverReachedItsHost() {
        run.applyUntil(event -> event instanceof RunEvent.StepIntended step && step.step() == 1);

        assertThat(run.rollBack())
                .isInstanceOfSatisfying(
                        RunOutcome.RolledBackOutcome.class,
                        outcome -> assertThat(outcome.remainingChanges()).isEmpty());
        assertThat(a.disk().resolve("before")).doesNotExist();
    }

    @Test
    void readsEndOfRunFromHosts() throws Exception {
        assertStoppedAtCommand(run.apply());

        run.adoptJournal(run.takeOver(a));

        assertThat(run.state().phase()).isEqualTo(RunState.RunPhase.ENDED);
        assertStoppedAtCommand(RunOutcome.StoppedOutcome.of(run.state()));
        assertThat(run.state().canResumeAfterStop()).isTrue();
    }

    private void assertStoppedAtCommand(RunOutcome outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        RunOutcome.StoppedOutcome.class,
                        stopped -> assertThat(stopped.obstacle()).startsWith("step 2 (command) on b has no undo"));
        assertThat(a.disk().resolve("before")).exists();
        assertThat(run.state().isStopped()).isTrue();
    }
}
