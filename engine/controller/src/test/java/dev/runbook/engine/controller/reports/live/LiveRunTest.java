package dev.runbook.engine.controller.reports.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.controller.reports.json.JsonLinesWriter;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests the live display of a run by comparing the transcripts of scripted scenarios with golden files. */
class LiveRunTest {
    static final Action STOP_UNIT = new SystemdUnitAction.StopUnit("etcd.service");
    private static final Action AWAIT_STOPPED = new WaitForProbeAction(
            new Probe.SystemdUnitInactiveProbe("etcd"), Duration.ofMinutes(2), ActionExecutionPhase.FORWARD);
    private static final Action SEND = new TransferAction.SendFile(
            Path.of("/here/snapshot.db"), "/there/snapshot.db", 135_000_000, "ab", PathAttributes.PRIVATE_FILE);

    @Test
    void showsTransferProgressAndStall() throws IOException {
        var transcript = new LiveTranscript().startStep(0, "restore", "m1").startAction(0, "m1", 2, SEND);
        for (int quarter = 1; quarter <= 20; quarter++) {
            transcript
                    .advanceTo(quarter / 4.0)
                    .run()
                    .onTransferProgress("m1", quarter * 3_000_000L, OptionalLong.of(135_000_000));
        }
        transcript
                .advanceTo(5.1)
                .captureDisplay()
                .captureDisplay(50, 10)
                .advanceTo(8)
                .captureDisplay()
                .advanceTo(11)
                .captureDisplay()
                .captureLogUntil(25);
        transcript.reportTransferProgress("m1", 135_000_000, OptionalLong.of(135_000_000));
        transcript
                .reportObservation("m1", "the node computes the SHA-256 of what arrived")
                .captureDisplay();
        GoldenFiles.assertMatches("report/live/transfer.txt", transcript.toString());
    }

    /** With {@code strategy: free}, one host can be at a later step than the other hosts. */
    @Test
    void keepsShowingHostThatHasAdvancedToLaterStep() throws IOException {
        var transcript = new LiveTranscript().startStep(0, "snapshot", "m1");
        transcript
                .startAction(0, "m1", 0, AWAIT_STOPPED)
                .startAction(1, "m2", 2, SEND)
                .advanceTo(12)
                .completeAction(0, "m1", 0);
        transcript.sendEvent(new RunEvent.StepEnded(transcript.instant(), 0));
        transcript
                .startStep(1, "restore", "m1", "m2")
                .completeAction(1, "m2", 0)
                .advanceTo(15)
                .captureDisplay();
        GoldenFiles.assertMatches("report/live/ahead.txt", transcript.toString());
    }

    @Test
    void showsBusyHostsFirstWhenRowsAreLimited() throws IOException {
        var transcript = new LiveTranscript().startStep(0, "stop-etcd", "m1", "m2", "m3", "m4", "m5");
        List.of("m1", "m2", "m3", "m4", "m5").forEach(host -> transcript.startAction(0, host, 0, AWAIT_STOPPED));
        transcript
                .advanceTo(1)
                .completeAction(0, "m1", 0)
                .completeAction(0, "m2", 0)
                .advanceTo(3)
                .captureDisplay(80, 3)
                .captureDisplay(80, 4)
                .captureDisplay(80, 1);
        GoldenFiles.assertMatches("report/live/few-rows.txt", transcript.toString());
    }

    @Test
    void removesControlCharactersAndSecretsFromHostOutput() {
        assertThat(LiveRunTracker.toSanitizedLine("a\u001b[2Jb\r\nc\t password = hunter2"))
                .isEqualTo("a [2Jb c password = ********");
        assertThat(LiveRunTracker.toSanitizedLine("x".repeat(1000))).hasSize(500);
    }

