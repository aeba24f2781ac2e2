package dev.runbook.etcd.cluster.client;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The peer URLs that have just timed out from one host. The checks before the first stop and the verification
 * can follow each other within seconds, and then share one wait. A response or a quick refusal is never reused.
 */
public final class PeerTimeoutCache {
    /** Half of the time for which a failed SSH attempt is shared. */
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    /** A probe that has failed sooner is cheap enough to repeat. */
    private static final Duration MIN_WAIT = Duration.ofSeconds(1);

    private final Map<String, Long> failureNanos = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    /** Contacts a peer port once. */
    public interface Attempt {
        ProbeResult run() throws NodeUnreachableException;
    }

    PeerTimeoutCache(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Makes the attempt, unless an attempt for the same URL has timed out in the last 5 s. */
    public boolean isResponding(String peerUrl, Attempt attempt) throws NodeUnreachableException {
        long start = nanoTime.getAsLong();
        var failed = failureNanos.get(peerUrl);
        if (failed != null && start - failed < MAX_AGE.toNanos()) {
            return false;
        }
        if (attempt.run() instanceof ProbeResult.ProbeSuccess) {
            return true;
        }
        long end = nanoTime.getAsLong();
        if (end - start >= MIN_WAIT.toNanos()) {
            failureNanos.put(peerUrl, end);
        }
        return false;
    }

    /** Forgets the timeouts. Call this method after a confirmation, and after the connection to the host is lost. */
    void clear() {
        failureNanos.clear();
    }
}
