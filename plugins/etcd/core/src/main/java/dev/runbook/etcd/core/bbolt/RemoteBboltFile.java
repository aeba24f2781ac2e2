package dev.runbook.etcd.core.bbolt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Reads small values from a bbolt database on another host by fetching only the required pages. If etcd writes to the
 * file concurrently, inconsistent pages cause a {@link CorruptPageException}.
 *
 * @param <E> the exception thrown by the transport
 */
public final class RemoteBboltFile<E extends Exception> {
    /** The size of two meta pages at the largest page size that etcd uses on Linux. */
    private static final int HEAD_BYTES = 2 << 16;

    /** The depth limit for B+tree traversals, which guards against cycles. No valid etcd database is this deep. */
    private static final int MAX_DEPTH = 32;

    /** The number of cached pages above which {@link #prefetch} starts with an empty cache. */
    private static final int MAX_CACHED_PAGES = 2048;

    /** Fetches a byte range. The result is shorter than requested if the file ends within the range. */
    @FunctionalInterface
    public interface RangeReader<E extends Exception> {
        byte[] fetch(long offset, int length) throws E;

        /** Fetches several ranges, with one round trip if the transport can. */
        default List<byte[]> fetchAll(List<Range> ranges) throws E {
            var contents = new ArrayList<byte[]>();
            for (var each : ranges) {
                contents.add(fetch(each.offset(), each.length()));
            }
            return contents;
        }
    }

    /** A part of a file, in bytes. */
    public record Range(long offset, int length) {}

    private final RangeReader<E> range;
    private final MetaPage meta;
    private final Map<Long, BboltPage> pages = new HashMap<>();

    private RemoteBboltFile(RangeReader<E> range, MetaPage meta) {
        this.range = range;
        this.meta = meta;
    }

    public static <E extends Exception> RemoteBboltFile<E> open(RangeReader<E> range) throws E {
        var head = range.fetch(0, HEAD_BYTES);
        var meta = MetaPage.findNewest(head)
                .orElseThrow(() -> new CorruptPageException(0, 0, "the database file has no valid meta page"));
        return new RemoteBboltFile<>(range, meta);
    }

    public MetaPage meta() {
        return meta;
    }

    /** Returns the length of both meta pages in bytes. Every transaction rewrites one of these pages. */
    public int metaBytes() {
        return 2 * meta.pageSize();
    }

    /** Returns the value of a key in a bucket, or empty if the bucket or key does not exist. */
    public Optional<byte[]> readValue(String bucket, String key) throws E {
        var top = findBucket(bucket);
        return top.isEmpty() ? Optional.empty() : findValue(top.get(), key).map(MappedMemoryReader::copyToByteArray);
    }

    /** Returns the last key of a bucket, or empty if the bucket is empty or does not exist. */
    public Optional<byte[]> readLastKey(String bucket) throws E {
        var edge = readRightEdge(bucket);
        if (edge.isEmpty() || edge.getLast().count() == 0) {
            return Optional.empty();
        }
        var leaf = edge.getLast();
        return Optional.of(MappedMemoryReader.copyToByteArray(leaf.key(leaf.count() - 1)));
    }

    /** Returns the pages from the root of a bucket down to its last leaf, or none if the bucket does not exist. */
    List<BboltPage> readRightEdge(String bucket) throws E {
        var edge = new ArrayList<BboltPage>();
        findBucket(bucket).ifPresent(edge::add);
        while (!edge.isEmpty() && edge.getLast().branch()) {
            if (edge.size() == MAX_DEPTH) {
                throw newTreeTooDeepException(edge.getFirst());
            }
            edge.add(fetchPage(edge.getLast().getChildPageNumber(edge.getLast().count() - 1)));
        }
        return edge;
    }

    public Set<String> listBuckets() throws E {
        return readRootBucket().keySet();
    }

    /** Returns the name of each bucket, with its root page, its sequence, and any inline page. */
    SequencedMap<String, byte[]> readRootBucket() throws E {
        return readEntries(fetchPage(meta.rootPage()));
    }

    /** Fetches the pages that lead to the given keys of a bucket, with two requests for each level of its tree. */
    public void prefetch(String bucket, List<byte[]> keys) throws E {
        if (pages.size() > MAX_CACHED_PAGES) {
            pages.clear();
        }
        var top = findBucket(bucket);
        if (top.isEmpty() || keys.isEmpty()) {
            return;
        }
        var reached = new ArrayList<>(Collections.nCopies(keys.size(), top.get()));
        for (int depth = 0; depth < MAX_DEPTH && reached.stream().allMatch(BboltPage::branch); depth++) {
            var children = new ArrayList<Long>();
            for (int index = 0; index < keys.size(); index++) {
                var page = reached.get(index);
                children.add(page.getChildPageNumber(
                        Math.max(0, findElement(page, MemorySegment.ofArray(keys.get(index))))));
            }
            fetchPages(children);
            for (int index = 0; index < keys.size(); index++) {
                reached.set(index, fetchPage(children.get(index)));
            }
        }
    }

    /** Returns the index of the last element whose key is not greater than the given key, or -1. */
    private static int findElement(BboltPage page, MemorySegment key) {
        int last = -1;
        while (last + 1 < page.count() && MappedMemoryReader.compare(page.key(last + 1), key) <= 0) {
            last++;
        }
        return last;
    }

