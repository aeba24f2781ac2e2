package dev.runbook.etcd.config.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FlagChangesTest {
    private static final EtcdRelease NEXT = new EtcdRelease(7, 1);

    /** As kubeadm up to Kubernetes 1.33 writes them. */
    @Test
    void flagsOfKubeadmBecomeThoseOfTheNextRelease() {
        var flags = Map.of(
                "name", "cp1",
                "experimental-initial-corrupt-check", "true",
                "experimental-watch-progress-notify-interval", "5s");

        assertThat(FlagChanges.translating(flags, NEXT))
                .isEqualTo(new FlagChanges(
                        Map.of("feature-gates", "InitialCorruptCheck=true", "watch-progress-notify-interval", "5s"),
                        List.of("experimental-initial-corrupt-check", "experimental-watch-progress-notify-interval")));
        assertThat(FlagChanges.lost(flags, NEXT)).isEmpty();
        assertThat(FlagChanges.translating(flags, new EtcdRelease(6, 13)).removed())
                .isEmpty();
    }

    @Test
    void gatesAreAddedToThoseThatAreSet() {
        var flags = Map.of("feature-gates", "LeaseCheckpoint=true", "experimental-compact-hash-check-enabled", "false");

        assertThat(FlagChanges.translating(flags, NEXT).set())
                .containsExactly(Map.entry("feature-gates", "LeaseCheckpoint=true,CompactHashCheck=false"));
    }

    @Test
    void aDowngradeTranslatesThemBack() {
        var earlier = new EtcdRelease(5, 30);
        assertThat(FlagChanges.translating(
                                Map.of(
                                        "feature-gates",
                                        "InitialCorruptCheck=true",
                                        "watch-progress-notify-interval",
                                        "5s"),
                                earlier)
                        .set())
                .isEqualTo(Map.of(
                        "experimental-initial-corrupt-check",
                        "true",
                        "experimental-watch-progress-notify-interval",
                        "5s"));
        assertThat(FlagChanges.lost(Map.of("feature-gates", "SetMemberLocalAddr=true"), earlier))
                .hasSize(1);
    }

    @Test
    void aFlagWithoutSuccessorIsLost() {
        assertThat(FlagChanges.lost(Map.of("enable-v2", "true", "name", "etcd1"), new EtcdRelease(6, 13)))
                .containsExactly("enable-v2");
    }
}
