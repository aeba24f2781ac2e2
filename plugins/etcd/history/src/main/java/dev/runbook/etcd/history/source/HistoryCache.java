package dev.runbook.etcd.history.source;

import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.etcd.core.history.ChangeFile;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * The private directory on the controller for downloaded databases and WAL segments. Any file may be deleted at any time.
 * Several processes can share the directory, because a file is either replaced atomically or only grows.
 */
public record HistoryCache(Path directory) {
    /** How long a file is used after it was written. The files contain Secrets, so they should not outlive an incident. */
    public static final Duration LIFETIME = Duration.ofHours(1);

    @FunctionalInterface
    public interface Content<E extends Exception> {
        void writeTo(OutputStream target) throws IOException, E;
    }

    /** Removes the files that were last written more than {@link #LIFETIME} ago. */
    public void removeExpiredFiles(Consumer<String> notes) {
        try {
            removeFiles("", Instant.now().minus(LIFETIME));
        } catch (IOException e) {
            notes.accept("cannot remove the expired files in " + directory + ", which contain Secrets: " + e);
        }
    }

    /** Removes the files whose names have a prefix, and that were last written before a time. */
    public void removeFiles(String prefix, Instant before) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (var files = Files.newDirectoryStream(directory, prefix + "*")) {
            for (var file : files) {
                // Unlike the method of Files, this one accepts that another process has just removed the file.
                if (Instant.ofEpochMilli(file.toFile().lastModified()).isBefore(before)) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /** Creates or replaces a file, and returns its mapped content. The file is not synced, so a later reader must verify it. */
    public <E extends Exception> MemorySegment write(String name, Content<E> content) throws IOException, E {
        var part = Files.createTempFile(directory, "new-", ".part", OwnerOnly.FILE);
        try {
            try (var target = Files.newOutputStream(part)) {
                content.writeTo(target);
            }
            var bytes = ChangeFile.map(part);
            Files.move(part, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            return bytes;
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Stores a stream, followed by its CRC-32C, and returns the mapped content of the stream. */
    public MemorySegment writeCopy(String name, InputStream source) throws IOException {
        var file = write(name, target -> {
            var checksum = new CRC32C();
            var output = new DataOutputStream(new BufferedOutputStream(target, 1 << 18));
            source.transferTo(new CheckedOutputStream(output, checksum));
            output.writeLong(checksum.getValue());
            output.flush();
        });
        return file.asSlice(0, file.byteSize() - Long.BYTES);
    }

    /** Returns what {@link #writeCopy} has stored, or empty if the file is missing or damaged. */
    public Optional<MemorySegment> findCopy(String name) throws IOException {
        var path = directory.resolve(name);
        return Files.exists(path) ? ChangeFile.removeValidChecksum(ChangeFile.map(path)) : Optional.empty();
    }
}
