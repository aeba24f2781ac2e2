package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.CrashingJournal;
import dev.runbook.engine.runtime.execute.MemoryJournal;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a run resumed after a crash at any point has the same result as an uninterrupted run. */
@Tag("slow")
@Tag("sweep")
@Order(1) // a long class
class ResumeTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void resumesRunAfterControllerCrashesAtAnyPoint(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var reference = ReferenceRun.of(setting, plan);
        for (int prefix = 1; prefix < reference.events().size(); prefix++) {
            for (boolean nodesContinue : List.of(true, false)) {
                if ((prefix + (nodesContinue ? 0 : 1)) % setting.stride() != 0) {
                    continue;
                }
                var fleet = new MemoryFleet(setting.facts());
                var journal = new MemoryJournal();
                int eventsBeforeCrash = prefix;
                CrashingJournal.runUntilCrash(() ->
                        fleet.apply(plan, new CrashingJournal(journal, eventsBeforeCrash, nodesContinue), _ -> {}));
                var before = journal.state();
                assertResumes(
                        fleet, journal, 2, before, reference, prefix + " events, nodes continue: " + nodesContinue);
            }
        }
    }

    /** The second controller also crashes at various points, and a third controller finishes the run. */
    @ParameterizedTest
    @EnumSource(names = {"STACKED", "EXTERNAL", "FILES"})
    void resumesRunAfterSecondControllerAlsoCrashes(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var reference = ReferenceRun.of(setting, plan);
        int size = reference.events().size();
        for (int first = 2; first < size; first += Math.max(1, size / 4)) {
            boolean crashed = true;
            for (int second = 1 + first % setting.stride(); crashed; second += 2 * setting.stride()) {
                var fleet = new MemoryFleet(setting.facts());
                var journal = new MemoryJournal();
                int eventsBeforeCrash = first;
                CrashingJournal.runUntilCrash(
                        () -> fleet.apply(plan, new CrashingJournal(journal, eventsBeforeCrash, true), _ -> {}));
                var before = journal.state();
                int eventsBeforeSecondCrash = second;
                crashed = CrashingJournal.runUntilCrash(
                        () -> fleet.resume(before, new CrashingJournal(journal, eventsBeforeSecondCrash, true), 2));
                if (crashed) {
                    var state = journal.state();
                    if (state.phase() != RunState.RunPhase.ENDED) {
                        assertResumes(fleet, journal, 3, state, reference, first + " events, then " + second);
                    }
                }
            }
        }
    }

    private static void assertResumes(
            MemoryFleet fleet,
            MemoryJournal journal,
            long epoch,
            RunState before,
            ReferenceRun reference,
            String description)
            throws IOException {
        var outcome = fleet.resume(before, journal, epoch);
        if (before.plan().isEmpty()) {
            // No action runs before the plan is journaled, and a run cannot be resumed without its plan.
            assertThat(outcome).as(description).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        } else {
            assertThat(outcome).as(description).isEqualTo(new RunOutcome.SuccessOutcome());
            assertThat(ReferenceRun.captureState(fleet)).as(description).isEqualTo(reference.finalState());
        }
        assertThat(fleet.simulation.invariantViolations()).as(description).isEmpty();
        assertThat(fleet.isLocked()).as(description).isFalse();
        assertThat(journal.state().phase()).isEqualTo(RunState.RunPhase.ENDED);
    }

    @ParameterizedTest
    @EnumSource(names = {"STACKED", "EXTERNAL", "FILES"})
    void continuesInterruptedRollbackOnResume(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var host = plan.hosts().getLast();
        int last = MemoryFleet.actionsBeforeCommit(setting.facts(), plan, host) - 1;
        var reference = new MemoryFleet(setting.facts());
        reference.node(host).faultInjector().injectFaultAt(last, InjectedFaultType.FAILED_BEFORE);
        var events = new ArrayList<RunEvent>();
        reference.apply(plan, events::add, _ -> {});
        int forward = (int) events.stream()
                .takeWhile(event -> !(event instanceof RunEvent.RollbackBegan))
                .count();
        assertThat(events).as("the events of a run that rolls back").hasSizeGreaterThan(forward);

        boolean crashed = true;
        for (int prefix = forward + 1; crashed; prefix += 2) {
            var fleet = new MemoryFleet(setting.facts());
            var before = fleet.view();
            fleet.node(host).faultInjector().injectFaultAt(last, InjectedFaultType.FAILED_BEFORE);
            var journal = new MemoryJournal();
            int eventsBeforeCrash = prefix;
            crashed = CrashingJournal.runUntilCrash(
                    () -> fleet.apply(plan, new CrashingJournal(journal, eventsBeforeCrash, true), _ -> {}));
            fleet.nodes.values().forEach(node -> node.faultInjector().clearFaults());
            var state = journal.state();
            if (state.phase() == RunState.RunPhase.BACKWARD) {
                assertThat(fleet.resume(state, journal, 2))
                        .isInstanceOfSatisfying(
                                RunOutcome.RolledBackOutcome.class,
                                rolledBack -> assertThat(rolledBack.cause())
                                        .isInstanceOf(RunEvent.StopCause.ActionFailed.class));
                assertThat(fleet.view()).as(prefix + " events").isEqualTo(before);
                assertThat(fleet.simulation.invariantViolations()).isEmpty();
                assertThat(fleet.isLocked()).isFalse();
            }
        }
    }
}
