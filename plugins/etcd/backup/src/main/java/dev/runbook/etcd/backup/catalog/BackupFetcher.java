package dev.runbook.etcd.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.crypto.FileFormat;
import dev.runbook.engine.formats.io.BulkOutputStream;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive.InvalidArchiveException;
import dev.runbook.etcd.backup.catalog.BackupPart.ManifestState;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Fetches backup parts, decrypts and decompresses them, and verifies them against their manifests. Every failure is a
 * {@link BackupException}, {@link BackupStoreException} or {@link BackupCryptoException}, each
 * of which includes a hint for the user.
 */
public final class BackupFetcher {
    /**
     * The maximum total size of a backup's host archives, which are held in memory. One archive is typically smaller
     * than 1 MiB.
     */
    private static final long MAX_HOST_ARCHIVE_BYTES = 128L << 20;

    /** The maximum size in bytes of a backup manifest or check result. A manifest that lists 10,000 files is 1.5 MB. */
    private static final int MAX_METADATA_BYTES = 16 << 20;

    private final BackupStore store;
    private final AgeDecryptionKeys identities;
    private final Optional<AllowedSigners> signers;
    private final DownloadProgressListener progress;

    @FunctionalInterface
    public interface DownloadProgressListener {
        void onProgress(String object, long bytes, long total);
    }

    /** Creates a backup fetcher. If allowed signers are given, each manifest must be signed by one of them. */
    public BackupFetcher(
            BackupStore store,
            AgeDecryptionKeys identities,
            Optional<AllowedSigners> signers,
            DownloadProgressListener progress) {
        this.store = store;
        this.identities = identities;
        this.signers = signers;
        this.progress = progress;
    }

    /**
     * Downloads a backup part to a new file that only its owner can read. The file gets its final name only after it is
     * complete and verified.
     *
     * @param target the path to write, which must not exist
     */
    public BackupManifest fetchToFile(Backup backup, String part, Path target) throws IOException {
        var file = target.toAbsolutePath().normalize();
        var directory = file.resolveSibling(".").normalize();
        if (Files.exists(file)) {
            throw new BackupException(file + " already exists and will not be overwritten", "specify a different file");
        }
        var manifest = fetchManifest(backup, part);
        long needed = manifest.stored().plainSize();
        if (Files.isDirectory(directory) && Files.getFileStore(directory).getUsableSpace() < needed) {
            throw new BackupStoreException(
                    BackupStoreException.FailureKind.OTHER,
                    "not enough space in " + directory + ": " + manifest.backup() + " needs " + needed / 1_000_000
                            + " MB",
                    "free up space, or specify a different directory");
        }
        try (var local = new FileSystemBackupStore(directory);
                var upload = local.create(String.valueOf(file.getFileName()))) {
            downloadAndVerify(backup, manifest, upload.outputStream());
            upload.publish();
        }
        return manifest;
    }

    /** Opens the snapshot in memory, so that no plaintext is written to disk. */
    @SuppressWarnings("MustBeClosedChecker") // the result owns the arena
    public SnapshotFile fetchSnapshotIntoMemory(Backup backup) throws IOException, InvalidSnapshotException {
        var manifest = fetchManifest(backup, BackupStoreObject.SNAPSHOT);
        if (manifest.stored().plainSize() > readPhysicalMemorySize()) {
            throw new BackupException(
                    manifest.backup() + " does not fit in memory: its manifest specifies a size of "
                            + manifest.stored().plainSize() / 1_000_000 + " MB",
                    "write the snapshot to a file with `runbook backups fetch BACKUP -o FILE`, and pass that file"
                            + " instead");
        }
        var arena = Arena.ofShared();
        try {
            var bytes = arena.allocate(manifest.stored().plainSize(), Long.BYTES);
            downloadAndVerify(backup, manifest, new BulkOutputStream() {
                private long written;

                @Override
                public void write(byte[] buffer, int from, int count) {
                    MemorySegment.copy(MemorySegment.ofArray(buffer), from, bytes, written, count);
                    written += count;
                }
            });
            return SnapshotFile.of(BboltFile.of(Path.of(backup.name().baseName()), arena, bytes));
        } catch (IOException | InvalidSnapshotException | RuntimeException e) {
            arena.close();
            throw e;
        }
    }

