package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads the segments in a WAL directory on a host. A read that fails or ends early throws, so it never looks like the end
 * of the log. The records alone show that end, and any damage. Not thread-safe.
 */
public final class SegmentReader {
    static final int BLOCK = HostQuery.FileBlocksQuery.BLOCK_BYTES;

    /** Matches the sequence number and the first index (etcd: server/storage/wal/util.go). */
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal");

    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** The bytes that were read, and whether the file ends with them. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Chunk(byte[] bytes, boolean isLast) {}

    private final HostConnection host;
    private final String directory;

    /** The most blocks to request from each segment in which a larger read has failed. */
    private final Map<String, Integer> limits = new HashMap<>();

    public SegmentReader(HostConnection host, String directory) {
        this.host = host;
        this.directory = directory;
    }

    String resolve(String segment) {
        return directory + "/" + segment;
    }

    /** Returns the names of the segments, oldest first. The list is empty if the directory is missing. */
    public List<String> list() throws IOException, NodeUnreachableException {
        return switch (query(new HostQuery.DirectoryListingQuery(directory))) {
            case HostQueryResult.NameList(var names) ->
                names.stream().filter(NAME.asMatchPredicate()).sorted().toList();
            case HostQueryResult.QueryFailure(var reason) ->
                throw new IOException("cannot list " + directory + ": " + reason);
            default -> List.of();
        };
    }

    /** Returns the position of the segment that should have an entry, or -1 if every segment begins later. */
    static int findSegmentOf(long index, List<String> segments) {
        return (int) segments.stream()
                        .filter(name -> Long.parseUnsignedLong(name, 17, 33, 16) <= index)
                        .count()
                - 1;
    }

    static HostQueryResult.PathInfo readAttributes(HostConnection host, String path)
            throws IOException, NodeUnreachableException {
        if (host.query(List.of(new HostQuery.FileStatQuery(path)), DEADLINE).getFirst()
                instanceof HostQueryResult.PathInfo file) {
            return file;
        }
        throw new FileNotFoundException(path + " is unreadable or was just purged");
    }

    /**
     * Reads at least one and at most the given number of blocks, from a position at the start of a block.
     *
     * @throws FileNotFoundException if the segment is missing
     */
    Chunk read(String segment, long position, int maxBlocks) throws IOException, NodeUnreachableException {
        int blocks = Math.min(maxBlocks, limits.getOrDefault(segment, maxBlocks));
        var result = query(new HostQuery.FileBlocksQuery(resolve(segment), position / BLOCK, blocks));
        var failure = "cannot read " + resolve(segment) + " at byte " + position + ": ";
        if (result instanceof HostQueryResult.BinaryContent content) {
            var bytes = content.toByteArray();
            boolean isShort = bytes.length < blocks * BLOCK;
            if (!isShort || readAttributes(host, resolve(segment)).size() <= position + bytes.length) {
                return new Chunk(bytes, isShort);
            }
            failure += "the read ended before the end of the file";
        } else if (result instanceof HostQueryResult.QueryFailure(var reason)) {
            failure += reason;
        } else {
            throw new FileNotFoundException(failure + "the file is missing");
        }
        if (blocks == 1) {
            throw new IOException(failure);
        }
        // The failure may be temporary, or the bad block may come after the end of the log.
        limits.put(segment, Math.max(1, blocks / 4));
        return read(segment, position, maxBlocks);
    }

    HostQueryResult query(HostQuery query) throws NodeUnreachableException {
        return host.query(List.of(query), DEADLINE).getFirst();
    }
}
