package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.transport.shell.wire.Deadline;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Paces the repetitions of a login that sshd has dropped before authentication, as it does while too many logins are in
 * progress (MaxStartups). Such a login does not count as a failed one, so a repetition causes no penalty.
 */
final class DroppedLoginRetry {
    private final Deadline deadline;
    private long pauseMillis = 200;

    DroppedLoginRetry(SshSettings settings) {
        deadline = Deadline.after(settings.connectTimeout().dividedBy(2));
    }

    /** Waits before the next attempt. Returns false if no time remains for one. */
    boolean awaitNextAttempt() {
        // The random part keeps the dropped logins from returning together.
        var pause = Duration.ofMillis(ThreadLocalRandom.current().nextLong(pauseMillis / 2, pauseMillis));
        pauseMillis = Math.min(2 * pauseMillis, 1000);
        if (pause.compareTo(deadline.remainingTime()) > 0) {
            return false;
        }
        try {
            Thread.sleep(pause);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
