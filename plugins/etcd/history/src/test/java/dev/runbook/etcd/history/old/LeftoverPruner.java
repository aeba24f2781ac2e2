package dev.runbook.etcd.history.old;

import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput.BackupLeftover;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput.LeftoverKind;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import dev.runbook.etcd.history.select.RetentionEvaluator;
import dev.runbook.etcd.history.select.RetentionPolicy;
import java.io.IOException;
import java.time.Instant;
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
        BackupStore store, boolean deletes, Instant now, Consumer<BackupLeftover> results, Consumer<String> notes) {

    public static List<BackupName> listBackupsWithEarlierVersions(BackupStore store) throws BackupStoreException {
        return BackupCatalog.groupByBackup(store.listEarlierVersions("")).keySet().stream()
                .map(BackupCatalog.BackupListEntry::name)
                .toList();
    }

    /** Reports the earlier versions of each backup as kept. */
    public void keepEarlierVersions(String reason) throws BackupStoreException {
        List<StoredObject> earlier;
        try {
            earlier = store.listEarlierVersions("");
        } catch (BackupStoreException e) {
            reportDenial("earlier versions of objects", e);
            return;
        }
        BackupCatalog.groupByBackup(earlier)
                .forEach((backup, objects) -> report(
                        LeftoverKind.EARLIER_VERSIONS,
                        backup.name().baseName(),
                        Optional.of(sumSizes(objects)),
                        true,
                        reason));
    }

    /**
     * Deletes the earlier versions of the backups that the policy would not keep even if nobody had deleted them. After an
     * attacker has emptied the bucket, a scheduled pruning must not destroy the last copies.
     *
     * @param named the backups to delete even if the policy keeps them
     * @param pending the objects that a dry run would have turned into earlier versions
     */
    public void pruneEarlierVersions(
            RetentionPolicy policy, List<String> named, Optional<AllowedSigners> signers, List<StoredObject> pending)
            throws IOException {
        var earlier = new ArrayList<>(store.listEarlierVersions(""));
        earlier.addAll(pending);
        var current = new HashSet<>(store.list(""));
        pending.forEach(current::remove);
        var visible = current.stream().map(StoredObject::name).collect(Collectors.toSet());
        var versions = earlier.stream()
                .flatMap(version -> BackupStoreObject.fromStoredObject(version).stream())
                .collect(Collectors.groupingBy(version -> version.stored().name()));
        var catalog = BackupCatalog.read(
                store,
                new ManifestAuthenticator(signers, Optional.of(store.url())),
                BackupCatalog.groupByBackup(HiddenBackups.selectOriginals(earlier, List.copyOf(current))),
                now);
        for (var cluster : catalog.clusters()) {
            // The writer of a later backup could not compare its cluster with a backup that was hidden at that time.
            var lost = new BackupContinuity(cluster.backups()).listLostByComparison();
            lost.removeIf(name -> named.contains(name.baseName()));
            var decisions = new ArrayList<BackupPruner.PruneDecision>();
            for (var decision : new BackupPruner(cluster).decideWhichBackupsToKeep(policy, named, now)) {
                boolean isVisible = decision.backup().objects().stream()
                        .anyMatch(
                                object -> visible.contains(object.name()) && !BackupStoreObject.isCheckResult(object));
                var reason = isVisible
                        ? "the backup is not deleted"
                        : "later backups may lack its writes, so only --delete removes it";
                decisions.add(
                        !decision.kept()
                                        && (isVisible
                                                || lost.contains(
                                                        decision.backup().name()))
                                ? new BackupPruner.PruneDecision(decision.backup(), true, reason)
                                : decision);
            }
            cluster.removed()
                    .forEach(checks -> decisions.add(new BackupPruner.PruneDecision(checks, false, "check results")));
            // Backups with the same time may share the objects that have no revision.
            var needed = new HashSet<String>();
            decisions.stream()
                    .filter(BackupPruner.PruneDecision::kept)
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

    private void deleteVersions(BackupPruner.PruneDecision decision, List<BackupStoreObject> objects)
            throws BackupStoreException {
        var name = decision.backup().name().baseName();
        var size = Optional.of(sumSizes(objects));
        try {
            if (deletes && !decision.kept()) {
                // The data goes first. If it has a lock that the key cannot see, it must keep its manifest.
                store.deleteEarlierVersions(objects.stream()
                        .sorted(Comparator.comparing(object -> object.role() != BackupStoreObject.ObjectType.DATA))
                        .map(object -> object.stored().name())
                        .distinct()
                        .toList());
            }
            report(LeftoverKind.EARLIER_VERSIONS, name, size, decision.kept(), decision.reason());
        } catch (BackupStoreException e) {
            if (e.kind() != FailureKind.RETAINED) {
                throw e;
            }
            report(LeftoverKind.EARLIER_VERSIONS, name, size, true, String.valueOf(e.getMessage()));
        }
    }

    /** Aborts the uploads of backups that have made no progress for a day. Other uploads may be another writer's. */
    public void pruneUnfinishedUploads() throws BackupStoreException {
        List<UnfinishedUpload> uploads;
        try {
            uploads = store.listUnfinishedUploads();
        } catch (BackupStoreException e) {
            reportDenial("unfinished uploads", e);
            return;
        }
        var limit = now.minus(RetentionEvaluator.MAX_UPLOAD_DURATION);
        for (var upload : uploads) {
            var object = BackupStoreObject.fromStoredObject(new StoredObject(upload.name(), 0, now));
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
                    store.abortUpload(upload);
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
