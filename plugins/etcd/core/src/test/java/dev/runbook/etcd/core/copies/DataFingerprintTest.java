package dev.runbook.etcd.core.copies;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the relation of two copies. A history has one character for each write, and a dot for a compacted write. */
class DataFingerprintTest {
    private static DataFingerprint create(String clusterId, String history, long bump) {
        var writes = IntStream.range(0, history.length())
                .filter(index -> history.charAt(index) != '.')
                .mapToObj(index -> SampledWrite.of(
                        index + 2,
                        1,
                        new byte[] {(byte) index},
                        history.substring(index, index + 1).getBytes(StandardCharsets.UTF_8)))
                .toList();
        long revision = history.length() + 1 + bump;
        return new DataFingerprint(
                clusterId, revision, revision, Optional.empty(), Optional.empty(), Optional.of(writes));
    }

    @ParameterizedTest
    @CsvSource({
        "abc, abc, SAME",
        "abcd, abc, CONTINUES",
        "a..d, abc, CONTINUES",
        "abc, '', CONTINUES",
        "'', abc, PRECEDES",
        "abx, abc, DIVERGED",
        "xyzw, abc, DIVERGED",
        "...d, abc, UNKNOWN",
        "..., abc, UNKNOWN"
    })
    void comparesCopiesWithSameClusterId(String one, String other, DataRelation expected) {
        var first = create("c1", one, 0);
        var second = create("c1", other, 0);

        assertThat(first.compareWith(second)).isEqualTo(expected);
        assertThat(first.mayLackWritesOf(second))
                .isEqualTo(expected != DataRelation.SAME && expected != DataRelation.CONTINUES);
        assertThat(first.isRestoreAfter(second)).isFalse();
    }

    @Test
    void recognizesRestoreButDoesNotAssumeThatItKeptEveryWrite() {
        var before = create("c1", "abc", 0);
        var ofOlderBackup = create("c2", "ab", DataFingerprint.RESTORE_BUMP);

        assertThat(ofOlderBackup.isRestoreAfter(before)).isTrue();
        assertThat(ofOlderBackup.mayLackWritesOf(before)).isTrue();
        assertThat(create("c2", "abc", DataFingerprint.RESTORE_BUMP).mayLackWritesOf(before))
                .isFalse();
        assertThat(create("c2", "abxy", 0).isRestoreAfter(before)).isFalse();
    }
}
