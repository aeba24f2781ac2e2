package dev.runbook.etcd.backup.catalog;

import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.store.StoredObject;
import java.util.Optional;

/**
 * A part of a backup: the snapshot, or the files of one host.
 *
 * @param name {@code db}, or the host name
 * @param data the part's data object, or empty if the object is missing
 */
public record BackupPart(String name, Optional<StoredObject> data, ManifestState manifest, boolean signed) {
    public sealed interface ManifestState {
        /** The backup part's manifest has not been written yet or was already deleted. */
        record MissingManifest() implements ManifestState {}

        record ParsedManifest(BackupManifest manifest) implements ManifestState {}

        /** The backup part's manifest exists, but is corrupt or unsupported by this version of runbook. */
        record UnreadableManifest(String reason) implements ManifestState {}

        /**
         * Allowed signers are configured, and the backup part's manifest is not authentic.
         *
         * @param hasOtherSigner whether the signature is intact, but its key is not allowed
         */
        record UntrustedManifest(String reason, boolean hasOtherSigner) implements ManifestState {}
    }

    /**
     * Parses a backup manifest and checks that it describes the given backup and part. Without this check, an attacker
     * could rename an old backup to make it look recent.
     */
    public static ManifestState parseManifest(byte[] json, BackupName backup, String part) {
        try {
            var manifest = BackupJsonCodec.parseManifest(json);
            if (manifest.stored().size() < 0 || manifest.stored().plainSize() < 0) {
                return new ManifestState.UnreadableManifest("the backup manifest records a negative object size");
            }
            return manifest.backup().equals(backup.baseName())
                            && manifest.part().equals(part)
                    ? new ManifestState.ParsedManifest(manifest)
                    : new ManifestState.UnreadableManifest(
                            "the file describes a different backup part, " + manifest.backup() + "." + manifest.part());
        } catch (BackupJsonCodec.UnreadableJsonException e) {
            return new ManifestState.UnreadableManifest(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the parsed manifest, or empty if the manifest is missing or unreadable. */
    public Optional<BackupManifest> parsedManifest() {
        return manifest instanceof ManifestState.ParsedManifest(var parsed) ? Optional.of(parsed) : Optional.empty();
    }

    public boolean isUntrusted() {
        return manifest instanceof ManifestState.UntrustedManifest;
    }

    /** Returns the reason why this backup part cannot be used, or empty if it is complete. */
    public Optional<String> findProblem() {
        return switch (manifest) {
            case ManifestState.UntrustedManifest untrusted -> Optional.of(untrusted.reason());
            case ManifestState.MissingManifest()
            when data.isEmpty() ->
                Optional.of(
                        "the part is missing because it was deleted, or because its upload is still in progress or has"
                                + " failed");
            case ManifestState.MissingManifest() ->
                Optional.of("the manifest is missing because the upload is still in progress or was interrupted");
            case ManifestState.UnreadableManifest(var reason) -> Optional.of("the manifest cannot be read: " + reason);
            case ManifestState.ParsedManifest(var parsed) -> findProblem(parsed.stored());
        };
    }

    private Optional<String> findProblem(BackupManifest.StoredObjectInfo expected) {
        if (data.isEmpty()) {
            return Optional.of("object " + expected.object() + " is missing");
        }
        long size = data.get().size();
        return size == expected.size()
                ? Optional.empty()
                : Optional.of("the stored object has " + size + " bytes, but the backup manifest specifies "
                        + expected.size() + " bytes");
    }
}
