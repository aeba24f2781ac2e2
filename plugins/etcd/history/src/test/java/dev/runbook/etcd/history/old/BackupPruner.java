package dev.runbook.etcd.history.old;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.catalog.BackupStoreObject.ObjectType;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.history.select.RetentionEvaluator;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.select.StoredBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Deletes the backups that a retention policy does not keep. The snapshot's manifest is deleted first, so a partially
 * deleted backup is recognized as incomplete, and the next pruning deletes its remaining objects.
 */
public record BackupPruner(ClusterBackupCatalog cluster) {

    private static final Comparator<BackupStoreObject> DELETION_ORDER = Comparator.comparing(
                    (BackupStoreObject object) -> object.role() != ObjectType.MANIFEST)
            .thenComparing(object -> !object.part().equals(BackupStoreObject.SNAPSHOT))
            .thenComparing(object -> object.stored().name());

    /**
     * The decision to keep or delete a backup, with a short reason such as {@code last, daily}.
     *
     * @param hidden whether the deletion frees no space, because the store keeps earlier versions
     */
    public record PruneDecision(Backup backup, boolean kept, String reason, boolean hidden) {
        public PruneDecision(Backup backup, boolean kept, String reason) {
            this(backup, kept, reason, false);
        }
    }

    /** Decides by the policy, except for the named backups, which are deleted. */
    List<PruneDecision> decideWhichBackupsToKeep(RetentionPolicy policy, List<String> named, Instant now) {
        return decideWhichBackupsToKeep(policy, now).stream()
                .map(decision -> named.contains(decision.backup().name().baseName())
                        ? new PruneDecision(decision.backup(), false, "named by --delete")
                        : decision)
                .toList();
    }

    /** Decides whether to keep or delete each backup. Returns the decisions with the newest backup first. */
    public List<PruneDecision> decideWhichBackupsToKeep(RetentionPolicy policy, Instant now) {
        // Never prune a backup that is dated in the future or that this version of runbook cannot read or authenticate.
        // Such a backup does not count towards the retention rules either.
        var sides = new BackupSides(cluster.backups(), List.of());
        var losses = cluster.losses();
        var afterLoss = cluster.backups().stream()
                .filter(backup ->
                        sides.isCurrent(backup) && !losses.listOpen(backup).isEmpty())
                .map(Backup::name)
                .toList();
        var candidates = cluster.backups().stream()
                .filter(backup -> !backup.isUnreadable() && !backup.futureDated())
                .map(backup -> new StoredBackup(
                        backup.name(),
                        backup.size(),
                        determineRetentionStatus(backup),
                        sides.isCurrent(backup) && !afterLoss.contains(backup.name())))
                .toList();
        Map<BackupName, RetentionEvaluator.RetentionDecision> decisions = new HashMap<>();
        RetentionEvaluator.decideRetention(policy, candidates, cluster.listProtected(), now)
                .forEach(decision -> decisions.put(decision.backup().name(), decision));
        // Any undecided side may turn out to be the current one, so the policy applies to each of them.
        var undecided = new ArrayList<>(sides.groupUndecided());
        // So may the data after an open loss, whose backups must not displace the earlier backups until then.
        if (cluster.findLossOfNewestBackup("").isPresent()) {
            undecided.add(afterLoss);
        }
        for (var names : undecided) {
            var own = candidates.stream()
                    .filter(backup -> names.contains(backup.name()))
                    .map(backup -> new StoredBackup(backup.name(), backup.size(), backup.condition(), true))
                    .toList();
            for (var decision : RetentionEvaluator.decideRetention(policy, own, Set.of(), now)) {
                if (decision.kept()) {
                    decisions.merge(
                            decision.backup().name(), decision, (earlier, later) -> earlier.kept() ? earlier : later);
                }
            }
        }
        var hostFiles = explainNeededHostFiles(decisions);
        return cluster.backups().stream()
                .map(backup -> {
                    var decision = decisions.get(backup.name());
                    if (decision != null && !decision.kept() && hostFiles.containsKey(backup.name())) {
                        return new PruneDecision(backup, true, hostFiles.get(backup.name()));
                    }
                    if (decision != null && !decision.kept() && mayBeCopiedNow(backup, now)) {
                        return new PruneDecision(backup, true, "the upload may still be in progress");
                    }
                    var exemption = backup.futureDated()
                            ? "the backup's timestamp is in the future"
                            : backup.parts().stream().anyMatch(BackupPart::isUntrusted)
                                    ? "the backup is not trusted: "
                                            + backup.findProblem().orElseThrow()
                                    : "the backup's manifest is unreadable";
                    return decision == null
                            ? new PruneDecision(backup, true, exemption)
                            : new PruneDecision(backup, decision.kept(), decision.reason());
                })
                .toList();
    }

    /** Returns the backups whose host files must stay, with the reasons. A snapshot is unreadable without the keys of its time. */
    private Map<BackupName, String> explainNeededHostFiles(
            Map<BackupName, RetentionEvaluator.RetentionDecision> decisions) {
        var reasons = new HashMap<BackupName, String>();
        Optional<BackupName> withoutFiles = Optional.empty();
        for (var backup : cluster.backups()) {
            var decision = decisions.get(backup.name());
            if (backup.hostFileParts().stream()
                    .noneMatch(part -> part.findProblem().isEmpty())) {
                if (backup.hasCompleteSnapshot() && decision != null && decision.kept()) {
                    withoutFiles = Optional.of(backup.name());
                }
            } else if (backup.isUsable()) {
                withoutFiles.ifPresent(name -> reasons.put(backup.name(), "last host files before " + name.baseName()));
                withoutFiles = Optional.empty();
            }
        }
        cluster.listLastHostFiles()
                .forEach(name -> reasons.put(name, "newest files of a host, so only --delete removes it"));
        return reasons;
    }

