package dev.runbook.etcd.backup.catalog;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.BackupPart.ManifestState;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.core.identity.ClusterId;
import java.util.List;
import java.util.Optional;

/**
 * A backup as listed in a backup store.
 *
 * @param directory the directory within the store, or empty for the top level
 * @param parts the parts, with the snapshot first. The list is empty if only the check results of a deleted backup
 *     remain.
 * @param checks the check results, oldest first
 * @param objects all objects of the backup, sorted by name
 * @param futureDated whether the timestamp comes from a clock that was ahead. Such a backup is used only if it is
 *     requested by name.
 * @param readFailure why the store does not deliver a manifest, a signature or a check result. Unlike damage, this
 *     says nothing about the backup.
 */
public record Backup(
        String directory,
        BackupName name,
        List<BackupPart> parts,
        List<BackupCheckResult> checks,
        List<StoredObject> objects,
        boolean futureDated,
        Optional<BackupStoreException> readFailure) {
    /** The message that explains why a backup with a timestamp in the future is not used. */
    public static final String FUTURE_DATED = "the timestamp is in the future, which indicates an incorrect clock";

    public Backup {
        parts = List.copyOf(parts);
        checks = List.copyOf(checks);
        objects = List.copyOf(objects);
    }

    public Optional<BackupPart> findPartByName(String partName) {
        return parts.stream().filter(part -> part.name().equals(partName)).findFirst();
    }

    public Optional<BackupPart> snapshot() {
        return findPartByName(BackupStoreObject.SNAPSHOT);
    }

    public List<BackupPart> hostFileParts() {
        return parts.stream()
                .filter(part -> !part.name().equals(BackupStoreObject.SNAPSHOT))
                .toList();
    }

    /** Returns whether any part of the backup is encrypted, according to its manifest or its object name. */
    public boolean isEncrypted() {
        return parts.stream()
                        .flatMap(part -> part.parsedManifest().stream())
                        .anyMatch(manifest -> !manifest.stored().recipients().isEmpty())
                || objects.stream().anyMatch(object -> object.name().endsWith(".age"));
    }

    /** Returns whether the snapshot is complete, so that the backup can be restored even if host files are missing. */
    public boolean hasCompleteSnapshot() {
        return snapshot().filter(part -> part.findProblem().isEmpty()).isPresent();
    }

    /** Returns whether the files of any host are complete. */
    public boolean hasHostFiles() {
        return hostFileParts().stream().anyMatch(part -> part.findProblem().isEmpty());
    }

    /** Returns the total size of the backup's objects in bytes. */
    public long size() {
        return objects.stream().mapToLong(StoredObject::size).sum();
    }

    /**
     * Returns the check that decides whether the backup is intact. A failed drill does not count, because its host may be the
     * cause, and the backup may still be the best one. A drill reads no host files, so it cannot outweigh a failed verification.
     */
    public Optional<BackupCheckResult> lastCheck() {
        return findLastVerification()
                .filter(check -> !check.passed())
                .or(() -> checks.reversed().stream()
                        .filter(BackupCheckResult::passed)
                        .findFirst());
    }

    public Optional<BackupCheckResult> findLastVerification() {
        return checks.reversed().stream()
                .filter(check -> check.kind() == BackupCheckResult.CheckLevel.VERIFIED)
                .findFirst();
    }

    /** Returns whether the backup has been checked, and its last check has failed. */
    public boolean hasFailedCheck() {
        return lastCheck().filter(check -> !check.passed()).isPresent();
    }

    /** Returns whether the snapshot is complete, and the backup has not failed its last check. */
    public boolean isUsable() {
        return hasCompleteSnapshot() && !hasFailedCheck();
    }

    /** Returns whether the operator has accepted that later backups lack the writes of this backup. */
    public boolean isLossAccepted() {
        var acceptance = resolveAcceptanceName();
        return objects.stream().anyMatch(object -> object.name().equals(acceptance));
    }

    /** Returns the name of the object whose existence makes {@link #isLossAccepted} true. */
    public String resolveAcceptanceName() {
        return resolveObjectName(name.baseName() + "." + BackupStoreObject.ACCEPTANCE);
    }

    public IntegrityStatus determineIntegrityStatus() {
        if (findProblem().isPresent()) {
            return IntegrityStatus.INCOMPLETE;
        }
        return lastCheck()
                .map(check -> check.passed() ? IntegrityStatus.VERIFIED : IntegrityStatus.CHECK_FAILED)
                .orElse(IntegrityStatus.COMPLETE);
    }

    /** Returns whether a manifest of the backup is unavailable, corrupt, not authentic or of a newer version. */
    public boolean isUnreadable() {
        return readFailure.isPresent()
                || parts.stream()
                        .anyMatch(part ->
                                part.isUntrusted() || part.manifest() instanceof ManifestState.UnreadableManifest);
    }

    /** Returns the reason why the backup is incomplete, or empty if the backup is complete. */
    public Optional<String> findProblem() {
        if (snapshot().isEmpty()) {
            return Optional.of("the backup has no snapshot");
        }
        return parts.stream()
                .flatMap(part -> part.findProblem().map(reason -> part.name() + ": " + reason).stream())
                .findFirst();
    }

    /** Returns the name of this backup as the manifest of a part has it. The files of a host are named without a revision. */
    BackupName findNameInManifestOf(String partName) {
        var withRevision = resolveObjectName(name.baseName() + "." + partName + ".json");
        return objects.stream().anyMatch(object -> object.name().equals(withRevision)) ? name : name.withoutRevision();
    }

    /** Returns whether the backup was deleted or overwritten, so that earlier versions of its objects are read. */
    public boolean isHidden() {
        return objects.stream().anyMatch(object -> object.version().isPresent());
    }

    /** Returns the listed version of an object, or the current version if the object is not listed. */
    public StoredObject findObject(String objectName) {
        return objects.stream()
                .filter(object -> object.name().equals(objectName))
                .findFirst()
                .orElseGet(() -> new StoredObject(objectName, 0, name.taken()));
    }

    public String resolveObjectName(String fileName) {
        return directory.isEmpty() ? fileName : directory + "/" + fileName;
    }

    public Optional<BackupManifest> findSnapshotManifest() {
        return snapshot().flatMap(BackupPart::parsedManifest);
    }

    /** Returns what the manifest records about the snapshot, or empty if the snapshot has no readable manifest. */
    public Optional<BackupManifest.Snapshot> findSnapshotContent() {
        return findSnapshotManifest()
                .map(BackupManifest::content)
                .filter(BackupManifest.Snapshot.class::isInstance)
                .map(BackupManifest.Snapshot.class::cast);
    }

    /**
     * Returns the revision of the snapshot, or 0 if it is unknown. The manifest takes precedence, because the name of an
     * older backup has the revision at which the backup was planned.
     */
    public long revision() {
        return findSnapshotContent().map(BackupManifest.Snapshot::revision).orElse(Math.max(0, name.revision()));
    }

    /** Returns the ID of the snapshot's cluster, which is unknown without a readable manifest. */
    public ClusterId clusterId() {
        return findSnapshotContent()
                .map(snapshot -> ClusterId.parse(snapshot.clusterId()))
                .orElse(ClusterId.UNKNOWN);
    }

    /** Returns the last entry that a complete snapshot has applied. Backups of earlier versions do not record it. */
    public Optional<Long> findIndex() {
        return findSnapshotContent().filter(_ -> hasCompleteSnapshot()).flatMap(BackupManifest.Snapshot::raftIndex);
    }

    public boolean isNewerThan(BackupName other) {
        return BackupName.OLDEST_FIRST.compare(name, other) > 0;
    }

    /** Returns what the readable manifests record about the files of each host. */
    public List<BackupManifest.Files> listHostFiles() {
        return hostFileParts().stream()
                .flatMap(part -> part.parsedManifest().stream())
                .map(BackupManifest::content)
                .filter(BackupManifest.Files.class::isInstance)
                .map(BackupManifest.Files.class::cast)
                .toList();
    }

    public List<BackupStoreObject> parseObjects() {
        return objects.stream()
                .flatMap(object -> BackupStoreObject.fromStoredObject(object).stream())
                .toList();
    }

    /** Returns this backup without the host files that are missing or still being uploaded. Its snapshot may be the only base of a log. */
    public Backup withCompleteParts() {
        var complete =
                parts.stream().filter(part -> part.findProblem().isEmpty()).toList();
        var names = complete.stream().map(BackupPart::name).toList();
        var needed = parseObjects().stream()
                .filter(object -> object.role() == BackupStoreObject.ObjectType.CHECK || names.contains(object.part()))
                .map(BackupStoreObject::stored)
                .toList();
        return hasCompleteSnapshot() && !isUnreadable()
                ? new Backup(directory, name, complete, checks, needed, futureDated, readFailure)
                : this;
    }

    /** Returns the location that selects this backup, given the URL or the path of the store in which it was found. */
    public String formatLocationIn(String store) {
        var path = resolveObjectName(name.baseName());
        return store.isEmpty() ? path : BackupName.resolveInStore(store, path);
    }
}