    private static long readPhysicalMemorySize() {
        return ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }

    /** Returns whether every fetched part must have a valid signature from an allowed signer. */
    public boolean isSignatureCheckEnabled() {
        return signers.isPresent();
    }

    /** The files of one host in a backup, with the decrypted tar archive and the manifest exactly as stored. */
    public record FetchedHostFiles(
            RawBackupManifest source, BackupManifest.Files content, ByteBuffer tar, HostFileTarArchive archive) {}

    /** A backup manifest together with its original JSON text and the signature of that text, if any. */
    public record RawBackupManifest(BackupManifest manifest, String json, Optional<String> signature) {}

    /**
     * Fetches each host's files from a backup, skipping incomplete uploads. This method is the only way to read host
     * files from a backup store.
     *
     * @throws BackupCryptoException if an archive is unsafe or contradicts its manifest, or if the hosts have different
     *     CAs
     */
    public SortedMap<String, FetchedHostFiles> fetchHostFiles(Backup backup) throws IOException {
        var parts = new TreeMap<String, FetchedHostFiles>();
        var archives = new TreeMap<String, HostFileTarArchive>();
        long remaining = MAX_HOST_ARCHIVE_BYTES;
        for (var part : backup.hostFileParts()) {
            if (part.findProblem().isEmpty() || part.isUntrusted()) {
                var source = readManifest(backup, part.name());
                remaining -= source.manifest().stored().plainSize();
                if (remaining < 0) {
                    throw createBackupRejectedError(
                            backup,
                            "the total size of the host archives exceeds " + (MAX_HOST_ARCHIVE_BYTES >> 20)
                                    + " MiB when backup part " + part.name() + " is included");
                }
                var fetched = fetchFilesOfHost(backup, source);
                parts.put(part.name(), fetched);
                archives.put(part.name(), fetched.archive());
            }
        }
        var mismatch = HostFileTarArchive.findCaMismatch(archives);
        if (mismatch.isPresent()) {
            throw createBackupRejectedError(backup, mismatch.get());
        }
        return parts;
    }

    /** Like {@link #fetchHostFiles}, but fails if the files of any host are incomplete. */
    public SortedMap<String, FetchedHostFiles> fetchAllHostFiles(Backup backup) throws IOException {
        for (var part : backup.hostFileParts()) {
            readManifest(backup, part.name());
        }
        return fetchHostFiles(backup);
    }

    private FetchedHostFiles fetchFilesOfHost(Backup backup, RawBackupManifest source) throws IOException {
        var manifest = source.manifest();
        var tar = new ByteArrayOutputStream();
        downloadAndVerify(backup, manifest, tar);
        var bytes = tar.toByteArray();
        try {
            var archive = HostFileTarArchive.read(new ByteArrayInputStream(bytes));
            if (manifest.content() instanceof BackupManifest.Files files
                    && files.files().equals(archive.computeChecksumsByPath())) {
                return new FetchedHostFiles(source, files, ByteBuffer.wrap(bytes), archive);
            }
            throw createBackupRejectedError(
                    backup, "the files in backup part " + manifest.part() + " do not match its manifest");
        } catch (InvalidArchiveException e) {
            throw createBackupRejectedError(
                    backup, "backup part " + manifest.part() + " is not a valid host archive (" + e.getMessage() + ")");
        }
    }

    /** Reads the manifest of a backup part, and verifies its signature if allowed signers are configured. */
    public BackupManifest fetchManifest(Backup backup, String part) throws IOException {
        return readManifest(backup, part).manifest();
    }

