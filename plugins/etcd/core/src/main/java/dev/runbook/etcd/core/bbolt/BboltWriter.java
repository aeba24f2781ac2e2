package dev.runbook.etcd.core.bbolt;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes a new bbolt database in one pass, one bucket after another (bbolt: internal/common/page.go). */
public final class BboltWriter {
    private static final int USUAL_PAGE_BYTES = 4096;
    private static final int META = 4;

    /** @param child the page that a branch element points to, or 0 in a leaf */
    record Element(ByteBuffer key, ByteBuffer value, long child) {
        static Element ofEntry(byte[] key, byte[] value) {
            return new Element(ByteBuffer.wrap(key), ByteBuffer.wrap(value), 0);
        }

        static Element ofChild(byte[] firstKey, long page) {
            return new Element(ByteBuffer.wrap(firstKey), allocate(0), page);
        }

        int size() {
            return BboltPage.ELEMENT + key.limit() + value.limit();
        }
    }

    /** Receives the pages in any order, like {@link FileChannel#write(ByteBuffer, long)}. */
    @FunctionalInterface
    public interface Target {
        int write(ByteBuffer bytes, long position) throws IOException;
    }

    private final Target file;
    private final int pageBytes;
    private final long firstTransaction;

    /** The value of each bucket in the root bucket: its root page, its sequence, and any inline page. */
    private final SortedMap<String, byte[]> buckets = new TreeMap<>();

    private Level leaves = new Level(BboltPage.LEAF);
    private long nextPage;

    /** Writes to an empty file, which the caller closes after {@link #finish}. */
    public BboltWriter(Target file) {
        this(file, USUAL_PAGE_BYTES, 2, 0);
    }

    /** @param firstTransaction an even number, because bbolt writes transaction N to meta page N % 2 */
    BboltWriter(Target file, int pageBytes, long firstPage, long firstTransaction) {
        this.file = file;
        this.pageBytes = pageBytes;
        this.nextPage = firstPage;
        this.firstTransaction = firstTransaction;
    }

    /** Adds an entry to the current bucket. The keys must ascend. */
    public void put(byte[] key, byte[] value) throws IOException {
        leaves.add(Element.ofEntry(key, value));
    }

    /** Writes a complete bucket. Keys have one ISO 8859-1 character for each byte, so they sort as in bbolt. */
    public void putBucket(String name, SortedMap<String, byte[]> entries) throws IOException {
        for (var entry : entries.entrySet()) {
            put(entry.getKey().getBytes(StandardCharsets.ISO_8859_1), entry.getValue());
        }
        endBucket(name);
    }

    /** Makes a bucket of the entries since the previous call. */
    public void endBucket(String name) throws IOException {
        var pages = leaves.finish();
        while (pages.size() > 1) {
            var branches = new Level(BboltPage.BRANCH);
            for (var page : pages) {
                branches.add(page);
            }
            pages = branches.finish();
        }
        setRootPage(name, pages.getFirst().child());
        leaves = new Level(BboltPage.LEAF);
    }

    /** Adds a bucket whose pages are already in the file. */
    void keepBucket(String name, byte[] value) {
        buckets.put(name, value);
    }

    void setRootPage(String bucket, long page) {
        var header = Arrays.copyOf(buckets.getOrDefault(bucket, new byte[0]), 2 * Long.BYTES);
        ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).putLong(page);
        buckets.put(bucket, header);
    }

    /** Writes the list of buckets and the meta pages. */
    public void finish() throws IOException {
        var elements = new ArrayList<Element>();
        buckets.forEach(
                (name, value) -> elements.add(Element.ofEntry(name.getBytes(StandardCharsets.ISO_8859_1), value)));
        long root = writePage(BboltPage.LEAF, BboltPage.BUCKET, elements);
        for (long number = 0; number < 2; number++) {
            var page = allocate(pageBytes).putLong(number).putLong(META);
            page.putInt((int) MetaPage.MAGIC).putInt(2).putLong(pageBytes);
            // The root bucket and its sequence, no freelist, the high-water mark and the transaction.
            page.putLong(root).putLong(0).putLong(-1).putLong(nextPage).putLong(firstTransaction + number);
            page.putLong(MetaPage.computeChecksum(
                    MemorySegment.ofBuffer(page.duplicate().clear()), MetaPage.HEADER));
            write(page, number);
        }
    }

    /** One level of a B+tree. */
    private final class Level {
        private final int type;
        private final List<Element> pages = new ArrayList<>();
        private final List<Element> pending = new ArrayList<>();
        private int pendingBytes = MetaPage.HEADER;

        Level(int type) {
            this.type = type;
        }

        void add(Element element) throws IOException {
            // With two elements on each page, the next level is always smaller.
            if (pending.size() >= 2 && pendingBytes + element.size() > pageBytes) {
                endPage();
            }
            pending.add(element);
            pendingBytes += element.size();
        }

        /** Returns the elements of the next level. */
        List<Element> finish() throws IOException {
            endPage();
            return pages;
        }

        private void endPage() throws IOException {
            var firstKey = pending.isEmpty() ? allocate(0) : pending.getFirst().key();
            pages.add(new Element(firstKey, allocate(0), writePage(type, 0, pending)));
            pending.clear();
            pendingBytes = MetaPage.HEADER;
        }
    }

    /** Writes one page, with as many overflow pages as the elements need, and returns its number. */
    long writePage(int type, int leafFlags, List<Element> elements) throws IOException {
        int pages = Math.ceilDiv(
                MetaPage.HEADER + elements.stream().mapToInt(Element::size).sum(), pageBytes);
        long number = nextPage;
        nextPage += pages;
        var page = allocate(pages * pageBytes).putLong(number);
        page.putShort((short) type).putShort((short) elements.size()).putInt(pages - 1);
        int data = MetaPage.HEADER + elements.size() * BboltPage.ELEMENT;
        for (var element : elements) {
            int distance = data - page.position();
            int keyBytes = element.key().limit();
            int valueBytes = element.value().limit();
            if (type == BboltPage.LEAF) {
                page.putInt(leafFlags).putInt(distance).putInt(keyBytes).putInt(valueBytes);
            } else {
                page.putInt(distance).putInt(keyBytes).putLong(element.child());
            }
            page.put(data, element.key(), 0, keyBytes).put(data + keyBytes, element.value(), 0, valueBytes);
            data += keyBytes + valueBytes;
        }
        write(page, number);
        return number;
    }

    private void write(ByteBuffer page, long number) throws IOException {
        page.clear();
        while (page.hasRemaining()) {
            file.write(page, number * pageBytes + page.position());
        }
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
