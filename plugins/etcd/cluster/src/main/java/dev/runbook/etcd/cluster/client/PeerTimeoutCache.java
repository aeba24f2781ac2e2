package dev.runbook.etcd.cluster.client;

import dev.runbook.api.action.ProbeResult;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The peer URLs that have just timed out from one host. A restore checks them four times, from its plan to its commit.
 * The attempts therefore continue in the background, and the checks share the first wait. A response or a quick refusal
 * is never reused.
 */
public final class PeerTimeoutCache {
    /** Half of the time for which a failed SSH attempt is shared. */
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    /** A probe that has failed sooner is cheap enough to repeat. */
    private static final Duration MIN_WAIT = Duration.ofSeconds(1);

    /** How long the attempts continue after a check. */
    private static final Duration MAX_IDLE = Duration.ofSeconds(20);

    private final Map<String, Silence> silences = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private final Executor background;

    /** Contacts a peer port once. It must not connect to the host again. */
    public interface Attempt {
        ProbeResult run();
    }

    /** A series of attempts that have all timed out. */
    private static final class Silence {
        private volatile long lastTimeoutNanos;
        private volatile long lastCheckNanos;
    }

    PeerTimeoutCache(LongSupplier nanoTime, Executor background) {
        this.nanoTime = nanoTime;
        this.background = background;
    }

    /** Makes the attempt, unless the last attempt for the same URL has timed out in the last 5 s. */
    public boolean isResponding(String peerUrl, Attempt attempt) {
        long start = nanoTime.getAsLong();
        var known = silences.get(peerUrl);
        if (known != null && start - known.lastTimeoutNanos < MAX_AGE.toNanos()) {
            known.lastCheckNanos = start;
            return false;
        }
        if (attempt.run() instanceof ProbeResult.ProbeSuccess) {
            return true;
        }
        long end = nanoTime.getAsLong();
        if (end - start >= MIN_WAIT.toNanos()) {
            var silence = new Silence();
            silence.lastTimeoutNanos = end;
            silence.lastCheckNanos = end;
            silences.put(peerUrl, silence);
            background.execute(() -> repeat(peerUrl, attempt, silence));
        }
        return false;
    }

    private void repeat(String peerUrl, Attempt attempt, Silence silence) {
        while (silence.equals(silences.get(peerUrl))
                && nanoTime.getAsLong() - silence.lastCheckNanos < MAX_IDLE.toNanos()) {
            long start = nanoTime.getAsLong();
            if (attempt.run() instanceof ProbeResult.ProbeSuccess
                    || nanoTime.getAsLong() - start < MIN_WAIT.toNanos()) {
                silences.remove(peerUrl, silence);
                return;
            }
            silence.lastTimeoutNanos = nanoTime.getAsLong();
        }
    }

    /** Forgets the timeouts, and ends the attempts. Call this method after the connection to the host is lost. */
    void clear() {
        silences.clear();
    }
}
