package dev.runbook.engine.transport;

import dev.runbook.api.model.Sha256;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.RemoteFileResolver;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Reads the size and hash of local files. Each file is read once, in constant memory. */
public final class LocalFileReader implements ControllerFileAccess {
    /** A copied file needs two of the 100,000 actions of a step, so a larger tree is refused before it is read. */
    private static final int MAX_PATHS = 50_000;

    private final Map<Class<?>, Object> readers = new ConcurrentHashMap<>();
    private final Map<Path, Optional<LocalFile>> files = new ConcurrentHashMap<>();
    private final Map<TreeKey, SequencedMap<Path, Optional<String>>> trees = new ConcurrentHashMap<>();
    private final Map<TreeKey, IOException> failedTrees = new ConcurrentHashMap<>();
    private final RemoteFileResolver remote;
    private final Path workingDirectory;

    public LocalFileReader() {
        this(RemoteFileResolver.NO_FETCH, Path.of(""));
    }

    /** Creates a reader for a command in the given directory. The empty path stands for that of this process. */
    public LocalFileReader(RemoteFileResolver remote, Path workingDirectory) {
        this.remote = remote;
        this.workingDirectory = workingDirectory;
    }

    @Override
    public Path resolvePath(String path) {
        return workingDirectory.resolve(path);
    }

    @Override
    public RemoteFileResolver remote() {
        return remote;
    }

    @Override
    public Optional<LocalFile> read(Path path) {
        return files.computeIfAbsent(path, LocalFileReader::computeDigest);
    }

    @Override
    public <T> T getOrCreateReader(Class<T> type, Supplier<T> factory) {
        // The factory runs outside computeIfAbsent, because it may request another reader.
        var reader = Objects.requireNonNullElseGet(readers.get(type), factory);
        return type.cast(readers.computeIfAbsent(type, _ -> reader));
    }

    @Override
    public String readText(Path path) throws IOException {
        return Files.readString(path, StandardCharsets.ISO_8859_1);
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    public boolean isRegularFile(Path path) {
        return Files.isRegularFile(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public SequencedMap<Path, Optional<String>> listTree(Path directory, boolean followsLinks) throws IOException {
        var key = new TreeKey(directory, followsLinks);
        // Every host asks several times, so a failure is remembered too.
        var tree = trees.computeIfAbsent(key, _ -> {
            if (failedTrees.containsKey(key)) {
                return null;
            }
            try {
                var found = new TreeMap<Path, Optional<String>>();
                addDirectory(directory, followsLinks, found);
                return Collections.unmodifiableSequencedMap(found);
            } catch (IOException e) {
                failedTrees.put(key, e);
                return null;
            }
        });
        if (tree == null) {
            throw Objects.requireNonNull(failedTrees.get(key));
        }
        return tree;
    }

    private record TreeKey(Path directory, boolean followsLinks) {}

    /**
     * The hash of a file, or of the names and links in a directory.
     *
     * @param followsLinks present for a directory
     */
    public record Digest(Path path, Optional<Boolean> followsLinks, String sha256) {
        /** Reads the path again, and returns whether it has the same hash. */
        public boolean isCurrent() {
            var reader = new LocalFileReader();
            try {
                var _ = followsLinks.isPresent() ? reader.listTree(path, followsLinks.get()) : reader.read(path);
            } catch (IOException _) {
                return false;
            }
            return reader.listDigests().contains(this);
        }
    }

    /** Returns the hashes of the files and directories that have been read. */
    public List<Digest> listDigests() {
        var digests = new ArrayList<Digest>();
        new TreeMap<>(files)
                .forEach((path, file) ->
                        file.ifPresent(found -> digests.add(new Digest(path, Optional.empty(), found.sha256()))));
        trees.forEach((key, tree) -> digests.add(
                new Digest(key.directory(), Optional.of(key.followsLinks()), Sha256.hashText(tree.toString()))));
        return digests;
    }

    private static void addDirectory(Path directory, boolean followsLinks, Map<Path, Optional<String>> tree)
            throws IOException {
        tree.put(directory, Optional.empty());
        List<Path> entries;
        try (var paths = Files.list(directory)) {
            entries = paths.limit(MAX_PATHS).toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        for (var path : entries) {
            if (Math.max(tree.size(), entries.size()) >= MAX_PATHS) {
                throw new IOException("it exceeds the limit of " + MAX_PATHS + " paths");
            }
            if (Files.isSymbolicLink(path) && (!followsLinks || !Files.exists(path) || leadsToParent(path))) {
                tree.put(path, Optional.of(Files.readSymbolicLink(path).toString()));
            } else if (Files.isDirectory(path)) {
                addDirectory(path, followsLinks, tree);
            } else if (Files.isRegularFile(path)) {
                tree.put(path, Optional.empty());
            } else {
                throw new IOException(path + " is a special file");
            }
        }
    }

    private static boolean leadsToParent(Path link) throws IOException {
        for (var parent = link.toAbsolutePath().normalize().getParent(); parent != null; parent = parent.getParent()) {
            if (Files.isSameFile(parent, link)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String readMode(Path path) throws IOException {
        return "%04o".formatted((int) Files.getAttribute(path, "unix:mode") & 07777);
    }

    @Override
    public long getFreeDiskBytes(Path path) {
        var directory = path.toAbsolutePath().getParent();
        while (directory != null && !Files.exists(directory)) {
            directory = directory.getParent();
        }
        try {
            return directory == null ? 0 : Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            // Assume that there is enough disk space. Writing the file will report any problem with the directory.
            return Long.MAX_VALUE;
        }
    }

    private static Optional<LocalFile> computeDigest(Path path) {
        try (var out = new DigestOutputStream(OutputStream.nullOutputStream(), Sha256.newDigest())) {
            long size = LargeFileCopier.copy(path, out);
            return Optional.of(new LocalFile(
                    size, HexFormat.of().formatHex(out.getMessageDigest().digest())));
        } catch (IOException e) {
            // Ignore a missing or unreadable file here. The step that needs the file reports the error.
            return Optional.empty();
        }
    }
}
