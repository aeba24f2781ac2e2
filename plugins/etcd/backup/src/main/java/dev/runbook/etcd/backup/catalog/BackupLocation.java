package dev.runbook.etcd.backup.catalog;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.store.StoredObject;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * The location of a backup as specified by the user. A location refers to a backup by its name, by the name of one of
 * its objects, or as the newest backup in a cluster directory. Examples:
 * <ul>
 *   <li>{@code s3://bucket/prod/prod-20261218T145500Z-r12345}
 *   <li>{@code s3://bucket/prod/prod-20261218T145500Z-r12345.cp1.tar.zst.age}
 *   <li>{@code s3://bucket/prod/latest-verified?region=eu-central-1}
 *   <li>{@code /srv/backups/prod}
 * </ul>
 *
 * @param store the URL of the directory that contains the backup, including the store options
 */
public record BackupLocation(String store, BackupSelector choice) {
    /** Selects one of the backups in a directory. */
    public sealed interface BackupSelector {
        /** Selects the newest backup that has a complete snapshot and, if requested, passed its last check. */
        record LatestBackupSelector(boolean verified) implements BackupSelector {}

        /**
         * Selects a backup by name. {@code part} is {@code db} for the snapshot, or a host name for that host's files.
         */
        record BackupNameSelector(BackupName name, String part) implements BackupSelector {}
    }

    /** Parses a backup location. Use {@link #tryParse} if the text could also be the path of a plain snapshot file. */
    public static BackupLocation parse(String text) {
        int options = text.contains("://") ? text.indexOf('?') : -1;
        var base = (options < 0 ? text : text.substring(0, options)).replaceAll("(?<=[^/:])/+$", "");
        var query = options < 0 ? "" : text.substring(options);
        int slash = base.lastIndexOf('/');
        var choice = slash > base.indexOf("://") + 2 || !base.contains("://")
                ? parseBackupSelector(base.substring(slash + 1))
                : Optional.<BackupSelector>empty();
        return choice.map(selected -> new BackupLocation(base.substring(0, Math.max(slash, 0)) + query, selected))
                .orElseGet(() -> new BackupLocation(base + query, new BackupSelector.LatestBackupSelector(false)));
    }

    /**
     * Parses a value that may be either a backup location or a plain snapshot file, such as the {@code snapshot} input
     * of a restore. Any URL is a location, and so is an absolute path that names a backup. A plain directory path is
     * not a location.
     */
    public static Optional<BackupLocation> tryParse(String text) {
        if (text.matches("[a-z][a-z0-9+.-]*://.*")) {
            return Optional.of(parse(text));
        }
        if (!text.startsWith("/")) {
            return Optional.empty();
        }
        // A file name that ends in .db is a snapshot that was already downloaded, so it is not a backup location.
        var name = String.valueOf(Path.of(text).getFileName());
        return parseBackupSelector(name).isPresent() && !name.endsWith("." + BackupStoreObject.SNAPSHOT)
                ? Optional.of(parse(text))
                : Optional.empty();
    }

    private static Optional<BackupSelector> parseBackupSelector(String name) {
        return switch (name) {
            case "latest" -> Optional.of(new BackupSelector.LatestBackupSelector(false));
            case "latest-verified" -> Optional.of(new BackupSelector.LatestBackupSelector(true));
            default ->
                BackupName.parse(name)
                        .map(backup -> new BackupSelector.BackupNameSelector(backup, BackupStoreObject.SNAPSHOT))
                        .or(() -> BackupStoreObject.fromStoredObject(new StoredObject(name, 0, Instant.EPOCH))
                                .map(BackupLocation::toSelector))
                        .map(BackupSelector.class::cast);
        };
    }

    private static BackupSelector.BackupNameSelector toSelector(BackupStoreObject object) {
        return new BackupSelector.BackupNameSelector(
                object.backup(), object.part().isEmpty() ? BackupStoreObject.SNAPSHOT : object.part());
    }

    public String selectedPartName() {
        return switch (choice) {
            case BackupSelector.LatestBackupSelector _ -> BackupStoreObject.SNAPSHOT;
            case BackupSelector.BackupNameSelector named -> named.part();
        };
    }

    /** Returns whether the text ends in a backup name, {@code latest} or {@code latest-verified}, and so is more than a store. */
    public static boolean hasSelector(String text) {
        // Parsing removes only the selector and trailing slashes from the store.
        return !parse(text).store().replace("/", "").equals(text.replace("/", ""));
    }
}
