package dev.runbook.engine.formats.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;

/** Gives a complete temporary file its final name, so that both its content and that name survive a power failure. */
public final class DurableFile {
    private DurableFile() {}

    /**
     * Moves a file to another name, which must be unused.
     *
     * @throws FileAlreadyExistsException if the target exists. Both files are then unchanged.
     */
    public static void publish(Path part, Path target) throws IOException {
        sync(part, StandardOpenOption.WRITE);
        try {
            // Unlike a rename, a link never overwrites an existing file.
            Files.createLink(target, part);
        } catch (UnsupportedOperationException | FileSystemException noLink) {
            // FAT and some network shares have no hard links. Files.move also rejects an existing target, although not
            // atomically. It accepts a link that a network share has created, but whose response was lost.
            Files.move(part, target);
        }
        Files.deleteIfExists(part);
        syncParent(target);
    }

    /** Moves a file to a name on the same file system, and atomically replaces any file there. */
    public static void replace(Path part, Path target) throws IOException {
        sync(part, StandardOpenOption.WRITE);
        Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
        syncParent(target);
    }

    /** Creates a directory and its missing parents, accessible only to the owner. The directory may already exist. */
    public static void createPrivateDirectories(Path directory) throws IOException {
        var missing = new ArrayDeque<Path>();
        for (var each = directory.toAbsolutePath(); each != null && Files.notExists(each); each = each.getParent()) {
            missing.push(each);
        }
        Files.createDirectories(directory, OwnerOnly.DIRECTORY);
        for (var each : missing) {
            syncParent(each);
        }
    }

    /** Syncs the directory in which a path has been created or deleted, if the user may read that directory. */
    public static void syncParent(Path path) throws IOException {
        var directory = path.toAbsolutePath().resolveSibling(".");
        try {
            sync(directory, StandardOpenOption.READ);
        } catch (AccessDeniedException e) {
            // A drop directory with a mode such as 1733 accepts files, but cannot be opened for a sync.
            if (!Files.isWritable(directory)) {
                throw e;
            }
        }
    }

    private static void sync(Path path, StandardOpenOption access) throws IOException {
        try (var channel = FileChannel.open(path, access)) {
            channel.force(true);
        }
    }
}
