package dev.runbook.backup.catalogue;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupName;
import dev.runbook.backup.retention.StoredBackup.Condition;
import dev.runbook.store.StoredObject;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A backup as its store has it.
 *
 * @param folder within the store; empty for none
 * @param parts the snapshot first; none where only checks are left of a removed backup
 * @param checks oldest first
 * @param objects all of them, in the order of their names
 * @param futureDated whether its date comes from a clock that was ahead; such a backup is only used when it is named
 */
public record Backup(
        String folder,
        BackupName name,
        List<Part> parts,
        List<BackupCheck> checks,
        List<StoredObject> objects,
        boolean futureDated) {
    /** Explains why a future-dated backup is not used. */
    public static final String FUTURE_DATED = "it is dated in the future, so a clock is or was wrong";

    public static final Comparator<BackupName> OLDEST_FIRST =
            Comparator.comparing(BackupName::taken).thenComparingLong(BackupName::revision);

    public Backup {
        parts = List.copyOf(parts);
        checks = List.copyOf(checks);
        objects = List.copyOf(objects);
    }

    public Optional<Part> part(String wanted) {
        return parts.stream().filter(part -> part.name().equals(wanted)).findFirst();
    }

    public Optional<Part> snapshot() {
        return part(BackupObject.SNAPSHOT);
    }

    /** Returns the parts that hold the files of a host. */
    public List<Part> hostParts() {
        return parts.stream()
                .filter(part -> !part.name().equals(BackupObject.SNAPSHOT))
                .toList();
    }

    /** Returns whether the manifest or the object name of any part says that the part is encrypted. */
    public boolean isEncrypted() {
        return parts.stream()
                        .flatMap(part -> part.described().stream())
                        .anyMatch(manifest -> !manifest.stored().recipients().isEmpty())
                || objects.stream().anyMatch(object -> object.name().endsWith(".age"));
    }

    /** Whether it can be restored from, though files of a host may be missing. */
    public boolean hasWholeSnapshot() {
        return snapshot().filter(part -> part.problem().isEmpty()).isPresent();
    }

    /** Of all its objects, in bytes. */
    public long size() {
        return objects.stream().mapToLong(StoredObject::size).sum();
    }

    public Optional<BackupCheck> lastCheck() {
        return checks.isEmpty() ? Optional.empty() : Optional.of(checks.getLast());
    }

    public Condition condition() {
        if (problem().isPresent()) {
            return Condition.INCOMPLETE;
        }
        return lastCheck()
                .map(check -> check.passed() ? Condition.VERIFIED : Condition.CHECK_FAILED)
                .orElse(Condition.COMPLETE);
    }

    /** Whether this version cannot judge it, because a manifest is damaged or of a newer version. */
    public boolean isUnreadable() {
        return parts.stream().anyMatch(part -> part.manifest() instanceof Part.Manifest.Unreadable);
    }

    /** Why it is not complete; empty for a complete one. */
    public Optional<String> problem() {
        if (snapshot().isEmpty()) {
            return Optional.of("it has no snapshot");
        }
        return parts.stream()
                .flatMap(part -> part.problem().map(why -> part.name() + ": " + why).stream())
                .findFirst();
    }
}
