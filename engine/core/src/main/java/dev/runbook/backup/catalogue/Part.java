package dev.runbook.backup.catalogue;

import dev.runbook.backup.BackupJson;
import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.BackupName;
import dev.runbook.store.StoredObject;
import java.util.Optional;

/**
 * A part of a backup: the snapshot, or the files of one host.
 *
 * @param name {@code db}, or the host's name
 * @param data its object; empty where it is not there
 */
public record Part(String name, Optional<StoredObject> data, Manifest manifest, boolean signed) {
    /** What is known of a part's manifest. */
    public sealed interface Manifest {
        /** Not written yet, or removed already. */
        record Missing() implements Manifest {}

        record Read(BackupManifest manifest) implements Manifest {}

        /** There, and of no use to this version. */
        record Unreadable(String why) implements Manifest {}
    }

    /** Reads a manifest that must be of this part: otherwise old data could pass for new under another name. */
    static Manifest read(byte[] json, BackupName backup, String part) {
        try {
            var manifest = BackupJson.manifest(json);
            if (manifest.stored().size() < 0 || manifest.stored().plainSize() < 0) {
                return new Manifest.Unreadable("it states a negative size");
            }
            return manifest.backup().equals(backup.stem()) && manifest.part().equals(part)
                    ? new Manifest.Read(manifest)
                    : new Manifest.Unreadable("it describes " + manifest.backup() + "." + manifest.part());
        } catch (BackupJson.Unreadable e) {
            return new Manifest.Unreadable(String.valueOf(e.getMessage()));
        }
    }

    /** Empty where it is missing or unreadable. */
    public Optional<BackupManifest> described() {
        return manifest instanceof Manifest.Read(var read) ? Optional.of(read) : Optional.empty();
    }

    /** Why it cannot be used; empty for a complete part. */
    public Optional<String> problem() {
        return switch (manifest) {
            case Manifest.Missing() ->
                Optional.of("no manifest: it is still being uploaded, or its upload was interrupted");
            case Manifest.Unreadable(var why) -> Optional.of("its manifest cannot be read: " + why);
            case Manifest.Read(var read) -> problem(read.stored());
        };
    }

    private Optional<String> problem(BackupManifest.Stored wanted) {
        if (data.isEmpty()) {
            return Optional.of("its object " + wanted.object() + " is missing");
        }
        long size = data.get().size();
        return size == wanted.size()
                ? Optional.empty()
                : Optional.of("its object has " + size + " bytes, and " + wanted.size() + " in its manifest");
    }
}
