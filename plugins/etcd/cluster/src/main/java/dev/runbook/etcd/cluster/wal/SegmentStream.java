package dev.runbook.etcd.cluster.wal;

import dev.runbook.engine.transport.Node;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads consecutive chunks of a segment several times faster than {@link SegmentReader}, which needs a request and gzip for
 * each one. A stream cannot tell the end of the file from a lost connection, so it leaves both to that reader.
 */
final class SegmentStream implements AutoCloseable {
    private final Node node;
    private final String path;
    private @Nullable InputStream source;
    private boolean hasEnded;

    SegmentStream(Node node, String path) {
        this.node = node;
        this.path = path;
    }

    /** Returns a complete chunk, or else empty from now on. The position must be the end of the previous chunk, if any. */
    Optional<SegmentReader.Chunk> read(long position, int size) {
        if (hasEnded) {
            return Optional.empty();
        }
        var bytes = new byte[size];
        try {
            if (source == null) {
                source = SegmentDownload.open(node, path, position);
            }
            hasEnded = source.readNBytes(bytes, 0, size) < size;
        } catch (IOException _) {
            // The host may also refuse a second session.
            hasEnded = true;
        }
        return hasEnded ? Optional.empty() : Optional.of(new SegmentReader.Chunk(bytes, false));
    }

    @Override
    public void close() {
        try (var _ = source) {
            hasEnded = true;
        } catch (IOException _) {
            // The failure concerns bytes that nobody has asked for.
        }
    }
}
