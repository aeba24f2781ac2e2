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
    private long pauseMillis = 400;

    DroppedLoginRetry(SshSettings settings) {
        deadline = Deadline.after(settings.connectTimeout().dividedBy(2));
    }

    /** Returns whether the error output of ssh says that a server has dropped its login. */
    static boolean isReportedIn(String errors) {
        return errors.contains("kex_exchange_identification") && !errors.contains("Permission denied");
    }

    /** Waits before the next attempt. Returns false if no time remains for one. */
    boolean awaitNextAttempt() {
        // The random part keeps the dropped logins from returning together.
        var pause = Duration.ofMillis(ThreadLocalRandom.current().nextLong(pauseMillis / 2, pauseMillis));
        pauseMillis *= 2;
        return pause.compareTo(deadline.remainingTime()) <= 0 && Deadline.trySleep(pause);
    }
}
