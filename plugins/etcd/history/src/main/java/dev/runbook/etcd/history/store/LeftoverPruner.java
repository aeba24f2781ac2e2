package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput.BackupLeftover;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput.LeftoverKind;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.RetentionEvaluator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reports and prunes the data that uses space although a listing omits it: earlier versions and unfinished uploads.
 *
 * @param deletes whether to delete anything, instead of only reporting the decisions
 */
public record LeftoverPruner(
        StoreSource source, boolean deletes, Consumer<BackupLeftover> results, Consumer<String> notes) {

    public static List<BackupName> listBackupsWithEarlierVersions(BackupStore store) throws BackupStoreException {
        return BackupListing.of(store.listEarlierVersions("")).listNames();
    }

    /** Reports the earlier versions of each backup as kept. */
    public void keepEarlierVersions(String reason) throws BackupStoreException {
        List<StoredObject> earlier;
        try {
            earlier = source.store().listEarlierVersions("");
        } catch (BackupStoreException e) {
            reportDenial("earlier versions of objects", e);
            return;
        }
        BackupListing.of(earlier)
                .backups()
                .forEach((backup, objects) -> report(
                        LeftoverKind.EARLIER_VERSIONS,
                        backup.name().baseName(),
                        Optional.of(sumSizes(objects)),
                        true,
                        reason));
    }

    /**
     * Deletes the earlier versions that {@link BackupRetention#decideVersions} does not keep.
     *
     * @param pending the objects that a dry run would have turned into earlier versions
     */
    public void pruneEarlierVersions(BackupRetention retention, List<StoredObject> pending) throws IOException {
        var earlier = new ArrayList<>(source.store().listEarlierVersions(""));
        earlier.addAll(pending);
        var current = new HashSet<>(source.store().list(""));
        pending.forEach(current::remove);
        var visible = current.stream().map(StoredObject::name).collect(Collectors.toSet());
        var versions = earlier.stream()
                .flatMap(version -> BackupStoreObject.fromStoredObject(version).stream())
                .collect(Collectors.groupingBy(version -> version.stored().name()));
        var originals = BackupListing.of(HiddenBackups.selectOriginals(earlier, List.copyOf(current)));
        for (var cluster : BackupCatalog.read(source, originals, /* checksDirectory= */ true)
                .clusters()) {
            var decisions = retention.decideVersions(cluster, visible);
            // Backups with the same time may share the objects that have no revision.
            var needed = new HashSet<String>();
            decisions.stream()
                    .filter(BackupRetention.Decision::kept)
                    .forEach(decision -> decision.backup().objects().forEach(object -> needed.add(object.name())));
            for (var decision : decisions) {
                var objects = decision.backup().objects().stream()
                        .filter(object -> decision.kept() || !needed.contains(object.name()))
                        .flatMap(object -> versions.getOrDefault(object.name(), List.of()).stream())
                        .toList();
                if (!objects.isEmpty()) {
                    deleteVersions(decision, objects);
                }
            }
        }
    }

    private void deleteVersions(BackupRetention.Decision decision, List<BackupStoreObject> objects)
            throws BackupStoreException {
        // The data goes first. If it has a lock that the key cannot see, it must keep its manifest.
        var names = objects.stream()
                .sorted(Comparator.comparing(object -> object.role() != BackupStoreObject.ObjectType.DATA))
                .map(object -> object.stored().name())
                .distinct()
                .toList();
        var refusal = deletes && !decision.kept()
                ? StorePruner.findRefusal(() -> source.store().deleteEarlierVersions(names))
                : Optional.<String>empty();
        report(
                LeftoverKind.EARLIER_VERSIONS,
                decision.backup().name().baseName(),
                Optional.of(sumSizes(objects)),
                decision.kept() || refusal.isPresent(),
                refusal.orElse(decision.reason()));
    }

    /** Aborts the uploads of backups that have made no progress for a day. Other uploads may be another writer's. */
    public void pruneUnfinishedUploads() throws BackupStoreException {
        List<UnfinishedUpload> uploads;
        try {
            uploads = source.store().listUnfinishedUploads();
        } catch (BackupStoreException e) {
            reportDenial("unfinished uploads", e);
            return;
        }
        var limit = source.now().minus(RetentionEvaluator.MAX_UPLOAD_DURATION);
        for (var upload : uploads) {
            var object = BackupStoreObject.fromStoredObject(new StoredObject(upload.name(), 0, source.now()));
            if (object.isEmpty()) {
                continue;
            }
            // The name guards against a wrong clock of the server, and the last write protects the copy of an old
            // backup.
            boolean kept = object.get().backup().taken().isAfter(limit)
                    || upload.lastWrite().filter(limit::isAfter).isEmpty();
            var reason = kept ? "the upload may still be in progress" : "no progress for more than a day";
            if (upload.lastWrite().isEmpty()) {
                reason = upload.size().isPresent()
                        ? "the server does not report its age"
                        : "its age is unknown without the s3:ListMultipartUploadParts permission";
            }
            try {
                if (deletes && !kept) {
                    source.store().abortUpload(upload);
                }
            } catch (BackupStoreException e) {
                if (e.kind() != FailureKind.DENIED) {
                    throw e;
                }
                kept = true;
                reason = e.getMessage() + "; " + e.hint();
            }
            report(LeftoverKind.UNFINISHED_UPLOAD, upload.name(), upload.size(), kept, reason);
        }
    }

    private void report(LeftoverKind kind, String name, Optional<Long> bytes, boolean kept, String reason) {
        results.accept(new BackupLeftover(kind, name, bytes, kept, reason, deletes && !kept));
    }

    private void reportDenial(String subject, BackupStoreException failure) throws BackupStoreException {
        if (failure.kind() != FailureKind.DENIED) {
            throw failure;
        }
        notes.accept("cannot check whether " + subject + " use space: " + failure.getMessage() + "; " + failure.hint());
    }

    private static long sumSizes(List<BackupStoreObject> objects) {
        return objects.stream().mapToLong(object -> object.stored().size()).sum();
    }
}