    @Test
    void truncatesRowToTerminalWidth() {
        var row = new TerminalStatusLine(
                "  m1  waiting for 日本 to stop",
                ", 4 s of at most 2 min",
                ", 4 s",
                ": seen",
                TerminalStatusLine.RowStyle.PLAIN);
        for (int columns = 1; columns < 80; columns++) {
            var shown = row.render(columns, OutputStyle.PLAIN);
            assertThat(shown.codePointCount(0, shown.length())).isLessThanOrEqualTo(columns);
        }
        assertThat(row.render(60, OutputStyle.PLAIN))
                .isEqualTo("  m1  waiting for 日本 to stop, 4 s of at most 2 min: seen");
        assertThat(row.render(40, OutputStyle.PLAIN)).isEqualTo("  m1  waiting for 日本 to stop, 4 s: se…");
        assertThat(row.render(28, OutputStyle.PLAIN)).isEqualTo("  m1  waiting for 日本…, 4 s");
        assertThat(new TerminalStatusLine("ab", TerminalStatusLine.RowStyle.WARNING).render(9, OutputStyle.COLOUR))
                .isEqualTo("\u001b[33mab\u001b[0m");
    }

    @Test
    void computesTransferRateWhenProgressArrivesEveryTwoSeconds() {
        var transcript = new LiveTranscript().startStep(0, "restore", "m1");
        transcript.startAction(0, "m1", 2, SEND);
        for (int second = 0; second <= 10; second += 2) {
            transcript
                    .advanceTo(second)
                    .reportTransferProgress("m1", second * 10_000_000L, OptionalLong.of(135_000_000));
        }
        transcript.advanceTo(11);
        assertThat(transcript
                        .run()
                        .pollDueProgressMessages()
                        .getFirst()
                        .transfer()
                        .orElseThrow()
                        .bytesPerSecond())
                .hasValue(10_000_000);
    }

    @Test
    void omitsRateOnceTransferIsComplete() {
        var transcript = new LiveTranscript().startStep(0, "restore", "m1");
        transcript.startAction(0, "m1", 2, SEND);
        transcript.advanceTo(1).reportTransferProgress("m1", 135_000_000, OptionalLong.of(135_000_000));
        transcript.advanceTo(11);
        assertThat(transcript.run().pollDueProgressMessages().getFirst().toLogLine())
                .endsWith("135 MB of 135 MB, 100 %");
    }

    @Test
    void writesProgressAsJsonLines() {
        var transcript = new LiveTranscript().startStep(0, "restore", "m1", "m2");
        transcript
                .startAction(0, "m1", 2, SEND)
                .startAction(0, "m2", 1, AWAIT_STOPPED)
                .reportObservation("m2", "container 5be0 runs");
        transcript
                .reportTransferProgress("m1", 1_000_000, OptionalLong.of(135_000_000))
                .advanceTo(10)
                .reportTransferProgress("m1", 41_000_000, OptionalLong.of(135_000_000));
        assertThat(transcript.run().pollDueProgressMessages().stream()
                        .map(JsonOutputMapper::of)
                        .map(JsonLinesWriter::write))
                .containsExactly(
                        "{\"type\":\"transfer\",\"version\":2,\"at\":\"2026-01-02T03:04:15Z\","
                                + "\"host\":\"m1\",\"step\":1,\"action\":3,\"description\":\"sending snapshot.db\","
                                + "\"took\":10.0,\"deadline\":195.0,\"nearDeadline\":false,\"bytes\":41000000,"
                                + "\"total\":135000000}",
                        "{\"type\":\"wait-progress\",\"version\":2,\"at\":\"2026-01-02T03:04:15Z\","
                                + "\"host\":\"m2\",\"step\":1,\"action\":2,\"undo\":false,"
                                + "\"description\":\"waiting for etcd to stop\",\"took\":10.0,\"deadline\":120.0,"
                                + "\"nearDeadline\":false,\"lastObservation\":\"container 5be0 runs\"}");
        assertThat(transcript.run().pollDueProgressMessages()).isEmpty();
    }
}
