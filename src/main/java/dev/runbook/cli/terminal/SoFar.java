package dev.runbook.cli.terminal;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Says on standard error that work before a run continues, until it is closed: with gigabytes it takes minutes, and silence looks like a hang. */
public final class SoFar implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread teller;

    SoFar(Terminal terminal, Duration interval, Supplier<String> what) {
        teller = Thread.ofVirtual().start(() -> {
            try {
                for (int round = 1; !ended.await(interval.toMillis(), TimeUnit.MILLISECONDS); round++) {
                    terminal.note(
                            what.get() + ": " + interval.multipliedBy(round).toSeconds() + " s so far");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Every 10 s, so what ends sooner says nothing. */
    public static SoFar tell(Terminal terminal, Supplier<String> what) {
        return new SoFar(terminal, INTERVAL, what);
    }

    /** The same while the keys of a running cluster are read and counted. */
    public static SoFar comparing(Terminal terminal, LongAdder keys) {
        return tell(terminal, () -> "Comparing the snapshot with the cluster, " + keys.sum() + " keys read");
    }

    /** No line comes after this: a question to the operator may be next. */
    @Override
    public void close() {
        ended.countDown();
        try {
            teller.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
