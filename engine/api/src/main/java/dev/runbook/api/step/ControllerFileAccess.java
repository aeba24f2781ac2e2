package dev.runbook.api.step;

import dev.runbook.api.model.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * Provides access to the local files that a step uploads or would write. While a plan is being built, repeated reads of
 * a path return the same result.
 */
@FunctionalInterface
public interface ControllerFileAccess {
    /** Returns the size and hash of a file, or empty if the file does not exist or cannot be read. */
    Optional<LocalFile> read(Path path);

    /** Returns the path for a parameter that is declared as a string, and may be relative to the command's directory. */
    default Path resolvePath(String path) {
        return Path.of(path);
    }

    /** Returns the reader of a plugin's file format that all steps of a plan share, so that a file is parsed once. */
    default <T> T getOrCreateReader(Class<T> type, Supplier<T> factory) {
        return factory.get();
    }

    /** Returns the content of a small file, such as a PEM key, decoded as ISO 8859-1. */
    default String readText(Path path) throws IOException {
        throw new IOException("cannot read " + path + ", because this command has no access to local files");
    }

    /** Returns whether a local file or directory exists at the path, even if it is unreadable. */
    default boolean exists(Path path) {
        return read(path).isPresent();
    }

    /** Returns whether the path is a local directory, or a symbolic link to one. */
    default boolean isDirectory(Path path) {
        return false;
    }

    /**
     * Returns a directory and all paths below it, parents first. The value is the target of a symbolic link that is not
     * followed. A link without a target, and a link back to one of its parents, is never followed.
     */
    default SequencedMap<Path, Optional<String>> listTree(Path directory, boolean followsLinks) throws IOException {
        throw new IOException("cannot list " + directory + ", because this command has no access to local files");
    }

    /** Returns the mode of a file as four octal digits. */
    default String readMode(Path path) throws IOException {
        throw new IOException("cannot read " + path + ", because this command has no access to local files");
    }

    /** Returns the free space, in bytes, that is available for a new file at the path. */
    default long getFreeDiskBytes(Path path) {
        return Long.MAX_VALUE;
    }

    /** Returns the source of the files that a runbook names by URL. */
    default RemoteFileResolver remote() {
        return RemoteFileResolver.NO_FETCH;
    }

    /** Returns the problem with an optional file that a step needs, if the file cannot be read. */
    default List<Problem> checkReadable(Optional<Path> file, String hint) {
        return file.filter(path -> read(path).isEmpty()).stream()
                .map(path -> createUnreadableFileProblem(path, hint))
                .toList();
    }

    /** Explains why a file could not be read. */
    default Problem createUnreadableFileProblem(Path file, String hint) {
        return isDirectory(file)
                ? Problem.onCommandLine("not-a-file", file + " is a directory, but a regular file is required", hint)
                : Problem.onCommandLine("no-such-file", file + " does not exist or cannot be read", hint);
    }

    /** The size of a file in bytes and its SHA-256 in hexadecimal. */
    record LocalFile(long size, String sha256) {}
}
