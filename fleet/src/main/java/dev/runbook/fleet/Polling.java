package dev.runbook.fleet;

import java.time.Duration;
import java.util.function.Supplier;

/** Polls for a condition until a deadline. */
public final class Polling {
    private static final Duration PAUSE = Duration.ofMillis(400);

    private Polling() {}

    /** Polls until {@code problem} returns an empty string. */
    public static void until(String description, Duration timeout, Supplier<String> problem) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            String last = problem.get();
            if (last.isEmpty()) {
                return;
            }
            if (System.nanoTime() > deadline) {
                throw new FleetException("%s: not done after %d s; last problem: %s"
                        .formatted(description, timeout.toSeconds(), last.strip()));
            }
            pause(description);
        }
    }

    private static void pause(String description) {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new FleetException(description + ": interrupted while waiting", interrupted);
        }
    }
}
