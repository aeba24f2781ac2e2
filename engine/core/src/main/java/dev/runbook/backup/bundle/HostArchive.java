package dev.runbook.backup.bundle;

import dev.runbook.backup.BackupManifest;
import dev.runbook.json.JsonErrors;
import dev.runbook.json.RecordMapper;
import dev.runbook.model.Answer;
import dev.runbook.model.ArchivedPath;
import dev.runbook.model.Attributes;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Files of a host, from a tar archive, in memory. What it holds was checked: every path is one of a host, and no path and no
 * link leads out of the archive.
 *
 * <p>{@link #toString} does not show contents, because most of them are secret.
 */
public final class HostArchive {
    /** A control plane has some hundred files of a few kilobytes. */
    private static final int MOST_PATHS = 20_000;

    private static final long MOST_BYTES = 64L << 20;

    /** Permission bits and the sticky bit. A backup must not create setuid or setgid files. */
    private static final int RESTORED_MODE_BITS = 01777;

    private static final List<Byte> PLAIN = List.of(TarConstants.LF_NORMAL, TarConstants.LF_OLDNORM);

    private static final JsonMapper JSON = RecordMapper.of(List.of(BackupManifest.Content.class));

    private final List<ArchivedPath> paths;
    private final Map<String, byte[]> contents;

    private HostArchive(List<ArchivedPath> paths, Map<String, byte[]> contents) {
        this.paths = List.copyOf(paths);
        this.contents = contents;
    }

    /**
     * Reads a file. A manifest of the backup that lies beside it, {@code cp1.json} beside {@code cp1.tar}, must list the very
     * same files.
     */
    public static HostArchive read(Path tar) throws IOException {
        HostArchive archive;
        try (var in = new BufferedInputStream(Files.newInputStream(tar))) {
            archive = read(in);
        }
        var manifest = manifestOf(tar);
        if (Files.exists(manifest)) {
            archive.compare(manifest);
        }
        return archive;
    }

    /** Returns the path of the backup manifest next to an archive file: {@code cp1.json} for {@code cp1.tar}. */
    public static Path manifestOf(Path tar) {
        return tar.resolveSibling(String.valueOf(tar.getFileName()).replaceFirst("\\.tar$", "") + ".json");
    }

    private void compare(Path manifest) throws IOException {
        SortedMap<String, String> listed;
        try {
            var text = Files.readString(manifest);
            listed = JSON.readValue(text, BackupManifest.class).content() instanceof BackupManifest.Files files
                    ? files.files()
                    : new TreeMap<>();
        } catch (JacksonException e) {
            throw new BadArchive("its manifest " + manifest + " cannot be read: " + JsonErrors.describe(e));
        }
        var own = listing();
        var all = new TreeSet<>(own.keySet());
        all.addAll(listed.keySet());
        for (var path : all) {
            if (!own.getOrDefault(path, "").equals(listed.getOrDefault(path, ""))) {
                throw new BadArchive(path + " is not as its manifest " + manifest + " lists it");
            }
        }
    }

    /**
     * Reads a whole archive. The caller closes the stream.
     *
     * @throws BadArchive when it is damaged, too large, or names what is refused
     */
    public static HostArchive read(InputStream tar) throws IOException {
        var paths = new ArrayList<ArchivedPath>();
        var contents = new HashMap<String, byte[]>();
        long left = MOST_BYTES;
        // Not closed, because that would close the caller's stream.
        @SuppressWarnings("resource")
        var archive = new TarArchiveInputStream(tar, StandardCharsets.UTF_8.name());
        for (var entry = next(archive); entry != null; entry = next(archive)) {
            var path = describe(entry);
            if (paths.size() == MOST_PATHS || entry.getRealSize() > left) {
                throw new BadArchive("it holds more than files of a host: over " + MOST_PATHS + " paths or "
                        + (MOST_BYTES >> 20) + " MiB");
            }
            paths.add(path);
            if (path.kind() == Answer.Kind.FILE) {
                var content = content(archive, path);
                left -= content.length;
                contents.put(path.path(), content);
            }
        }
        if (paths.isEmpty()) {
            throw new BadArchive("it holds no files, or is no tar archive");
        }
        ArchivePaths.check(paths);
        return new HostArchive(paths, contents);
    }

    private static @Nullable TarArchiveEntry next(TarArchiveInputStream archive) throws IOException {
        try {
            return archive.getNextEntry();
        } catch (IOException | IllegalArgumentException e) {
            throw new BadArchive("it is no whole tar archive: " + e.getMessage());
        }
    }

    private static byte[] content(TarArchiveInputStream archive, ArchivedPath path) throws BadArchive {
        try {
            var content = archive.readNBytes(Math.toIntExact(path.size()));
            if (content.length == path.size()) {
                return content;
            }
        } catch (IOException e) {
            throw new BadArchive("it cannot be read at " + path.path() + ": " + e.getMessage());
        }
        throw new BadArchive("it ends within " + path.path());
    }

    private static ArchivedPath describe(TarArchiveEntry entry) throws BadArchive {
        var name = entry.getName();
        var path = "/" + (name.endsWith("/") ? name.substring(0, name.length() - 1) : name).replaceFirst("^/", "");
        var attributes = attributes(path, entry);
        if (entry.isSymbolicLink()) {
            return new ArchivedPath(
                    path, Answer.Kind.LINK, attributes, entry.getUserName(), 0, Optional.of(entry.getLinkName()));
        }
        if (entry.isDirectory()) {
            return new ArchivedPath(path, Answer.Kind.FOLDER, attributes, entry.getUserName(), 0, Optional.empty());
        }
        if (entry.isSparse() || !PLAIN.contains(entry.getLinkFlag())) {
            throw new BadArchive(path + " is neither a plain file nor a folder nor a symbolic link");
        }
        return new ArchivedPath(
                path, Answer.Kind.FILE, attributes, entry.getUserName(), entry.getRealSize(), Optional.empty());
    }

    private static Attributes attributes(String path, TarArchiveEntry entry) throws BadArchive {
        try {
            return new Attributes(
                    "%04o".formatted(entry.getMode() & RESTORED_MODE_BITS),
                    Math.toIntExact(entry.getLongUserId()),
                    Math.toIntExact(entry.getLongGroupId()));
        } catch (ArithmeticException | IllegalArgumentException e) {
            throw new BadArchive(path + " has an impossible owner");
        }
    }

    /** In the order of the archive. */
    public List<ArchivedPath> paths() {
        return paths;
    }

    /** Returns the content of a file, following symbolic links, or empty if the archive has no such file. */
    public Optional<byte[]> bytes(String path) {
        return ArchivePaths.resolve(path, paths)
                .flatMap(file -> Optional.ofNullable(contents.get(file)))
                .map(byte[]::clone);
    }

    /** Returns the content of a file as UTF-8 text. Binary content does not survive this, so copy files with {@link #bytes}. */
    public Optional<String> text(String path) {
        return bytes(path).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    /** Files with their SHA-256, and links with {@code -> target}: as a backup's manifest lists them. */
    public SortedMap<String, String> listing() {
        var listing = new TreeMap<String, String>();
        for (var path : paths) {
            switch (path.kind()) {
                case FILE -> listing.put(path.path(), sha256(contents.getOrDefault(path.path(), new byte[0])));
                case LINK -> listing.put(path.path(), "-> " + path.target().orElseThrow());
                case FOLDER, OTHER -> {}
            }
        }
        return listing;
    }

    private static String sha256(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return paths.size() + " paths of a host";
    }
}
