package dev.runbook.engine.formats.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A private temporary directory for decrypted data. The directory is cleaned up when it is closed, and when the process
 * exits or receives a signal.
 *
 * <p>The process holds a lock on a file in the directory. The operating system releases that lock when the process is
 * killed, which lets the next process {@linkplain #removeIfAbandoned remove the directory}.
 */
public final class TemporaryDirectory implements AutoCloseable {
    private static final String PREFIX = ".runbook-scratch-";
    private static final String LOCK = ".lock";

    /**
     * The number of attempts to delete the directory. Retries are needed because another thread can add a file while
     * the shutdown hook deletes the directory.
     */
    private static final int DELETE_ATTEMPTS = 5;

    /**
     * The temporary directories that this process has locked. Their lock files must not be opened again, because
     * closing any channel to a file releases the process's lock on that file.
     */
    private static final Set<Path> OWNED = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final CleanupAction cleanup;
    private final Consumer<String> exitWarnings;
    private @Nullable FileChannel lock;
    private boolean closed;

    /** Deletes a temporary directory, or only the files in it that are no longer needed. */
    @FunctionalInterface
    public interface CleanupAction {
        void run(Path directory) throws IOException;
    }

    /**
     * Creates a reference to a temporary directory, which is not created until {@link #ensureExists} is called.
     *
     * @param exitWarnings receives a message if the cleanup fails while the process exits
     */
    public TemporaryDirectory(Path path, CleanupAction cleanup, Consumer<String> exitWarnings) {
        this.path = path;
        this.cleanup = cleanup;
        this.exitWarnings = exitWarnings;
    }

    /** Creates a private directory in the system's temporary directory. */
    public static TemporaryDirectory create(Consumer<String> exitWarnings) throws IOException {
        var directory =
                new TemporaryDirectory(generatePathIn(systemTempDirectory()), TemporaryDirectory::delete, exitWarnings);
        directory.ensureExists();
        return directory;
    }

    public static Path systemTempDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    }

    /** Returns a random path for a new temporary directory in the given parent directory. */
    public static Path generatePathIn(Path parent) {
        return parent.toAbsolutePath().resolve(PREFIX + UUID.randomUUID());
    }

    public Path path() {
        return path;
    }

    /** Creates and locks the temporary directory on the first call, and returns its path. */
    public synchronized Path ensureExists() throws IOException {
        if (closed) {
            throw new IOException(path + " was removed because the process is exiting");
        }
        if (lock == null) {
            OWNED.add(path);
            Runtime.getRuntime()
                    .addShutdownHook(Thread.ofPlatform().name("scratch").unstarted(this::closeAtExit));
            Files.createDirectories(path, OwnerOnly.DIRECTORY);
            // Acquire the lock before giving the lock file its final name. Otherwise, another process could see it
            // unlocked and delete the directory.
            var pending = path.resolve(LOCK + ".new");
            lock = FileChannel.open(pending, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            lock.lock();
            Files.move(pending, path.resolve(LOCK), StandardCopyOption.ATOMIC_MOVE);
        }
        return path;
    }

    private void closeAtExit() {
        try {
            close();
        } catch (IOException e) {
            exitWarnings.accept(
                    "cannot remove " + path + " (" + e + "). Remove it manually, because it may contain secrets.");
        }
    }

    @Override
    public synchronized void close() throws IOException {
        var held = lock;
        lock = null;
        closed = true;
        if (held != null) {
            try (held) {
                cleanup.run(path);
            } finally {
                OWNED.remove(path);
            }
        }
    }

    /**
     * Returns whether a live process, including this one, uses the directory or is about to lock it. The method is
     * synchronized because the JVM rejects a second lock on a file, even a shared one.
     */
    public static synchronized boolean isInUse(Path directory) throws IOException {
        if (OWNED.contains(directory) || Files.exists(directory.resolve(LOCK + ".new"))) {
            return true;
        }
        try (var channel = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.READ)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Removes a temporary directory if it belongs to the current user and the process that created it has exited.
     * Returns whether the directory was removed.
     */
    public static boolean removeIfAbandoned(Path directory) throws IOException {
        boolean abandoned = String.valueOf(directory.getFileName()).startsWith(PREFIX)
                && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && Files.exists(directory.resolve(LOCK))
                && Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS)
                        .getName()
                        .equals(System.getProperty("user.name"))
                && !isInUse(directory);
        if (abandoned) {
            delete(directory);
        }
        return abandoned;
    }

    /** Deletes a temporary directory. Its lock file goes last, so that a later process can finish the deletion. */
    public static void delete(Path directory) throws IOException {
        for (int attempt = 1; Files.exists(directory); attempt++) {
            try {
                deleteContents(directory, Set.of());
                Files.deleteIfExists(directory.resolve(LOCK));
                Files.deleteIfExists(directory);
            } catch (DirectoryNotEmptyException | NoSuchFileException changedMeanwhile) {
                if (attempt == DELETE_ATTEMPTS) {
                    throw changedMeanwhile;
                }
            }
        }
    }

    /** Deletes everything in a directory except the lock file and the given files. */
    public static void deleteContents(Path directory, Set<Path> retained) throws IOException {
        try (var paths = Files.walk(directory)) {
            for (var path : paths.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                if (!path.equals(directory.resolve(LOCK))
                        && retained.stream().noneMatch(file -> file.startsWith(path))) {
                    Files.deleteIfExists(path);
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
