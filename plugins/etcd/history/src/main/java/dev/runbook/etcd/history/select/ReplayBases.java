package dev.runbook.etcd.history.select;

import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.UnreachablePointException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The backups of a store from which a replay to a target is tried, in order.
 *
 * @param backups not empty
 */
public record ReplayBases(List<Backup> backups, RecoveryTarget target) {
    /**
     * Selects the backups that may precede the target, newest first, and those of replaced clusters last. If none does, the
     * oldest gives the error.
     */
    public static ReplayBases select(List<Backup> newestFirst, RecoveryTarget target, CurrentCluster members) {
        var earlier = newestFirst.stream()
                .filter(backup ->
                        !target.isBefore(backup.revision(), backup.name().taken()))
                .sorted(Comparator.comparing(backup -> members.isReplaced(backup.clusterId())))
                .toList();
        return new ReplayBases(earlier.isEmpty() ? List.of(newestFirst.getLast()) : earlier, target);
    }

    public Backup first() {
        return backups.getFirst();
    }

    /** Returns the older backups that can replace an unusable snapshot in the first one, because their log leads past it. */
    public List<Backup> listStandIns(RecoverablePoints points) {
        var time = new RecoveryTarget.Time(first().name().taken());
        return backups.stream()
                .skip(1)
                .filter(older -> older.clusterId().equals(first().clusterId()) && points.hasTarget(older, time))
                .toList();
    }

    /** Returns the backup whose host files the result has, even if a stand-in has supplied the snapshot. */
    public Optional<Backup> findHostFiles() {
        return ClusterBackups.findHostFiles(first(), backups.stream());
    }

    /**
     * Returns what is left to try after the first backup has failed. The time of a backup is that of the start of its run, so its
     * data may be beyond the target. An older backup may also belong to another history that has the target.
     */
    public Optional<ReplayBases> skipFirst(UnreachablePointException.Reason reason, RecoverablePoints points) {
        var rest = backups.stream()
                .skip(1)
                .dropWhile(older ->
                        reason != UnreachablePointException.Reason.BEFORE_SNAPSHOT && !points.hasTarget(older, target))
                .toList();
        return Optional.of(new ReplayBases(rest, target)).filter(_ -> !rest.isEmpty());
    }
}
