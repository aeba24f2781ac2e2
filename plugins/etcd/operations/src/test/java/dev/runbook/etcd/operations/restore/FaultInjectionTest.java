package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.runtime.simulator.SimulatedNodeState;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Injects every kind of fault into every action of a restore on every host, one fault at a time. */
@Tag("slow")
@Tag("sweep")
class FaultInjectionTest {
    private static final Set<InjectedFaultType> FAULTS =
            EnumSet.range(InjectedFaultType.REFUSED, InjectedFaultType.FAILED_AFTER);
    private static final Set<InjectedFaultType> CONNECTION_FAULTS = EnumSet.of(
            InjectedFaultType.LOST_BEFORE, InjectedFaultType.LOST_AFTER, InjectedFaultType.LOST_WHILE_NODE_CONTINUES);

    @TempDir
    private Path directory;

    /**
     * The number of actions that each host starts before the run's commit step, and the number that it starts in the
     * whole run.
     */
    private record ActionCounts(Map<String, Integer> beforeCommit, Map<String, Integer> total) {}

    private static ActionCounts countActions(RestoreScenario setting, Plan plan) {
        var fleet = new MemoryFleet(setting.facts());
        var before = new HashMap<String, Integer>();
        var outcome = fleet.apply(plan, _ -> {}, event -> {
            if (event instanceof RunEvent.CommitBegan) {
                fleet.nodes.forEach(
                        (host, node) -> before.put(host, node.executedActions().size()));
            }
        });
        assertThat(outcome).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(fleet.simulation.invariantViolations()).isEmpty();
        assertThat(fleet.isLocked()).isFalse();
        var all = new HashMap<String, Integer>();
        fleet.nodes.forEach((host, node) -> all.put(host, node.executedActions().size()));
        return new ActionCounts(before, all);
    }

    @ParameterizedTest
    @EnumSource
    void rollsBackRunWhenActionFailsBeforeCommit(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        countActions(setting, plan).beforeCommit().forEach((host, actions) -> {
            for (int number = 0; number < actions; number++) {
                for (var fault : setting.selectFaults(FAULTS, plan, host, number)) {
                    var fleet = new MemoryFleet(setting.facts());
                    var before = fleet.view();
                    fleet.node(host).faultInjector().injectFaultAt(number, fault);
                    var outcome = fleet.apply(plan);
                    var description =
                            fault + " at " + fleet.node(host).executedActions().get(number) + " on " + host;
                    assertThat(outcome).as(description).isInstanceOf(RunOutcome.RolledBackOutcome.class);
                    assertThat(fleet.view()).as(description).isEqualTo(before);
                    assertThat(fleet.simulation.invariantViolations())
                            .as(description)
                            .isEmpty();
                    assertThat(fleet.isLocked()).as(description).isFalse();
                }
            }
        });
    }

    /** The marker belongs to the command, so the rollback keeps both. */
    @ParameterizedTest
    @EnumSource(names = {"EXTERNAL", "STACKED"})
    void rollsBackRestoreThatFollowsIrreversibleCommand(RestoreScenario setting) throws IOException {
        var plans = new SamplePlans(directory, setting.facts());
        var plan = SamplePlans.requirePlan(plans.planBundledWithEdit("restore.yml", "\nsteps:\n", """

                steps:
                  - command: {argv: [migrate], irreversible: true}
                  - copy: {dest: /etc/migrated, content: done}
                """));
        var host = plan.hosts().getLast();
        int actionsBeforeRestore = plan.steps().get(0).actionsOn(host).size()
                + plan.steps().get(1).actionsOn(host).size();

        for (int number = actionsBeforeRestore;
                number < MemoryFleet.actionsBeforeCommit(setting.facts(), plan, host);
                number++) {
            var fleet = new MemoryFleet(setting.facts());
            var atCheckpoint = new HashMap<String, SimulatedNodeState>();
            fleet.node(host).faultInjector().injectFaultAt(number, InjectedFaultType.FAILED_AFTER);

            var outcome = fleet.apply(plan, _ -> {}, event -> {
                if (event instanceof RunEvent.StepEnded ended && ended.step() == 1) {
                    atCheckpoint.putAll(fleet.view());
                }
            });

            var description = fleet.node(host).executedActions().get(number);
            assertThat(outcome)
                    .as(description)
                    .isInstanceOfSatisfying(
                            RunOutcome.CheckpointOutcome.class,
                            rolledBack -> assertThat(rolledBack.paused()).isFalse());
            assertThat(fleet.view()).as(description).isEqualTo(atCheckpoint);
            assertThat(fleet.isLocked()).as(description).isFalse();
        }
    }

