package dev.runbook.etcd.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.ProbeResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerTimeoutCacheTest {
    private static final String PEER = "https://192.0.2.12:2380";

    private Duration now = Duration.ZERO;
    private final List<Runnable> background = new ArrayList<>();
    private final PeerTimeoutCache cache = new PeerTimeoutCache(() -> now.toNanos(), background::add);

    private void failAfter(long millis) {
        boolean isResponding = cache.isResponding(PEER, () -> {
            now = now.plusMillis(millis);
            return new ProbeResult.ProbeFailure("no response");
        });
        assertThat(isResponding).isFalse();
    }

    private boolean isProbed(String url) {
        return cache.isResponding(url, ProbeResult.ProbeSuccess::new);
    }

    @Test
    void sharesTimeoutOfOneUrlForFiveSeconds() {
        failAfter(1500);
        now = now.plusMillis(4999);
        assertThat(isProbed(PEER)).isFalse();
        assertThat(isProbed("https://192.0.2.13:2380")).isTrue();

        now = now.plusMillis(1);
        assertThat(isProbed(PEER)).isTrue();
    }

    @Test
    void keepsTimeoutRecentForTwentySecondsAfterCheck() {
        failAfter(1500);
        background.forEach(Runnable::run);

        assertThat(now).isEqualTo(Duration.ofMillis(22_500));
        assertThat(isProbed(PEER)).isFalse();
        now = now.plusSeconds(5);
        assertThat(isProbed(PEER)).isTrue();
    }

    @Test
    void forgetsTimeoutOnceMemberRespondsInBackground() {
        var results =
                new ArrayDeque<>(List.of(new ProbeResult.ProbeFailure("no response"), new ProbeResult.ProbeSuccess()));
        assertThat(cache.isResponding(PEER, () -> {
                    now = now.plusMillis(1500);
                    return results.remove();
                }))
                .isFalse();
        background.forEach(Runnable::run);

        assertThat(isProbed(PEER)).isTrue();
    }

    @Test
    void probesAgainAfterRefusal() {
        failAfter(20);

        assertThat(isProbed(PEER)).isTrue();
    }

    @Test
    void probesAgainAfterLostConnection() {
        failAfter(1500);
        cache.clear();

        assertThat(isProbed(PEER)).isTrue();
    }
}
