package dev.runbook.etcd.cluster.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.model.HostQueryResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SegmentReaderTest {
    private static final int BAD_BLOCK = 40;

    private final List<Integer> requestedBlocks = new ArrayList<>();

    private final SegmentReader reader = new SegmentReader(
            new HostConnection() {
                @Override
                public String name() {
                    return "host";
                }

                @Override
                public List<HostQueryResult> query(List<HostQuery> queries, Duration deadline) {
                    if (!(queries.getFirst() instanceof HostQuery.FileBlocksQuery(var _, var first, var count))) {
                        throw new AssertionError(queries);
                    }
                    requestedBlocks.add(count);
                    return List.of(
                            first + count > BAD_BLOCK
                                    ? new HostQueryResult.QueryFailure("Input/output error")
                                    : new HostQueryResult.BinaryContent(
                                            ByteBuffer.allocate(count * SegmentReader.BLOCK)));
                }

                @Override
                public <T> T service(Class<T> type) {
                    throw new AssertionError(type);
                }
            },
            "/wal");

    /** Each read that includes a bad block can take the disk's whole timeout. */
    @Test
    void readsUpToBadBlockWithoutRepeatingLargeReads() throws Exception {
        long position = 0;
        while (position < BAD_BLOCK * SegmentReader.BLOCK) {
            var chunk = reader.read("segment", position, 64);
            assertThat(chunk.isLast()).isFalse();
            position += chunk.bytes().length;
        }

        assertThatThrownBy(() -> reader.read("segment", BAD_BLOCK * SegmentReader.BLOCK, 64))
                .hasMessage("cannot read /wal/segment at byte 163840: Input/output error");
        assertThat(requestedBlocks).containsExactly(64, 16, 16, 16, 4, 4, 4, 1);
    }
}