    /** If only the connection is lost, before or after the commit, the run continues normally. */
    @ParameterizedTest
    @EnumSource(names = {"EXTERNAL", "FILES"})
    void continuesRunAfterReconnectingToHost(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var reference = ReferenceRun.of(setting, plan);
        countActions(setting, plan).total().forEach((host, actions) -> {
            for (int number = 0; number < actions; number++) {
                for (var fault : setting.selectFaults(CONNECTION_FAULTS, plan, host, number)) {
                    var fleet = new MemoryFleet(setting.facts());
                    fleet.node(host).faultInjector().injectFaultAt(number, fault);
                    var outcome = fleet.apply(plan);
                    var description =
                            fault + " at " + fleet.node(host).executedActions().get(number) + " on " + host;
                    assertThat(outcome).as(description).isEqualTo(new RunOutcome.SuccessOutcome());
                    assertThat(ReferenceRun.captureState(fleet)).as(description).isEqualTo(reference.finalState());
                    assertThat(fleet.simulation.invariantViolations())
                            .as(description)
                            .isEmpty();
                    assertThat(fleet.isLocked()).as(description).isFalse();
                }
            }
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"EXTERNAL", "FILES"})
    void reportsFirstFailureAsRootCause(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var counts = countActions(setting, plan);
        // Inject a failure on the last host while the other hosts are still executing actions. Those actions are then
        // cancelled, and must not be reported as the cause of the failure.
        var host = plan.hosts().getLast();
        for (int number = 0; number < counts.beforeCommit().getOrDefault(host, 0); number++) {
            var fleet = new MemoryFleet(setting.facts());
            int actionNumber = number;
            fleet.nodes.values().forEach(node -> node.faultInjector().injectHangAtAction(actionNumber));
            fleet.node(host).faultInjector().injectHangAtAction(-1);
            fleet.node(host).faultInjector().injectFaultAt(number, InjectedFaultType.FAILED_BEFORE);
            assertThat(fleet.apply(plan))
                    .isInstanceOfSatisfying(
                            RunOutcome.RolledBackOutcome.class,
                            rolledBack -> assertThat(rolledBack.cause())
                                    .isInstanceOfSatisfying(RunEvent.StopCause.ActionFailed.class, failed -> {
                                        assertThat(failed.host()).isEqualTo(host);
                                        assertThat(failed.failure().summary()).isEqualTo("injected");
                                    }));
        }
    }

    @ParameterizedTest
    @EnumSource
    void continuesOnOtherHostsWhenOneHostFailsAfterCommit(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var counts = countActions(setting, plan);
        var done = new MemoryFleet(setting.facts());
        done.apply(plan);
        counts.total().forEach((host, actions) -> {
            for (int number = counts.beforeCommit().getOrDefault(host, 0); number < actions; number++) {
                for (var fault : setting.selectFaults(FAULTS, plan, host, number)) {
                    var fleet = new MemoryFleet(setting.facts());
                    int actionNumber = number;
                    if (fault == InjectedFaultType.FAILED_BEFORE) {
                        // The other hosts are still executing actions when the fault occurs, and those actions must not
                        // be cancelled.
                        fleet.nodes
                                .values()
                                .forEach(node -> node.faultInjector().injectHangAtAction(actionNumber));
                    }
                    fleet.node(host).faultInjector().injectHangAtAction(-1);
                    fleet.node(host).faultInjector().injectFaultAt(number, fault);
                    var outcome = fleet.apply(plan);
                    var description =
                            fault + " at " + fleet.node(host).executedActions().get(number) + " on " + host;
                    // Leader Leases that cannot be deleted only delay the controllers, so the run continues. The
                    // deletion has no precondition, so a real host never refuses it.
                    if (description.contains("delete 2 keys")) {
                        if (fault != InjectedFaultType.REFUSED) {
                            assertThat(outcome).as(description).isInstanceOf(RunOutcome.SuccessOutcome.class);
                        }
                        continue;
                    }
                    assertThat(outcome)
                            .as(description)
                            .isInstanceOfSatisfying(RunOutcome.ManualInterventionOutcome.class, stuck -> {
                                assertThat(stuck.committed()).isTrue();
                                assertThat(stuck.unresolvedActions())
                                        .isNotEmpty()
                                        .allMatch(left -> left.host().equals(host));
                            });
                    fleet.nodes.forEach((name, node) -> {
                        if (!name.equals(host)) {
                            assertThat(node.executedActions())
                                    .as(description)
                                    .isEqualTo(done.node(name).executedActions());
                        }
                    });
                    assertThat(fleet.simulation.invariantViolations())
                            .as(description)
                            .isEmpty();
                    // The host locks must be released, so that the operator or a new run can finish the remaining work.
                    assertThat(fleet.isLocked()).as(description).isFalse();
                }
            }
        });
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"EXTERNAL", "FILES"})
    @Tag("thorough")
    void reconnectsAndReportsFirstFailureInOtherRestoreVariants(RestoreScenario setting) throws IOException {
        continuesRunAfterReconnectingToHost(setting);
        reportsFirstFailureAsRootCause(setting);
    }
}
