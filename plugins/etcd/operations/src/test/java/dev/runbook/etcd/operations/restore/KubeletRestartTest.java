package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.CrashingJournal;
import dev.runbook.engine.runtime.execute.MemoryJournal;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that kubelet restarts do not break a run. A kubelet that restarts during API downtime removes no pods until it
 * reaches an API server, so a run must never wait for such a removal.
 */
@Tag("slow")
@Tag("sweep")
class KubeletRestartTest {
    @TempDir
    private Path directory;

    /** Restarts the kubelet on every host after each event of the run, and expects the run to succeed. */
    @ParameterizedTest
    @EnumSource(names = {"STACKED", "STACKED_WITH_THE_KUBELET_KEPT", "STACKED_REPOINTED"})
    void completesRunDespiteKubeletRestarts(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var reference = ReferenceRun.of(setting, plan);
        for (int number = setting.firstCase() + 1; number < reference.events().size(); number += setting.stride()) {
            var fleet = new MemoryFleet(setting.facts());
            var events = new ArrayList<RunEvent>();
            int after = number;
            var outcome = fleet.apply(
                    plan,
                    event -> {
                        events.add(event);
                        if (events.size() == after) {
                            restartKubelets(fleet);
                        }
                    },
                    _ -> {});
            var description =
                    "after event " + number + ", " + reference.events().get(number - 1);
            assertThat(outcome).as(description).isEqualTo(new RunOutcome.SuccessOutcome());
            assertThat(fleet.simulation.invariantViolations()).as(description).isEmpty();
        }
    }

    /** Restarts the kubelets during the API downtime and then fails the last verification. */
    @ParameterizedTest
    @EnumSource(names = {"STACKED", "STACKED_WITH_THE_KUBELET_KEPT", "STACKED_REPOINTED"})
    void rollsBackRunDespiteKubeletRestarts(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        var host = plan.hosts().getLast();
        int lastVerification = MemoryFleet.actionsBeforeCommit(setting.facts(), plan, host) - 1;
        for (var step : List.of("stop-apiserver", "stop-etcd", "start-etcd")) {
            var fleet = new MemoryFleet(setting.facts());
            var before = fleet.view();
            fleet.node(host).faultInjector().injectFaultAt(lastVerification, InjectedFaultType.FAILED_BEFORE);
            var stepIndex = plan.steps().stream()
                    .filter(planned -> planned.type().equals(step))
                    .findFirst()
                    .orElseThrow()
                    .index();
            var outcome = fleet.apply(
                    plan,
                    event -> {
                        if (event instanceof RunEvent.StepEnded ended && ended.step() == stepIndex) {
                            restartKubelets(fleet);
                        }
                    },
                    _ -> {});
            assertThat(outcome).as(step).isInstanceOf(RunOutcome.RolledBackOutcome.class);
            assertThat(fleet.view()).as(step).isEqualTo(before);
            assertThat(fleet.simulation.invariantViolations()).as(step).isEmpty();
        }
    }

    /** Crashes the controller at each point, restarts the kubelets, and then resumes or rolls back the run. */
    @ParameterizedTest
    @EnumSource(names = {"STACKED", "STACKED_WITH_THE_KUBELET_KEPT"})
    void recoversFromControllerCrashDespiteKubeletRestarts(RestoreScenario setting) throws IOException {
        var plan = setting.plan(directory);
        int size = ReferenceRun.of(setting, plan).events().size();
        for (int prefix = 4; prefix < size; prefix++) {
            for (boolean forward : List.of(true, false)) {
                if ((prefix + (forward ? 0 : 1)) % setting.stride() != 0) {
                    continue;
                }
                var fleet = new MemoryFleet(setting.facts());
                var before = fleet.view();
                var journal = new MemoryJournal();
                int eventsBeforeCrash = prefix;
                CrashingJournal.runUntilCrash(
                        () -> fleet.apply(plan, new CrashingJournal(journal, eventsBeforeCrash, true), _ -> {}));
                restartKubelets(fleet);
                var state = journal.state();
                var description = prefix + " events, forward: " + forward;
                if (forward || state.phase() == RunState.RunPhase.COMMITTED) {
                    assertThat(fleet.resume(state, journal, 2))
                            .as(description)
                            .isEqualTo(new RunOutcome.SuccessOutcome());
                } else {
                    assertThat(fleet.rollBack(state, journal, 2))
                            .as(description)
                            .isInstanceOf(RunOutcome.RolledBackOutcome.class);
                    assertThat(fleet.view()).as(description).isEqualTo(before);
                }
                assertThat(fleet.simulation.invariantViolations())
                        .as(description)
                        .isEmpty();
                assertThat(fleet.isLocked()).as(description).isFalse();
            }
        }
    }

    private static void restartKubelets(MemoryFleet fleet) {
        fleet.nodes.values().forEach(node -> SimulatedControlPlane.of(node).restartKubelet());
    }
}
