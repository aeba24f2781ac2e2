package dev.runbook.etcd.core.bbolt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Finds the last key of a bucket in a streamed bbolt database, in one pass and without storing the database. The
 * reachable pages are unknown until the stream ends. The scanner therefore records the last child of every branch page
 * and the last key of every leaf page, using 8 bytes per page.
 */
public final class StreamingLastKeyFinder {
    private static final int META_BYTES = MetaPage.HEADER + 64;
    private static final int ELEMENT = 16;

    private static final class PendingRead {
        final long start;
        final byte[] bytes;
        final Consumer<MemorySegment> callback;
        int filled;

        PendingRead(long start, long length, Consumer<MemorySegment> callback) {
            this.start = start;
            this.bytes = new byte[Math.toIntExact(length)];
            this.callback = callback;
        }

        long next() {
            return start + filled;
        }
    }

    private final MemorySegment bucket;
    private final int maxKeyLength;
    private final ToLongFunction<MemorySegment> number;
    private final PriorityQueue<PendingRead> pendingReads =
            new PriorityQueue<>(Comparator.comparingLong(PendingRead::next));
    private Optional<MetaPage> meta = Optional.empty();
    private Optional<MemorySegment> root = Optional.empty();
    /**
     * A summary of the last entry of each bbolt page, indexed by page number. For a branch page, the value is the page
     * number of the last child. For a leaf page, the last key is converted to a number, and the value is the bitwise
     * complement of that number. For other pages, the value is 0.
     */
    private long[] lastEntries = new long[1024];

    private long position;

    /**
     * Creates a scanner for the last key of a bucket.
     *
     * @param maxKeyLength the maximum key length in bytes. Longer keys belong to other buckets.
     * @param number converts a key to a non-negative number, or to -1 if the key does not belong to this bucket
     */
    public StreamingLastKeyFinder(String bucket, int maxKeyLength, ToLongFunction<MemorySegment> number) {
        this.bucket = MemorySegment.ofArray(bucket.getBytes(UTF_8));
        this.maxKeyLength = maxKeyLength;
        this.number = number;
        pendingReads.add(new PendingRead(0, META_BYTES, this::handleFirstMetaPage));
    }

    public void scanChunk(MemorySegment bytes) {
        long end = position + bytes.byteSize();
        List<PendingRead> unfinished = new ArrayList<>();
        for (var next = pendingReads.peek(); next != null && next.next() < end; next = pendingReads.peek()) {
            pendingReads.remove();
            long from = next.next() - position;
            int length = (int) Math.min(next.bytes.length - next.filled, bytes.byteSize() - from);
            MemorySegment.copy(bytes, from, MemorySegment.ofArray(next.bytes), next.filled, length);
            next.filled += length;
            if (next.filled == next.bytes.length) {
                next.callback.accept(MemorySegment.ofArray(next.bytes));
            } else {
                unfinished.add(next);
            }
        }
        pendingReads.addAll(unfinished);
        position = end;
    }

    private void handleFirstMetaPage(MemorySegment bytes) {
        if (MetaPage.readAt(bytes, 0) instanceof MetaPage.ValidMetaPage(MetaPage found)) {
            meta = Optional.of(found);
            pendingReads.add(new PendingRead(found.pageSize(), META_BYTES, this::handleSecondMetaPage));
        }
    }

    private void handleSecondMetaPage(MemorySegment bytes) {
        if (MetaPage.readAt(bytes, 0) instanceof MetaPage.ValidMetaPage(MetaPage found)
                && Long.compareUnsigned(found.transaction(), meta.orElseThrow().transaction()) > 0) {
            meta = Optional.of(found);
        }
        requestPageHeader(2);
    }

    private void requestPageHeader(long page) {
        var known = meta.orElseThrow();
        if (page < known.highWater()) {
            pendingReads.add(new PendingRead(page * known.pageSize(), MetaPage.HEADER, bytes -> {
                // Inspect every bbolt page instead of skipping overflow pages, because the overflow count in the header
                // of a free page is out of date.
                requestPageHeader(page + 1);
                if (MappedMemoryReader.readLittleEndian64(bytes, 0) == page) {
                    scheduleReadOfLastPageElement(
                            known,
                            page,
                            MappedMemoryReader.readUnsigned16(bytes, 8),
                            MappedMemoryReader.readUnsigned16(bytes, 10));
                    if (page == known.rootPage()) {
                        long length =
                                known.pageSize() * (1 + MappedMemoryReader.readUnsigned32(bytes, 12)) - MetaPage.HEADER;
                        var rootPage = new PendingRead(
                                page * known.pageSize() + MetaPage.HEADER,
                                length,
                                rest -> root = Optional.of(concatenate(bytes, rest)));
                        pendingReads.add(rootPage);
                    }
                }
            }));
        }
    }

