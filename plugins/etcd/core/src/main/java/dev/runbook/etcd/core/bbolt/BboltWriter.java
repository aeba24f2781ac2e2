package dev.runbook.etcd.core.bbolt;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes a new bbolt database in one pass, one bucket after another (bbolt: internal/common/page.go). */
public final class BboltWriter {
    private static final int PAGE_BYTES = 4096;
    private static final int META = 4;

    /** @param child the page that a branch element points to, or 0 in a leaf */
    private record Element(ByteBuffer key, ByteBuffer value, long child) {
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
    private final SortedMap<String, Long> rootPages = new TreeMap<>();
    private Level leaves = new Level(BboltPage.LEAF);
    private long nextPage = 2;

    /** Writes to an empty file, which the caller closes after {@link #finish}. */
    public BboltWriter(Target file) {
        this.file = file;
    }

    /** Adds an entry to the current bucket. The keys must ascend. */
    public void put(byte[] key, byte[] value) throws IOException {
        leaves.add(new Element(ByteBuffer.wrap(key), ByteBuffer.wrap(value), 0));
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
        rootPages.put(name, pages.getFirst().child());
        leaves = new Level(BboltPage.LEAF);
    }

    /** Writes the list of buckets and the meta pages. */
    public void finish() throws IOException {
        var buckets = new ArrayList<Element>();
        rootPages.forEach((name, root) -> buckets.add(new Element(
                StandardCharsets.UTF_8.encode(name), allocate(2 * Long.BYTES).putLong(0, root), 0)));
        long root = writePage(BboltPage.LEAF, BboltPage.BUCKET, buckets);
        for (long number = 0; number < 2; number++) {
            var page = allocate(PAGE_BYTES).putLong(number).putLong(META);
            page.putInt((int) MetaPage.MAGIC).putInt(2).putLong(PAGE_BYTES);
            // The root bucket and its sequence, no freelist, the high-water mark and the transaction.
            page.putLong(root).putLong(0).putLong(-1).putLong(nextPage).putLong(number);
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
            if (pending.size() >= 2 && pendingBytes + element.size() > PAGE_BYTES) {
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

    private long writePage(int type, int leafFlags, List<Element> elements) throws IOException {
        int pages = Math.ceilDiv(
                MetaPage.HEADER + elements.stream().mapToInt(Element::size).sum(), PAGE_BYTES);
        long number = nextPage;
        nextPage += pages;
        var page = allocate(pages * PAGE_BYTES).putLong(number);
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
            file.write(page, number * PAGE_BYTES + page.position());
        }
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
