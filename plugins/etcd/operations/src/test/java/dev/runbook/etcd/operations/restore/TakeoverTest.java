package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.CrashingJournal;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a controller without local state can take over a run from its nodes after any crash. */
@Tag("slow")
@Tag("sweep")
class TakeoverTest {
    @TempDir
    private Path directory;

    /** Returns a test cluster whose controller crashed after the given number of events and lost its journal. */
    private static MemoryFleet fleetAfterCrash(RestoreScenario setting, Plan plan, int events, boolean nodesContinue) {
        var fleet = new MemoryFleet(setting.facts());
        CrashingJournal.runUntilCrash(
                () -> fleet.apply(plan, new CrashingJournal(_ -> {}, events, nodesContinue), _ -> {}));
        return fleet;
    }

    private static int countEventsUntilPlanIsStored(ReferenceRun reference) {
        return 1
                + reference.events().stream()
                        .filter(RunEvent.RunPlanned.class::isInstance)
                        .mapToInt(reference.events()::indexOf)
                        .findFirst()
                        .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource(names = {"EXTERNAL", "FILES"})
    void takesOverAndResumes(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var reference = ReferenceRun.of(setting, plan);
        for (int prefix = countEventsUntilPlanIsStored(reference);
                prefix < reference.events().size() - 1;
                prefix++) {
            for (boolean nodesContinue : List.of(true, false)) {
                if ((prefix + (nodesContinue ? 0 : 1)) % setting.stride() != 0) {
                    continue;
                }
                var description = prefix + " events, nodes continue: " + nodesContinue;
                var fleet = fleetAfterCrash(setting, plan, prefix, nodesContinue);
                var host = plan.hosts().getLast();
                assertThat(fleet.takeOver(host))
                        .as(description)
                        .isInstanceOfSatisfying(
                                RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover.class, acquired -> {
                                    var events = new ArrayList<>(acquired.events());
                                    var state = JournalFile.replayEvents(events);
                                    assertThat(fleet.resume(() -> fleet.executor(events::add, acquired.claim(), state)))
                                            .as(description)
                                            .isEqualTo(new RunOutcome.SuccessOutcome());
                                    assertThat(JournalFile.replayEvents(events).phase())
                                            .isEqualTo(RunState.RunPhase.ENDED);
                                });
                assertThat(ReferenceRun.captureState(fleet)).as(description).isEqualTo(reference.finalState());
                assertThat(fleet.simulation.invariantViolations())
                        .as(description)
                        .isEmpty();
                assertThat(fleet.isLocked()).as(description).isFalse();
            }
        }
    }

    /**
     * Tests that a second controller can take over and resume a run, for all restore scenarios other than
     * EXTERNAL and FILES.
     */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"EXTERNAL", "FILES"})
    @Tag("thorough")
    void takesOverAndResumesRunsOfRemainingRestoreVariants(RestoreScenario setting) throws IOException {
        takesOverAndResumes(setting);
    }

    @Test
    void recoversStartTimeOfApiDowntimeAfterTakeover() throws IOException {
        var plan = RestoreScenario.STACKED.plan(directory);
        var events = ReferenceRun.of(RestoreScenario.STACKED, plan).events();
        var stopping = events.stream()
                .filter(TakeoverTest::stopsApiServers)
                .mapToInt(events::indexOf)
                .findFirst()
                .orElseThrow();
        var seen = new ArrayList<RunEvent>();
        var fleet = new MemoryFleet(RestoreScenario.STACKED.facts());
        CrashingJournal.runUntilCrash(
                () -> fleet.apply(plan, new CrashingJournal(seen::add, stopping + 10, true), _ -> {}));

        assertThat(fleet.takeOver(plan.hosts().getFirst()))
                .isInstanceOfSatisfying(
                        RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover.class,
                        acquired -> assertThat(acquired.events().stream().filter(TakeoverTest::stopsApiServers))
                                .singleElement()
                                .satisfies(step -> assertThat(step.at())
                                        .isBeforeOrEqualTo(seen.get(stopping).at())));
    }

    private static boolean stopsApiServers(RunEvent event) {
        return event instanceof RunEvent.StepIntended step && step.type().equals("stop-apiserver");
    }

    @ParameterizedTest
    @EnumSource(names = {"EXTERNAL", "FILES"})
    void takesOverAndRollsBack(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var reference = ReferenceRun.of(setting, plan);
        int committed = reference.events().stream()
                .filter(RunEvent.CommitBegan.class::isInstance)
                .mapToInt(reference.events()::indexOf)
                .findFirst()
                .orElseThrow();
        for (int prefix = countEventsUntilPlanIsStored(reference); prefix <= committed; prefix++) {
            for (boolean nodesContinue : List.of(true, false)) {
                if ((prefix + (nodesContinue ? 0 : 1)) % setting.stride() != 0) {
                    continue;
                }
                var description = prefix + " events, nodes continue: " + nodesContinue;
                var fleet = fleetAfterCrash(setting, plan, prefix, nodesContinue);
                var before = new MemoryFleet(setting.facts()).view();
                assertThat(fleet.takeOver(plan.hosts().getFirst()))
                        .as(description)
                        .isInstanceOfSatisfying(
                                RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover.class,
                                acquired -> assertThat(fleet.executor(
                                                        _ -> {},
                                                        acquired.claim(),
                                                        JournalFile.replayEvents(acquired.events()))
                                                .rollBack(new RunEvent.StopCause.StopRequested("the test")))
                                        .as(description)
                                        .isInstanceOf(RunOutcome.RolledBackOutcome.class));
                assertThat(fleet.view()).as(description).isEqualTo(before);
                assertThat(fleet.simulation.invariantViolations())
                        .as(description)
                        .isEmpty();
                assertThat(fleet.isLocked()).as(description).isFalse();
            }
        }
    }

    /**
     * Tests that a second controller can take over and roll back a run, for all restore scenarios other than
     * EXTERNAL and FILES.
     */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"EXTERNAL", "FILES"})
    @Tag("thorough")
    void takesOverAndRollsBackRunsOfRemainingRestoreVariants(RestoreScenario setting) throws IOException {
        takesOverAndRollsBack(setting);
    }

    /** The first controller crashes during its rollback. */
    @ParameterizedTest
    @EnumSource(names = {"STACKED", "EXTERNAL", "FILES"})
    void takesOverAndFinishesInterruptedRollback(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var host = plan.hosts().getLast();
        int last = MemoryFleet.actionsBeforeCommit(setting.facts(), plan, host) - 1;
        boolean crashed = true;
        for (int prefix = 5; crashed; prefix += 3) {
            var description = prefix + " events";
            var fleet = new MemoryFleet(setting.facts());
            var before = fleet.view();
            fleet.node(host).faultInjector().injectFaultAt(last, InjectedFaultType.FAILED_BEFORE);
            int eventsBeforeCrash = prefix;
            crashed = CrashingJournal.runUntilCrash(
                    () -> fleet.apply(plan, new CrashingJournal(_ -> {}, eventsBeforeCrash, true), _ -> {}));
            fleet.nodes.values().forEach(node -> node.faultInjector().clearFaults());
            if (!crashed) {
                return;
            }
            assertThat(fleet.takeOver(host))
                    .as(description)
                    .isInstanceOfSatisfying(RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover.class, acquired -> {
                        var state = JournalFile.replayEvents(acquired.events());
                        if (state.phase() == RunState.RunPhase.BACKWARD) {
                            assertThat(fleet.executor(_ -> {}, acquired.claim(), state)
                                            .resume(List.of()))
                                    .as(description)
                                    .isInstanceOf(RunOutcome.RolledBackOutcome.class);
                            assertThat(fleet.view()).as(description).isEqualTo(before);
                            assertThat(fleet.isLocked()).as(description).isFalse();
                        }
                    });
            assertThat(fleet.simulation.invariantViolations()).as(description).isEmpty();
        }
    }
}
