package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.local.NamespacedHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crashes the controller at every type of journal record while a host suffers a separate fault. The run is then resumed
 * or rolled back, first with the fault present and again after the fault is cleared. Every host must end up with either
 * all of the changes or none.
 */
@Tag("slow")
@Tag("sweep")
class CrashAtEveryRecordTest {
    private static final List<String> ALL_DIRECTORIES = List.of("one", "two", "three");

    /** The kind of test run that is needed to produce a given type of journal record. */
    private enum RunType {
        USUAL,
        STAGED,
        FREE,
        FAILING,
        FREE_AND_FAILING,
        RESUMED,
        RETRIED,
        STOPPED;

        String strategy() {
            return this == FREE || this == FREE_AND_FAILING ? "free" : "linear";
        }

        boolean fails() {
            return this == FAILING || this == FREE_AND_FAILING || this == RETRIED || this == STOPPED;
        }
    }

    /**
     * The journal record types at which the test crashes the controller. The final record is excluded, because there is
     * nothing to recover after it.
     */
    enum RecordType {
        RUN_BEGAN(RunEvent.RunBegan.class, RunType.USUAL),
        RUN_PLANNED(RunEvent.RunPlanned.class, RunType.USUAL),
        STAGE_PLANNED(RunEvent.StagePlanned.class, RunType.STAGED),
        STEPS_RELEASED(RunEvent.StepsReleased.class, RunType.FREE),
        STEP_INTENDED(RunEvent.StepIntended.class, RunType.USUAL),
        ACTION_ENDED(RunEvent.ActionEnded.class, RunType.USUAL),
        IN_DOUBT_RESOLVED(RunEvent.InDoubtResolved.class, RunType.RESUMED),
        STEP_RESUMED(RunEvent.StepResumed.class, RunType.RESUMED),
        STEP_ENDED(RunEvent.StepEnded.class, RunType.USUAL),
        COMMIT_BEGAN(RunEvent.CommitBegan.class, RunType.USUAL),
        COMMITTED(RunEvent.RunCommitted.class, RunType.USUAL),
        STEPS_WITHDRAWN(RunEvent.StepsWithdrawn.class, RunType.FREE_AND_FAILING),
        ROLLBACK_BEGAN(RunEvent.RollbackBegan.class, RunType.FAILING),
        STEP_UNDO_BEGAN(RunEvent.StepUndoBegan.class, RunType.FAILING),
        UNDO_ENDED(RunEvent.UndoEnded.class, RunType.FAILING),
        RETRY_BEGAN(RunEvent.RetryBegan.class, RunType.RETRIED),
        RUN_FAILED(RunEvent.RunFailed.class, RunType.STOPPED),
        RUN_RESUMED(RunEvent.RunResumed.class, RunType.STOPPED);

        private final Class<? extends RunEvent> event;
        private final RunType run;

        RecordType(Class<? extends RunEvent> event, RunType run) {
            this.event = event;
            this.run = run;
        }
    }

    /** The fault that the test injects on the second of its two hosts. */
    private enum HostFault {
        FULL_DISK,
        REBOOT,
        ABSENCE;

        void inject(NamespacedHost host) {
            switch (this) {
                case FULL_DISK -> host.fillDisk();
                case REBOOT -> host.reboot();
                case ABSENCE -> host.powerOff();
            }
        }

        void clear(NamespacedHost host) {
            switch (this) {
                case FULL_DISK -> host.freeDiskSpace();
                case REBOOT -> {}
                case ABSENCE -> host.powerOn();
            }
        }
    }

    @TempDir
    private Path directory;

