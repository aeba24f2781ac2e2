package dev.runbook.backup.catalogue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.bundle.AuthorityCheck;
import dev.runbook.backup.bundle.BadArchive;
import dev.runbook.backup.bundle.HostArchive;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.bbolt.BboltFile;
import dev.runbook.etcd.snapshot.SnapshotFile;
import dev.runbook.seal.AllowedSigners;
import dev.runbook.seal.Identities;
import dev.runbook.seal.LimitedInput;
import dev.runbook.seal.SealFailure;
import dev.runbook.seal.SealedInput;
import dev.runbook.store.Store;
import dev.runbook.store.folder.FolderStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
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
 * Fetches parts of backups: decrypted, decompressed, and compared with their manifests. All failures are {@link
 * BackupFailure}, {@link dev.runbook.store.StoreFailure} or {@link SealFailure}, which say what to do next.
 */
public final class BackupFetch {
    /** Limits the host archives of one backup, which are held in memory. One archive is typically smaller than 1 MiB. */
    private static final long MAX_HOST_ARCHIVE_BYTES = 128L << 20;

    /** Covers the header line of an age file, which identifies the format. */
    private static final int FORMAT_PREFIX_BYTES = 64;

    private final Store store;
    private final Identities identities;
    private final Optional<AllowedSigners> signers;
    private final Progress progress;

    /** Receives how much of a part's object has arrived. */
    @FunctionalInterface
    public interface Progress {
        void fetched(String object, long bytes, long total);
    }

    /**
     * Fetches from one store.
     *
     * @param signers of whom one must have signed a manifest; empty where signatures are not checked
     */
    public BackupFetch(Store store, Identities identities, Optional<AllowedSigners> signers, Progress progress) {
        this.store = store;
        this.identities = identities;
        this.signers = signers;
        this.progress = progress;
    }

    /**
     * Writes a part to a new file that only its owner can read. The file has its name only once it is whole and compared.
     *
     * @param target must not exist
     */
    public BackupManifest toFile(Backup backup, String part, Path target) throws IOException {
        var file = target.toAbsolutePath().normalize();
        var folder = file.resolveSibling(".").normalize();
        if (Files.exists(file)) {
            throw new BackupFailure(file + " is there already, and nothing is replaced", "name another file");
        }
        var manifest = manifest(backup, part);
        long needed = manifest.stored().plainSize();
        if (Files.isDirectory(folder) && Files.getFileStore(folder).getUsableSpace() < needed) {
            throw new BackupFailure(
                    folder + " has no space for " + needed / 1_000_000 + " MB of " + manifest.backup(),
                    "free space there, or name another folder");
        }
        try (var local = new FolderStore(folder);
                var upload = local.create(String.valueOf(file.getFileName()))) {
            stream(backup, manifest, upload.bytes());
            upload.publish();
        }
        return manifest;
    }

