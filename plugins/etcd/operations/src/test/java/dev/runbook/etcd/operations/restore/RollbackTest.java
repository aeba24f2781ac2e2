package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.CrashingJournal;
import dev.runbook.engine.runtime.execute.MemoryJournal;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests rollbacks that a new controller runs from the journal alone, and retries of failed rollbacks. */
@Tag("slow")
@Tag("sweep")
@Order(1) // a long class
class RollbackTest {
    private static final Set<InjectedFaultType> CONNECTION_FAULTS =
            EnumSet.range(InjectedFaultType.LOST_BEFORE, InjectedFaultType.LOST_WHILE_NODE_CONTINUES);
    private static final Set<InjectedFaultType> FAULTS =
            EnumSet.range(InjectedFaultType.REFUSED, InjectedFaultType.LOST_WHILE_NODE_CONTINUES);

    @TempDir
    private Path directory;

    private static int countEventsBeforeCommit(RestoreScenario setting, Plan plan) {
        var events = new ArrayList<RunEvent>();
        new MemoryFleet(setting.facts()).apply(plan, events::add, _ -> {});
        return events.stream()
                .filter(RunEvent.RunCommitted.class::isInstance)
                .mapToInt(events::indexOf)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource
    void rollsBackRunAfterControllerCrashesAtAnyPoint(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        int events = countEventsBeforeCommit(setting, plan);
        for (int prefix = 1; prefix <= events; prefix++) {
            for (boolean nodesContinue : List.of(true, false)) {
                if ((prefix + (nodesContinue ? 0 : 1)) % setting.stride() != 0) {
                    continue;
                }
                var fleet = new MemoryFleet(setting.facts());
                var before = fleet.view();
                var journal = new MemoryJournal();
                int left = prefix;
                CrashingJournal.runUntilCrash(
                        () -> fleet.apply(plan, new CrashingJournal(journal, left, nodesContinue), _ -> {}));
                var description = prefix + " events, nodes continue: " + nodesContinue;
                assertRollsBack(fleet, journal, 2, description);
                assertThat(fleet.view()).as(description).isEqualTo(before);
                assertThat(fleet.simulation.invariantViolations())
                        .as(description)
                        .isEmpty();
                assertThat(fleet.isLocked()).as(description).isFalse();
            }
        }
    }

    /**
     * Crashes the controller during a rollback, then crashes a second controller at every point while it resumes the
     * rollback. A third controller must still be able to finish the rollback.
     */
    @ParameterizedTest
    @EnumSource(names = {"STACKED", "EXTERNAL", "FILES"})
    void finishesRollbackAfterCrashDuringRollback(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        int forward = countEventsBeforeCommit(setting, plan);
        for (int prefix = setting.firstCase() + 1; ; prefix += setting.stride()) {
            var fleet = new MemoryFleet(setting.facts());
            var before = fleet.view();
            var journal = new MemoryJournal();
            boolean crashed;
            CrashingJournal.runUntilCrash(
                    () -> fleet.apply(plan, new CrashingJournal(journal, forward, true), _ -> {}));
            var state = journal.state();
            int left = prefix;
            crashed = CrashingJournal.runUntilCrash(
                    () -> fleet.rollBack(state, new CrashingJournal(journal, left, true), 2));
            if (!crashed) {
                return;
            }
            assertRollsBack(fleet, journal, 3, prefix + " events back");
            assertThat(fleet.view()).as(prefix + " events back").isEqualTo(before);
            assertThat(fleet.simulation.invariantViolations()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EXTERNAL", "FILES"})
    void finishesRollbackAfterUndoFailure(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var failing = plan.hosts().getFirst();
        int lastVerification = lastActionBeforeCommit(setting, plan, failing);
        for (var host : plan.hosts()) {
            int undos = countUndoActions(setting, plan, failing, host);
            for (int number = 0; number < undos; number++) {
                for (var fault : setting.selectFaults(FAULTS, plan, host, number)) {
                    var fleet = new MemoryFleet(setting.facts());
                    var before = fleet.view();
                    fleet.node(failing)
                            .faultInjector()
                            .injectFaultAt(lastVerification, InjectedFaultType.FAILED_BEFORE);
                    fleet.node(host).faultInjector().injectUndoFaultAt(number, fault);
                    var events = new ArrayList<RunEvent>();
                    var outcome = fleet.apply(plan, events::add, _ -> {});
                    var description = fault + " at the undo "
                            + fleet.node(host).executedUndoActions().get(number) + " on " + host;
                    var failed = fleet.node(host).executedUndoActions().get(number);
                    if (CONNECTION_FAULTS.contains(fault)) {
                        // If the connection recovers, the undo action is retried and the rollback succeeds.
                        assertThat(outcome).as(description).isInstanceOf(RunOutcome.RolledBackOutcome.class);
                        assertThat(fleet.view()).as(description).isEqualTo(before);
                        continue;
                    }
                    assertThat(outcome)
                            .as(description)
                            .isInstanceOfSatisfying(RunOutcome.ManualInterventionOutcome.class, stuck -> {
                                assertThat(stuck.committed()).isFalse();
                                assertThat(stuck.unresolvedActions()).anySatisfy(left -> {
                                    assertThat(left.host()).isEqualTo(host);
                                    assertThat(left.action()).isEqualTo(failed);
                                    assertThat(left.failure().summary()).isEqualTo("injected");
                                });
                            });
                    assertThat(fleet.isLocked()).as(description).isTrue();

                    fleet.nodes.values().forEach(node -> node.faultInjector().clearFaults());
                    var state = JournalFile.replayEvents(events);
                    assertThat(fleet.rollBack(state, _ -> {}, 2))
                            .as(description)
                            .isInstanceOf(RunOutcome.RolledBackOutcome.class);
                    assertThat(fleet.view()).as(description).isEqualTo(before);
                    assertThat(fleet.isLocked()).as(description).isFalse();
                }
            }
        }
    }

    /** Tests recovery from a failed undo action for all restore scenarios other than EXTERNAL and FILES. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"EXTERNAL", "FILES"})
    @Tag("thorough")
    void finishesRollbackAfterUndoFailureInOtherRestoreVariants(RestoreScenario setting) throws IOException {
        finishesRollbackAfterUndoFailure(setting);
    }

    /**
     * The original etcd member fails to start during the rollback. The operator fixes the cause and then continues the
     * rollback.
     */
    @Test
    void restartsMemberThatFailedToStartDuringRollback() throws IOException {
        var plan = RestoreScenario.EXTERNAL.plan(directory);
        var host = plan.hosts().getFirst();
        int lastVerification = lastActionBeforeCommit(RestoreScenario.EXTERNAL, plan, host);
        var referenceFleet = new MemoryFleet(RestoreScenario.EXTERNAL.facts());
        referenceFleet.node(host).faultInjector().injectFaultAt(lastVerification, InjectedFaultType.FAILED_BEFORE);
        referenceFleet.apply(plan);
        int awaited = referenceFleet.node(host).executedUndoActions().indexOf("wait until etcd.service is active");

        var fleet = new MemoryFleet(RestoreScenario.EXTERNAL.facts());
        fleet.node(host).faultInjector().injectFaultAt(lastVerification, InjectedFaultType.FAILED_BEFORE);
        fleet.node(host).faultInjector().injectUndoFaultAt(awaited, InjectedFaultType.FAILED_BEFORE);
        var events = new ArrayList<RunEvent>();
        assertThat(fleet.apply(plan, events::add, _ -> {})).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        fleet.node(host).faultInjector().clearFaults();
        fleet.rollBack(JournalFile.replayEvents(events), _ -> {}, 2);

        assertThat(fleet.node(host).executedUndoActions().subList(awaited + 1, awaited + 3))
                .containsExactly("start etcd.service", "wait until etcd.service is active");
    }

    /**
     * A host becomes unreachable while the outcome of one of its actions is unknown. The rollback must not treat that
     * action as undone.
     */
    @ParameterizedTest
    @EnumSource
    void finishesRollbackAfterUnreachableHostReconnects(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var host = plan.hosts().getFirst();
        var referenceFleet = new MemoryFleet(setting.facts());
        referenceFleet
                .node(host)
                .faultInjector()
                .injectFaultAt(lastActionBeforeCommit(setting, plan, host), InjectedFaultType.FAILED_BEFORE);
        referenceFleet.apply(plan);
        for (int number = setting.firstCase();
                number < referenceFleet.node(host).executedActions().size();
                number += setting.stride()) {
            var fleet = new MemoryFleet(setting.facts());
            var before = fleet.view();
            fleet.node(host).faultInjector().injectFaultAt(number, InjectedFaultType.NODE_DIES);
            var events = new ArrayList<RunEvent>();
            var outcome = fleet.apply(plan, events::add, _ -> {});
            var description = "dies at " + fleet.node(host).executedActions().get(number);
            assertThat(outcome).as(description).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);

            fleet.nodes.values().forEach(node -> node.faultInjector().clearFaults());
            assertThat(fleet.rollBack(JournalFile.replayEvents(events), _ -> {}, 2))
                    .as(description)
                    .isInstanceOf(RunOutcome.RolledBackOutcome.class);
            assertThat(fleet.view()).as(description).isEqualTo(before);
            assertThat(fleet.isLocked()).as(description).isFalse();
        }
    }

    private static int lastActionBeforeCommit(RestoreScenario setting, Plan plan, String host) {
        return MemoryFleet.actionsBeforeCommit(setting.facts(), plan, host) - 1;
    }

    private static int countUndoActions(RestoreScenario setting, Plan plan, String failing, String host) {
        var fleet = new MemoryFleet(setting.facts());
        fleet.node(failing)
                .faultInjector()
                .injectFaultAt(lastActionBeforeCommit(setting, plan, failing), InjectedFaultType.FAILED_BEFORE);
        assertThat(fleet.apply(plan)).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        return fleet.node(host).executedUndoActions().size();
    }

    private static void assertRollsBack(MemoryFleet fleet, MemoryJournal journal, long epoch, String description)
            throws IOException {
        RunState state = journal.state();
        assertThat(fleet.rollBack(state, journal, epoch))
                .as(description)
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(journal.state().phase()).isEqualTo(RunState.RunPhase.ENDED);
    }
}
