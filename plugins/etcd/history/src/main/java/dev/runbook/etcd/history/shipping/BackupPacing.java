package dev.runbook.etcd.history.shipping;

import com.google.common.collect.Comparators;
import dev.runbook.etcd.core.history.LogClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Doubles the pause while backups do not help, so that a persistent fault cannot fill the store. Thread-safe. */
final class BackupPacing {
    /** The longest pause after an attempt that has stored nothing. Protection returns this soon after its fault is gone. */
    private static final Duration MAX_RETRY_PAUSE = Duration.ofMinutes(2);

    /** A need that stays away this much longer than twice its pause has been met. */
    private static final Duration QUIET_TIME = Duration.ofMinutes(5);

    private record Attempt(Instant end, Duration pause, Optional<String> failure) {
        /** A clock that has been set back counts too. */
        Duration ageAt(Instant now) {
            return Duration.between(end, now).abs();
        }
    }

    private final Map<BackupNeed.Kind, Attempt> attempts = new ConcurrentHashMap<>();

    /** Throws if a backup for this need must wait. */
    void requireTurn(BackupNeed need, Instant now) throws IOException {
        var last = attempts.get(need.kind());
        if (last != null && last.ageAt(now).compareTo(last.pause()) < 0) {
            throw explainWait(need, "until " + LogClock.format(last.end().plus(last.pause())));
        }
    }

    IOException explainWait(BackupNeed need, String limit) {
        return new IOException("a backup is needed because " + need.reason() + ", and waits " + limit
                + Optional.ofNullable(attempts.get(need.kind()))
                        .flatMap(Attempt::failure)
                        .map(cause -> ". The last one has failed: " + cause)
                        .orElse(""));
    }

    /** Records an attempt. {@code hasStored} says whether it has left an object in the store. */
    void record(BackupNeed.Kind kind, Instant start, Instant end, boolean hasStored, Optional<String> failure) {
        if (kind == BackupNeed.Kind.SCHEDULE && failure.isEmpty()) {
            forget(kind);
            return;
        }
        var doubled = Optional.ofNullable(attempts.get(kind))
                .filter(last ->
                        last.ageAt(start).compareTo(last.pause().multipliedBy(2).plus(QUIET_TIME)) < 0)
                .map(last -> last.pause().multipliedBy(2))
                .orElse(Duration.ZERO);
        var pause = Comparators.min(
                Comparators.max(doubled, kind.firstPause()), hasStored ? kind.longestPause() : MAX_RETRY_PAUSE);
        attempts.put(kind, new Attempt(end, pause, failure));
    }

    void forget(BackupNeed.Kind kind) {
        attempts.remove(kind);
    }
}