    private RawBackupManifest readManifest(Backup backup, String partName) throws IOException {
        var stem = backup.name().baseName();
        var part = backup.findPartByName(partName)
                .orElseThrow(() -> new BackupException(
                        "backup " + stem + " has no part named " + partName,
                        "available parts: "
                                + backup.parts().stream().map(BackupPart::name).collect(joining(", "))));
        if (part.findProblem().isPresent() && backup.readFailure().isPresent()) {
            throw backup.readFailure().get();
        }
        // For an untrusted part, the signature check below gives a more specific error and hint.
        if (part.findProblem().isPresent() && !part.isUntrusted()) {
            throw createUnusablePartError(backup, part);
        }
        var writtenAs = backup.findNameInManifestOf(partName);
        var name = backup.resolveObjectName(writtenAs.baseName() + "." + partName + ".json");
        var json = readMetadataObject(store, backup.findObject(name));
        var signature = part.signed()
                ? Optional.of(new String(readMetadataObject(store, backup.findObject(name + ".sig")), UTF_8))
                : Optional.<String>empty();
        if (signers.isPresent()) {
            verifySignature(signers.get(), store.url() + "/" + name, json, signature, backup.name());
        }
        if (part.isUntrusted()) {
            throw createUnusablePartError(backup, part);
        }
        var state = BackupPart.parseManifest(json, writtenAs, partName);
        if (!(state instanceof ManifestState.ParsedManifest(var manifest))) {
            throw createCorruptionError(
                    name,
                    new BackupPart(partName, part.data(), state, part.signed())
                            .findProblem()
                            .orElseThrow());
        }
        // Accept an unencrypted part of an encrypted backup only if its manifest is signed, which proves that no
        // attacker added the part. A part may be left unencrypted on purpose so that hosts can download it directly.
        if (backup.isEncrypted() && manifest.stored().recipients().isEmpty() && signers.isEmpty()) {
            throw createBackupRejectedError(
                    backup, "backup part " + partName + " is not encrypted, but other parts are");
        }
        return new RawBackupManifest(manifest, new String(json, UTF_8), signature);
    }

    /** Reads a manifest, a signature or a check result. */
    public static byte[] readMetadataObject(BackupStore store, StoredObject object) throws IOException {
        try (var bytes = store.readVersion(object)) {
            return bytes.readNBytes(MAX_METADATA_BYTES);
        }
    }

    private static BackupException createUnusablePartError(Backup backup, BackupPart part) {
        return new BackupException(
                "cannot fetch part " + part.name() + " of backup "
                        + backup.name().baseName() + ": " + part.findProblem().orElseThrow(),
                "use a different backup; run `runbook backups list STORE` to list the backups");
    }

    private BackupCryptoException createBackupRejectedError(Backup backup, String reason) {
        return new BackupCryptoException(
                BackupCryptoException.FailureKind.DAMAGED,
                backup.name().baseName() + " in " + store.url() + " was rejected: " + reason,
                "someone may have tampered with the store. Use a different backup, or move the objects of the"
                        + " unexpected part out of the store");
    }

    private void downloadAndVerify(Backup backup, BackupManifest manifest, OutputStream target) throws IOException {
        var stored = manifest.stored();
        var name = resolveDataObjectName(backup, manifest);
        var encoded = new StreamDigest();
        var decoded = new StreamDigest();
        try (var source = encoded.wrapStream(
                        store.readVersion(backup.findObject(name)),
                        bytes -> progress.onProgress(name, bytes, stored.size()));
                var plain = openDecodedStream(backup, manifest, source)) {
            plain.transferTo(decoded.wrapStream(target));
            // Read any bytes that follow the compressed or encrypted data, because the stored object's size and hash
            // include them.
            source.transferTo(OutputStream.nullOutputStream());
            verifySizeAndHash(name, "the stored object", stored.size(), stored.sha256(), encoded);
            verifySizeAndHash(
                    name, "the decrypted and decompressed data", stored.plainSize(), stored.plainSha256(), decoded);
        }
    }

    /** Decrypts and decompresses a backup part. Reading fails if the data exceeds the size in the manifest. */
    private InputStream openDecodedStream(Backup backup, BackupManifest manifest, InputStream source)
            throws IOException {
        var stored = manifest.stored();
        var name = resolveDataObjectName(backup, manifest);
        var bytes = new BufferedInputStream(source);
        if (!stored.recipients().isEmpty() && FileFormat.detect(bytes) != FileFormat.AGE) {
            throw createBackupRejectedError(
                    backup,
                    "backup part " + manifest.part() + " is not encrypted, but its manifest lists it as encrypted");
        }
        return DecodingStreams.limitSize(
                DecodingStreams.openEncodedOrPlain(store.url() + "/" + name, bytes, identities),
                stored.plainSize(),
                () -> createCorruptionError(
                        name,
                        "the decompressed data exceeds the " + stored.plainSize()
                                + " bytes specified in the backup manifest"));
    }

