package dev.runbook.etcd.history.store;

import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.history.select.LatestBackups;
import dev.runbook.etcd.history.select.UnknownLatestException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the backups whose objects were deleted or overwritten, but remain as earlier versions in a versioned bucket.
 * Backups are never changed, so the oldest version of each object is the original.
 */
public record HiddenBackups(StoreSource source) {
    /**
     * Returns the hidden backups that have a complete snapshot, with the name of the cluster of each. A refusal of the store is
     * only a note, because it must not block the use of the other backups.
     */
    public SequencedMap<Backup, String> find(String prefix, Predicate<BackupName> filter, Consumer<String> notes)
            throws IOException {
        var found = new LinkedHashMap<Backup, String>();
        try {
            var earlier = source.store().listOriginals(prefix);
            if (BackupListing.of(earlier).listNames().stream().noneMatch(filter)) {
                return found;
            }
            // The result of an integrity check is ignored, because it may be about the objects that overwrote the
            // backup.
            var listing =
                    BackupListing.of(selectOriginals(earlier, source.store().list(prefix)).stream()
                            .filter(object -> !BackupStoreObject.isCheckResult(object))
                            .toList());
            listing.backups()
                    .values()
                    .removeIf(objects -> objects.stream()
                            .allMatch(object -> object.stored().version().isEmpty()));
            listing.backups().keySet().removeIf(backup -> !filter.test(backup.name()));
            for (var cluster : BackupCatalog.read(source, listing, /* checksDirectory= */ false)
                    .clusters()) {
                cluster.backups().stream()
                        .filter(Backup::hasCompleteSnapshot)
                        .forEach(backup -> found.put(backup, cluster.name()));
            }
        } catch (BackupStoreException e) {
            notes.accept("cannot look for deleted backups among the earlier versions of objects: " + e.getMessage()
                    + "; if the bucket is versioned, " + e.hint());
        }
        return found;
    }

    /**
     * Reports the hidden backups that may have writes which the selected backup lacks, and returns whether there are any.
     * The backups that an ordinary pruning has hidden are both older and at an earlier revision.
     */
    public boolean mention(Optional<Backup> selected, Consumer<String> notes) throws IOException {
        var hidden = find(
                        selected.map(backup ->
                                        backup.resolveObjectName(backup.name().cluster() + "-"))
                                .orElse(""),
                        name -> selected.isEmpty()
                                || !name.taken().isBefore(selected.get().name().taken())
                                || name.revision() > selected.get().revision(),
                        notes)
                .keySet();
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
                        source.store().readVersion(part.data().orElseThrow()));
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

    /** Adds the hidden backups to the reason why no current backup can be used. */
    public IOException explain(IOException failure) throws IOException {
        var notes = new ArrayList<String>();
        var message = String.valueOf(failure.getMessage());
        if (failure instanceof BackupException missing && !(failure instanceof UnknownLatestException)) {
            boolean isEmptied = mention(Optional.empty(), notes::add)
                    && BackupListing.of(source.store().list("")).backups().isEmpty();
            return new BackupException(
                    appendNotes(message, notes), isEmptied ? LatestBackups.LIST_HINT : missing.hint());
        }
        if (failure instanceof BackupStoreException refusal
                && refusal.kind() != BackupStoreException.FailureKind.UNREACHABLE
                && mention(Optional.empty(), notes::add)) {
            return new BackupStoreException(refusal.kind(), appendNotes(message, notes), refusal.hint());
        }
        return failure;
    }

    static String appendNotes(String message, List<String> notes) {
        return notes.stream().map(note -> "; " + note).collect(Collectors.joining("", message, ""));
    }
}
