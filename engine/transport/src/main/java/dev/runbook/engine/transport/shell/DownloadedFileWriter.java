package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.transport.LargeFileCopier;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;

/** Writes files that are downloaded from a host. They may contain secrets, so only their owner can read them. */
public final class DownloadedFileWriter {
    private DownloadedFileWriter() {}

    static OutputStream createPrivateFile(Path path) throws IOException {
        var options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        return Channels.newOutputStream(FileChannel.open(path, options, OwnerOnly.FILE));
    }

    /** Creates the missing parent directories of a file, accessible only to the owner. */
    static void createParentDirectories(Path file) throws IOException {
        DurableFile.createPrivateDirectories(
                Optional.ofNullable(file.toAbsolutePath().getParent()).orElseThrow());
    }

    @FunctionalInterface
    public interface ContentWriter<E extends Exception> {
        void writeTo(OutputStream file) throws IOException, NodeUnreachableException, E;
    }

    /** Atomically replaces the target file once the new content is synced. Leaves no partial file on failure. */
    public static <E extends Exception> void replaceAtomically(Path target, ContentWriter<E> content)
            throws IOException, NodeUnreachableException, E {
        var part = target.resolveSibling(target.getFileName() + ".part");
        Files.deleteIfExists(part);
        try {
            try (var file = createPrivateFile(part)) {
                content.writeTo(file);
            }
            DurableFile.replace(part, target);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    static String computeSha256(Path path) throws IOException {
        return computeSha256(path, Long.MAX_VALUE);
    }

    /** Returns the SHA-256 of the first {@code bytes} bytes of a file. */
    static String computeSha256(Path path, long bytes) throws IOException {
        var digest = Sha256.newDigest();
        LargeFileCopier.copy(path, 0, bytes, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        return HexFormat.of().formatHex(digest.digest());
    }
}
