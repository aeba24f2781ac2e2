package dev.runbook.etcd.doctor.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.SampledWrite;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MislaidDataCollectorTest {
    /** Each letter is a write, and a dot is a compacted write. */
    private static DataFingerprint toFingerprint(String history, long index) {
        var writes = IntStream.range(0, history.length())
                .filter(at -> history.charAt(at) != '.')
                .mapToObj(at -> new SampledWrite(at + 2, 1, at, history.charAt(at)))
                .toList();
        long revision = history.length() + 1L;
        return new DataFingerprint(
                "c1",
                revision,
                revision,
                Optional.of(new DataFingerprint.LogPosition(2, index)),
                Optional.empty(),
                Optional.of(writes));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "started empty, xy, 13, abcd, false, true",
        "has overtaken its earlier data, uvwxyz, 17, abcd, true, true",
        "has returned to its earlier data, uvwxyz, 17, abcd, false, false",
        "was restored since, uvwxyz, 3, abcd, true, false",
        "has an old copy, abcdef, 17, abcd, true, false",
        "has a copy from before a compaction, ....ef, 17, abcd, true, false",
        "was restored to an earlier state, ab, 13, abcd, true, false"
    })
    void reportsOnlyDataThatTheClusterStartedWithout(
            String name, String running, long index, String copy, boolean wasJustAbandoned, boolean expected) {
        assertThat(MislaidDataCollector.hasStartedWithout(
                        toFingerprint(running, index), toFingerprint(copy, 15), wasJustAbandoned))
                .isEqualTo(expected);
    }
}
