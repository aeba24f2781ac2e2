package dev.runbook.etcd.history.store;

import static java.util.stream.Collectors.toMap;

import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupFetcher.DownloadProgressListener;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.catalog.BackupStoreObject.ObjectType;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Copies complete backups to another store, one object at a time, without changing their encryption or signatures.
 * Manifests are copied after the data, and the snapshot's manifest is copied last. An interrupted copy is therefore
 * incomplete, and repeating the copy adds the missing objects.
 */
public final class BackupCopier {
    private final BackupStore from;
    private final BackupStore to;
    private final Map<String, Long> destinationSizes;
    private final DownloadProgressListener progress;

    /** Creates a backup copier and lists the objects that already exist in the destination store. */
    public BackupCopier(BackupStore from, BackupStore to, DownloadProgressListener progress) throws IOException {
        to.checkReadable();
        this.from = from;
        this.to = to;
        this.destinationSizes =
                new HashMap<>(to.list("").stream().collect(toMap(StoredObject::name, StoredObject::size)));
        this.progress = progress;
    }

    /** The number of objects and bytes copied. Both are zero if the destination already had every object. */
    public record CopyResult(int objects, long bytes) {}

    private record ObjectDigest(long size, String sha256) {}

    /**
     * Copies the objects of a backup that the destination lacks, keeping their names.
     *
     * @throws BackupException if the backup is incomplete or corrupt, or if the destination has a different backup with
     *     the same name
     */
    public CopyResult copy(Backup backup) throws IOException {
        if (backup.findProblem().isPresent()) {
            throw new BackupException(
                    "cannot copy " + backup.name().baseName() + " because it is incomplete: "
                            + backup.findProblem().get(),
                    "copy a different backup; run `runbook backups list STORE` to list the backups");
        }
        if (!backup.isHidden() && isInDestination(backup)) {
            return new CopyResult(0, 0);
        }
        int objects = 0;
        long bytes = 0;
        for (var object : backup.objects().stream()
                .flatMap(stored -> BackupStoreObject.fromStoredObject(stored).stream())
                .sorted(Comparator.comparingInt(BackupCopier::getCopyPriority))
                .toList()) {
            if (destinationSizes.containsKey(object.stored().name())) {
                verifyExistingObject(object, findExpectedDigest(backup, object));
            } else {
                bytes += copy(object, findExpectedDigest(backup, object)).size();
                destinationSizes.put(object.stored().name(), object.stored().size());
                objects++;
            }
        }
        return new CopyResult(objects, bytes);
    }

    /** Returns a backup without the host files that are missing or still being uploaded. Its snapshot may be the only base of a log. */
    public static Backup selectCompleteParts(Backup backup) {
        var complete = backup.parts().stream()
                .filter(part -> part.findProblem().isEmpty())
                .toList();
        var objects = backup.objects().stream()
                .filter(stored -> BackupStoreObject.fromStoredObject(stored)
                        .filter(object -> object.role() == ObjectType.CHECK
                                || complete.stream()
                                        .anyMatch(part -> part.name().equals(object.part())))
                        .isPresent())
                .toList();
        return backup.hasCompleteSnapshot() && !backup.isUnreadable()
                ? new Backup(
                        backup.directory(),
                        backup.name(),
                        complete,
                        backup.checks(),
                        objects,
                        backup.futureDated(),
                        backup.readFailure())
                : backup;
    }

    /** Returns whether a copy would put a part without encryption into the destination. */
    public boolean addsUnencryptedPart(Backup backup) {
        return backup.findProblem().isEmpty()
                && (backup.isHidden() || !isInDestination(backup))
                && backup.parts().stream()
                        .flatMap(part -> part.parsedManifest().stream())
                        .anyMatch(manifest -> manifest.stored().recipients().isEmpty());
    }

    private boolean isInDestination(Backup backup) {
        return backup.objects().stream()
                .allMatch(object -> destinationSizes.getOrDefault(object.name(), -1L) == object.size());
    }

    private static int getCopyPriority(BackupStoreObject object) {
        return switch (object.role()) {
            case DATA -> 0;
            case SIGNATURE, CHECK -> 1;
            case MANIFEST -> object.part().equals(BackupStoreObject.SNAPSHOT) ? 3 : 2;
        };
    }

    /**
     * Returns the size and hash that the manifest records for an object, or empty if no manifest describes the object.
     */
    private static Optional<ObjectDigest> findExpectedDigest(Backup backup, BackupStoreObject object) {
        if (object.role() != ObjectType.DATA) {
            return Optional.empty();
        }
        return backup.findPartByName(object.part())
                .flatMap(BackupPart::parsedManifest)
                .map(BackupManifest::stored)
                .map(stored -> new ObjectDigest(stored.size(), stored.sha256()));
    }

    private ObjectDigest copy(BackupStoreObject object, Optional<ObjectDigest> expected) throws IOException {
        var name = object.stored().name();
        ObjectDigest sent;
        try (var upload = to.create(name)) {
            sent = transferAndHashObject(from, object.stored(), upload.outputStream());
            if (!expected.orElse(sent).equals(sent)) {
                throw new BackupException(
                        from.url() + "/" + name + " is corrupt: its size or SHA-256 does not match the manifest",
                        "copy a different backup, and investigate why this backup was modified");
            }
            upload.publish();
        }
        if (!transferAndHashObject(to, toCopy(object), OutputStream.nullOutputStream())
                .equals(sent)) {
            // The object stays, because it may be another writer's.
            throw BackupStoreException.forCorruptData(
                    to.url() + "/" + name + " does not match the uploaded data",
                    "delete that object unless another command is writing it, then try again");
        }
        return sent;
    }

    /**
     * Checks that an object already in the destination matches the source. The object may come from an interrupted copy
     * or from a different backup.
     */
    private void verifyExistingObject(BackupStoreObject object, Optional<ObjectDigest> expected) throws IOException {
        var expectedDigest = expected.isPresent()
                ? expected.get()
                : transferAndHashObject(from, object.stored(), OutputStream.nullOutputStream());
        if (!transferAndHashObject(to, toCopy(object), OutputStream.nullOutputStream())
                .equals(expectedDigest)) {
            throw new BackupException(
                    to.url() + "/" + object.stored().name() + " already exists and differs from the object in "
                            + from.url() + "; it will not be overwritten",
                    "move the existing object, or copy to a different directory");
        }
    }

    /** Returns the copy of an object, which is the current version in its store. */
    private static StoredObject toCopy(BackupStoreObject object) {
        return new StoredObject(
                object.stored().name(), object.stored().size(), object.stored().modified());
    }

    private ObjectDigest transferAndHashObject(BackupStore store, StoredObject object, OutputStream target)
            throws IOException {
        var name = object.name();
        long total = object.size();
        var digest = new StreamDigest();
        try (var source =
                digest.wrapStream(store.readVersion(object), bytes -> progress.onProgress(name, bytes, total))) {
            source.transferTo(target);
            return new ObjectDigest(digest.size(), digest.sha256());
        }
    }
}
