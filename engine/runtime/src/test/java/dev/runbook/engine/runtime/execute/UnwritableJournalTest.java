package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.journal.RunState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a run stops if the controller's disk fills up at any journal record, and can be rolled back or resumed
 * once space is available.
 */
@Tag("root")
@Tag("slow")
class UnwritableJournalTest extends TwoHostsFixture {
    /**
     * The last step runs on one host. A failed write would cancel the command on a second host at an unpredictable
     * point, and only the operator can decide whether to repeat that command.
     */
    private static final String LAST_STEP_ON_ONE_HOST = RUNBOOK.replace("name: after it,", "name: after it, hosts: a,");

    private static final int RECORD_COUNT = 16;

    static IntStream listRecordPositions() {
        return IntStream.range(0, RECORD_COUNT);
    }

    @Test
    void coversEveryRecordOfTheRun() throws IOException {
        var run = new LocalHostsRun(directory, LAST_STEP_ON_ONE_HOST, a, b);
        assertThat(run.apply()).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(run.events()).hasSize(RECORD_COUNT);
    }

    @ParameterizedTest
    @MethodSource("listRecordPositions")
    void stopsRunWhenJournalDiskIsFullAndEndsRunLater(int records) throws IOException {
        var run = new LocalHostsRun(directory, LAST_STEP_ON_ONE_HOST, a, b);

        var outcome = run.newController()
                .withJournal(file -> failOnceAfter(records, file))
                .apply();

        assertThat(run.events()).hasSize(records);
        if (run.state().plan().isEmpty()) {
            assertThat(outcome).isInstanceOf(RunOutcome.NotStartedOutcome.class);
            assertAllRolledBack();
            return;
        }
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        RunOutcome.InterruptedOutcome.class,
                        interrupted ->
                                assertThat(interrupted.cause().toString()).contains("No space left", "--from-node"));
        if (run.state().phase() == RunState.RunPhase.FORWARD) {
            assertThat(run.rollBack()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
            assertAllRolledBack();
        } else {
            assertThat(run.resume()).isEqualTo(new RunOutcome.SuccessOutcome());
            assertThat(listCreated(a)).containsExactlyInAnyOrder("one", "two", "three");
            assertThat(listCreated(b)).containsExactlyInAnyOrder("one", "two");
            assertNoneLocked();
        }
    }

    /** Only one write fails, to check that the controller writes nothing after the record that failed. */
    private static RunJournal failOnceAfter(int records, RunJournal journal) {
        var writes = new AtomicInteger();
        return event -> {
            if (writes.getAndIncrement() == records) {
                throw new UncheckedIOException(
                        "the journal cannot be written: No space left on device", new IOException());
            }
            journal.append(event);
        };
    }
}
