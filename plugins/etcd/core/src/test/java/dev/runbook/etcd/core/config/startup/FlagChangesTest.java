package dev.runbook.etcd.core.config.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FlagChangesTest {
    private static final EtcdVersion NEXT = new EtcdVersion(3, 7, 1);

    /** Uses the flags that kubeadm generates up to Kubernetes 1.33. */
    @Test
    void translatesKubeadmFlagsForNextEtcdVersion() {
        var flags = Map.of(
                "name", "cp1",
                "experimental-initial-corrupt-check", "true",
                "experimental-watch-progress-notify-interval", "5s");

        assertThat(EtcdFlagChanges.forTargetVersion(flags, NEXT))
                .isEqualTo(new EtcdFlagChanges(
                        Map.of("feature-gates", "InitialCorruptCheck=true", "watch-progress-notify-interval", "5s"),
                        List.of("experimental-initial-corrupt-check", "experimental-watch-progress-notify-interval")));
        assertThat(EtcdFlagChanges.findFlagsUnsupportedByVersion(flags, NEXT)).isEmpty();
        assertThat(EtcdFlagChanges.forTargetVersion(flags, new EtcdVersion(3, 6, 13))
                        .removed())
                .isEmpty();
    }

    @Test
    void appendsTranslatedFlagToExistingFeatureGates() {
        var flags = Map.of("feature-gates", "LeaseCheckpoint=true", "experimental-compact-hash-check-enabled", "false");

        assertThat(EtcdFlagChanges.forTargetVersion(flags, NEXT).set())
                .containsExactly(Map.entry("feature-gates", "LeaseCheckpoint=true,CompactHashCheck=false"));
    }

    @Test
    void translatesFlagsToOlderNamesOnDowngrade() {
        var earlier = new EtcdVersion(3, 5, 30);
        assertThat(EtcdFlagChanges.forTargetVersion(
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
        assertThat(EtcdFlagChanges.findFlagsUnsupportedByVersion(
                        Map.of("feature-gates", "SetMemberLocalAddr=true"), earlier))
                .hasSize(1);
    }

    @Test
    void reportsFlagWithoutReplacementAsUnsupported() {
        assertThat(EtcdFlagChanges.findFlagsUnsupportedByVersion(
                        Map.of("enable-v2", "true", "name", "etcd1"), new EtcdVersion(3, 6, 13)))
                .containsExactly("enable-v2");
    }

    @Test
    void rejectsFeatureGateThatTheVersionLacks() {
        var flags = Map.of("feature-gates", "InitialCorruptCheck=true, FastLeaseKeepAlive=false");

        assertThat(EtcdFlags.findRejectedFeatureGate(flags, new EtcdVersion(3, 7, 1)))
                .isEmpty();
        assertThat(EtcdFlags.findRejectedFeatureGate(flags, new EtcdVersion(3, 6, 14)))
                .contains("etcd 3.6.14 has no feature gate FastLeaseKeepAlive and would fail to start");
    }
}
