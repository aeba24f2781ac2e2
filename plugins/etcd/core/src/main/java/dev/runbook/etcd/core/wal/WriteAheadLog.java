package dev.runbook.etcd.core.wal;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.store.ProtobufView;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The Raft entries in the WAL segments of one member. The entries stay in the segments, which are usually mapped files,
 * so the log needs 8 bytes of heap for each entry.
 *
 * <p>Entries that a later leader replaced are left out. A log has a gap where the member caught up from a snapshot of
 * the leader, or where a record is damaged. Entries directly before a gap are kept only if they were committed.
 */
public final class WriteAheadLog {
    private static final int OFFSET_BITS = 40;
    private static final Pattern MEMBER_ATTRIBUTES = Pattern.compile("/0/members/([0-9a-f]+)/attributes");

    /** The number of entries that are compared where two logs meet. One is too few, because an election adds an empty entry. */
    private static final int COMPARED_ENTRIES = 100;

    /** A segment file. It may be truncated after its last record. */
    public record Segment(String name, MemorySegment bytes) {}

    private final List<Segment> segments;
    private final List<Span> spans = new ArrayList<>();
    private Optional<String> damage = Optional.empty();
    private boolean damagedEnd;
    private long memberId;
    private long clusterId;
    private long committedIndex;
    private long lastTerm;

    /** Reads the given segments, oldest first. */
    public WriteAheadLog(List<Segment> segments) {
        this.segments = List.copyOf(segments);
        spans.add(new Span(1));
        for (int number = 0; number < segments.size(); number++) {
            readSegment(number);
        }
    }

    /** Creates a log without entries that has the identity and the end of another log. */
    private WriteAheadLog(List<Segment> segments, long firstIndex, WriteAheadLog end) {
        this.segments = List.copyOf(segments);
        spans.add(new Span(firstIndex));
        memberId = end.memberId;
        clusterId = end.clusterId;
        committedIndex = end.committedIndex;
        lastTerm = end.lastTerm;
    }

    /**
     * Returns a log with only the committed entries of {@link #findSpanAfter}.
     *
     * @param appliedIndex an index that the member is known to have applied from these segments. The recorded commit
     *     index lags behind it.
     */
    public Optional<WriteAheadLog> selectCommitted(long afterIndex, long appliedIndex) {
        var span = findSpanAfter(afterIndex).orElse(null);
        long committed = Math.max(committedIndex, appliedIndex);
        if (span == null || committed < afterIndex) {
            return Optional.empty();
        }
        var selected = new WriteAheadLog(segments, span.firstIndex, this);
        selected.committedIndex = Math.min(committed, span.lastIndex());
        selected.lastSpan().appendFrom(span, selected.committedIndex, 0);
        return Optional.of(selected);
    }

    /**
     * Returns the last span of this log, which must be committed, followed by the rest of the last span of another log.
     * The logs may be those of different members. Returns empty if the spans do not meet, or differ where they meet.
     */
    public Optional<WriteAheadLog> continueWith(WriteAheadLog later) {
        var head = lastSpan();
        var tail = later.lastSpan();
        long seam = Math.min(head.lastIndex(), tail.lastIndex());
        long firstShared = Math.max(head.firstIndex, tail.firstIndex);
        if (clusterId != later.clusterId || firstShared > seam + 1) {
            return Optional.empty();
        }
        // A cluster that was erased repeats its IDs, terms and indexes, but each request has a unique ID.
        for (long index = Math.max(firstShared, seam - COMPARED_ENTRIES + 1); index <= seam; index++) {
            if (head.getTerm(index) != tail.getTerm(index)
                    || head.getPayload(index).mismatch(tail.getPayload(index)) >= 0) {
                return Optional.empty();
            }
        }
        var all = new ArrayList<>(segments);
        all.addAll(later.segments);
        var joined = new WriteAheadLog(all, head.firstIndex, later);
        joined.lastSpan().appendFrom(head, seam, 0);
        joined.lastSpan().appendFrom(tail, tail.lastIndex(), segments.size());
        joined.damagedEnd = later.damagedEnd;
        joined.damage = later.damagedEnd ? later.damage : Optional.empty();
        return Optional.of(joined);
    }

    private void readSegment(int number) {
        var records = new WalRecordReader(segments.get(number).bytes(), 0);
        long start = 0;
        try {
            for (; records.advance() == WalRecordReader.Result.RECORD; start = records.offset()) {
                addRecord(records.type(), records.data(), (long) number << OFFSET_BITS | start);
            }
            damagedEnd = start == 0 || !records.isAtEndOfWrittenData();
        } catch (CorruptPageException malformed) {
            damagedEnd = true;
        }
        if (damagedEnd) {
            damage = Optional.of("a damaged record at byte " + start + " of "
                    + segments.get(number).name());
            lastSpan().truncateAfter(committedIndex);
        }
    }