    /**
     * Returns the name of the object that holds a backup part's data. The directory recorded in the backup manifest is
     * ignored, because the backup may have been written with a different store URL.
     */
    public static String resolveDataObjectName(Backup backup, BackupManifest manifest) {
        var written = manifest.stored().object();
        return backup.resolveObjectName(written.substring(written.lastIndexOf('/') + 1));
    }

    private void verifySizeAndHash(String name, String subject, long size, String sha256, StreamDigest read)
            throws BackupCryptoException {
        if (read.size() != size) {
            throw createCorruptionError(
                    name,
                    "the size of " + subject + " is " + read.size() + " bytes, but the backup manifest specifies "
                            + size);
        }
        if (!read.sha256().equalsIgnoreCase(sha256)) {
            throw createCorruptionError(name, "the SHA-256 of " + subject + " does not match the backup manifest");
        }
    }

    private BackupCryptoException createCorruptionError(String name, String problem) {
        return new BackupCryptoException(
                BackupCryptoException.FailureKind.DAMAGED,
                store.url() + "/" + name + ": " + problem,
                "use a different backup, and investigate why this backup was modified");
    }

    /**
     * Verifies a local host archive against the adjacent {@code HOST.json} and {@code HOST.json.sig} files, which
     * {@code runbook backups fetch --files} writes. The manifest contains the archive's hash, so its signature also
     * covers the archive.
     *
     * @throws BackupCryptoException if the archive was not signed by an allowed signer or was modified
     */
    public static void verifyFetchedArchive(AllowedSigners signers, Path tar) throws IOException {
        var manifestFile = HostFileTarArchive.resolveManifestPath(tar);
        var signatureFile = Path.of(manifestFile + ".sig");
        if (!Files.exists(manifestFile) || !Files.exists(signatureFile)) {
            throw createNotSignedError(tar.toString());
        }
        var json = Files.readAllBytes(manifestFile);
        BackupManifest manifest;
        try {
            manifest = BackupJsonCodec.parseManifest(json);
        } catch (BackupJsonCodec.UnreadableJsonException e) {
            throw createTamperedArchiveError("cannot read " + manifestFile + ": " + e.getMessage());
        }
        var backup = BackupName.parse(manifest.backup())
                .orElseThrow(() -> createTamperedArchiveError(manifestFile + " does not contain a valid backup name"));
        verifySignature(signers, manifestFile.toString(), json, Optional.of(Files.readString(signatureFile)), backup);
        if (!tar.endsWith(manifest.part() + ".tar")) {
            throw createTamperedArchiveError(tar + " was renamed: it contains the files of " + manifest.part());
        }
        if (!StreamDigest.digestAndClose(Files.newInputStream(tar))
                .sha256()
                .equalsIgnoreCase(manifest.stored().plainSha256())) {
            throw createTamperedArchiveError(tar + " does not match the checksum in " + manifestFile);
        }
    }

    /**
     * Verifies a manifest's signature against the keys that were valid when the backup was taken, even if they have
     * since expired.
     */
    public static void verifySignature(
            AllowedSigners signers, String name, byte[] json, Optional<String> signature, BackupName backup)
            throws BackupCryptoException {
        var text = signature.orElseThrow(() -> createNotSignedError(name));
        signers.verify(name, json, text, BackupManifest.NAMESPACE, backup.taken());
    }

    private static BackupCryptoException createNotSignedError(String name) {
        return new BackupCryptoException(
                BackupCryptoException.FailureKind.UNTRUSTED,
                name + " is not signed",
                "use a signed backup, or omit --allowed-signers if you trust everyone with write access to the store");
    }

    private static BackupCryptoException createTamperedArchiveError(String message) {
        return new BackupCryptoException(
                BackupCryptoException.FailureKind.BAD_SIGNATURE,
                message,
                "fetch the files again into a new directory with `runbook backups fetch BACKUP --files DIR`");
    }
}