    /** Returns all entries of a small bucket, in key order. Names have one ISO 8859-1 character for each byte. */
    public SequencedMap<String, byte[]> readBucketEntries(String bucket) throws E {
        var top = findBucket(bucket);
        return top.isEmpty() ? new LinkedHashMap<>() : readEntries(top.get());
    }

    private SequencedMap<String, byte[]> readEntries(BboltPage top) throws E {
        var entries = new LinkedHashMap<String, byte[]>();
        BiPredicate<MemorySegment, MemorySegment> collector = (key, value) -> {
            entries.put(
                    new String(MappedMemoryReader.copyToByteArray(key), StandardCharsets.ISO_8859_1),
                    MappedMemoryReader.copyToByteArray(value));
            return true;
        };
        visitEntries(top, MemorySegment.ofArray(new byte[0]), collector, 0);
        return entries;
    }

    /**
     * Passes the entries of a bucket from a key onward to a visitor, in key order, until the visitor returns false.
     *
     * @return false if the bucket does not exist
     */
    public boolean visitEntries(String bucket, byte[] from, BiPredicate<MemorySegment, MemorySegment> visitor)
            throws E {
        var top = findBucket(bucket);
        if (top.isPresent()) {
            visitEntries(top.get(), MemorySegment.ofArray(from), visitor, 0);
        }
        return top.isPresent();
    }

    private boolean visitEntries(
            BboltPage page, MemorySegment from, BiPredicate<MemorySegment, MemorySegment> visitor, int depth) throws E {
        if (depth == MAX_DEPTH) {
            throw newTreeTooDeepException(page);
        }
        for (int index = 0; index < page.count(); index++) {
            boolean continues = page.branch()
                    ? (index + 1 < page.count() && MappedMemoryReader.compare(page.key(index + 1), from) <= 0)
                            || visitEntries(fetchPage(page.getChildPageNumber(index)), from, visitor, depth + 1)
                    : MappedMemoryReader.compare(page.key(index), from) < 0
                            || visitor.test(page.key(index), page.value(index));
            if (!continues) {
                return false;
            }
        }
        return true;
    }

    private Optional<BboltPage> findBucket(String name) throws E {
        var found = findValue(fetchPage(meta.rootPage()), name);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        var header = found.get();
        long root = MappedMemoryReader.readLittleEndian64(header, 0);
        return Optional.of(root == 0 ? BboltPage.read(header.asSlice(MetaPage.HEADER), 0, 0) : fetchPage(root));
    }

    private Optional<MemorySegment> findValue(BboltPage top, String name) throws E {
        var wanted = MemorySegment.ofArray(name.getBytes(UTF_8));
        var page = top;
        for (int depth = 0; depth < MAX_DEPTH; depth++) {
            int last = findElement(page, wanted);
            if (last < 0) {
                return Optional.empty();
            }
            if (!page.branch()) {
                return MappedMemoryReader.compare(page.key(last), wanted) == 0
                        ? Optional.of(page.value(last))
                        : Optional.empty();
            }
            page = fetchPage(page.getChildPageNumber(last));
        }
        throw newTreeTooDeepException(top);
    }

    private static CorruptPageException newTreeTooDeepException(BboltPage top) {
        return new CorruptPageException(top.number(), 0, "the B+tree of the bbolt database exceeds the maximum depth");
    }

    private BboltPage fetchPage(long number) throws E {
        fetchPages(List.of(number));
        return Objects.requireNonNull(pages.get(number));
    }

    private void fetchPages(List<Long> numbers) throws E {
        int pageSize = meta.pageSize();
        var firstParts = numbers.stream()
                .distinct()
                .filter(number -> !pages.containsKey(number))
                .map(number -> new Range(number * pageSize, pageSize))
                .toList();
        var largePages = fetchCompletePages(firstParts);
        if (!fetchCompletePages(largePages).isEmpty()) {
            throw new CorruptPageException(
                    0, largePages.getFirst().offset(), "a bbolt page lies past the end of the file");
        }
    }

    /** Fetches and caches bbolt pages. Returns the full byte range of each page whose overflow pages are missing. */
    private List<Range> fetchCompletePages(List<Range> ranges) throws E {
        var larger = new ArrayList<Range>();
        var contents = ranges.isEmpty() ? List.<byte[]>of() : range.fetchAll(ranges);
        for (int index = 0; index < ranges.size(); index++) {
            long offset = ranges.get(index).offset();
            long number = offset / meta.pageSize();
            var bytes = MemorySegment.ofArray(contents.get(index));
            if (bytes.byteSize() < meta.pageSize() || MappedMemoryReader.readLittleEndian64(bytes, 0) != number) {
                throw new CorruptPageException(
                        number, offset, "the bbolt page has the wrong page number or lies past the end of the file");
            }
            long overflowPages = MappedMemoryReader.readUnsigned32(bytes, 12);
            if (overflowPages > meta.highWater() - number) {
                throw new CorruptPageException(number, offset, "the bbolt page extends past the last page of the file");
            }
            int length = Math.toIntExact((overflowPages + 1) * meta.pageSize());
            if (length > ranges.get(index).length()) {
                larger.add(new Range(offset, length));
            } else {
                pages.put(number, BboltPage.read(bytes, number, offset));
            }
        }
        return larger;
    }
}
