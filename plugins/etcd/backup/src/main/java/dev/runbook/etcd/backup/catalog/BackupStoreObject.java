package dev.runbook.etcd.backup.catalog;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.store.StoredObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A stored object that belongs to a backup, identified by a name such as
 * {@code prod/prod-20261218T145500Z-r12345.db.zst.age}.
 *
 * @param directory the directory within the store, or empty for the top level
 * @param part {@code db} or the host name, or empty for a check result or an acceptance, which apply to the entire backup
 */
public record BackupStoreObject(
        StoredObject stored, String directory, BackupName backup, ObjectType role, String part) {
    public enum ObjectType {
        MANIFEST,
        SIGNATURE,
        CHECK,
        DATA
    }

    public static final String SNAPSHOT = "db";

    /** Ends the name of an empty object, which states that the operator has accepted the loss of the backup's writes. */
    public static final String ACCEPTANCE = "loss-accepted";

    private static final Pattern NAME =
            Pattern.compile("(?:(.*)/)?([^/]+?-\\d{8}T\\d{6}Z-r(?:X|\\d{1,18})(?:-[0-9a-f]{8})?)\\.([^/]+)");
    private static final Pattern CHECK = Pattern.compile("check-\\d{8}T[\\d.]+Z\\.json");
    private static final Pattern DATA = Pattern.compile("(?:(" + SNAPSHOT + ")|(.+)\\.tar)(?:\\.zst)?(?:\\.age)?");

    private static final DateTimeFormatter CHECK_TIME_FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

    /** Parses the name of a stored object. Returns empty if the object does not belong to a backup. */
    public static Optional<BackupStoreObject> fromStoredObject(StoredObject stored) {
        var name = NAME.matcher(stored.name());
        if (!name.matches()) {
            return Optional.empty();
        }
        var directory = Optional.ofNullable(name.group(1)).orElse("");
        var suffix = name.group(3);
        return BackupName.parse(name.group(2)).flatMap(backup -> fromStoredObject(stored, directory, backup, suffix));
    }

    private static Optional<BackupStoreObject> fromStoredObject(
            StoredObject stored, String directory, BackupName backup, String suffix) {
        if (CHECK.matcher(suffix).matches() || suffix.equals(ACCEPTANCE)) {
            return Optional.of(new BackupStoreObject(stored, directory, backup, ObjectType.CHECK, ""));
        }
        if (suffix.endsWith(".json") || suffix.endsWith(".json.sig")) {
            var role = suffix.endsWith(".json") ? ObjectType.MANIFEST : ObjectType.SIGNATURE;
            var part = suffix.substring(0, suffix.lastIndexOf(".json"));
            return Optional.of(new BackupStoreObject(stored, directory, backup, role, part));
        }
        var data = DATA.matcher(suffix);
        if (!data.matches()) {
            return Optional.empty();
        }
        var part = Optional.ofNullable(data.group(1)).orElseGet(() -> data.group(2));
        return Optional.of(new BackupStoreObject(stored, directory, backup, ObjectType.DATA, part));
    }

    public static boolean isCheckResult(StoredObject stored) {
        return fromStoredObject(stored)
                .filter(object -> object.role() == ObjectType.CHECK)
                .isPresent();
    }

    /** Returns the object name under which a backup's verification result is stored. */
    static String buildCheckResultObjectName(BackupName backup, Instant at) {
        return backup.baseName() + ".check-" + CHECK_TIME_FORMAT.format(at) + ".json";
    }
}
