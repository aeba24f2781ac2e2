package dev.runbook.etcd.history.select;

import com.google.common.collect.Sets;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.catalog.BackupStoreObject.ObjectType;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import dev.runbook.etcd.history.select.RetentionEvaluator.RetentionDecision;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which backups may be deleted. {@link RetentionEvaluator} applies the policy, and this class adds the backups that
 * the policy cannot judge, that may hold the only copy of some writes, that have passed the last drill, or that have the keys
 * of a remaining snapshot.
 *
 * @param named the backups to delete even if a rule keeps them
 */
public record BackupRetention(RetentionPolicy policy, List<String> named, Instant now) {
    private static final Comparator<BackupStoreObject> DELETION_ORDER = Comparator.comparing(
                    (BackupStoreObject object) -> object.role() != ObjectType.MANIFEST)
            .thenComparing(object -> !object.part().equals(BackupStoreObject.SNAPSHOT))
            .thenComparing(object -> object.stored().name());

    /** The decision to keep or delete a backup, with a short reason such as {@code last, daily}. */
    public record Decision(Backup backup, boolean kept, String reason) {
        private Decision keepIf(boolean condition, String otherReason) {
            return condition && !kept ? new Decision(backup, true, otherReason) : this;
        }
    }

    /** Returns one decision for each backup, with the newest backup first. */
    public List<Decision> decide(ClusterBackups cluster) {
        return decide(cluster, Set.of());
    }

    /**
     * Also keeps the backups that follow a restore or a gap, because the log up to the next kept backup has no other base. The
     * policy still decides where the oldest period begins, and a size limit wins.
     *
     * @param logRetention the time before the newest backup that stays recoverable
     */
    public List<Decision> decide(RecoverablePoints points, Duration logRetention) {
        var oldest = decide(points.cluster()).reversed().stream()
                .filter(Decision::kept)
                .map(decision -> decision.backup().name())
                .findFirst();
        var limit = points.findNewestBase().map(newest -> newest.name().taken().minus(logRetention));
        if (oldest.isEmpty() || limit.isEmpty() || policy.maxTotalSize().isPresent()) {
            return decide(points.cluster());
        }
        return decide(
                points.cluster(),
                points.listPeriods().stream()
                        .map(RecoverablePoints.Period::base)
                        .filter(base -> base.isNewerThan(oldest.get())
                                && base.name().taken().isAfter(limit.get()))
                        .map(Backup::name)
                        .collect(Collectors.toSet()));
    }

    private List<Decision> decide(ClusterBackups cluster, Set<BackupName> periodBases) {
        var byPolicy = applyPolicy(cluster);
        var drilled = cluster.findLastDrilled().map(Backup::name);
        var decisions = cluster.backups().stream()
                .map(backup -> Optional.ofNullable(byPolicy.get(backup.name()))
                        .map(decision -> new Decision(backup, decision.kept(), decision.reason()))
                        .orElseGet(() -> new Decision(backup, true, explainExemption(backup))))
                .map(it -> it.keepIf(drilled.equals(Optional.of(it.backup().name())), "last drilled"))
                .map(it -> it.keepIf(periodBases.contains(it.backup().name()), "begins a recoverable period"))
                .toList();
        var hostFiles = new HashMap<BackupName, String>();
        for (var decision : decisions) {
            var snapshot = decision.backup();
            if (decision.kept() && snapshot.hasCompleteSnapshot()) {
                cluster.findHostFiles(snapshot)
                        .ifPresent(files -> hostFiles.put(
                                files.name(),
                                "last host files before " + snapshot.name().baseName()));
            }
        }
        listLastHostFiles(cluster)
                .forEach(name -> hostFiles.put(name, "newest files of a host, so only --delete removes it"));
        return decisions.stream()
                .map(it -> it.keepIf(
                        hostFiles.containsKey(it.backup().name()),
                        hostFiles.getOrDefault(it.backup().name(), "")))
                .map(it -> it.keepIf(mayBeCopiedNow(it.backup()), "the upload may still be in progress"))
                .map(it -> named.contains(it.backup().name().baseName())
                        ? new Decision(it.backup(), false, "named by --delete")
                        : it)
                .toList();
    }

    /** Leaves out the backups that are dated in the future, or cannot be read or authenticated. They displace no backup. */
    private Map<BackupName, RetentionDecision> applyPolicy(ClusterBackups cluster) {
        var afterLoss = cluster.streamCurrent()
                .filter(backup -> !cluster.losses().listOpen(backup).isEmpty())
                .map(Backup::name)
                .toList();
        var judged = cluster.listDated().stream()
                .filter(backup -> !backup.isUnreadable())
                .toList();
        var all = judged.stream()
                .map(backup ->
                        toStoredBackup(backup, cluster.sides().isCurrent(backup) && !afterLoss.contains(backup.name())))
                .toList();
        var decisions = new HashMap<BackupName, RetentionDecision>();
        RetentionEvaluator.decideRetention(policy, all, listProtected(cluster), now)
                .forEach(decision -> decisions.put(decision.backup().name(), decision));
        // Any undecided side may turn out to be the current one, so the policy applies to each of them.
        var undecided = new ArrayList<>(cluster.sides().groupUndecided());
        // So may the data after an open loss, whose backups must not displace the earlier backups until then.
        if (cluster.findOpenLoss("").isPresent()) {
            undecided.add(afterLoss);
        }
        for (var names : undecided) {
            var own = judged.stream()
                    .filter(backup -> names.contains(backup.name()))
                    .map(backup -> toStoredBackup(backup, true))
                    .toList();
            for (var decision : RetentionEvaluator.decideRetention(policy, own, Set.of(), now)) {
                decisions.merge(decision.backup().name(), decision, (old, it) -> it.kept() && !old.kept() ? it : old);
            }
        }
        return decisions;
    }

