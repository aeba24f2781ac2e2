package dev.runbook.cli.terminal;

import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.controller.reports.live.LiveProgress;
import dev.runbook.engine.controller.reports.live.PendingHostsProgress;
import dev.runbook.engine.controller.reports.live.ProgressMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Displays a long operation's progress as redrawn rows on a terminal, as periodic log lines, or as JSON. */
public final class LiveProgressDisplay implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(250);

    private final Terminal terminal;
    private final LiveProgress live;
    private final Consumer<String> log;
    private final Thread thread;
    private volatile boolean open = true;

    private LiveProgressDisplay(Terminal terminal, LiveProgress live, Consumer<String> log) {
        this.terminal = terminal;
        this.live = live;
        this.log = log;
        this.thread = Thread.ofPlatform().daemon().name("display").unstarted(this::runRefreshLoop);
    }

    /** Displays progress until the display is closed. Without a terminal, progress lines go to {@code log}. */
    public static LiveProgressDisplay start(Terminal terminal, LiveProgress live, Consumer<String> log) {
        var display = new LiveProgressDisplay(terminal, live, log);
        terminal.showProgressRows(live::renderStatusLines);
        display.thread.start();
        return display;
    }

    /**
     * Starts displaying the hosts that have not responded. Progress lines are not command results, so they go to
     * standard error.
     */
    public static LiveProgressDisplay start(Terminal terminal, PendingHostsProgress wait) {
        return start(terminal, wait, terminal::printNote);
    }

    private void runRefreshLoop() {
        while (open) {
            try {
                Thread.sleep(TICK);
            } catch (InterruptedException e) {
                // The interrupt means that the progress display was closed, so stop the thread.
                return;
            }
            if (!Terminal.isAsking()) {
                refresh(terminal, live, log);
            }
        }
    }

    /** Redraws the progress rows and prints any pending progress notices. */
    static void refresh(Terminal terminal, LiveProgress live, Consumer<String> log) {
        if (terminal.isJsonEnabled()) {
            live.pollDueProgressMessages().forEach(notice -> terminal.emitJson(JsonOutputMapper.of(notice)));
        } else if (terminal.supportsLiveProgress()) {
            printNotices(terminal, live.pollDeadlineWarnings(), terminal::println);
            terminal.redraw();
        } else {
            live.pollSummary().ifPresent(log);
            var due = live.pollDueProgressMessages();
            printNotices(terminal, due, log);
            if (!due.isEmpty()) {
                live.pollDowntime().ifPresent(text -> log.accept("        " + text));
            }
        }
    }

    private static void printNotices(Terminal terminal, List<ProgressMessage> notices, Consumer<String> log) {
        notices.forEach(notice ->
                log.accept(notice.nearDeadline() ? terminal.style().yellow(notice.toLogLine()) : notice.toLogLine()));
    }

    @Override
    public void close() {
        open = false;

        thread.interrupt();
        try {
            // Wait for the display thread to exit, so that nothing is drawn after the display is closed.
            thread.join(TICK.multipliedBy(4));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        terminal.showProgressRows(_ -> List.of());
    }
}
