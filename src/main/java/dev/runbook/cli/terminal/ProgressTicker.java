package dev.runbook.cli.terminal;

import dev.runbook.engine.formats.text.CountFormatter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Prints periodic progress messages to standard error until closed. Preparing a run can take minutes with gigabytes of
 * data, and would otherwise look like a hang.
 */
public final class ProgressTicker implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread printerThread;

    ProgressTicker(Terminal terminal, Duration interval, Supplier<String> description) {
        printerThread = Thread.ofVirtual().start(() -> {
            try {
                for (int round = 1; !ended.await(interval.toMillis(), TimeUnit.MILLISECONDS); round++) {
                    terminal.printNote(description.get() + ": "
                            + interval.multipliedBy(round).toSeconds() + " s elapsed");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Starts printing a message every 10 seconds. Operations that finish sooner print nothing. */
    public static ProgressTicker start(Terminal terminal, Supplier<String> description) {
        return new ProgressTicker(terminal, INTERVAL, description);
    }

    /** Starts printing progress messages while the keys of a running cluster are read and counted. */
    public static ProgressTicker startForSnapshotComparison(Terminal terminal, LongAdder keys) {
        return start(
                terminal,
                () -> "Comparing the snapshot with the cluster, " + CountFormatter.format(keys.sum(), "key") + " read");
    }

    /**
     * Stops printing progress and waits for the printing thread, so that no message interferes with the next prompt.
     */
    @Override
    public void close() {
        ended.countDown();
        try {
            printerThread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
