package dev.runbook.etcd.cluster.downtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.containers.StartupRequirementsProbe;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests when API downtime is considered to start and end. */
class OutageTest {
    private static final Instant BEGIN = Instant.parse("2026-01-02T03:04:05Z");
    private static final String KUBELET = "kubelet.service";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Probe.HttpsHealthProbe READY =
            new Probe.HttpsHealthProbe("192.0.2.11", 6443, "/readyz", Optional.empty());
    private static final Action CHECK =
            new WaitForProbeAction(new StartupRequirementsProbe(List.of()), LIMIT, ActionExecutionPhase.FORWARD);
    private static final Action ROLLBACK_CHECK =
            new WaitForProbeAction(new ContainerRunningProbe("kube-apiserver"), LIMIT, ActionExecutionPhase.BACKWARD);
    private static final Action MOVE = new FileAction.MovePath("/live.yaml", "/parked.yaml");
    private static final Action STOP =
            new StopContainers(KUBELET, List.of("kube-apiserver"), Duration.ofSeconds(2), ActionExecutionPhase.FORWARD);

    @Test
    void measuresDowntimeFromWhenApiServerContainerIsStopped() {
        var outage = beginStopStep(CHECK, ROLLBACK_CHECK, new SystemdUnitAction.StopUnit(KUBELET), MOVE, STOP);
        completeAction(outage, 1, 1);
        completeAction(outage, 2, 0);
        completeAction(outage, 3, 2);
        assertThat(outage.unavailableSince()).isEmpty();
        completeAction(outage, 4, 3);
        completeAction(outage, 7, 4);
        assertThat(outage.unavailableSince()).isEqualTo(atSecond(4));
    }

    @Test
    void measuresDowntimeFromManifestRemovalIfKubeletIsRunning() {
        var outage = beginStopStep(CHECK, ROLLBACK_CHECK, MOVE);
        completeAction(outage, 1, 1);
        assertThat(outage.unavailableSince()).isEmpty();
        completeAction(outage, 2, 0);
        assertThat(outage.unavailableSince()).isEqualTo(atSecond(2));
    }

    @Test
    void measuresDowntimeFromSystemdStopRequest() {
        assertThat(beginStopStep(new SystemdUnitAction.StopUnit("kube-apiserver.service"))
                        .unavailableSince())
                .isEqualTo(atSecond(0));
    }

    /**
     * The controller died before it received the action's result, so the next controller reads the result from the
     * host.
     */
    @Test
    void keepsOriginalDowntimeStartAfterResume() {
        var outage = beginStopStep(CHECK, STOP);
        outage.processEvent(new RunEvent.InDoubtResolved(
                BEGIN.plusSeconds(600), 3, "cp1", 1, RunState.ActionStatus.DONE, "the journal of cp1"));
        completeAction(outage, 601, 0);
        assertThat(outage.unavailableSince()).isEqualTo(atSecond(0));
    }

    @Test
    void measuresDowntimeFromStepStartWhenStopMethodIsUnknown() {
        var outage = beginStopStep(CHECK);
        completeAction(outage, 1, 0);
        assertThat(outage.unavailableSince()).isEmpty();
        outage.processEvent(new RunEvent.StepEnded(BEGIN.plusSeconds(2), 3));
        assertThat(outage.unavailableSince()).isEqualTo(atSecond(0));
    }

    @Test
    void endsDowntimeWhenReadinessProbePassesDuringRollback() {
        var outage = beginStopStep(new WaitForProbeAction(READY, LIMIT, ActionExecutionPhase.BACKWARD), STOP);
        List<Action> readinessChecks = List.of(new WaitForProbeAction(READY, LIMIT, ActionExecutionPhase.FORWARD));
        var start = new RunPlan.Step(
                4,
                "Start",
                "start-apiserver",
                Set.of(StepExecutionRole.ENDS_OUTAGE),
                Map.of("cp1", readinessChecks),
                false,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        outage.processEvent(new RunEvent.RunPlanned(BEGIN, new RunPlan(List.of(start)), Optional.empty()));
        outage.processEvent(
                new RunEvent.RollbackBegan(BEGIN.plusSeconds(2), new RunEvent.StopCause.StopRequested("me")));
        assertThat(outage.unavailableSince()).isEqualTo(atSecond(0));
        outage.processEvent(new RunEvent.UndoEnded(
                BEGIN.plusSeconds(3), 3, "cp1", 0, new ActionResult.SuccessResult(Duration.ZERO)));
        assertThat(outage.unavailableSince()).isEmpty();
    }

    @Test
    void endsDowntimeWhenAuthenticatedRequestOrReadinessCheckSucceeds() {
        var serves =
                new AuthenticatedApiRequestProbe(READY, new EtcdConnectionConfig.ClientCertificate("/c.crt", "/c.key"));
        assertThat(describeDowntimeAfterStart("", serves, READY))
                .isEqualTo("4 s: API downtime ended when the last API server accepted an authenticated request.");
        assertThat(describeDowntimeAfterStart("403", serves, READY))
                .isEqualTo("4 s: API downtime ended when /readyz on the last API server returned 200.");
        assertThat(describeDowntimeAfterStart("", READY))
                .isEqualTo("4 s: API downtime ended when /readyz on the last API server returned 200.");
    }

    /**
     * Simulates probes that succeed one second apart, and returns the API downtime message.
     *
     * @param note the text to include in each probe's result
     */
    private static String describeDowntimeAfterStart(String note, Probe... probes) {
        var outage = beginStopStep(STOP);
        outage.processEvent(new RunEvent.StepEnded(BEGIN, 3));
        var waits = Stream.of(probes)
                .<Action>map(probe -> new WaitForProbeAction(probe, LIMIT, ActionExecutionPhase.FORWARD))
                .toList();
        outage.processEvent(new RunEvent.StepIntended(
                BEGIN, 4, "Start", "start-apiserver", Set.of(StepExecutionRole.ENDS_OUTAGE), Map.of("cp1", waits)));
        for (int index = 0; index < probes.length; index++) {
            var found = Optional.of(note).filter(text -> !text.isEmpty());
            outage.processEvent(new RunEvent.ActionEnded(
                    BEGIN.plusSeconds(4 + index),
                    4,
                    "cp1",
                    index,
                    new ActionResult.SuccessResult(Duration.ZERO, found)));
        }
        return outage.downtimeDuration().orElseThrow().toSeconds() + " s: "
                + outage.describeEndOfDowntime().orElseThrow();
    }

    private static ApiDowntimeCalculator beginStopStep(Action... actions) {
        var outage = new ApiDowntimeCalculator();
        outage.processEvent(new RunEvent.StepIntended(
                BEGIN,
                3,
                "Stop",
                "stop-apiserver",
                Set.of(StepExecutionRole.BEGINS_OUTAGE),
                Map.of("cp1", List.of(actions))));
        return outage;
    }

    private static void completeAction(ApiDowntimeCalculator outage, int second, int index) {
        outage.processEvent(new RunEvent.ActionEnded(
                BEGIN.plusSeconds(second), 3, "cp1", index, new ActionResult.SuccessResult(Duration.ZERO)));
    }

    private static Optional<Instant> atSecond(int second) {
        return Optional.of(BEGIN.plusSeconds(second));
    }
}
