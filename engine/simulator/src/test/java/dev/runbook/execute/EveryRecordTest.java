package dev.runbook.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.journal.RunEvent;
import dev.runbook.journal.RunState;
import dev.runbook.node.local.LocalHost;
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
 * A controller dies at every kind of journal record, and right then a host has a trouble of its own. Whether the run is resumed or
 * rolled back, at first with that trouble and then without: every host ends with all of it, or with nothing.
 */
@Tag("slow")
class EveryRecordTest {
    private static final List<String> MADE = List.of("one", "two", "three");

    /** What kind of run has such a record. */
    private enum Run {
        USUAL,
        FREE,
        FAILING,
        FREE_AND_FAILING,
        RESUMED;

        String strategy() {
            return this == FREE || this == FREE_AND_FAILING ? "free" : "linear";
        }

        boolean fails() {
            return this == FAILING || this == FREE_AND_FAILING;
        }
    }

    /** The kinds of records, but for the last one: nothing follows it. */
    enum Kind {
        RUN_BEGAN(RunEvent.RunBegan.class, Run.USUAL),
        RUN_PLANNED(RunEvent.RunPlanned.class, Run.USUAL),
        STEPS_RELEASED(RunEvent.StepsReleased.class, Run.FREE),
        STEP_INTENDED(RunEvent.StepIntended.class, Run.USUAL),
        ACTION_ENDED(RunEvent.ActionEnded.class, Run.USUAL),
        IN_DOUBT_RESOLVED(RunEvent.InDoubtResolved.class, Run.RESUMED),
        STEP_RESUMED(RunEvent.StepResumed.class, Run.RESUMED),
        STEP_ENDED(RunEvent.StepEnded.class, Run.USUAL),
        COMMIT_BEGAN(RunEvent.CommitBegan.class, Run.USUAL),
        COMMITTED(RunEvent.Committed.class, Run.USUAL),
        STEPS_WITHDRAWN(RunEvent.StepsWithdrawn.class, Run.FREE_AND_FAILING),
        ROLLBACK_BEGAN(RunEvent.RollbackBegan.class, Run.FAILING),
        STEP_UNDO_BEGAN(RunEvent.StepUndoBegan.class, Run.FAILING),
        UNDO_ENDED(RunEvent.UndoEnded.class, Run.FAILING);

        private final Class<? extends RunEvent> event;
        private final Run run;

        Kind(Class<? extends RunEvent> event, Run run) {
            this.event = event;
            this.run = run;
        }
    }

    /** What happens to host b. */
    private enum Trouble {
        FULL_DISK,
        REBOOT,
        ABSENCE;

        void begin(LocalHost host) {
            switch (this) {
                case FULL_DISK -> host.fillDisk();
                case REBOOT -> host.reboot();
                case ABSENCE -> host.powerOff();
            }
        }

        void end(LocalHost host) {
            switch (this) {
                case FULL_DISK -> host.makeRoom();
                case REBOOT -> {}
                case ABSENCE -> host.powerOn();
            }
        }
    }

    @TempDir
    private Path folder;

    @Test
    void everyKindIsTried() {
        var tried = Arrays.stream(Kind.values()).map(kind -> kind.event).toList();
        assertThat(RunEvent.class.getPermittedSubclasses())
                .filteredOn(kind -> !kind.equals(RunEvent.RunEnded.class) && !tried.contains(kind))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void everyHostHasAllOrNothing(Kind kind) throws IOException {
        for (var trouble : Trouble.values()) {
            for (boolean forward : List.of(true, false)) {
                var what = trouble + (forward ? ", resumed" : ", rolled back");
                var place = Files.createDirectory(folder.resolve(what));
                try (var a = LocalHost.start(place, "a");
                        var b = LocalHost.start(place, "b")) {
                    var run = new RunOnHosts(place, runbook(kind.run.strategy()), a, b);
                    if (kind.run.fails()) {
                        Files.createFile(a.disk().resolve("fails"));
                    }
                    leaveAt(kind, run);
                    trouble.begin(b);
                    var first = again(run, forward);
                    if (!forward && run.state().phase() == RunState.Phase.BACKWARD) {
                        assertThat(made(a)).as("%s: %s", what, first).isEmpty();
                    }
                    trouble.end(b);
                    boolean ended = run.state().phase() == RunState.Phase.ENDED;
                    var last = ended ? first : again(run, forward);
                    var wanted = last instanceof RunOutcome.Succeeded ? MADE : List.of();
                    for (var host : List.of(a, b)) {
                        assertThat(made(host))
                                .as("%s: %s, then %s", what, first, last)
                                .isEqualTo(wanted);
                        // The next run releases a host that was down when this one ended.
                        if (!ended || trouble != Trouble.ABSENCE) {
                            assertThat(host.disk().resolve("runbook/lock"))
                                    .as(what)
                                    .doesNotExist();
                        }
                    }
                }
            }
        }
    }

    private static String runbook(String strategy) {
        return """
            name: Test
            hosts: all
            strategy: %s
            steps:
              - {name: first, command: {argv: [mkdir, /var/lib/one], undo: [rm, -df, /var/lib/one]}}
              - {name: second, command: {argv: [mkdir, /var/lib/two], undo: [rm, -df, /var/lib/two]}}
              - {name: may fail, hosts: a, command: {argv: [test, "!", -e, /var/lib/fails], undo: ["true"]}}
              - {name: behind it, hosts: a, command: {argv: ["true"], undo: ["true"]}}
              - {name: Commit, commit: }
              - {name: after it, command: {argv: [mkdir, /var/lib/three], undo: [rm, -df, /var/lib/three]}}
            """.formatted(strategy);
    }

    private static void leaveAt(Kind kind, RunOnHosts run) {
        if (kind.run == Run.RESUMED) {
            assertThat(run.applyUntil(RunEvent.StepIntended.class::isInstance)).isEmpty();
            assertThat(run.resumeUntil(kind.event::isInstance)).isEmpty();
        } else {
            assertThat(run.applyUntil(kind.event::isInstance)).isEmpty();
        }
    }

    /** A committed run is only resumed. One that is not, and that needs a decision on a program that failed, is rolled back. */
    private static RunOutcome again(RunOnHosts run, boolean forward) {
        if (!forward && run.state().phase() != RunState.Phase.COMMITTED) {
            return run.rollBack();
        }
        var outcome = run.resume();
        return outcome instanceof RunOutcome.Undecided ? run.rollBack() : outcome;
    }

    private static List<String> made(LocalHost host) {
        return MADE.stream()
                .filter(name -> Files.exists(host.disk().resolve(name)))
                .toList();
    }
}
