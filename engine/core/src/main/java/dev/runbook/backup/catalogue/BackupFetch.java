package dev.runbook.backup.catalogue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.backup.BackupManifest;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.bbolt.BboltFile;
import dev.runbook.etcd.snapshot.SnapshotFile;
import dev.runbook.seal.AllowedSigners;
import dev.runbook.seal.Identities;
import dev.runbook.seal.SealFailure;
import dev.runbook.seal.SealedInput;
import dev.runbook.store.Store;
import dev.runbook.store.StoreFailure;
import dev.runbook.store.folder.FolderStore;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Fetches parts of backups: decrypted, decompressed, and compared with their manifests. All failures are {@link
 * BackupFailure}, {@link dev.runbook.store.StoreFailure} or {@link SealFailure}, which say what to do next.
 */
public final class BackupFetch {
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
        var arena = Arena.ofShared();
        try {
            var bytes = arena.allocate(manifest.stored().plainSize(), Long.BYTES);
            stream(backup, manifest, new OutputStream() {
                private long written;

                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] some, int from, int count) throws IOException {
                    if (count > bytes.byteSize() - written) {
                        throw damaged(objectOf(backup, manifest), "has more bytes than in its manifest");
                    }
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

    /** Passes a part's plain bytes on. They are whole and compared only once this returns. */
    public BackupManifest toStream(Backup backup, String part, OutputStream target) throws IOException {
        var manifest = manifest(backup, part);
        stream(backup, manifest, target);
        return manifest;
    }

    /** Reads the manifest of a part anew, because a signature is of its bytes. */
    public BackupManifest manifest(Backup backup, String part) throws IOException {
        var stem = backup.name().stem();
        var problem = backup.part(part)
                .map(Part::problem)
                .orElseThrow(() -> new BackupFailure(
                        stem + " has no part " + part,
                        "its parts are "
                                + String.join(
                                        ", ",
                                        backup.parts().stream().map(Part::name).toList())));
        if (problem.isPresent()) {
            throw new BackupFailure(
                    stem + " cannot be fetched: " + part + ": " + problem.get(),
                    "use another backup: `runbook backups list STORE` shows them");
        }
        var name = inFolder(backup, stem + "." + part + ".json");
        var json = ObjectReads.one(store, name);
        if (signers.isPresent()) {
            checkSignature(signers.get(), backup, name, json);
        }
        return switch (Part.read(json, backup.name(), part)) {
            case Part.Manifest.Read(var manifest) -> manifest;
            case Part.Manifest.Unreadable(var why) -> throw damaged(name, "cannot be read: " + why);
            case Part.Manifest.Missing() -> throw damaged(name, "is not there any more");
        };
    }

    private void checkSignature(AllowedSigners allowed, Backup backup, String name, byte[] json) throws IOException {
        String signature;
        try {
            signature = new String(ObjectReads.one(store, name + ".sig"), UTF_8);
        } catch (StoreFailure e) {
            if (e.kind() != StoreFailure.Kind.MISSING) {
                throw e;
            }
            throw new SealFailure(
                    SealFailure.Kind.UNTRUSTED,
                    store.url() + "/" + name + " is not signed",
                    "use a signed backup; or leave out --allowed-signers, if you know where this one is from");
        }
        // A key that is retired today may have signed it then.
        var signed = backup.name().taken();
        allowed.verify(store.url() + "/" + name, json, signature, BackupManifest.NAMESPACE, signed);
    }

    private void stream(Backup backup, BackupManifest manifest, OutputStream target) throws IOException {
        var stored = manifest.stored();
        var name = objectOf(backup, manifest);
        try (var source = new MeasuredInput(store.read(name), bytes -> progress.fetched(name, bytes, stored.size()));
                var plain =
                        new MeasuredInput(SealedInput.openAny(store.url() + "/" + name, source, identities), _ -> {})) {
            plain.transferTo(target);
            // What follows the end of the sealed data belongs to the object too.
            source.transferTo(OutputStream.nullOutputStream());
            compare(name, "as stored", stored.size(), stored.sha256(), source);
            compare(name, "decrypted and decompressed", stored.plainSize(), stored.plainSha256(), plain);
        }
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
