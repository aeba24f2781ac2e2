package dev.runbook.etcd.cluster.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.SampledWrite;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreLossCheckTest {
    private static final SampledWrite FIRST = new SampledWrite(2, 1, 1, 1);
    private static final DataFingerprint MEMBER = copy("c1", 50, FIRST, new SampledWrite(50, 1, 2, 2));

    @Test
    void acceptsCopyOfDeletedDatabaseWhoseLastKeyHasExpired() {
        assertThat(RestoreLossCheck.isOtherHistory(copy("", 51, FIRST), MEMBER)).isFalse();
    }

    @Test
    void rejectsHigherRevisionOfAnotherHistory() {
        assertThat(List.of(
                        copy("", 90, FIRST, new SampledWrite(50, 1, 3, 3)),
                        copy("", 90, new SampledWrite(80, 1, 3, 3)),
                        copy("", 20 + DataFingerprint.RESTORE_BUMP, FIRST)))
                .allMatch(snapshot -> RestoreLossCheck.isOtherHistory(snapshot, MEMBER));
    }

    private static DataFingerprint copy(String clusterId, long revision, SampledWrite... writes) {
        return new DataFingerprint(
                clusterId, revision, revision, Optional.empty(), Optional.empty(), Optional.of(List.of(writes)));
    }
}
