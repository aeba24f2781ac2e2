package dev.runbook.etcd.backup.actions;

import dev.runbook.etcd.backup.BackupName;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The destination of one part of a backup, with its encryption and signing settings.
 *
 * @param store the cluster's location in the store, such as {@code s3://bucket/prod}, {@code sftp://host/backups/prod}
 *     or an absolute path on the controller
 * @param stem the backup name that all parts share, such as {@code prod-20261218T145500Z-rX}. The revision
 *     replaces the X in the name of the snapshot once the snapshot has been written.
 * @param part either {@code db} or the name of the host whose files the part holds
 * @param recipients the age public keys to encrypt for, or an empty list for no encryption
 * @param signingKey the private SSH key that signs the manifest
 * @param parts all parts that the run writes to this backup, including {@code part}
 */
public record BackupTarget(
        String store,
        String stem,
        String part,
        List<String> recipients,
        Optional<Path> signingKey,
        List<String> parts) {
    /** The name of the backup part that holds the etcd snapshot. */
    public static final String SNAPSHOT = "db";

    public BackupTarget {
        recipients = List.copyOf(recipients);
        parts = List.copyOf(parts);
    }

    /** Creates the target of a backup that has only one part. */
    public BackupTarget(String store, String stem, String part, List<String> recipients, Optional<Path> signingKey) {
        this(store, stem, part, recipients, signingKey, List.of(part));
    }

    public BackupTarget withParts(List<String> allParts) {
        return new BackupTarget(store, stem, part, recipients, signingKey, allParts);
    }

    public BackupTarget withStem(String otherStem) {
        return new BackupTarget(store, otherStem, part, recipients, signingKey, parts);
    }

    public boolean isInSameBackupAs(BackupTarget other) {
        return stem.equals(other.stem) && normalizeStore().equals(other.normalizeStore());
    }

    private String normalizeStore() {
        return store.replaceFirst("/+(?=\\?|$)", "");
    }

    /** Returns the name of the backup file without the extensions for compression and encryption. */
    public String name() {
        return stem + "." + part;
    }

    /** Returns the backup's location as accepted by {@code snapshot} inputs and the {@code backups} commands. */
    public String location() {
        return BackupName.resolveInStore(store, stem);
    }

    @Override
    public String toString() {
        return BackupName.resolveInStore(store, name());
    }
}
