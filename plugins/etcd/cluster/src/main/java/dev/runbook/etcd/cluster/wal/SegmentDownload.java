package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.shell.NodeFileReader;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Brings the local copy of a WAL segment up to date. etcd only appends to a segment, within preallocated zeros. */
public record SegmentDownload(Node node, String path) {
    /** More bytes than a request can hold, so that a chunk of zeros must be preallocated space. */
    private static final int CHUNK_BYTES = 4 << 20;

    /** The end of a copy is downloaded again. Each record has a checksum of all earlier ones, so that end identifies the log. */
    private static final int OVERLAP_BYTES = 64 << 10;

    /** Updates or creates a copy, and returns its mapped content. */
    MemorySegment update(Path copy) throws IOException {
        var updated = append(copy);
        if (updated.isPresent()) {
            return updated.get();
        }
        Files.deleteIfExists(copy);
        return append(copy).orElseThrow(() -> new IOException(path + " was replaced during its download"));
    }

    /** Reads a decompressed segment up to its preallocated space. The decompression has to notice a stream that ends early. */
    public static MemorySegment read(InputStream source) throws IOException {
        try (var file = new UnlinkedFile()) {
            copyRest(source, file.channel(), 0);
            return file.map();
        }
    }

    /** Downloads the segment without leaving a copy. */
    public MemorySegment read() throws IOException {
        try (var file = new UnlinkedFile()) {
            return append(file.channel()).orElseThrow();
        }
    }

    private Optional<MemorySegment> append(Path copy) throws IOException {
        try (var channel = FileChannel.open(
                copy,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                OwnerOnly.FILE)) {
            Files.setLastModifiedTime(copy, FileTime.from(Instant.now()));
            return append(channel);
        }
    }

    /** Returns empty if the copy is of another log, as after a restore with the same cluster token. */
    private Optional<MemorySegment> append(FileChannel copy) throws IOException {
        var known = trimZeros(map(copy));
        // The segment may grow or be purged during the download.
        long size = readSize();
        if (known.byteSize() > size) {
            return Optional.empty();
        }
        long start = Math.max(0, known.byteSize() - OVERLAP_BYTES);
        var overlap = MappedMemoryReader.copyToByteArray(known.asSlice(start));
        try (var source = open(node, path, start)) {
            if (!Arrays.equals(overlap, source.readNBytes(overlap.length))) {
                return Optional.empty();
            }
            // A lost connection would otherwise look like the end of the log.
            var end = copyRest(source, copy, known.byteSize());
            if (end.isPresent() && end.getAsLong() < size) {
                throw new IOException("the download of " + path + " ended early");
            }
            return Optional.of(map(copy));
        }
    }

    /** Streams a file of a host from a position. */
    public static InputStream open(Node node, String path, long position) throws IOException {
        if (!(node instanceof RemoteShellNode real)) {
            throw new IOException("a simulated host has no history");
        }
        try {
            return NodeFileReader.openAt(real, path, position);
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            throw new IOException("the download of " + path + " failed: " + e.getMessage(), e);
        }
    }

    private long readSize() throws IOException {
        try {
            return SegmentReader.readAttributes(node, path).size();
        } catch (NodeUnreachableException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the position at which the stream has ended, or empty if the preallocated space has been reached first. */
    private static OptionalLong copyRest(InputStream source, FileChannel copy, long start) throws IOException {
        var chunk = new byte[CHUNK_BYTES];
        var output = Channels.newOutputStream(copy);
        long end = start;
        int count;
        int used;
        do {
            count = source.readNBytes(chunk, 0, CHUNK_BYTES);
            // The zeros are not written, because another process may have stored newer records in their place.
            used = (int)
                    trimZeros(MemorySegment.ofArray(chunk).asSlice(0, count)).byteSize();
            copy.position(end);
            output.write(chunk, 0, used);
            end += count;
        } while (count == CHUNK_BYTES && used > 0);
        // The last record may end in zeros.
        if (copy.size() < end) {
            copy.position(end - 1);
            output.write(0);
        }
        return count < CHUNK_BYTES ? OptionalLong.of(end) : OptionalLong.empty();
    }

    /** Returns the part of a segment that can no longer change. */
    public static MemorySegment trimZeros(MemorySegment bytes) {
        var zeros = MemorySegment.ofArray(new byte[4096]);
        long end = bytes.byteSize();
        while (end >= zeros.byteSize()
                && bytes.asSlice(end - zeros.byteSize(), zeros.byteSize()).mismatch(zeros) < 0) {
            end -= zeros.byteSize();
        }
        while (end > 0 && MappedMemoryReader.byteAt(bytes, end - 1) == 0) {
            end--;
        }
        return bytes.asSlice(0, end);
    }

    private static MemorySegment map(FileChannel file) throws IOException {
        return file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), Arena.ofAuto());
    }
}