    private void addRecord(int type, ProtobufView data, long location) {
        // The checksum does not cover the type, so an entry with a damaged type would silently disappear.
        if (type != WalFrame.ENTRY && data.getBytes(4).byteSize() > 0) {
            throw new CorruptPageException(0, 0, "an entry has the type of another record");
        }
        switch (type) {
            case WalFrame.METADATA -> {
                memberId = data.getLong(1);
                clusterId = data.getLong(2);
            }
            case WalFrame.STATE ->
                committedIndex =
                        Math.max(committedIndex, data.getLong(3) <= lastSpan().lastIndex() ? data.getLong(3) : 0);
            case WalFrame.ENTRY -> {
                addEntry(data.getLong(3), location);
                lastTerm = data.getLong(2);
            }
            case WalFrame.SNAPSHOT -> {
                long index = data.getLong(1);
                var span = lastSpan();
                // A member's own snapshots refer to entries in its log. Any other snapshot came from the leader.
                if (index > span.lastIndex() || (index >= span.firstIndex && span.getTerm(index) != data.getLong(2))) {
                    startSpan(index + 1);
                    committedIndex = index;
                    lastTerm = data.getLong(2);
                }
            }
            default -> {} // a checksum
        }
    }

    private void addEntry(long index, long location) {
        while (spans.size() > 1 && index < lastSpan().firstIndex) {
            spans.removeLast();
        }
        if (index > lastSpan().lastIndex() + 1) {
            startSpan(index);
        }
        lastSpan().truncateAfter(index - 1);
        lastSpan().append(location);
    }

    private void startSpan(long firstIndex) {
        lastSpan().truncateAfter(committedIndex);
        spans.add(new Span(firstIndex));
    }

    public List<Segment> segments() {
        return segments;
    }

    public long memberId() {
        return memberId;
    }

    public long clusterId() {
        return clusterId;
    }

    /** Returns the highest index that the member recorded as committed. Later entries may have been acknowledged too. */
    public long committedIndex() {
        return committedIndex;
    }

    public long lastTerm() {
        return lastTerm;
    }

    /** Describes the last damaged record. An interrupted write at the end of the log is not damage. */
    public Optional<String> damage() {
        return damage;
    }

    /** Returns whether the last segment is damaged, so that the true end of the log is unknown. */
    public boolean hasDamagedEnd() {
        return damagedEnd;
    }

    /** Returns whether entries are missing between the first and the last entry. */
    public boolean hasGap() {
        return damage.isPresent()
                || spans.stream().filter(span -> span.size > 0).count() > 1;
    }

    /** Returns the entries after the last gap. */
    public Span lastSpan() {
        return spans.getLast();
    }

    /** Returns the entries that continue a database which has applied the given index, if the log has them. */
    public Optional<Span> findSpanAfter(long index) {
        return spans.reversed().stream()
                .filter(span -> span.firstIndex - 1 <= index && index <= span.lastIndex())
                .findFirst();
    }

    /** A sequence of entries without a gap, which may be empty. */
    public final class Span {
        private final long firstIndex;
        private long[] locations = new long[16];
        private int size;

        private Span(long firstIndex) {
            this.firstIndex = firstIndex;
        }

        public long firstIndex() {
            return firstIndex;
        }

        public long lastIndex() {
            return firstIndex + size - 1;
        }

        /** Returns the entries from an index, which must be within this span. */
        public Span startAt(long index) {
            var rest = new Span(index);
            rest.appendFrom(this, lastIndex(), 0);
            return rest;
        }

        public long getTerm(long index) {
            return getEntry(index).getLong(2);
        }

        /** Returns the encoded request of an entry. A configuration change has none. */
        public MemorySegment getPayload(long index) {
            var entry = getEntry(index);
            return entry.getLong(1) == 0 ? entry.getBytes(4) : MemorySegment.NULL;
        }

        public RaftEntry getRaftEntry(long index) {
            return new RaftEntry(getEntry(index));
        }

        public WalRequest getRequest(long index) {
            return getRaftEntry(index).parseRequest();
        }

        /**
         * Returns the hexadecimal ID of the member that publishes its attributes in an entry, as every member does when it
         * starts. Before etcd 3.6, that is a v2 request (etcd: server/etcdserver/server.go, publish and publishV3).
         */
        public Optional<String> findStartedMember(long index) {
            if (!(getRequest(index) instanceof WalRequest.Ignored)) {
                return Optional.empty();
            }
            var request = new ProtobufView(getPayload(index));
            long id = request.getMessage(1301).getLong(1);
            var path = MEMBER_ATTRIBUTES.matcher(WalRequest.toKey(request.getBytes(3)));
            return path.matches()
                    ? Optional.of(path.group(1))
                    : Optional.of(Long.toHexString(id)).filter(_ -> id != 0);
        }

        /** Returns the RequestHeader of an entry, which names the user that sent the request. */
        public ProtobufView getHeader(long index) {
            return new ProtobufView(getPayload(index)).getMessage(100);
        }

        private ProtobufView getEntry(long index) {
            long location = locations[(int) Objects.checkIndex(index - firstIndex, size)];
            return WalRecordReader.readData(
                    segments.get((int) (location >>> OFFSET_BITS)).bytes(), location & ((1L << OFFSET_BITS) - 1));
        }

        private void append(long location) {
            if (size == locations.length) {
                locations = Arrays.copyOf(locations, size + size / 2);
            }
            locations[size++] = location;
        }

        /** Continues this span with the entries of another log, whose segments start at the given position in this log. */
        private void appendFrom(Span source, long lastIndex, long firstSegment) {
            for (long index = lastIndex() + 1; index <= lastIndex; index++) {
                append(source.locations[(int) (index - source.firstIndex)] + (firstSegment << OFFSET_BITS));
            }
        }

        private void truncateAfter(long index) {
            size = Math.clamp(index - firstIndex + 1, 0, size);
        }
    }
}