    private static MemorySegment concatenate(MemorySegment header, MemorySegment rest) {
        var page = ByteBuffer.allocate(Math.toIntExact(header.byteSize() + rest.byteSize()));
        return MemorySegment.ofArray(
                page.put(header.asByteBuffer()).put(rest.asByteBuffer()).array());
    }

    private void scheduleReadOfLastPageElement(MetaPage known, long page, int flags, int count) {
        if ((flags != BboltPage.BRANCH && flags != BboltPage.LEAF) || count == 0) {
            return;
        }
        long last = page * known.pageSize() + MetaPage.HEADER + (count - 1L) * ELEMENT;
        pendingReads.add(new PendingRead(last, ELEMENT, element -> {
            if (flags == BboltPage.BRANCH) {
                recordLastEntry(page, MappedMemoryReader.readLittleEndian64(element, 8));
            } else {
                long start = last + MappedMemoryReader.readUnsigned32(element, 4);
                long length = MappedMemoryReader.readUnsigned32(element, 8);
                // Ignore a key with an invalid length or position, because it belongs to another bucket or to a free
                // page.
                if (length > 0 && length <= maxKeyLength && start >= last + ELEMENT) {
                    pendingReads.add(
                            new PendingRead(start, length, key -> recordLastEntry(page, ~number.applyAsLong(key))));
                }
            }
        }));
    }

    private void recordLastEntry(long page, long last) {
        int index = Math.toIntExact(page);
        if (index >= lastEntries.length) {
            lastEntries = Arrays.copyOf(lastEntries, Math.max(index + 1, lastEntries.length * 2));
        }
        lastEntries[index] = last;
    }

    /**
     * Returns the bucket's last key converted to a number, or empty if the bucket has no keys.
     *
     * @param name the database name used in error messages
     * @throws InvalidSnapshotException if the stream was not a bbolt database or does not contain the bucket
     */
    public OptionalLong findLastKey(Path name) throws InvalidSnapshotException {
        if (meta.isEmpty() || root.isEmpty()) {
            throw new InvalidSnapshotException(
                    name,
                    MetaPageSelector.NOT_BBOLT + "the downloaded snapshot has no valid bbolt meta page or root page");
        }
        long number = meta.get().rootPage();
        var buckets = BboltPage.read(root.get(), number, number * meta.get().pageSize());
        for (int index = 0; index < buckets.count(); index++) {
            if (!buckets.branch() && MappedMemoryReader.compare(buckets.key(index), bucket) == 0) {
                var value = buckets.value(index);
                long page = MappedMemoryReader.readLittleEndian64(value, 0);
                return page == 0
                        ? findLastKeyInInlinePage(value.asSlice(ELEMENT), number)
                        : findLastKeyInTree(name, page);
            }
        }
        throw InvalidSnapshotException.forMissingBucket(name, MappedMemoryReader.decodeUtf8(bucket));
    }

    /** Returns a value in a bucket that is small enough to be stored within the root page. */
    public Optional<MemorySegment> findInlineValue(String bucketName, String key) {
        return root.flatMap(page -> findValue(page, bucketName))
                .filter(value -> value.byteSize() > 2 * ELEMENT && MappedMemoryReader.readLittleEndian64(value, 0) == 0)
                .flatMap(value -> findValue(value.asSlice(ELEMENT), key));
    }

    private static Optional<MemorySegment> findValue(MemorySegment bytes, String key) {
        var page = BboltPage.read(bytes, 0, 0);
        for (int index = 0; index < page.count() && !page.branch(); index++) {
            if (MappedMemoryReader.compare(page.key(index), MemorySegment.ofArray(key.getBytes(UTF_8))) == 0) {
                return Optional.of(page.value(index));
            }
        }
        return Optional.empty();
    }

    private OptionalLong findLastKeyInInlinePage(MemorySegment bytes, long owner) {
        var page = BboltPage.read(bytes, owner, 0);
        return page.count() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(number.applyAsLong(page.key(page.count() - 1)));
    }

    private OptionalLong findLastKeyInTree(Path name, long root) throws InvalidSnapshotException {
        long page = root;
        // Limit the traversal depth, because a corrupt B+tree can contain a cycle.
        for (int depth = 0; depth < 64 && page >= 2 && page < lastEntries.length; depth++) {
            long next = lastEntries[(int) page];
            if (next < 0) {
                return OptionalLong.of(~next);
            }
            page = next;
        }
        throw new CorruptPageException(
                        page, 0, "the snapshot's B+tree is incomplete, so the last key of the bucket cannot be found")
                .toInvalidSnapshotException(name);
    }
}
