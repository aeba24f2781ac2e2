package dev.runbook.etcd.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.store.StreamingRevisionScanner;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a snapshot streamed in chunks of any size yields the same latest revision as the file. */
class StreamedRevisionTest {
    private static final Path NAME = Path.of("stream");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd-3.4.23-alarm",
                "etcd-3.4.23-mixed",
                "etcd-3.5.16-bumped",
                "etcd-3.5.16-bumped-compacted",
                "etcd-3.5.16-deleted-compacted",
                "etcd-3.5.16-fresh",
                "etcd-3.5.16-mixed",
                "etcd-3.5.16-unfinished"
            })
    void matchesLatestRevisionOfFile(String name) throws Exception {
        long expected;
        try (var file = SnapshotFile.open(SampleSnapshots.writeTo(name, directory))) {
            expected = file.summarize().revisions().latest();
        }
        var bytes = SampleSnapshots.bytes(name);
        for (int maxChunkSize : new int[] {1, 31, 4096, 100_000, bytes.length}) {
            assertThat(streamInChunks(bytes, maxChunkSize).findLatestRevision(NAME))
                    .as("pieces of %d", maxChunkSize)
                    .isEqualTo(expected);
        }
    }

    private static StreamingRevisionScanner streamInChunks(byte[] bytes, int maxChunkSize) {
        var random = new Random(maxChunkSize);
        var revision = new StreamingRevisionScanner();
        for (int at = 0; at < bytes.length; ) {
            int length = Math.min(1 + random.nextInt(maxChunkSize), bytes.length - at);
            revision.scanChunk(ByteBuffer.wrap(bytes, at, length));
            at += length;
        }
        return revision;
    }

    @Test
    void rejectsStreamThatIsNotSnapshot() {
        assertThatThrownBy(() -> streamInChunks(new byte[10_000], 500).findLatestRevision(NAME))
                .isInstanceOf(InvalidSnapshotException.class)
                .hasMessageContaining("not a bbolt database");
    }
}