    @Test
    void crashTestsCoverEveryJournalRecordType() {
        var tried = Arrays.stream(RecordType.values()).map(kind -> kind.event).toList();
        assertThat(RunEvent.class.getPermittedSubclasses())
                .filteredOn(kind -> !kind.equals(RunEvent.RunEnded.class) && !tried.contains(kind))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("EnumOrdinal") // any numbering selects each fault for some records
    void leavesEveryHostFullyChangedOrUnchangedAfterCrash(RecordType kind) throws IOException {
        for (var fault : HostFault.values()) {
            for (boolean forward : List.of(true, false)) {
                if (!Sweep.includes(kind.ordinal() + 2 * fault.ordinal() + (forward ? 0 : 1))) {
                    continue;
                }
                var description = fault + (forward ? ", resumed" : ", rolled back");
                var scenarioDirectory = Files.createDirectory(directory.resolve(description));
                try (var a = NamespacedHost.start(scenarioDirectory, "a");
                        var b = NamespacedHost.start(scenarioDirectory, "b")) {
                    var run = new LocalHostsRun(scenarioDirectory, runbook(kind.run), a, b);
                    if (kind.run == RunType.STAGED) {
                        run.withStagesAt(0, 1, 4);
                    }
                    if (kind.run.fails()) {
                        Files.createFile(a.disk().resolve("fails"));
                    }
                    crashAt(kind, run);
                    if (kind.run == RunType.RETRIED || kind.run == RunType.STOPPED) {
                        Files.delete(a.disk().resolve("fails"));
                    }
                    fault.inject(b);
                    var first = resumeOrRollBack(run, forward);
                    if (!forward && run.state().phase() == RunState.RunPhase.BACKWARD) {
                        assertThat(createdDirectories(a))
                                .as("%s: %s", description, first)
                                .isEmpty();
                    }
                    fault.clear(b);
                    boolean ended = run.state().phase() == RunState.RunPhase.ENDED;
                    var last = ended ? first : resumeOrRollBack(run, forward);
                    if (kind.run == RunType.RETRIED && run.state().phase() == RunState.RunPhase.PAUSED) {
                        // Resuming an interrupted rollback only returns the run to its checkpoint, so the run must be
                        // continued a second time.
                        last = resumeOrRollBack(run, forward);
                    }
                    if (kind.run == RunType.STOPPED && !(last instanceof RunOutcome.SuccessOutcome)) {
                        // A rollback is refused, so the only way out is forward.
                        last = run.resume();
                        assertThat(last).as(description).isInstanceOf(RunOutcome.SuccessOutcome.class);
                    }
                    var expected = last instanceof RunOutcome.SuccessOutcome ? ALL_DIRECTORIES : List.of();
                    for (var host : List.of(a, b)) {
                        assertThat(createdDirectories(host))
                                .as("%s: %s, then %s", description, first, last)
                                .isEqualTo(expected);
                        // If a host was down when this run ended, the next run releases its lock.
                        if (!ended || fault != HostFault.ABSENCE) {
                            assertThat(host.disk().resolve("runbook/lock"))
                                    .as(description)
                                    .doesNotExist();
                        }
                    }
                }
            }
        }
    }

    private static String runbook(RunType type) {
        // The checkpoint comes before all changes, so rolling back to the checkpoint returns the hosts to their
        // original state.
        var firstStep = type == RunType.RETRIED ? "  - checkpoint:" : "";
        if (type == RunType.STOPPED) {
            firstStep =
                    "  - {name: without an undo, command: {argv: [mkdir, /var/lib/once], undo: [], irreversible: true}}";
        }
        return """
            name: Test
            hosts: all
            strategy: %s
            steps:
            %s
              - {name: first, command: {argv: [mkdir, /var/lib/one], undo: [rm, -df, /var/lib/one]}}
              - {name: second, command: {argv: [mkdir, /var/lib/two], undo: [rm, -df, /var/lib/two]}}
              - {name: may fail, hosts: a, command: {argv: [test, "!", -e, /var/lib/fails], undo: ["true"]}}
              - {name: behind it, hosts: a, command: {argv: ["true"], undo: ["true"]}}
              - {name: Commit, commit: }
              - {name: after it, command: {argv: [mkdir, /var/lib/three], undo: [rm, -df, /var/lib/three]}}
            """.formatted(type.strategy(), firstStep);
    }

    private static void crashAt(RecordType kind, LocalHostsRun run) {
        if (kind.run == RunType.RESUMED) {
            assertThat(run.applyUntil(RunEvent.StepIntended.class::isInstance)).isEmpty();
            assertThat(run.resumeUntil(kind.event::isInstance)).isEmpty();
        } else if (kind.run == RunType.RETRIED) {
            assertThat(run.apply()).isInstanceOf(RunOutcome.CheckpointOutcome.class);
            assertThat(run.resumeUntil(kind.event::isInstance)).isEmpty();
        } else if (kind == RecordType.RUN_RESUMED) {
            assertThat(run.apply()).isInstanceOf(RunOutcome.StoppedOutcome.class);
            assertThat(run.resumeUntil(kind.event::isInstance)).isEmpty();
        } else {
            assertThat(run.applyUntil(kind.event::isInstance)).isEmpty();
        }
    }

    /**
     * Resumes or rolls back the run. A committed run is always resumed. An uncommitted run that needs a decision about
     * a failed command is rolled back.
     */
    private static RunOutcome resumeOrRollBack(LocalHostsRun run, boolean forward) {
        if (!forward && run.state().phase() != RunState.RunPhase.COMMITTED) {
            return run.rollBack();
        }
        var outcome = run.resume();
        return outcome instanceof RunOutcome.DecisionRequiredOutcome ? run.rollBack() : outcome;
    }

    private static List<String> createdDirectories(NamespacedHost host) {
        return ALL_DIRECTORIES.stream()
                .filter(name -> Files.exists(host.disk().resolve(name)))
                .toList();
    }
}
