package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.HostQuery;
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
import java.time.Duration;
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
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private static final int BLOCK = HostQuery.FileBlocksQuery.BLOCK_BYTES;

    /** The number of 4 KiB file blocks to read per query, for a response of 4 MiB. A power of 4. */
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

        UnreadableLogException(String path, long position, String reason, WalTailReader readablePart) {
            super("cannot read " + path + " at byte " + position + ": " + reason);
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
        var log = readFirst(directory + "/" + segments.getFirst());
        for (var segment : segments.subList(1, segments.size())) {
            log.startNextSegment();
            readFrom(directory + "/" + segment, new Checkpoint(0, Sha256.newDigest(), log));
        }
        return log;
    }

    private WalTailReader readFirst(String path) throws NodeUnreachableException, UnreadableLogException {
        var key = host.name() + ":" + path;
        var known = CHECKPOINTS.get(key);
        var start = known != null && isUnchanged(path, known)
                ? copy(known, known.bytes())
                : new Checkpoint(0, Sha256.newDigest(), new WalTailReader());
        CHECKPOINTS.put(key, readFrom(path, start));
        return start.log();
    }

    private boolean isUnchanged(String path, Checkpoint known) throws NodeUnreachableException {
        return known.bytes() > 0
                && query(new PrefixChecksumQuery(path, known.bytes())) instanceof HostQueryResult.TextResult(var text)
                && text.startsWith(
                        HexFormat.of().formatHex(copy(known, 0).digest().digest()));
    }

    /** Advances the digest and the reader of {@code state} to the end of the log, and returns the last checkpoint. */
    private Checkpoint readFrom(String path, Checkpoint state) throws NodeUnreachableException, UnreadableLogException {
        var last = copy(state, state.bytes());
        long position = state.bytes();
        int blocks = BLOCKS_PER_QUERY;
        while (true) {
            var result = readBlocks(path, position, blocks);
            if (!(result instanceof HostQueryResult.BinaryContent content)) {
                if (blocks == 1) {
                    var reason =
                            result instanceof HostQueryResult.QueryFailure(var text) ? text : "the file is missing";
                    throw new UnreadableLogException(path, position, reason, state.log());
                }
                // The failure may be temporary, or the bad block may come after the end of the log.
                blocks /= 4;
                continue;
            }
            byte[] chunk = content.toByteArray();
            for (int from = 0; from < chunk.length; from += SLICE) {
                byte[] slice = Arrays.copyOfRange(chunk, from, Math.min(chunk.length, from + SLICE));
                if (!state.log().readChunk(slice) || slice.length % BLOCK != 0) {
                    return last;
                }
                state.digest().update(slice);
                position += slice.length;
                last = copy(state, position);
            }
            if (chunk.length < blocks * BLOCK) {
                return last;
            }
        }
    }

    /** Returns fewer bytes than requested only if the file ends there. */
    private HostQueryResult readBlocks(String path, long position, int blocks) throws NodeUnreachableException {
        var result = query(new HostQuery.FileBlocksQuery(path, position / BLOCK, blocks));
        if (!(result instanceof HostQueryResult.BinaryContent content)) {
            return result;
        }
        int length = content.toByteArray().length;
        return length == blocks * BLOCK
                        || (query(new HostQuery.FileStatQuery(path)) instanceof HostQueryResult.PathInfo file
                                && file.size() <= position + length)
                ? result
                : new HostQueryResult.QueryFailure("the read ended before the end of the file");
    }

    private HostQueryResult query(HostQuery query) throws NodeUnreachableException {
        return host.query(List.of(query), DEADLINE).getFirst();
    }

    private static Checkpoint copy(Checkpoint state, long bytes) {
        return new Checkpoint(bytes, Sha256.copy(state.digest()), state.log().copy());
    }
}