    /** Opens the snapshot in memory, so that nothing of it is written in clear. */
    public SnapshotFile toMemory(Backup backup) throws IOException, BadSnapshot {
        var manifest = manifest(backup, BackupObject.SNAPSHOT);
        if (manifest.stored().plainSize() > physicalMemory()) {
            throw new BackupFailure(
                    manifest.backup() + " has " + manifest.stored().plainSize() / 1_000_000
                            + " MB according to its manifest, and does not fit into memory",
                    "write the snapshot to a file with `runbook backups fetch`, and pass that file instead");
        }
        var arena = Arena.ofShared();
        try {
            var bytes = arena.allocate(manifest.stored().plainSize(), Long.BYTES);
            stream(backup, manifest, new OutputStream() {
                private long written;

                @Override
                public void write(int one) {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] some, int from, int count) {

                    MemorySegment.copy(MemorySegment.ofArray(some), from, bytes, written, count);
                    written += count;
                }
            });
            return SnapshotFile.of(BboltFile.of(Path.of(backup.name().stem()), arena, bytes));
        } catch (IOException | BadSnapshot | RuntimeException e) {
            arena.close();
            throw e;
        }
    }

    private static long physicalMemory() {
        return ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }

    /** Returns whether every part that this object fetches must have a valid signature of an allowed signer. */
    public boolean checksSignatures() {
        return signers.isPresent();
    }

    /**
     * The files of one host in a backup.
     *
     * @param tar the decrypted archive
     * @param source the manifest and its signature as the store has them
     */
    public record HostPart(ManifestSource source, BackupManifest.Files content, ByteBuffer tar, HostArchive archive) {}

    /**
     * A manifest with the exact text that its signature covers.
     *
     * @param signature empty for an unsigned manifest
     */
    public record ManifestSource(BackupManifest manifest, String json, Optional<String> signature) {}

    /**
     * Fetches the files of all hosts whose parts are complete, by host name. This is the only way to read host files from a store.
     *
     * @throws SealFailure if an archive is unsafe or contradicts its manifest, or if the hosts have different CAs
     */
    public SortedMap<String, HostPart> hostParts(Backup backup) throws IOException {
        var parts = new TreeMap<String, HostPart>();
        var archives = new TreeMap<String, HostArchive>();
        long remaining = MAX_HOST_ARCHIVE_BYTES;
        for (var part : backup.hostParts()) {
            if (part.problem().isEmpty()) {
                var source = readManifest(backup, part.name());
                remaining -= source.manifest().stored().plainSize();
                if (remaining < 0) {
                    throw rejected(
                            backup,
                            "the files of its hosts exceed " + (MAX_HOST_ARCHIVE_BYTES >> 20) + " MiB at part "
                                    + part.name());
                }
                var fetched = fetchHostPart(backup, source);
                parts.put(part.name(), fetched);
                archives.put(part.name(), fetched.archive());
            }
        }
        var mismatch = AuthorityCheck.findMismatch(archives);
        if (mismatch.isPresent()) {
            throw rejected(backup, mismatch.get());
        }
        return parts;
    }

    private HostPart fetchHostPart(Backup backup, ManifestSource source) throws IOException {
        var manifest = source.manifest();
        var tar = new ByteArrayOutputStream();
        stream(backup, manifest, tar);
        var bytes = tar.toByteArray();
        try {
            var archive = HostArchive.read(new ByteArrayInputStream(bytes));
            if (manifest.content() instanceof BackupManifest.Files files
                    && files.files().equals(archive.listing())) {
                return new HostPart(source, files, ByteBuffer.wrap(bytes), archive);
            }
            throw rejected(backup, "part " + manifest.part() + " holds other files than its manifest lists");
        } catch (BadArchive e) {
            throw rejected(backup, "part " + manifest.part() + " is not a valid host archive: " + e.getMessage());
        }
    }

    /** Reads the manifest of a part from the store, and checks its signature if there are allowed signers. */
    public BackupManifest manifest(Backup backup, String part) throws IOException {
        return readManifest(backup, part).manifest();
    }

    private ManifestSource readManifest(Backup backup, String partName) throws IOException {
        var stem = backup.name().stem();
        var part = backup.part(partName)
                .orElseThrow(() -> new BackupFailure(
                        stem + " has no part " + partName,
                        "its parts are "
                                + String.join(
                                        ", ",
                                        backup.parts().stream().map(Part::name).toList())));
        if (part.problem().isPresent()) {
            throw new BackupFailure(
                    stem + " cannot be fetched: " + partName + ": "
                            + part.problem().get(),
                    "use another backup: `runbook backups list STORE` shows them");
        }
        var name = inFolder(backup, stem + "." + partName + ".json");
        var json = ObjectReads.one(store, name);
        var signature = part.signed()
                ? Optional.of(new String(ObjectReads.one(store, name + ".sig"), UTF_8))
                : Optional.<String>empty();
        if (signers.isPresent()) {
            ManifestSignature.verify(signers.get(), store.url() + "/" + name, json, signature, backup.name());
        }
        var manifest = switch (Part.read(json, backup.name(), partName)) {
            case Part.Manifest.Read(var read) -> read;
            case Part.Manifest.Unreadable(var why) -> throw damaged(name, "cannot be read: " + why);
            case Part.Manifest.Missing() -> throw damaged(name, "is not there any more");
        };
        // A signature proves that the operator chose not to encrypt this part, for example to let hosts download it.
        if (backup.isEncrypted() && manifest.stored().recipients().isEmpty() && signers.isEmpty()) {
            throw rejected(backup, "part " + partName + " is not encrypted, but other parts are");
        }
        return new ManifestSource(manifest, new String(json, UTF_8), signature);
    }

    private SealFailure rejected(Backup backup, String reason) {
        return new SealFailure(
                SealFailure.Kind.DAMAGED,
                backup.name().stem() + " in " + store.url() + " is rejected: " + reason,
                "someone may have tampered with the store. Use another backup, or move the objects of the foreign part"
                        + " out of the store");
    }

    private void stream(Backup backup, BackupManifest manifest, OutputStream target) throws IOException {
        var stored = manifest.stored();
        var name = objectOf(backup, manifest);
        try (var source = new MeasuredInput(store.read(name), bytes -> progress.fetched(name, bytes, stored.size()));
                var plain = new MeasuredInput(open(backup, manifest, source), _ -> {})) {
            plain.transferTo(target);
            // What follows the end of the sealed data belongs to the object too.
            source.transferTo(OutputStream.nullOutputStream());
            compare(name, "as stored", stored.size(), stored.sha256(), source);
            compare(name, "decrypted and decompressed", stored.plainSize(), stored.plainSha256(), plain);
        }
    }

    /** Decrypts and decompresses a part, up to the size that its manifest states. */
    private InputStream open(Backup backup, BackupManifest manifest, InputStream source) throws IOException {
        var stored = manifest.stored();
        var name = objectOf(backup, manifest);
        var bytes = new PushbackInputStream(source, FORMAT_PREFIX_BYTES);
        var prefix = bytes.readNBytes(FORMAT_PREFIX_BYTES);
        bytes.unread(prefix);
        if (!stored.recipients().isEmpty() && !SealedInput.isEncrypted(prefix)) {
            throw rejected(backup, "part " + manifest.part() + " is not encrypted, but its manifest says so");
        }
        return new LimitedInput(
                SealedInput.openAny(store.url() + "/" + name, bytes, identities),
                stored.plainSize(),
                () -> damaged(name, "expands to more than the " + stored.plainSize() + " bytes in its manifest"));
    }

    /** The name of a part's object in this store. The writer's may have been this one's folder, so only the last word is the same. */
    public static String objectOf(Backup backup, BackupManifest manifest) {
        var written = manifest.stored().object();
        return inFolder(backup, written.substring(written.lastIndexOf('/') + 1));
    }

    private void compare(String name, String form, long size, String sha256, MeasuredInput read) throws SealFailure {
        if (read.size() != size) {
            throw damaged(name, "has " + read.size() + " bytes " + form + ", and " + size + " in its manifest");
        }
        if (!read.sha256().equalsIgnoreCase(sha256)) {
            throw damaged(name, "has another SHA-256 " + form + " than in its manifest");
        }
    }

    private SealFailure damaged(String name, String what) {
        return new SealFailure(
                SealFailure.Kind.DAMAGED,
                store.url() + "/" + name + " " + what,
                "use another backup, and find out what changed this one");
    }

    private static String inFolder(Backup backup, String name) {
        return backup.folder().isEmpty() ? name : backup.folder() + "/" + name;
    }
}
