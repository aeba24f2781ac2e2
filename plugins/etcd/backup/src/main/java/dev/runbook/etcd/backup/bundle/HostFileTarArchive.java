package dev.runbook.etcd.backup.bundle;

import dev.runbook.api.model.HostQueryResult.FileType;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.json.JsonErrorFormatter;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.core.client.PemCertificates;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The files of a host, read from a tar archive into memory. The content is validated: every path is a valid host path,
 * and no path or link escapes the archive.
 *
 * <p>{@link #toString} does not show file contents, because most of them are secret.
 */
public final class HostFileTarArchive {
    /** The maximum number of archive entries. A control-plane host has a few hundred files of a few kilobytes each. */
    private static final int MAX_PATHS = 20_000;

    private static final long MAX_BYTES = 64L << 20;

    /** The file mode bits that are restored: permissions and the sticky bit, but never setuid or setgid. */
    private static final int RESTORED_MODE_BITS = 01777;

    private static final List<Byte> REGULAR_FILE_TYPES = List.of(TarConstants.LF_NORMAL, TarConstants.LF_OLDNORM);

    private static final JsonMapper JSON = JsonRecordMapper.createMapper();

    /**
     * The maximum number of symbolic links to follow, as in the Linux kernel. A path with more links is treated as a
     * loop.
     */
    private static final int MAX_LINKS = 40;

    private static final Pattern FORBIDDEN_CHARACTERS = Pattern.compile("[\\p{Cntrl}\\\\]");

    /** The top-level directories that are symbolic links into /usr on most hosts. */
    private static final Set<String> USR_MERGED_DIRECTORIES = Set.of("lib", "lib64", "bin", "sbin");

    /** Matches the file names that kubeadm, kubespray, K3s and RKE2 use for CA certificates. */
    private static final Pattern CA_FILE = Pattern.compile(".*/([^/]*-)?ca\\.(crt|pem)");

    private final List<ArchiveEntryMetadata> paths;
    private final Map<String, ArchiveEntryMetadata> byPath;
    private final Map<String, byte[]> contents;

    private HostFileTarArchive(List<ArchiveEntryMetadata> paths, Map<String, byte[]> contents)
            throws InvalidArchiveException {
        this.paths = List.copyOf(paths);
        this.byPath = validateAndIndexEntries(paths);
        this.contents = contents;
    }

    /**
     * Reads an archive file. If there is a backup manifest next to the file ({@code cp1.json} for {@code cp1.tar}), the
     * manifest must list exactly the same files.
     */
    public static HostFileTarArchive read(Path tar) throws IOException {
        HostFileTarArchive archive;
        try (var in = new BufferedInputStream(Files.newInputStream(tar))) {
            archive = read(in);
        }
        var manifest = resolveManifestPath(tar);
        if (Files.exists(manifest)) {
            archive.verifyAgainstManifest(manifest);
        }
        return archive;
    }

    /** Returns the path of the backup manifest next to an archive file: {@code cp1.json} for {@code cp1.tar}. */
    public static Path resolveManifestPath(Path tar) {
        return tar.resolveSibling(String.valueOf(tar.getFileName()).replaceFirst("\\.tar$", "") + ".json");
    }

    private void verifyAgainstManifest(Path manifest) throws IOException {
        SortedMap<String, String> listed;
        try {
            var text = Files.readString(manifest);
            listed = JSON.readValue(text, BackupManifest.class).content() instanceof BackupManifest.Files files
                    ? files.files()
                    : new TreeMap<>();
        } catch (JacksonException e) {
            throw new InvalidArchiveException(
                    "cannot read the manifest " + manifest + ": " + JsonErrorFormatter.formatErrorMessage(e));
        }
        var actual = computeChecksumsByPath();
        var all = new TreeSet<>(actual.keySet());
        all.addAll(listed.keySet());
        for (var path : all) {
            if (!actual.getOrDefault(path, "").equals(listed.getOrDefault(path, ""))) {
                throw new InvalidArchiveException(path + " does not match its entry in the manifest " + manifest);
            }
        }
    }

    /**
     * Reads an entire archive. The caller closes the stream.
     *
     * @throws InvalidArchiveException if the archive is corrupt, is too large, or contains a forbidden path
     */
    public static HostFileTarArchive read(InputStream tar) throws IOException {
        var paths = new ArrayList<ArchiveEntryMetadata>();
        var contents = new HashMap<String, byte[]>();
        long remainingBytes = MAX_BYTES;
        // The tar stream is not closed, because that would close the caller's stream.
        @SuppressWarnings("resource")
        var archive = new TarArchiveInputStream(tar, StandardCharsets.UTF_8.name());
        for (var entry = readNextEntry(archive); entry != null; entry = readNextEntry(archive)) {
            var path = toArchivedPath(entry);
            if (paths.size() == MAX_PATHS || entry.getRealSize() > remainingBytes) {
                throw new InvalidArchiveException("the archive is too large for a host backup, which is limited to "
                        + MAX_PATHS + " paths and " + (MAX_BYTES >> 20) + " MiB");
            }
            paths.add(path);
            if (path.kind() == FileType.FILE) {
                var content = readEntryContent(archive, path);
                remainingBytes -= content.length;
                contents.put(path.path(), content);
            }
        }
        if (paths.isEmpty()) {
            throw new InvalidArchiveException("the file is empty or is not a tar archive");
        }
        return new HostFileTarArchive(paths, contents);
    }

    private static @Nullable TarArchiveEntry readNextEntry(TarArchiveInputStream archive) throws IOException {
        try {
            return archive.getNextEntry();
        } catch (IOException | IllegalArgumentException e) {
            throw new InvalidArchiveException("the tar archive is incomplete or corrupt: " + e.getMessage());
        }
    }

    private static byte[] readEntryContent(TarArchiveInputStream archive, ArchiveEntryMetadata path)
            throws InvalidArchiveException {
        try {
            var content = archive.readNBytes(Math.toIntExact(path.size()));
            if (content.length == path.size()) {
                return content;
            }
        } catch (IOException e) {
            throw new InvalidArchiveException("cannot read " + path.path() + " from the archive: " + e.getMessage());
        }
        throw new InvalidArchiveException("the archive is truncated in the middle of " + path.path());
    }

    private static ArchiveEntryMetadata toArchivedPath(TarArchiveEntry entry) throws InvalidArchiveException {
        var name = entry.getName();
        var path = "/" + (name.endsWith("/") ? name.substring(0, name.length() - 1) : name).replaceFirst("^/", "");
        var attributes = readAttributes(path, entry);
        var type = entry.isSymbolicLink() ? FileType.LINK : entry.isDirectory() ? FileType.DIRECTORY : FileType.FILE;
        if (type == FileType.FILE && (entry.isSparse() || !REGULAR_FILE_TYPES.contains(entry.getLinkFlag()))) {
            throw new InvalidArchiveException(path + " is not a regular file, a directory or a symbolic link");
        }
        long size = type == FileType.FILE ? entry.getRealSize() : 0;
        var target = type == FileType.LINK ? Optional.of(entry.getLinkName()) : Optional.<String>empty();
        return new ArchiveEntryMetadata(path, type, attributes, entry.getUserName(), size, target);
    }

    private static PathAttributes readAttributes(String path, TarArchiveEntry entry) throws InvalidArchiveException {
        try {
            return new PathAttributes(
                    "%04o".formatted(entry.getMode() & RESTORED_MODE_BITS),
                    Math.toIntExact(entry.getLongUserId()),
                    Math.toIntExact(entry.getLongGroupId()));
        } catch (ArithmeticException | IllegalArgumentException e) {
            throw new InvalidArchiveException(path + " has an invalid owner or group ID");
        }
    }

    /** Returns the entries of the tar archive in their original order. */
    public List<ArchiveEntryMetadata> paths() {
        return paths;
    }

    /** Returns the content of a file, following symbolic links, or empty if the archive has no such file. */
    public Optional<byte[]> readFileBytes(String path) {
        return resolveLinks(path, byPath)
                .flatMap(file -> Optional.ofNullable(contents.get(file)))
                .map(byte[]::clone);
    }

    /**
     * Returns the content of a file as UTF-8 text. Decoding corrupts binary content, so use {@link #readFileBytes} to copy
     * files.
     */
    public Optional<String> readFileText(String path) {
        return readFileBytes(path).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    /**
     * Lists the archive's entries as a backup manifest does, with the SHA-256 of each file and {@code -> target} for
     * each symbolic link.
     */
    public SortedMap<String, String> computeChecksumsByPath() {
        var listing = new TreeMap<String, String>();
        for (var path : paths) {
            switch (path.kind()) {
                case FILE ->
                    listing.put(
                            path.path(),
                            StreamDigest.of(contents.getOrDefault(path.path(), new byte[0]))
                                    .sha256());
                case LINK -> listing.put(path.path(), "-> " + path.target().orElseThrow());
                case DIRECTORY, OTHER -> {}
            }
        }
        return listing;
    }

    @Override
    public String toString() {
        return "host archive with " + CountFormatter.format(paths.size(), "path");
    }

    /** Indexes the entries by path. Rejects paths that cannot belong to a host backup or that escape the archive. */
    private static Map<String, ArchiveEntryMetadata> validateAndIndexEntries(List<ArchiveEntryMetadata> paths)
            throws InvalidArchiveException {
        var byPath = new HashMap<String, ArchiveEntryMetadata>();
        for (var path : paths) {
            var names = List.of(path.path().substring(1).split("/", -1));
            if (names.contains("..") || names.contains(".") || names.contains("")) {
                throw new InvalidArchiveException(
                        path.path() + " is not a normalized path and could escape its directory");
            }
            if (names.size() < 2) {
                throw new InvalidArchiveException(
                        path.path() + " is a top-level path that belongs to the operating system");
            }
            if (FORBIDDEN_CHARACTERS.matcher(path.path()).find()) {
                throw new InvalidArchiveException(
                        "a file name in the archive contains control characters or a backslash: "
                                + FORBIDDEN_CHARACTERS.matcher(path.path()).replaceAll("?"));
            }
            if (byPath.put(path.path(), path) != null) {
                throw new InvalidArchiveException(path.path() + " appears twice in the archive");
            }
        }
        for (var path : paths) {
            for (var ancestor = getParent(path.path()); !ancestor.isEmpty(); ancestor = getParent(ancestor)) {
                var directory = byPath.get(ancestor);
                if (directory != null && !directory.isDirectory()) {
                    throw new InvalidArchiveException(
                            path.path() + " is inside " + ancestor + ", which is not a directory");
                }
            }
            if (path.kind() == FileType.LINK
                    && resolveLinks(path.path(), byPath).isEmpty()) {
                throw new InvalidArchiveException(
                        path.path() + " is a symbolic link that points outside the archive, to "
                                + path.target().orElse(""));
            }
        }
        return byPath;
    }

    /** Resolves all symbolic links in a path. Returns empty if the resulting path is not in the archive. */
    private static Optional<String> resolveLinks(String path, Map<String, ArchiveEntryMetadata> byPath) {
        var remaining = new ArrayDeque<>(List.of(path.split("/", -1)));
        var current = "";
        int links = 0;
        while (!remaining.isEmpty()) {
            var name = remaining.pop();
            if (name.isEmpty() || name.equals(".")) {
                continue;
            }
            if (name.equals("..")) {
                current = getParent(current);
                continue;
            }
            current =
                    current.isEmpty() && USR_MERGED_DIRECTORIES.contains(name) ? "/usr/" + name : current + "/" + name;
            var target = Optional.ofNullable(byPath.get(current)).flatMap(ArchiveEntryMetadata::target);
            if (target.isPresent()) {
                if (++links > MAX_LINKS) {
                    return Optional.empty();
                }
                current = target.get().startsWith("/") ? "" : getParent(current);
                Arrays.asList(target.get().split("/", -1)).reversed().forEach(remaining::push);
            }
        }
        return Optional.of(current).filter(byPath::containsKey);
    }

    private static String getParent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    /**
     * Describes the first CA file that differs between the hosts' archives. A difference means that the hosts belong to
     * different clusters.
     */
    public static Optional<String> findCaMismatch(SortedMap<String, HostFileTarArchive> archives) {
        var firstHostByPath = new HashMap<String, Map.Entry<String, HostFileTarArchive>>();
        for (var host : archives.entrySet()) {
            for (var path : host.getValue().computeChecksumsByPath().keySet()) {
                var first = CA_FILE.matcher(path).matches() ? firstHostByPath.putIfAbsent(path, host) : null;
                if (first != null
                        && !readPublicKeys(first.getValue(), path).equals(readPublicKeys(host.getValue(), path))) {
                    return Optional.of("the CA " + path + " differs between the archives of " + first.getKey() + " and "
                            + host.getKey());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the public keys of the certificates in a file, because a CA keeps its key when its certificate is
     * reissued. Returns the raw content if the file contains no certificate.
     */
    private static Set<ByteBuffer> readPublicKeys(HostFileTarArchive archive, String path) {
        var content = archive.readFileBytes(path).orElse(new byte[0]);
        try {
            return PemCertificates.parse(new String(content, StandardCharsets.US_ASCII)).certificates().stream()
                    .map(certificate ->
                            ByteBuffer.wrap(certificate.getPublicKey().getEncoded()))
                    .collect(Collectors.toSet());
        } catch (CertificateException notCertificates) {
            return content.length == 0 ? Set.of() : Set.of(ByteBuffer.wrap(content));
        }
    }

    /**
     * Thrown when a host archive is corrupt or contains a forbidden entry. The message gives the path and the reason.
     */
    public static final class InvalidArchiveException extends IOException {
        InvalidArchiveException(String message) {
            super(message);
        }
    }
}
