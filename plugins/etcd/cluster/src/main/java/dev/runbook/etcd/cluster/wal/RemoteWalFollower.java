package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.core.wal.CommittedEntryReader;
import dev.runbook.etcd.core.wal.CommittedEntryReader.EntryConsumer;
import dev.runbook.etcd.core.wal.CommittedEntryReader.Stop;
import dev.runbook.etcd.core.wal.LogGapException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Reads what a running member has appended to its write-ahead log since the last call. Changes nothing on the host, and
 * keeps no file open there. An instance cannot be used after a failure.
 */
public final class RemoteWalFollower {
    private static final int BLOCK = HostQuery.FileBlocksQuery.BLOCK_BYTES;
    private static final int MIN_BLOCKS = 8;
    private static final int MAX_BLOCKS = 512;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** A member can apply an entry just before it writes the entry to its log. */
    private static final int ATTEMPTS = 5;

    private final Node node;
    private final String directory;
    private final long startIndex;
    private final CommittedEntryReader entries;
    private String segment = "";

    /** The end of the last complete record in the segment. */
    private long offset;

    /** The bytes before the offset, from the start of a block. They are read again, to notice a replaced file. */
    private byte[] overlap = {};

    private int blocks = MAX_BLOCKS;

    /** Creates a follower that begins with the segment that should have the given entry. */
    public RemoteWalFollower(Node node, String directory, long clusterId, long startIndex) {
        this.node = node;
        this.directory = directory;
        this.startIndex = startIndex;
        entries = new CommittedEntryReader(clusterId);
    }

    /**
     * Passes on the new committed entries, up to at least the one that the member has applied.
     *
     * @return whether the log has later entries than those that were passed on
     */
    public boolean readTo(EtcdMemberClient.MemberStatusReport status, EntryConsumer consumer)
            throws IOException, NodeUnreachableException {
        long applied = status.raftAppliedIndex();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            // A segment is known to be finished only if its successor existed before the segment was read.
            var names = listSegments();
            var stop = readSegment(applied, consumer);
            for (var next : names.subList(names.indexOf(segment) + 1, names.size())) {
                if (entries.committedIndex() > applied) {
                    break;
                }
                if (stop == Stop.INVALID_RECORD) {
                    throw new LogGapException(segment + " has a damaged record at byte " + offset);
                }
                segment = next;
                offset = 0;
                overlap = new byte[0];
                stop = readSegment(applied, consumer);
            }
            entries.commitApplied(applied, status.raftTerm(), consumer);
            if (entries.committedIndex() >= applied) {
                return entries.lastIndex() > entries.committedIndex();
            }
        }
        throw new LogGapException("the log in " + directory + " ends before the applied entry " + applied);
    }

    private List<String> listSegments() throws IOException, NodeUnreachableException {
        if (!(query(new HostQuery.DirectoryListingQuery(directory)) instanceof HostQueryResult.NameList(var found))) {
            throw new IOException("cannot list " + directory + ". Log in as root, or set `ansible_become: true`");
        }
        var names = found.stream()
                .filter(MemberDataFactCollector.SEGMENT.asMatchPredicate())
                .toList();
        if (segment.isEmpty()) {
            for (var name : names) {
                if (segment.isEmpty()
                        || MemberDataFactCollector.parseIndex(MemberDataFactCollector.SEGMENT, name) <= startIndex) {
                    segment = name;
                }
            }
        }
        if (!names.contains(segment)) {
            throw new LogGapException("the next segment in " + directory + " was purged or removed");
        }
        return names;
    }

    /** Reads to the end of the segment, or until an entry after the given one is committed. */
    private Stop readSegment(long index, EntryConsumer consumer) throws IOException, NodeUnreachableException {
        long first = offset;
        long start = offset - overlap.length;
        byte[] bytes = {};
        while (true) {
            var chunk = readBlocks((start + bytes.length) / BLOCK);
            boolean isEndOfFile = chunk.length < blocks * BLOCK;
            bytes = Arrays.copyOf(bytes, bytes.length + chunk.length);
            System.arraycopy(chunk, 0, bytes, bytes.length - chunk.length, chunk.length);
            if (bytes.length < overlap.length || !Arrays.equals(bytes, 0, overlap.length, overlap, 0, overlap.length)) {
                throw new LogGapException(directory + "/" + segment + " was replaced");
            }
            var progress = entries.read(MemorySegment.ofArray(bytes).asSlice(overlap.length), consumer);
            offset += progress.bytes();
            int kept = (int) (Math.max(0, offset / BLOCK - 1) * BLOCK - start);
            start += kept;
            bytes = Arrays.copyOfRange(bytes, kept, bytes.length);
            overlap = Arrays.copyOf(bytes, (int) (offset - start));
            if (progress.stop() != Stop.NEEDS_MORE_BYTES || isEndOfFile || entries.committedIndex() > index) {
                // The next call probably finds a similar amount.
                blocks = Math.clamp((offset - first) * 3 / 2 / BLOCK, MIN_BLOCKS, MAX_BLOCKS);
                return isEndOfFile && progress.stop() == Stop.NEEDS_MORE_BYTES && bytes.length > overlap.length
                        ? Stop.INVALID_RECORD
                        : progress.stop();
            }
            blocks = Math.min(MAX_BLOCKS, 4 * blocks);
        }
    }

    private byte[] readBlocks(long first) throws IOException, NodeUnreachableException {
        var path = directory + "/" + segment;
        var result = query(new HostQuery.FileBlocksQuery(path, first, blocks));
        if (result instanceof HostQueryResult.BinaryContent content) {
            return content.toByteArray();
        }
        throw new IOException(path + " is unreadable or was just purged"
                + (result instanceof HostQueryResult.QueryFailure(var reason) ? ": " + reason : ""));
    }

    private HostQueryResult query(HostQuery query) throws NodeUnreachableException {
        return node.query(List.of(query), DEADLINE).getFirst();
    }
}
