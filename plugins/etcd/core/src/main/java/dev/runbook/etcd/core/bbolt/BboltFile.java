package dev.runbook.etcd.core.bbolt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * A read-only bbolt database, with or without a snapshot's checksum trailer.
 *
 * <p>The file is memory-mapped, so heap usage does not depend on its size. Corruption, or truncation during a read,
 * causes an {@link InvalidSnapshotException}. This class is thread-safe, but each {@link BboltCursor} must be used by
 * only one thread.
 */
public final class BboltFile implements AutoCloseable {
    private final Path path;
    private final Arena arena;
    private final MemorySegment file;
    private final BboltPageReader pages;

    private BboltFile(Path path, Arena arena, MemorySegment file, BboltPageReader pages) {
        this.path = path;
        this.arena = arena;
        this.file = file;
        this.pages = pages;
    }

    /** Memory-maps a bbolt file and validates its meta pages and size. */
    @SuppressWarnings("MustBeClosedChecker") // the result owns the arena
    public static BboltFile open(Path path) throws InvalidSnapshotException {
        Arena arena = Arena.ofShared();
        try {
            return of(path, arena, mapFile(path, arena));
        } catch (InvalidSnapshotException | RuntimeException | Error failure) {
            arena.close();
            throw failure;
        }
    }

    /** Opens a bbolt database that is already in memory. Closing the database also closes its memory arena. */
    public static BboltFile of(Path path, Arena arena, MemorySegment file) throws InvalidSnapshotException {
        MetaPage meta = readWithCorruptionCheck(
                path,
                () -> MetaPageSelector.selectNewestValidMetaPage(file)
                        .orElseThrow(
                                () -> new InvalidSnapshotException(path, MetaPageSelector.diagnoseInvalidFile(file))));
        long size = file.byteSize();
        if (size < meta.usedBytes()) {
            throw new InvalidSnapshotException(
                    path,
                    "the snapshot is truncated to " + size + " of at least " + meta.usedBytes() + " bytes ("
                            + size * 100 / meta.usedBytes() + "%); the meta page specifies " + meta.highWater()
                            + " pages of " + meta.pageSize() + " bytes");
        }
        if (size % 512 != 0 && !hasChecksumTrailer(size)) {
            throw new InvalidSnapshotException(
                    path,
                    "the snapshot has an invalid size of " + size
                            + " bytes, so it was truncated or has extra data appended. A valid file contains a whole"
                            + " number of pages, followed by a 32-byte SHA-256 checksum unless it is a copy of"
                            + " member/snap/db. Copy the file again");
        }
        return new BboltFile(path, arena, file, new BboltPageReader(file, meta, Optional.empty()));
    }

    private static MemorySegment mapFile(Path path, Arena arena) throws InvalidSnapshotException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (!attributes.isRegularFile()) {
                var kind = attributes.isDirectory() ? "directory" : "device, pipe or socket";
                throw new InvalidSnapshotException(path, "the path refers to a " + kind + ", not a snapshot file");
            }
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
                if (channel.size() == 0) {
                    throw new InvalidSnapshotException(path, "the snapshot is empty (0 bytes)");
                }
                return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            }
        } catch (NoSuchFileException missing) {
            throw InvalidSnapshotException.forUnreadableFile(path, "no such file");
        } catch (AccessDeniedException denied) {
            throw InvalidSnapshotException.forUnreadableFile(path, "permission denied");
        } catch (IOException failure) {
            throw InvalidSnapshotException.forUnreadableFile(path, String.valueOf(failure.getMessage()));
        }
    }

    public Path path() {
        return path;
    }

    /** Returns the file size in bytes, including the checksum trailer. */
    public long size() {
        return file.byteSize();
    }

    public BboltPageReader pageReader() {
        return pages;
    }

    public MemorySegment mappedBytes() {
        return file;
    }

    /** Returns an allocator of off-heap memory that is freed when the file is closed. */
    public SegmentAllocator allocator() {
        return arena;
    }

    /** Returns a cursor over the top-level bucket with the given name, such as {@code key} or {@code meta}. */
    public Optional<BboltCursor> findBucket(String name) throws InvalidSnapshotException {
        MemorySegment wanted = MemorySegment.ofArray(name.getBytes(UTF_8));
        BboltCursor cursor = readWithCorruptionCheck(() -> BboltCursor.openRootBucket(this, pages));
        while (cursor.next()) {
            if (MappedMemoryReader.compare(cursor.key(), wanted) == 0) {
                return Optional.of(readWithCorruptionCheck(cursor::openBucket));
            }
        }
        return Optional.empty();
    }

    /** Computes the SHA-256 of the file and verifies the checksum trailer. */
    public SnapshotFileHash computeHash() throws InvalidSnapshotException {
        long size = file.byteSize();
        return readWithCorruptionCheck(
                () -> SnapshotFileHash.of(file, hasChecksumTrailer(size) ? size - SnapshotFileHash.TRAILER : size));
    }

    /** Runs a read operation and converts low-level corruption errors into an exception that names the file. */
    public <T> T readWithCorruptionCheck(ReadOperation<T> read) throws InvalidSnapshotException {
        return readWithCorruptionCheck(path, read);
    }

    private static <T> T readWithCorruptionCheck(Path path, ReadOperation<T> read) throws InvalidSnapshotException {
        try {
            return read.read();
        } catch (CorruptPageException damaged) {
            throw damaged.toInvalidSnapshotException(path);
        } catch (InternalError fault) {
            // The JVM reports SIGBUS as an InternalError. Either the mapped file was truncated or the disk failed.
            throw new InvalidSnapshotException(
                    path,
                    "the snapshot could not be read because the file was modified during the read or the disk failed: "
                            + fault.getMessage());
        }
    }

    /** An operation that reads the mapped file and may throw {@link CorruptPageException}. */
    @FunctionalInterface
    public interface ReadOperation<T> {
        T read() throws InvalidSnapshotException;
    }

    private static boolean hasChecksumTrailer(long size) {
        return size % 512 == SnapshotFileHash.TRAILER;
    }

    /** Unmaps the file. Cursors of this file can no longer be used. */
    @Override
    public void close() {
        arena.close();
    }
}