    /**
     * Treats a complete snapshot with incomplete host files like a backup that failed its check: the retention rules
     * keep the snapshot, but it displaces no other backup. Otherwise, one stray object would get a snapshot deleted.
     */
    private static StoredBackup toStoredBackup(Backup backup, boolean isCurrent) {
        var status = backup.determineIntegrityStatus();
        boolean isPartial = status == IntegrityStatus.INCOMPLETE && backup.hasCompleteSnapshot();
        return new StoredBackup(
                backup.name(), backup.size(), isPartial ? IntegrityStatus.CHECK_FAILED : status, isCurrent);
    }

    private static String explainExemption(Backup backup) {
        if (backup.futureDated()) {
            return "the backup's timestamp is in the future";
        }
        return backup.parts().stream().anyMatch(BackupPart::isUntrusted)
                ? "the backup is not trusted: " + backup.findProblem().orElseThrow()
                : "the backup's manifest is unreadable";
    }

    /** The name of a copy has the time of the original, so only its objects show that its upload is recent. */
    private boolean mayBeCopiedNow(Backup backup) {
        return !backup.hasCompleteSnapshot()
                && backup.parts().stream()
                        .flatMap(part -> part.data().stream())
                        .map(data -> Duration.between(data.modified(), now).abs())
                        .anyMatch(age -> age.compareTo(RetentionEvaluator.MAX_UPLOAD_DURATION) < 0);
    }

    /** Returns the backups that may hold the only copy of some writes: those before a loss, and the last of each other side. */
    static Set<BackupName> listProtected(ClusterBackups cluster) {
        return Sets.union(cluster.continuity().listProtected(), cluster.sides().listLastOfOtherSides());
    }

    /**
     * Returns the newest backup with the files of each host. If that backup is damaged, follows a loss or is of another
     * side, the newest reliable backup with those files is returned too.
     */
    private static Set<BackupName> listLastHostFiles(ClusterBackups cluster) {
        var kept = new HashSet<BackupName>();
        for (var backups : List.of(cluster.listDated(), cluster.streamReliable().toList())) {
            var byHost = new HashMap<String, BackupName>();
            backups.forEach(backup -> backup.hostFileParts().stream()
                    .filter(part -> part.findProblem().isEmpty())
                    .forEach(part -> byHost.putIfAbsent(part.name(), backup.name())));
            kept.addAll(byHost.values());
        }
        return kept;
    }

    /** Returns the backups that the operator may name for deletion. */
    public static Set<BackupName> listDeletableByName(ClusterBackups cluster) {
        var deletable = listLastHostFiles(cluster);
        cluster.findLastDrilled().map(Backup::name).ifPresent(deletable::add);
        cluster.streamReliable().findFirst().map(Backup::name).ifPresent(deletable::remove);
        deletable.addAll(listProtected(cluster));
        return deletable;
    }

    /**
     * Decides about the earlier versions of backups, as if nobody had deleted them. After an attacker has emptied the bucket,
     * a scheduled pruning must not destroy the last copies.
     *
     * @param originals the backups that the oldest version of each object forms
     * @param visible the names of the objects that are not deleted
     */
    public List<Decision> decideVersions(ClusterBackups originals, Set<String> visible) {
        // The writer of a later backup could not compare its cluster with a backup that was hidden at that time.
        var lost = originals.continuity().listLostByComparison();
        lost.removeIf(name -> named.contains(name.baseName()));
        var decisions = new ArrayList<Decision>();
        for (var decision : decide(originals)) {
            boolean isVisible = decision.backup().objects().stream()
                    .anyMatch(object -> visible.contains(object.name()) && !BackupStoreObject.isCheckResult(object));
            decisions.add(decision.keepIf(isVisible, "the backup is not deleted")
                    .keepIf(
                            lost.contains(decision.backup().name()),
                            "later backups may lack its writes, so only --delete removes it"));
        }
        originals.removed().forEach(checks -> decisions.add(new Decision(checks, false, "check results")));
        return decisions;
    }

    /**
     * Returns the objects with which a backup is deleted, in order. The snapshot's manifest comes first, so that a partly
     * deleted backup is incomplete. The results of the last passed verification and drill stay, and so does a later failed drill.
     *
     * @param remaining the backups that have not been deleted. Those of the same time share the objects without a revision.
     */
    public static List<String> listObjectsToDelete(ClusterBackups cluster, Backup backup, List<Backup> remaining) {
        var shared = remaining.stream()
                .filter(other -> other.name().taken().equals(backup.name().taken())
                        && !other.name().equals(backup.name()))
                .flatMap(other -> other.objects().stream())
                .toList();
        boolean keepsChecks = Stream.concat(
                        Stream.of(BackupCheckResult.CheckLevel.values())
                                .flatMap(kind -> cluster.findLastPassedCheck(kind).stream()),
                        cluster.streamChecks(BackupCheckResult.CheckLevel.DRILLED)
                                .limit(1))
                .anyMatch(backup.checks()::contains);
        return backup.parseObjects().stream()
                .filter(object ->
                        !shared.contains(object.stored()) && (object.role() != ObjectType.CHECK || !keepsChecks))
                .filter(object -> !object.stored().name().equals(backup.resolveAcceptanceName())
                        || !cluster.losses().needsAcceptanceOf(backup))
                .sorted(DELETION_ORDER)
                .map(object -> object.stored().name())
                .toList();
    }
}
