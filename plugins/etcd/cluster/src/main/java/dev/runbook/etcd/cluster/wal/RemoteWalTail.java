package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Sha256;
import dev.runbook.etcd.core.wal.WalTailReader;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads WAL segments on a host up to the end of the log. A recovery reads the same segment of up to 64 MB for each plan
 * and each check. The part that this process has read before is therefore skipped, if its SHA-256 is unchanged.
 */
public record RemoteWalTail(HostConnection host) {
    private static final ShellScript SCRIPT = ShellScript.of(RemoteWalTail.class, "wal-tail.sh");

    /** The number of 4 KiB file blocks to read per query, for a response of 4 MiB.  */
    private static final int BLOCKS_PER_QUERY = 1024;

    /** The distance between checkpoints in bytes, which is a multiple of the block size. */
    private static final int SLICE = 1 << 16;

    /** The last checkpoint of each segment, by host and path. */
    private static final Map<String, Checkpoint> CHECKPOINTS = new ConcurrentHashMap<>();

    /** The state after the first bytes of a segment. The digest and the reader are used only through copies. */
    private record Checkpoint(long bytes, MessageDigest digest, WalTailReader log) {}

    private record PrefixChecksumQuery(String path, long bytes) implements PluginQuery {
        @Override
        public ShellCall call() {
            return SCRIPT.call("rb_print_prefix_sha256", path, Long.toString(bytes));
        }

        @Override
        public HostQueryResult simulate(SimulatedHost simulated) {
            return new HostQueryResult.NotFoundResult();
        }
    }

    /** Thrown if a part of a segment stays unreadable, so that the end of the log is unknown. */
    public static final class UnreadableLogException extends IOException {
        private final transient WalTailReader readablePart;

        UnreadableLogException(IOException cause, WalTailReader readablePart) {
            super(cause.getMessage(), cause);
            this.readablePart = readablePart;
        }

        /** Returns the log up to the failed read. */
        public WalTailReader readablePart() {
            return readablePart;
        }
    }

    /** Reads consecutive segments. */
    public WalTailReader read(String directory, List<String> segments)
            throws NodeUnreachableException, UnreadableLogException {
        var reader = new SegmentReader(host, directory);
        var path = reader.resolve(segments.getFirst());
        var known = CHECKPOINTS.get(host.name() + ":" + path);
        var start = known != null && isUnchanged(reader, path, known)
                ? copy(known, known.bytes())
                : new Checkpoint(0, Sha256.newDigest(), new WalTailReader());
        try {
            CHECKPOINTS.put(host.name() + ":" + path, readFrom(reader, segments.getFirst(), start));
            for (var segment : segments.subList(1, segments.size())) {
                start.log().startNextSegment();
                readFrom(reader, segment, new Checkpoint(0, Sha256.newDigest(), start.log()));
            }
            return start.log();
        } catch (IOException e) {
            throw new UnreadableLogException(e, start.log());
        }
    }

    private static boolean isUnchanged(SegmentReader reader, String path, Checkpoint known)
            throws NodeUnreachableException {
        return known.bytes() > 0
                && reader.query(new PrefixChecksumQuery(path, known.bytes()))
                        instanceof HostQueryResult.TextResult(var text)
                && text.startsWith(
                        HexFormat.of().formatHex(copy(known, 0).digest().digest()));
    }

    /** Advances the digest and the reader of {@code state} to the end of the log, and returns the last checkpoint. */
    private static Checkpoint readFrom(SegmentReader reader, String segment, Checkpoint state)
            throws NodeUnreachableException, IOException {
        var last = copy(state, state.bytes());
        SegmentReader.Chunk chunk;
        do {
            chunk = reader.read(segment, last.bytes(), BLOCKS_PER_QUERY);
            for (int from = 0; from < chunk.bytes().length; from += SLICE) {
                byte[] slice = Arrays.copyOfRange(chunk.bytes(), from, Math.min(chunk.bytes().length, from + SLICE));
                if (!state.log().readChunk(slice) || slice.length % SegmentReader.BLOCK != 0) {
                    return last;
                }
                state.digest().update(slice);
                last = copy(state, last.bytes() + slice.length);
            }
        } while (!chunk.isLast());
        return last;
    }

    private static Checkpoint copy(Checkpoint state, long bytes) {
        return new Checkpoint(bytes, Sha256.copy(state.digest()), state.log().copy());
    }
}
