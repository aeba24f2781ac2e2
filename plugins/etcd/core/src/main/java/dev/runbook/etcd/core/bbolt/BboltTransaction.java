package dev.runbook.etcd.core.bbolt;

import static dev.runbook.etcd.core.bbolt.MappedMemoryReader.copyToByteArray;

import dev.runbook.etcd.core.bbolt.BboltWriter.Element;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;

/**
 * Changes a bbolt database by writing new pages after its last page, so that every existing page stays as it is. Each
 * bucket can be changed once.
 *
 * <p>Both meta pages are replaced, so that the earlier state cannot return if one of them is damaged later. They name
 * no freelist. bbolt then finds the free pages itself when it opens the file, as it always does for etcd.
 *
 * @param <E> the exception thrown by the transport
 */
public final class BboltTransaction<E extends Exception> {
    private final RemoteBboltFile<E> database;
    private final PageBuffer pages = new PageBuffer();
    private final BboltWriter writer;

    public BboltTransaction(RemoteBboltFile<E> database) throws E {
        this.database = database;
        var meta = database.meta();
        writer = new BboltWriter(pages, meta.pageSize(), meta.highWater(), (meta.transaction() | 1) + 1);
        database.readRootBucket().forEach(writer::keepBucket);
    }

    /** Replaces the content of a bucket, or creates the bucket. Keys have one ISO 8859-1 character for each byte. */
    public void replaceBucket(String name, SortedMap<String, byte[]> entries) throws IOException {
        writer.putBucket(name, entries);
    }

    /**
     * Adds an entry after the last key of an existing bucket. The entry gets a leaf of its own, so only the branch
     * pages above that leaf are written again. A branch that was full gets an overflow page, and bbolt splits that
     * branch at its next write.
     */
    public void append(String bucket, byte[] key, byte[] value) throws E, IOException {
        var edge = database.readRightEdge(bucket);
        if (edge.isEmpty()
                || database.readLastKey(bucket)
                        .filter(last -> Arrays.compareUnsigned(last, key) >= 0)
                        .isPresent()) {
            throw new IllegalArgumentException("the key does not belong at the end of the bucket " + bucket);
        }
        var leaf = edge.getLast();
        var entry = Element.ofEntry(key, value);
        if (edge.size() == 1 && (leaf.count() == 0 || isInline(leaf))) {
            var entries = listElements(leaf);
            entries.add(entry);
            writer.setRootPage(bucket, writer.writePage(BboltPage.LEAF, 0, entries));
            return;
        }
        var children = edge.size() == 1
                ? new ArrayList<>(List.of(Element.ofChild(copyToByteArray(leaf.key(0)), leaf.number())))
                : listElements(edge.get(edge.size() - 2));
        children.add(Element.ofChild(key, writer.writePage(BboltPage.LEAF, 0, List.of(entry))));
        long page = writer.writePage(BboltPage.BRANCH, 0, children);
        for (int level = edge.size() - 3; level >= 0; level--) {
            children = listElements(edge.get(level));
            children.add(Element.ofChild(children.removeLast().key().array(), page));
            page = writer.writePage(BboltPage.BRANCH, 0, children);
        }
        writer.setRootPage(bucket, page);
    }

    /** An inline page is part of the root bucket, so no branch can point to it. */
    private static boolean isInline(BboltPage page) {
        return page.number() == 0;
    }

    private static List<Element> listElements(BboltPage page) {
        var elements = new ArrayList<Element>();
        for (int index = 0; index < page.count(); index++) {
            var key = copyToByteArray(page.key(index));
            elements.add(
                    page.branch()
                            ? Element.ofChild(key, page.getChildPageNumber(index))
                            : Element.ofEntry(key, copyToByteArray(page.value(index))));
        }
        return elements;
    }

    public BboltPatch commit() throws IOException {
        writer.finish();
        long offset = database.meta().usedBytes();
        return new BboltPatch(offset, pages.join(offset, Long.MAX_VALUE), pages.join(0, offset));
    }
}
