package dev.runbook.etcd.cluster.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.ConfirmationPrompter;
import dev.runbook.engine.runtime.execute.MemoryJournal;
import dev.runbook.engine.runtime.execute.ProgressMessages;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunObserver;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests runs on three simulated members, one of which fails while the run is paused. */
class StaleChecksTest {
    private static final String UNIT = "etcd.service";
    private static final String RESTART = "- {service: {name: etcd, state: restarted}, hosts: etcd2}\n";
    private static final String FAIL = "- {command: {argv: ['false'], read_only: true}, hosts: etcd2}\n";

    private final MemoryFleet fleet = new MemoryFleet(SampleFacts.external());
    private final MemoryJournal journal = new MemoryJournal();

    @TempDir
    private Path directory;

    /** The run is stopped right before it interrupts etcd1, which is the leader, and after all checks have passed. */
    @ParameterizedTest
    @ValueSource(strings = {"service: {name: etcd, state: restarted}", "restart-etcd: {}", "reboot: {}"})
    void resumeDoesNotInterruptMemberThatQuorumNowDependsOn(String step) throws IOException {
        var plan = plan("- {" + step + ", hosts: etcd1}");
        var node = fleet.node("etcd1");
        long harmless = plan.steps().getFirst().actionsOn("etcd1").stream()
                .filter(action -> action.direction().appliesToNormalRun())
                .takeWhile(action -> !hasInterruptedMember(List.of(action.describe())))
                .count();
        fleet.apply(plan, journal, _ -> {
            if (node.executedActions().size() == harmless) {
                fleet.interrupt.requestStop(RunCancellationSignal.CancellationMode.STOP_NOW);
            }
        });
        int sent = node.executedActions().size();
        stopMember("etcd2");

        var outcome = new MemoryFleet(fleet).resume(journal.state(), journal, 2);

        assertThat(node.executedActions().stream().skip(sent)).matches(actions -> !hasInterruptedMember(actions));
        assertThat(outcome).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(outcome.toString()).contains("10.0.0.2:2379");
    }

    @Test
    void resumeDoesNotVerifyMemberThatTheRunHasStopped() throws IOException {
        var plan = plan("- {verify: {etcd: true}, hosts: etcd}\n- {restart-etcd: {}, hosts: etcd2}");
        fleet.apply(plan, journal, event -> {
            if (event instanceof RunEvent.ActionEnded && !isRunning("etcd2")) {
                fleet.interrupt.requestStop(RunCancellationSignal.CancellationMode.STOP_NOW);
            }
        });
        assertThat(isRunning("etcd2")).isFalse();

        assertThat(new MemoryFleet(fleet).resume(journal.state(), journal, 2))
                .isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void repeatsQuorumCheckAfterReconnecting() throws IOException {
        var plan = plan(RESTART);
        fleet.node("etcd2").faultInjector().injectFaultAt(findFirstChange(plan), InjectedFaultType.LOST_BEFORE);

        var outcome = fleet.apply(plan, journal, stopMemberOnReconnect("etcd3"));

        assertThat(outcome).isNotInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(fleet.node("etcd2").executedActions()).containsOnlyOnce("restart " + UNIT);
    }

    @Test
    void rollbackRepeatsQuorumCheckAfterReconnecting() throws IOException {
        fleet.node("etcd2").faultInjector().injectUndoFaultAt(1, InjectedFaultType.LOST_BEFORE);

        var outcome = fleet.apply(plan(RESTART + FAIL), journal, stopMemberOnReconnect("etcd3"));

        assertThat(outcome).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        assertThat(fleet.node("etcd2").executedUndoActions())
                .containsOnlyOnce("return " + UNIT + " to its previous state");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "- {debug: {msg: hello}, hosts: etcd1}\n", "- {copy: {dest: /etc/a, content: a}}\n"})
    void repeatsVerificationAfterPrompt(String stepBetween) throws IOException {
        var plan = plan("- {verify: {etcd: true}, hosts: etcd}\n" + stepBetween + """
            - confirm: {question: Ready?}
            - {command: {argv: [migrate], irreversible: true}, hosts: etcd1}
            """);

        var outcome = fleet.apply(plan, stopMemberAndConfirm("etcd3", true));

        assertThat(outcome).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(fleet.node("etcd1").executedCommandsAndReboots()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                RESTART,
                "- {copy: {dest: /etc/a, content: a}, hosts: etcd2}\n- {restart-etcd: {}, hosts: etcd2}\n",
                """
                - {service: {name: etcd, state: stopped}, hosts: etcd2}
                - {service: {name: etcd, state: started}, hosts: etcd2}
                - {verify: {etcd: true}, hosts: etcd}
                """
            })
    void rollbackDoesNotInterruptMemberThatQuorumNowDependsOn(String steps) throws IOException {
        var outcome = fleet.apply(plan(steps + "- confirm: {question: Keep?}"), stopMemberAndConfirm("etcd3", false));

        assertThat(fleet.node("etcd2").executedUndoActions()).matches(undos -> !hasInterruptedMember(undos));
        assertThat(outcome).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
    }

    private Plan plan(String steps) throws IOException {
        return SamplePlans.requirePlan(new SamplePlans(directory, SampleFacts.external()).planSteps(steps));
    }

    private boolean isRunning(String host) {
        return fleet.node(host).serviceManager().runningStateByUnit().getOrDefault(UNIT, false);
    }

    private static boolean hasInterruptedMember(List<? extends String> actions) {
        return actions.stream().anyMatch(action -> action.matches("(stop|restart|return) etcd.*|reboot the host"));
    }

    private static int findFirstChange(Plan plan) {
        return (int) plan.steps().getFirst().actionsOn("etcd2").stream()
                .filter(action -> action.direction().appliesToNormalRun())
                .takeWhile(action -> !action.changesHostState())
                .count();
    }

    private ConfirmationPrompter stopMemberAndConfirm(String host, boolean answer) {
        return _ -> {
            stopMember(host);
            return new CompletableFuture<Boolean>().completeOnTimeout(answer, 200, TimeUnit.MILLISECONDS);
        };
    }

    private RunObserver stopMemberOnReconnect(String stopped) {
        return new RunObserver() {
            @Override
            public void accept(RunEvent event) {}

            @Override
            public void onWaiting(String host, String observation) {
                if (observation.equals(ProgressMessages.RECONNECTING)) {
                    stopMember(stopped);
                }
            }
        };
    }

    private void stopMember(String host) {
        fleet.node(host).serviceManager().stop(UNIT);
    }
}
