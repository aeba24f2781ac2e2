package dev.runbook.etcd.cluster.wal;

import static dev.runbook.etcd.cluster.wal.SegmentReader.BLOCK;

import com.google.common.primitives.Bytes;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.wal.CommittedEntryReader;
import dev.runbook.etcd.core.wal.CommittedEntryReader.EntryConsumer;
import dev.runbook.etcd.core.wal.LogGapException;
import dev.runbook.etcd.core.wal.WalRecordReader.Result;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads what a running member has appended to its write-ahead log since the last call. Changes nothing on the host, and
 * keeps no file open there. An instance cannot be used after a failure.
 */
public final class RemoteWalFollower {

    private static final int MIN_BLOCKS = 8;
    private static final int MAX_BLOCKS = 512;

    /** A member can apply an entry just before it writes the entry to its log. */
    private static final int ATTEMPTS = 5;

    private final Node node;
    private final SegmentReader reader;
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
    public RemoteWalFollower(Node node, String directory, ClusterId clusterId, long startIndex) {
        this.node = node;
        reader = new SegmentReader(node, directory);
        this.directory = directory;
        this.startIndex = startIndex;
        entries = new CommittedEntryReader(clusterId.value());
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
                if (stop == Result.DAMAGED) {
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
        List<String> names;
        try {
            names = reader.list();
        } catch (IOException e) {
            throw new IOException(e.getMessage() + ". Log in as root, or set `ansible_become: true`", e);
        }
        if (names.isEmpty()) {
            throw new IOException(directory + " has no segment");
        }
        if (segment.isEmpty()) {
            segment = names.get(Math.max(0, SegmentReader.findSegmentOf(startIndex, names)));
        }
        if (!names.contains(segment)) {
            throw new LogGapException("the next segment in " + directory + " was purged or removed");
        }
        return names;
    }

    /** Reads to the end of the segment, or until an entry after the given one is committed. */
    private Result readSegment(long index, EntryConsumer consumer) throws IOException, NodeUnreachableException {
        try (var stream = new SegmentStream(node, reader.resolve(segment))) {
            return readSegment(index, consumer, stream);
        }
    }

    private Result readSegment(long index, EntryConsumer consumer, SegmentStream stream)
            throws IOException, NodeUnreachableException {
        long first = offset;
        long start = offset - overlap.length;
        byte[] bytes = {};
        while (true) {
            long position = start + bytes.length;
            // A stream needs a shell of its own, which the few entries of a usual round do not justify.
            var streamed = position - first >= MAX_BLOCKS * BLOCK
                    ? stream.read(position, MAX_BLOCKS * BLOCK)
                    : Optional.<SegmentReader.Chunk>empty();
            var chunk = streamed.isPresent() ? streamed.get() : reader.read(segment, position, blocks);
            bytes = Bytes.concat(bytes, chunk.bytes());
            if (bytes.length < overlap.length && !chunk.isLast()) {
                continue;
            }
            if (bytes.length < overlap.length || !Arrays.equals(bytes, 0, overlap.length, overlap, 0, overlap.length)) {
                throw new LogGapException(directory + "/" + segment + " was replaced");
            }
            var progress = entries.read(MemorySegment.ofArray(bytes).asSlice(overlap.length), consumer);
            offset += progress.bytes();
            int kept = (int) (Math.max(0, offset / BLOCK - 1) * BLOCK - start);
            start += kept;
            bytes = Arrays.copyOfRange(bytes, kept, bytes.length);
            overlap = Arrays.copyOf(bytes, (int) (offset - start));
            if (progress.stop() != Result.INCOMPLETE || chunk.isLast() || entries.committedIndex() > index) {
                // The next call probably finds a similar amount.
                blocks = Math.clamp((offset - first) * 3 / 2 / BLOCK, MIN_BLOCKS, MAX_BLOCKS);
                return chunk.isLast() && progress.stop() == Result.INCOMPLETE && bytes.length > overlap.length
                        ? Result.DAMAGED
                        : progress.stop();
            }
            blocks = Math.min(MAX_BLOCKS, 4 * blocks);
        }
    }
}
