package dev.runbook.engine.transport.shell;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Bounded waits for tests. */
public final class TestWaits {
    private TestWaits() {}

    public static void sleep(Duration length) {
        try {
            Thread.sleep(length);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    public static void waitUntil(BooleanSupplier condition) {
        waitUntil(Duration.ofSeconds(15), condition);
    }

    public static void waitUntil(Duration limit, BooleanSupplier condition) {
        var end = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("waited " + limit.toSeconds() + " s in vain");
            }
            sleep(Duration.ofMillis(20));
        }
    }
}
