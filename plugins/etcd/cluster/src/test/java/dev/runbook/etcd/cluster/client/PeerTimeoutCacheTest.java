package dev.runbook.etcd.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PeerTimeoutCacheTest {
    private static final String PEER = "https://192.0.2.12:2380";

    private Duration now = Duration.ZERO;
    private final PeerTimeoutCache cache = new PeerTimeoutCache(() -> now.toNanos());

    private void failAfter(long millis) throws NodeUnreachableException {
        boolean isResponding = cache.isResponding(PEER, () -> {
            now = now.plusMillis(millis);
            return new ProbeResult.ProbeFailure("no response");
        });
        assertThat(isResponding).isFalse();
    }

    private boolean isProbed(String url) throws NodeUnreachableException {
        return cache.isResponding(url, ProbeResult.ProbeSuccess::new);
    }

    @Test
    void sharesTimeoutOfOneUrlForFiveSeconds() throws NodeUnreachableException {
        failAfter(1500);
        now = now.plusMillis(4999);
        assertThat(isProbed(PEER)).isFalse();
        assertThat(isProbed("https://192.0.2.13:2380")).isTrue();

        now = now.plusMillis(1);
        assertThat(isProbed(PEER)).isTrue();
    }

    @Test
    void probesAgainAfterRefusal() throws NodeUnreachableException {
        failAfter(20);

        assertThat(isProbed(PEER)).isTrue();
    }

    @Test
    void probesAgainAfterLostConnection() throws NodeUnreachableException {
        failAfter(1500);
        cache.clear();

        assertThat(isProbed(PEER)).isTrue();
    }
}
