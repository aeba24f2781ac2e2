package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.engine.controller.reports.live.LiveTranscript;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.etcd.cluster.containers.ContainerStoppedProbe;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.downtime.ApiDowntimePhase;
import dev.runbook.etcd.cluster.downtime.EstimatedApiDowntime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the live display of a run that stops the API servers. */
class LiveDowntimeTest {

    private static final Action STOP_UNIT = new SystemdUnitAction.StopUnit("etcd.service");
    private static final Action AWAIT_CONTAINER_GONE = new WaitForProbeAction(
            new ContainerStoppedProbe("etcd"), Duration.ofMinutes(2), ActionExecutionPhase.FORWARD);
    private static final Action AWAIT_API_READY = new WaitForProbeAction(
            new Probe.HttpsHealthProbe("192.0.2.11", 6443, "/readyz", Optional.empty()),
            Duration.ofMinutes(5),
            ActionExecutionPhase.FORWARD);
    private static final Action STOP_API = new StopContainers(
            "kubelet.service",
            List.of("kube-apiserver", "kube-scheduler"),
            Duration.ofSeconds(5),
            ActionExecutionPhase.FORWARD);

    @Test
    void showsHostThatIsSlowToStop() throws IOException {
        var transcript = new LiveTranscript();
        transcript
                .run()
                .setEstimatedDowntime(Optional.of(new EstimatedApiDowntime(
                        Map.of(
                                ApiDowntimePhase.STOP_API,
                                Duration.ofSeconds(6),
                                ApiDowntimePhase.START_API,
                                Duration.ofSeconds(11)),
                        Optional.empty())));
        transcript.sendPlan().advanceTo(0.2).startStep(0, "stop-apiserver", "cp1", "cp2");
        transcript
                .startAction(0, "cp1", 0, STOP_API)
                .startAction(0, "cp2", 0, STOP_API)
                .advanceTo(0.5)
                .captureDisplay();
        transcript
                .advanceTo(1.5)
                .reportObservation("cp1", "told to stop: kube-apiserver kube-scheduler; killed after 5 s")
                .captureDisplay();
        transcript
                .advanceTo(5.8)
                .completeAction(0, "cp1", 0)
                .advanceTo(6)
                .completeAction(0, "cp2", 0)
                .captureDisplay();
        transcript.sendEvent(new RunEvent.StepEnded(transcript.instant(), 0)).captureDisplay();
        transcript
                .advanceTo(6.1)
                .startStep(1, "stop-etcd", "cp1", "cp2", "etcd3")
                .captureDisplay();
        List.of("cp1", "cp2", "etcd3").forEach(host -> transcript.startAction(1, host, 0, AWAIT_CONTAINER_GONE));
        transcript.advanceTo(6.3).completeAction(1, "cp1", 0).completeAction(1, "cp2", 0);
        transcript
                .advanceTo(10.1)
                .reportObservation("etcd3", "container 5be0c1d2e3f4 runs\n")
                .captureDisplay()
                .captureDisplay(60, 10)
                .captureDisplay(40, 10);
        transcript.advanceTo(97).captureDisplay();
        transcript.advanceTo(126).failAction(1, "etcd3", 0).captureDisplay();
        GoldenFiles.assertMatches("report/live/slow-to-stop.txt", transcript.toString());
    }

    @Test
    void logsWaitProgressEveryTenSecondsAndBeforeDeadline() throws IOException {
        var transcript = new LiveTranscript()
                .sendPlan()
                .startStep(0, "stop-apiserver", "cp1")
                .advanceTo(0.5);
        transcript
                .startStep(1, "stop-etcd", "cp1", "cp2")
                .startAction(1, "cp1", 0, STOP_UNIT)
                .startAction(1, "cp2", 0, AWAIT_CONTAINER_GONE);
        transcript
                .captureLogUntil(4)
                .completeAction(1, "cp1", 0)
                .reportObservation("cp2", "container 5be0 runs")
                .captureLogUntil(118);
        GoldenFiles.assertMatches("report/live/log.txt", transcript.toString());
    }

    @Test
    void displaysRollbackProgressAndConnectionLoss() throws IOException {
        var transcript = new LiveTranscript().sendPlan().startStep(0, "stop-apiserver", "cp1", "cp2");
        transcript
                .startAction(0, "cp1", 0, STOP_API)
                .advanceTo(2)
                .failAction(0, "cp1", 0)
                .captureDisplay();
        transcript.sendEvent(
                new RunEvent.RollbackBegan(transcript.instant(), new RunEvent.StopCause.StopRequested("the test")));
        transcript.sendEvent(new RunEvent.StepUndoBegan(transcript.instant(), 0, List.of("cp1", "cp2")));
        transcript
                .startAction(0, "cp1", 0, AWAIT_API_READY)
                .startAction(0, "cp2", 0, AWAIT_API_READY)
                .advanceTo(6)
                .captureDisplay();
        transcript
                .reportObservation("cp1", "lost the connection to the host; reconnecting")
                .captureDisplay();
        transcript.sendEvent(new RunEvent.RunEnded(transcript.instant(), RunEvent.ExitState.ROLLED_BACK));
        transcript.advanceTo(8).captureDisplay();
        GoldenFiles.assertMatches("report/live/rollback.txt", transcript.toString());
    }

    @Test
    void summarizesFourMinutesOfWaitingOnThreeHostsInThreeLines() {
        var transcript = new LiveTranscript().sendPlan().startStep(0, "stop-apiserver", "cp1", "cp2", "cp3");
        transcript.run().shortenLog();

        for (int index = 0; index < 3; index++) {
            for (var host : List.of("cp1", "cp2", "cp3")) {
                transcript.startAction(0, host, index, AWAIT_CONTAINER_GONE);
            }
            transcript.captureLogUntil(80 * (index + 1) - 1);
        }

        assertThat(transcript.toString().lines().filter(line -> line.contains("log:")))
                .hasSize(3)
                .allMatch(line -> line.matches(".*cp1: waiting .*; also waiting for cp2, cp3; API downtime: .*"));
        assertThat(transcript.captureLogUntil(270).toString().lines().filter(line -> line.contains("times out in")))
                .as("one warning before the timeout names every host")
                .singleElement()
                .asString()
                .contains("cp1, cp2, cp3: waiting ");
    }
}
