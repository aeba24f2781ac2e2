package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import dev.runbook.engine.transport.local.NamespacedHost;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a controller stops immediately, at any stage, when another controller takes over its run. */
@Tag("root")
class FencingTest extends TwoHostsFixture {
    private static final NodeLockRequest OTHER =
            new NodeLockRequest(LocalHostsRun.RUN.id(), 9, "you@there, process 7", LocalHostsRun.NOW);
    private static final String TAKEN_OVER = "taken over by you@there, process 7 (lock generation 9)";

    /** How far the other controller gets on each host before the first controller continues. */
    private enum Progress {
        LOCKED,
        FINISHED,
        FILES_DELETED
    }

    private RunObserver takeOverAfter(Predicate<RunEvent> when, Progress progress) {
        return event -> {
            if (when.test(event)) {
                takeOver(a, progress);
                takeOver(b, progress);
            }
        };
    }

    private static void takeOver(NamespacedHost host, Progress progress) {
        try (var node = host.connect(ShellSettings.defaults())) {
            assertThat(node.acquireLock(OTHER)).isEqualTo(new NodeLockResult.AcquiredLock());
            if (progress != Progress.LOCKED) {
                node.releaseLock(OTHER);
            }
            if (progress == Progress.FILES_DELETED) {
                assertThat(node.deleteRetainedDirectories(OTHER.run(), List.of(), true))
                        .isEmpty();
            }
        } catch (NodeUnreachableException e) {
            throw new AssertionError(e);
        }
    }

    private void assertStopsAfterFirstStep(Progress progress, String... expectedMessages) throws IOException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        assertThat(run.newController()
                        .withObserver(takeOverAfter(isEndOfStep(0), progress))
                        .apply())
                .isInstanceOfSatisfying(
                        RunOutcome.LockLostOutcome.class,
                        lost -> assertThat(lost.newOwner()).contains(expectedMessages));
        // The controller records the start of a step before it contacts the hosts.
        assertThat(run.events().stream().dropWhile(isEndOfStep(0).negate()))
                .hasExactlyElementsOfTypes(RunEvent.StepEnded.class, RunEvent.StepIntended.class);
        assertCreatedOnAllHosts("one");
    }

    @Test
    void stopsWithoutWritingJournalOrRollingBackWhenAnotherControllerTakesOver() throws IOException {
        assertStopsAfterFirstStep(Progress.LOCKED, TAKEN_OVER);
        assertAllLocked();
    }

    @Test
    void stopsWhenAnotherControllerHasFinishedTheRun() throws IOException {
        assertStopsAfterFirstStep(Progress.FINISHED, TAKEN_OVER, "the lock on this host was then released");
        assertNoneLocked();
    }

    @Test
    void stopsWhenAnotherControllerHasDeletedTheFilesOfTheRun() throws IOException {
        assertStopsAfterFirstStep(Progress.FILES_DELETED, "does not hold the lock on this host");
        assertNoneLocked();
    }

    @Test
    void stopsWhenAnotherControllerTakesOverDuringCommit() throws IOException {
        var run = new LocalHostsRun(directory, RUNBOOK, a, b);
        var outcome = run.newController()
                .withObserver(takeOverAfter(RunEvent.CommitBegan.class::isInstance, Progress.LOCKED))
                .apply();
        assertThat(outcome).isInstanceOf(RunOutcome.LockLostOutcome.class);
        assertThat(run.events().getLast()).isInstanceOf(RunEvent.CommitBegan.class);
        assertCreatedOnAllHosts("one", "two");
    }

    @Test
    void stopsWhenAnotherControllerTakesOverDuringRollback() throws IOException {
        var run = crashBeforeCommit();
        var outcome = run.newController()
                .withObserver(takeOverAfter(RunEvent.StepUndoBegan.class::isInstance, Progress.LOCKED))
                .rollBack();
        assertThat(outcome).isInstanceOf(RunOutcome.LockLostOutcome.class);
        assertThat(run.events().getLast()).isInstanceOf(RunEvent.StepUndoBegan.class);
        assertCreatedOnAllHosts("one", "two");
    }
}