    /**
     * Decides, and deletes the backups that are not kept.
     *
     * @param named the backups to delete even if the policy keeps them
     * @param deletes whether to delete anything, instead of only reporting the decisions
     * @param results receives each decision once it was carried out, with the result of {@link #deleteBackup}
     * @return whether the store has refused to delete any object
     */
    public boolean prune(
            BackupStore store,
            RetentionPolicy policy,
            List<String> named,
            boolean deletes,
            Instant now,
            BiConsumer<PruneDecision, List<String>> results)
            throws BackupStoreException {
        boolean refused = false;
        var remaining = new ArrayList<>(cluster.backups());
        for (var decision : decideWhichBackupsToKeep(policy, named, now)) {
            var backup = decision.backup();
            List<String> refusals = List.of();
            boolean hidden = !decision.kept()
                    && store.isVersioned(backup.objects().getFirst().name());
            if (deletes && !decision.kept()) {
                refusals = deleteBackup(store, backup, remaining);
                if (refusals.isEmpty()) {
                    remaining.remove(backup);
                    hidden = hasEarlierVersions(store, backup).orElse(hidden);
                }
            }
            refused |= !refusals.isEmpty();
            results.accept(
                    new PruneDecision(backup, decision.kept(), decision.reason(), hidden && refusals.isEmpty()),
                    refusals);
        }
        if (deletes) {
            for (var leftover : findBackupsWithObsoleteCheckResults()) {
                refused |= !deleteBackup(store, leftover).isEmpty();
            }
        }
        return refused;
    }

    /** The name of a copy has the time of the original, so only its objects show that its upload is recent. */
    private static boolean mayBeCopiedNow(Backup backup, Instant now) {
        return !backup.hasCompleteSnapshot()
                && backup.parts().stream()
                        .flatMap(part -> part.data().stream())
                        .anyMatch(data -> Duration.between(data.modified(), now)
                                        .abs()
                                        .compareTo(RetentionEvaluator.MAX_UPLOAD_DURATION)
                                < 0);
    }

    /** Returns whether a deleted backup remains as earlier versions, or empty if the store does not list them. */
    private static Optional<Boolean> hasEarlierVersions(BackupStore store, Backup backup) {
        var names = backup.objects().stream().map(StoredObject::name).toList();
        try {
            return Optional.of(store
                    .listEarlierVersions(backup.resolveObjectName(backup.name().prefix()))
                    .stream()
                    .anyMatch(version -> names.contains(version.name())));
        } catch (BackupStoreException e) {
            return Optional.empty();
        }
    }

    /**
     * Treats a complete snapshot with incomplete host files like a backup that failed its check: the retention rules
     * keep the snapshot, but it displaces no other backup. Otherwise, one stray object would get a snapshot deleted.
     */
    private static IntegrityStatus determineRetentionStatus(Backup backup) {
        var status = backup.determineIntegrityStatus();
        return status == IntegrityStatus.INCOMPLETE && backup.hasCompleteSnapshot()
                ? IntegrityStatus.CHECK_FAILED
                : status;
    }

    /**
     * Returns the deleted backups whose check results are still in the store but have been superseded by newer results.
     */
    public List<Backup> findBackupsWithObsoleteCheckResults() {
        return cluster.removed().stream()
                .filter(backup -> !holdsLatestPassedCheckResult(backup))
                .toList();
    }

    /**
     * Deletes the objects of a backup, except for check results that record the cluster's last successful verification
     * or restore drill. The manifest is deleted first. If the store's retention settings protect the manifest, nothing
     * is deleted.
     *
     * @return a message for each object that the store refuses to delete because of its retention settings
     */
    public List<String> deleteBackup(BackupStore store, Backup backup) throws BackupStoreException {
        return deleteBackup(store, backup, cluster.backups());
    }

    private List<String> deleteBackup(BackupStore store, Backup backup, List<Backup> remaining)
            throws BackupStoreException {
        // Backups with the same time share the objects that have no revision. Those are deleted with the last backup.
        var unshared = new ArrayList<>(backup.objects());
        for (var other : remaining) {
            if (other.name().taken().equals(backup.name().taken())
                    && !other.name().equals(backup.name())) {
                unshared.removeAll(other.objects());
            }
        }
        var retained = new ArrayList<String>();
        boolean keepsChecks = holdsLatestPassedCheckResult(backup);
        var objects = unshared.stream()
                .flatMap(object -> BackupStoreObject.fromStoredObject(object).stream())
                .filter(object -> object.role() != ObjectType.CHECK || !keepsChecks)
                .sorted(DELETION_ORDER)
                .toList();
        for (var object : objects) {
            try {
                store.delete(object.stored().name());
            } catch (BackupStoreException e) {
                if (e.kind() != FailureKind.RETAINED) {
                    throw e;
                }
                retained.add(String.valueOf(e.getMessage()));
                if (object.equals(objects.getFirst())) {
                    return retained;
                }
            }
        }
        return retained;
    }

    private boolean holdsLatestPassedCheckResult(Backup backup) {
        return Stream.of(BackupCheckResult.CheckLevel.values())
                .flatMap(kind -> cluster.findLastPassedCheck(kind).stream())
                .anyMatch(backup.checks()::contains);
    }
}
