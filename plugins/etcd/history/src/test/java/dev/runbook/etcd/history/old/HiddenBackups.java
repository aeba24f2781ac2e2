package dev.runbook.etcd.history.old;

import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the backups whose objects were deleted or overwritten, but remain as earlier versions in a versioned bucket.
 * Backups are never changed, so the oldest version of each object is the original.
 */
public record HiddenBackups(BackupStore store, Optional<AllowedSigners> signers, Instant now) {
    /**
     * Returns the hidden backups that have a complete snapshot, grouped by cluster. A refusal of the store is only a
     * note, because it must not block the use of the other backups.
     */
    public List<ClusterBackupCatalog> find(String prefix, Predicate<BackupName> filter, Consumer<String> notes)
            throws IOException {
        try {
            var earlier = store.listOriginals(prefix);
            if (BackupCatalog.groupByBackup(earlier).keySet().stream()
                    .noneMatch(backup -> filter.test(backup.name()))) {
                return List.of();
            }
            // The result of an integrity check is ignored, because it may be about the objects that overwrote the
            // backup.
            var listed = BackupCatalog.groupByBackup(selectOriginals(earlier, store.list(prefix)).stream()
                    .filter(object -> !BackupStoreObject.isCheckResult(object))
                    .toList());
            listed.values()
                    .removeIf(objects -> objects.stream()
                            .allMatch(object -> object.stored().version().isEmpty()));
            listed.keySet().removeIf(backup -> !filter.test(backup.name()));
            var authenticator = new ManifestAuthenticator(signers, Optional.empty());
            return BackupCatalog.read(store, authenticator, listed, now).clusters().stream()
                    .map(cluster -> new ClusterBackupCatalog(
                            cluster.name(),
                            cluster.backups().stream()
                                    .filter(Backup::hasCompleteSnapshot)
                                    .toList(),
                            List.of()))
                    .filter(cluster -> !cluster.backups().isEmpty())
                    .toList();
        } catch (BackupStoreException e) {
            notes.accept("cannot look for deleted backups among the earlier versions of objects: " + e.getMessage()
                    + "; if the bucket is versioned, " + e.hint());
            return List.of();
        }
    }

    List<Backup> list(String prefix, Predicate<BackupName> filter, Consumer<String> notes) throws IOException {
        return find(prefix, filter, notes).stream()
                .flatMap(cluster -> cluster.backups().stream())
                .toList();
    }

    /**
     * Reports the hidden backups that may have writes which the selected backup lacks, and returns whether there are any.
     * The backups that an ordinary pruning has hidden are both older and at an earlier revision.
     */
    public boolean mention(Optional<Backup> selected, Consumer<String> notes) throws IOException {
        var hidden = list(
                selected.map(backup -> backup.resolveObjectName(backup.name().cluster() + "-"))
                        .orElse(""),
                name -> selected.isEmpty()
                        || !name.taken().isBefore(selected.get().name().taken())
                        || name.revision() > selected.get().revision(),
                notes);
        hidden.stream()
                .max(Comparator.comparing(Backup::name, BackupName.OLDEST_FIRST))
                .map(newest -> newest.resolveObjectName(newest.name().baseName()))
                .ifPresent(newest -> notes.accept("the backup " + newest
                        + (hidden.size() == 1
                                ? " was"
                                : " and " + CountFormatter.format(hidden.size() - 1, "older backup") + " were")
                        + " deleted or overwritten, but the store has the earlier versions of the objects. To use"
                        + " those versions, select the backup by name"));
        return !hidden.isEmpty();
    }

    /**
     * Returns whether the originals of a backup match their manifests, which takes a download. A damaged upload may have been
     * overwritten on purpose.
     */
    boolean isIntact(Backup backup) throws IOException {
        for (var part : backup.parts()) {
            if (part.findProblem().isEmpty()) {
                var digest = StreamDigest.digestAndClose(
                        store.readVersion(part.data().orElseThrow()));
                if (!digest.sha256()
                        .equalsIgnoreCase(
                                part.parsedManifest().orElseThrow().stored().sha256())) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the oldest version of each object, sorted by name. */
    static List<StoredObject> selectOriginals(List<StoredObject> earlier, List<StoredObject> current) {
        var originals = new TreeMap<String, StoredObject>();
        earlier.forEach(object -> originals.putIfAbsent(object.name(), object));
        current.forEach(object -> originals.putIfAbsent(object.name(), object));
        return List.copyOf(originals.values());
    }
}
