package dev.runbook.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.controller.reports.live.PendingHostsProgress;
import dev.runbook.engine.controller.reports.live.ProgressMessage;
import dev.runbook.engine.controller.reports.live.TerminalStatusLine;
import dev.runbook.engine.formats.text.OutputStyle;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the escape sequences that a screen writes and the resulting terminal content. */
class ScreenTest {
    private final EmulatedTerminal emulated = new EmulatedTerminal(40, 8);
    private final List<String> writes = new ArrayList<>();
    private final PrintStream out = createRecordingStream();
    private final PrintStream err = createRecordingStream();
    private final TerminalScreen screen =
            new TerminalScreen(out, OutputStyle.PLAIN, first -> first.resize(new TerminalSize(40, 8)));
    private List<TerminalStatusLine> rows = List.of();

    /** Returns a stream that records each flush as one write. */
    private PrintStream createRecordingStream() {
        var bytes = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (size() > 0) {
                    writes.add(toString(StandardCharsets.UTF_8));
                    emulated.write(writes.getLast());
                    reset();
                }
            }
        };
        return new PrintStream(bytes, false, StandardCharsets.UTF_8);
    }

    private void draw(String... texts) {
        rows = List.of(texts).stream()
                .map(text -> new TerminalStatusLine(text, "", "", "", TerminalStatusLine.RowStyle.PLAIN))
                .toList();
        screen.redraw();
    }

    private void showBlock() {
        screen.showProgressRows(_ -> rows);
    }

    @Test
    void printsLinesAboveProgressDisplayAndErasesDisplayAtEnd() {
        showBlock();
        screen.print(out, "[1/2] stop\n");
        draw("  cp1  waiting, 1 s", "  cp2  waiting, 1 s");
        assertThat(emulated.text()).containsExactly("[1/2] stop", "  cp1  waiting, 1 s", "  cp2  waiting, 1 s", "");
        draw("  cp1  waiting, 1 s", "  cp2  waiting, 2 s");
        screen.print(out, "        cp1   ok\n");
        screen.print(err, "Stopping: the run is rolled back.\n");
        assertThat(emulated.text())
                .containsExactly(
                        "[1/2] stop",
                        "        cp1   ok",
                        "Stopping: the run is rolled back.",
                        "  cp1  waiting, 1 s",
                        "  cp2  waiting, 2 s",
                        "");
        draw("  cp1  done", "  cp2  waiting, 3 s", "  API downtime: 3 s");
        draw("  API downtime: 4 s");
        assertThat(emulated.text()).endsWith("Stopping: the run is rolled back.", "  API downtime: 4 s", "");
        screen.showProgressRows(_ -> List.of());
        assertThat(emulated.text())
                .containsExactly("[1/2] stop", "        cp1   ok", "Stopping: the run is rolled back.", "");
        assertThat(emulated.isCursorVisible()).isTrue();
    }

    @Test
    void writesOnlyChangedRowsInSingleWrite() {
        showBlock();
        draw("one", "two", "three");
        writes.clear();
        screen.redraw();
        assertThat(writes).isEmpty();
        draw("one", "TWO", "three");
        assertThat(writes).containsExactly("\u001b[?25l\u001b[2A\rTWO\u001b[K\u001b[2B\r\u001b[?25h");
        writes.clear();
        screen.print(out, "a line\n");
        assertThat(writes).hasSize(1);
        // Each write ends by showing the cursor, so the cursor can never be left hidden.
        assertThat(writes.getFirst()).startsWith("\u001b[?25l").endsWith("\u001b[?25h");
    }

    @Test
    void preservesPrintedLinesWhenTerminalScrolls() {
        showBlock();
        for (int line = 1; line <= 20; line++) {
            screen.print(out, "line " + line + "\n");
            draw("a " + line, "b", "c");
        }
        screen.showProgressRows(_ -> List.of());
        assertThat(emulated.text()).hasSize(21).startsWith("line 1").endsWith("line 19", "line 20", "");
    }

    @Test
    void truncatesRowsInsteadOfWrapping() {
        showBlock();
        draw("x".repeat(200), "y".repeat(40));
        assertThat(emulated.text()).containsExactly("x".repeat(38) + "…", "y".repeat(38) + "…", "");
    }

    @Test
    void doesNotTruncateLongPrintedLines() {
        showBlock();
        draw("one", "two");
        screen.print(out, "x".repeat(100) + "\n");
        assertThat(String.join("", emulated.text())).startsWith("x".repeat(100) + "one");
        assertThat(emulated.text()).endsWith("one", "two", "");
    }

    @Test
    void suspendsProgressDisplayDuringPrompt() {
        showBlock();
        draw("one");
        screen.suspendProgressRows();
        screen.redraw();
        screen.print(out, "? Continue\n");
        assertThat(emulated.text()).containsExactly("? Continue", "");
        screen.resumeProgressRows();
        screen.redraw();
        assertThat(emulated.text()).containsExactly("? Continue", "one", "");
    }

    @Test
    void redrawsCleanlyAfterTerminalBecomesNarrower() {
        showBlock();
        draw("x".repeat(30), "y".repeat(10));
        var narrow = new EmulatedTerminal(20, 8);
        // Simulate a terminal that rewraps its content after a resize, so that the first progress row occupies two
        // lines.
        narrow.write("x".repeat(30) + "\n" + "y".repeat(10) + "\n");
        writes.clear();
        screen.resize(new TerminalSize(20, 8));
        writes.forEach(narrow::write);
        assertThat(narrow.text()).containsExactly("x".repeat(18) + "…", "y".repeat(10), "");
    }

    /** A clock whose time is set by the test. */
    private static final class ManualClock extends Clock {
        private Instant now = Instant.EPOCH;

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    @Test
    void logsProgressEveryTenSecondsWithoutTerminal() {
        var clock = new ManualClock();
        var log = new ArrayList<String>();
        var wait = new PendingHostsProgress(clock, List.of("cp1", "cp2"));
        var terminal = new Terminal(
                CommandEnvironment.ofProcess().withStreams(out, err),
                OutputStyle.PLAIN,
                false,
                Optional.empty(),
                Optional.empty());
        for (int quarter = 0; quarter <= 100; quarter++) {
            clock.now = Instant.EPOCH.plus(Duration.ofMillis(250L * quarter));
            if (quarter == 60) {
                wait.markFinished("cp1");
            }
            LiveProgressDisplay.refresh(terminal, wait, log::add);
        }
        assertThat(log)
                .containsExactly(
                        "        waiting for cp1, cp2 to respond, 10 s", "        waiting for cp2 to respond, 20 s");
        assertThat(writes).isEmpty();
    }

    @Test
    void emitsProgressAsJsonInJsonMode() {
        var clock = new ManualClock();
        var wait = new PendingHostsProgress(clock, List.of("cp1"));
        var terminal = new Terminal(
                CommandEnvironment.ofProcess().withStreams(out, err),
                OutputStyle.PLAIN,
                true,
                Optional.empty(),
                Optional.empty());
        clock.now = Instant.EPOCH.plusSeconds(10);
        LiveProgressDisplay.refresh(terminal, wait, _ -> {
            throw new AssertionError("text for a program");
        });
        assertThat(String.join("", writes))
                .startsWith("{\"type\":\"wait-progress\"")
                .contains("waiting for cp1");
    }

    @Test
    void printsYellowWarningWhenWaitNearsDeadline() {
        var coloured = new TerminalScreen(out, OutputStyle.COLOUR, _ -> {});
        var terminal = new Terminal(
                CommandEnvironment.ofProcess().withStreams(out, err),
                OutputStyle.COLOUR,
                false,
                Optional.empty(),
                Optional.of(coloured));
        var notice = new ProgressMessage(
                Instant.EPOCH,
                Optional.of("etcd3"),
                Optional.empty(),
                "waiting for etcd to stop",
                Duration.ofSeconds(92),
                Optional.of(Duration.ofMinutes(2)),
                true,
                Optional.of("container 5be0 runs"),
                Optional.empty(),
                Optional.empty());
        LiveProgressDisplay.refresh(
                terminal,
                new dev.runbook.engine.controller.reports.live.LiveProgress() {
                    @Override
                    public List<TerminalStatusLine> renderStatusLines(int most) {
                        return List.of();
                    }

                    @Override
                    public List<ProgressMessage> pollDueProgressMessages() {
                        throw new AssertionError("the steady log is for pipes");
                    }

                    @Override
                    public List<ProgressMessage> pollDeadlineWarnings() {
                        return List.of(notice);
                    }
                },
                _ -> {});
        assertThat(writes)
                .containsExactly(
                        "\u001b[33m        etcd3: waiting for etcd to stop, 1 min 32 s of at most 2 min, times out in"
                                + " 28 s: container 5be0 runs\u001b[0m\n");
    }
}
