package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.RunOwnershipTransfer.TakeoverResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.transport.local.NamespacedHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a takeover and a resume when the hosts do not all have the same stages. */
class StoredStagesTest extends TwoHostsFixture {
    private static final String RUN = LocalHostsRun.RUN.id();

    private LocalHostsRun run;

    @BeforeEach
    void planThreeStages() throws IOException {
        run = new LocalHostsRun(directory, RUNBOOK, a, b).withStagesAt(0, 1, 2);
    }

    @Test
    void ignoresStageThatOneHostHasStoredOnlyInPart() throws Exception {
        crashWhileStoringSecondStage();

        run.adoptJournal(run.takeOver(a));

        assertThat(run.state().plan().orElseThrow().stages()).hasSize(1);
        assertThat(run.rollBack()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertAllRolledBack();
    }

    @Test
    void replacesStageThatWasNeverJournaledAndResumesLastStageOnAnotherMachine() throws Exception {
        crashWhileStoringSecondStage();
        assertThat(run.resumeUntil(RunEvent.CommitBegan.class::isInstance)).isEmpty();

        var outcome = run.resumeAfter((TakeoverResult.SuccessfulTakeover) run.takeOver(b));

        assertThat(outcome).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertCreatedOnAllHosts("one", "two", "three");
    }

    @Test
    void executesNothingOnAnotherMachineBeforeLastStage() throws Exception {
        assertThat(run.applyUntil(RunEvent.StagePlanned.class::isInstance)).isEmpty();

        var outcome = run.resumeAfter((TakeoverResult.SuccessfulTakeover) run.takeOver(b));

        assertThat(outcome)
                .isInstanceOf(RunOutcome.NotStartedOutcome.class)
                .asString()
                .contains("rollback " + RUN);
        assertCreatedOnAllHosts("one");
        assertAllLocked();
    }

    @Test
    void rejectsTakeoverIfStageThatHasRunWasChangedOnOneHost() throws Exception {
        assertThat(run.applyUntil(isEndOfStep(1))).isEmpty();
        Files.writeString(planOn(b), Files.readString(planOn(b)).replace("/var/lib/two", "/var/lib/six"));

        for (var host : List.of(a, b)) {
            assertThat(run.takeOver(host))
                    .isInstanceOf(TakeoverResult.RejectedTakeover.class)
                    .asString()
                    .contains("has executed a stage that is missing or different");
        }
    }

    @Test
    void rejectsTakeoverOfPlanThatHasGrownSinceItWasRead() throws Exception {
        assertThat(run.applyUntil(isEndOfStep(0))).isEmpty();
        try (var fleet = run.connect()) {
            var seen = RunOwnershipTransfer.readStoredPlan(fleet.node("a"), RUN).orElseThrow();
            assertThat(run.resumeUntil(isEndOfStep(1))).isEmpty();

            assertThat(RunOwnershipTransfer.takeOver(fleet, seen, "you@there", Clock.systemUTC()))
                    .isInstanceOf(TakeoverResult.RejectedTakeover.class)
                    .asString()
                    .contains("repeat this command");
        }
        run.adoptJournal(run.takeOver(a));
        assertThat(run.rollBack()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertAllRolledBack();
    }

    @Test
    void assumesThatUnreachableHostHasStartedNewestStage() throws Exception {
        assertThat(run.applyUntil(RunEvent.StagePlanned.class::isInstance)).isEmpty();
        b.partition();

        run.adoptJournal(run.takeOver(a));

        assertThat(Objects.requireNonNull(run.state().steps().get(1)).statuses())
                .isEqualTo(Map.of("a", List.of(ActionStatus.NOT_STARTED), "b", List.of(ActionStatus.IN_DOUBT)));
    }

    @Test
    void rollsBackWithoutStartingStageThatDoesNotFitOnDisk() throws IOException {
        run = new LocalHostsRun(directory, RUNBOOK.replace("second", "x".repeat(5000)), a, b).withStagesAt(0, 1, 2);

        var outcome = run.newController()
                .withObserver(event -> {
                    if (isEndOfStep(0).test(event)) {
                        b.fillDisk();
                    }
                })
                .apply();

        assertThat(outcome)
                .isInstanceOf(RunOutcome.RolledBackOutcome.class)
                .asString()
                .contains("cannot store the next stage");
        assertThat(run.state().steps()).containsOnlyKeys(0);
        b.freeDiskSpace();
        assertAllRolledBack();
    }

    /** Leaves the second stage complete on a, torn on b, and missing in the journal. */
    private void crashWhileStoringSecondStage() throws IOException {
        assertThat(run.applyUntil(RunEvent.StagePlanned.class::isInstance)).isEmpty();
        for (var file : List.of(planOn(b), directory.resolve("journal.jsonl"))) {
            var text = Files.readString(file);
            Files.writeString(file, text.substring(0, text.length() - 20));
        }
    }

    private static Path planOn(NamespacedHost host) {
        return host.disk().resolve("runbook/runs/" + RUN + "/plan");
    }
}
