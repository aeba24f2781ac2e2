package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.io.OwnerOnly;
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
import java.util.Set;

/** Brings the local copy of a WAL segment up to date. etcd only appends to a segment, within preallocated zeros. */
public record SegmentDownload(RemoteShellNode node, String path, long size) {
    /** More bytes than a request can hold, so that a chunk of zeros must be preallocated space. */
    private static final int CHUNK_BYTES = 4 << 20;

    /** The end of a copy is downloaded again. Each record has a checksum of all earlier ones, so that end identifies the log. */
    private static final int OVERLAP_BYTES = 64 << 10;

    /** Updates or creates a copy, and returns its mapped content. */
    MemorySegment update(Path copy) throws IOException, NodeUnreachableException {
        var updated = append(copy);
        if (updated.isPresent()) {
            return updated.get();
        }
        Files.deleteIfExists(copy);
        return append(copy).orElseThrow(() -> new IOException(path + " was replaced during its download"));
    }

    /** Downloads the segment without leaving a copy. */
    MemorySegment read() throws IOException, NodeUnreachableException {
        try (var file = new UnlinkedFile()) {
            return append(file.channel()).orElseThrow();
        }
    }

    private Optional<MemorySegment> append(Path copy) throws IOException, NodeUnreachableException {
        try (var channel = FileChannel.open(
                copy,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                OwnerOnly.FILE)) {
            Files.setLastModifiedTime(copy, FileTime.from(Instant.now()));
            return append(channel);
        }
    }

    /** Returns empty if the copy is of another log, as after a restore with the same cluster token. */
    private Optional<MemorySegment> append(FileChannel copy) throws IOException, NodeUnreachableException {
        var known = trimZeros(map(copy));
        if (known.byteSize() > size) {
            return Optional.empty();
        }
        long start = Math.max(0, known.byteSize() - OVERLAP_BYTES);
        var overlap = MappedMemoryReader.copyToByteArray(known.asSlice(start));
        try (var source = NodeFileReader.openAt(node, path, start)) {
            if (!Arrays.equals(overlap, source.readNBytes(overlap.length))) {
                return Optional.empty();
            }
            copyRest(source, copy, known.byteSize());
            return Optional.of(map(copy));
        } catch (ShellDisconnectedException e) {
            throw new IOException("the download of " + path + " failed: " + e.getMessage(), e);
        }
    }

    private void copyRest(InputStream source, FileChannel copy, long start) throws IOException {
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
        // A lost connection would otherwise look like the end of the log.
        if (count < CHUNK_BYTES && end < size) {
            throw new IOException("the download of " + path + " ended early");
        }
        // The last record may end in zeros.
        if (copy.size() < end) {
            copy.position(end - 1);
            output.write(0);
        }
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
