package dev.runbook.etcd.history.select;

import dev.runbook.etcd.backup.BackupManifest.Loss;
import dev.runbook.etcd.backup.BackupManifest.Snapshot;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DataRelation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides which backups are of a cluster that has lost data, or of a site that a restore has replaced. A loss stays open
 * from one backup to the next, because a compaction erases its evidence. A loss ends with a restore, when the cluster has
 * the writes again, when the operator accepts the new data, or when no backup from before the loss remains.
 *
 * <p>The rules use only their arguments. Every list of backups has the newest backup first.
 */
public final class BackupLosses {
    private final List<Backup> all;
    private final List<Backup> chain;
    private final Map<BackupName, Loss> derived = new HashMap<>();

    /**
     * Compares the backups that have no record of their own, such as those whose writer could not list the store.
     *
     * @param chain the backups of the current side that have a readable manifest
     */
    BackupLosses(List<Backup> all, List<Backup> chain) {
        this.all = all;
        this.chain = chain;
        for (int index = chain.size() - 2; index >= 0; index--) {
            var snapshot = getSnapshot(chain.get(index));
            if (snapshot.loss().isEmpty() && !snapshot.lacksWritesOf().equals(Optional.of(List.of()))) {
                derived.put(
                        chain.get(index).name(),
                        assess(
                                snapshot,
                                chain.get(index + 1),
                                _ -> RecoverablePoints.LoggedWrites.NONE,
                                _ -> snapshot.fingerprint()));
            }
        }
    }

    static Snapshot getSnapshot(Backup backup) {
        return backup.findSnapshotContent().orElseThrow();
    }

    Loss findLoss(Backup backup) {
        return backup.findSnapshotContent()
                .flatMap(Snapshot::loss)
                .orElseGet(() -> derived.getOrDefault(backup.name(), Loss.NONE));
    }

    private static Stream<Backup> select(List<Backup> all, List<String> names) {
        return names.isEmpty()
                ? Stream.empty()
                : all.stream()
                        .filter(backup -> backup.snapshot().isPresent()
                                && names.contains(backup.name().baseName()));
    }

    private static List<String> listNames(Stream<Backup> backups) {
        return backups.map(backup -> backup.name().baseName()).distinct().toList();
    }

    /** Returns the earlier backups whose writes a backup lacks, unless the operator has accepted that. */
    public List<Backup> listOpen(Backup backup) {
        return selectOpen(findLoss(backup))
                .filter(earlier -> !earlier.isLossAccepted())
                .toList();
    }

    /** A lifecycle rule or an interrupted copy must not end a loss, so an older backup stands in for a missing one. */
    private Stream<Backup> selectOpen(Loss loss) {
        if (loss.open().isEmpty() || loss.successor().isPresent() || chain.isEmpty()) {
            return select(all, loss.open());
        }
        var stillOpen = findLoss(chain.getFirst()).open();
        return loss.open().stream()
                .flatMap(name -> select(all, List.of(name))
                        .findFirst()
                        .or(() -> BackupName.parse(name)
                                .filter(_ -> stillOpen.contains(name) && !isAccepted(name))
                                .flatMap(this::findBackupBefore))
                        .stream())
                .distinct();
    }

    private boolean isAccepted(String name) {
        return all.stream().anyMatch(backup -> backup.name().baseName().equals(name) && backup.isLossAccepted());
    }

    /** Returns whether the loss of a backup's writes would open again without the acceptance of that backup. */
    boolean needsAcceptanceOf(Backup backup) {
        return !chain.isEmpty()
                && findLoss(chain.getFirst()).open().contains(backup.name().baseName());
    }

    private Optional<Backup> findBackupBefore(BackupName missing) {
        return chain.stream()
                .filter(backup -> BackupName.OLDEST_FIRST.compare(backup.name(), missing) < 0)
                .findFirst();
    }

    /** Returns the last backups before the open and the ended losses, as the newest backup knows them. */
    List<BackupName> listLastBeforeLosses() {
        return chain.stream()
                .limit(1)
                .map(this::findLoss)
                .flatMap(loss -> Stream.concat(selectOpen(loss), select(all, loss.ended())))
                .map(Backup::name)
                .toList();
    }

    /** Returns whether a backup is of a replaced site, and the operator has not accepted that site as the current one. */
    static boolean isOfReplacedSite(Backup backup, List<Backup> all) {
        var loss = backup.findSnapshotContent().flatMap(Snapshot::loss).orElse(Loss.NONE);
        if (loss.successor().isEmpty()) {
            return false;
        }
        var compared = select(all, loss.open()).findFirst();
        // Pruning deletes the compared backup once the successor has a later one.
        return compared.map(it -> !it.isLossAccepted()).orElseGet(() -> hasLaterBackupOfSuccessor(backup, all));
    }

    /** Returns whether a backup is of a replaced site whose successor has been backed up since. */
    public static boolean hasLaterBackupOfSuccessor(Backup backup, List<Backup> all) {
        var successor = backup.findSnapshotContent().flatMap(Snapshot::loss).flatMap(Loss::successor);
        return all.stream()
                .takeWhile(later -> !later.name().equals(backup.name()))
                .anyMatch(later -> successor.isPresent()
                        && successor.equals(later.findSnapshotContent().map(Snapshot::clusterId)));
    }

    /**
     * Returns the record for a snapshot.
     *
     * @param previous the backup that the snapshot must continue
     * @param logs returns the writes in the shipped log after a backup
     * @param member returns the evidence about the snapshot's data that is comparable with an earlier backup
     */
    Loss assess(
            Snapshot later,
            Backup previous,
            Function<Backup, RecoverablePoints.LoggedWrites> logs,
            UnaryOperator<DataFingerprint> member) {
        var log = logs.apply(previous);
        var known = findLoss(previous);
        var before = listOpen(previous);
        var open = new ArrayList<>(before);
        open.removeIf(backup -> backup.findSnapshotContent()
                .map(Snapshot::fingerprint)
                .filter(data -> member.apply(data).hasLastWriteOf(data))
                // Only the original cluster has the logged writes. A cluster with reverted disks has just the backup.
                .filter(data -> !known.logged().containsKey(backup.name().baseName())
                        || (later.clusterId().equals(data.clusterId())
                                && !later.clusterId()
                                        .equals(getSnapshot(previous).clusterId())))
                .isPresent());
        var earlier = getSnapshot(previous);
        var data = member.apply(earlier.fingerprint());
        boolean hasLoggedWrites = log.revision() > Math.max(1, earlier.revision());
        boolean lacksLoggedWrites = log.revision() > data.revision() || (hasLoggedWrites && log.diverged());
        Optional<String> successor = Optional.empty();
        if (isFirstAfterRestore(later, previous, member)) {
            open.clear();
        } else if (before.isEmpty() && isReplacedBy(previous, later, data)) {
            open.add(previous);
            successor = Optional.of(earlier.clusterId());
        } else if (open.size() == before.size()
                && (isCertainlyLost(earlier.fingerprint(), data) || lacksLoggedWrites)) {
            // A cluster that has returned to the data from before a loss is expected to lack the writes since then.
            open.addFirst(previous);
        }
        var logged = new TreeMap<>(known.logged());
        if (hasLoggedWrites) {
            logged.put(previous.name().baseName(), log.revision());
        }
        // A shipper that was down finds a divergence only after other backups may have been taken.
        chain.stream()
                .filter(backup ->
                        logs.apply(backup).diverged() && logs.apply(backup).revision() > Math.max(1, backup.revision()))
                .findFirst()
                .filter(backup -> !backup.equals(previous) && !backup.isLossAccepted())
                .filter(backup -> Stream.of(known.open(), known.ended())
                        .noneMatch(names -> names.contains(backup.name().baseName())))
                .filter(backup -> getSnapshot(backup).clusterId().equals(later.clusterId()))
                .ifPresent(backup -> {
                    open.add(backup);
                    logged.put(backup.name().baseName(), logs.apply(backup).revision());
                });
        logged.keySet().retainAll(listNames(open.stream()));
        var ended = Stream.concat(select(all, known.open()), select(all, known.ended()))
                .filter(backup -> !open.contains(backup));
        return new Loss(listNames(open.stream()), listNames(ended), successor, logged);
    }

    /** Within one cluster, a compaction alone can make the relation unknown, which is no evidence of a loss. */
    private static boolean isCertainlyLost(DataFingerprint earlier, DataFingerprint later) {
        return later.mayLackWritesOf(earlier)
                && !earlier.hasNeverStoredKey()
                && (earlier.isAheadOf(later)
                        || later.compareWith(earlier) == DataRelation.DIVERGED
                        || !later.clusterId().equals(earlier.clusterId()));
    }

    /** Returns the snapshots of a cluster ID up to a backup, including those of a replaced site. */
    private List<Snapshot> listSnapshotsOf(String clusterId, Backup last) {
        var replaced =
                all.stream().filter(backup -> findLoss(backup).successor().isPresent());
        return Stream.concat(chain.stream(), replaced)
                .filter(backup -> !backup.isNewerThan(last.name()))
                .map(BackupLosses::getSnapshot)
                .filter(snapshot -> snapshot.clusterId().equals(clusterId))
                .toList();
    }

    private static List<ClusterRecord> listRecords(Snapshot snapshot) {
        return snapshot.side().map(BackupSide::records).orElse(List.of());
    }

    /** Returns the record of the restore that has created the cluster, unless the cluster has lost that data since. */
    private static Optional<ClusterRecord> findRestore(Snapshot snapshot) {
        return listRecords(snapshot).reversed().stream()
                .filter(record -> record.cluster().equals(snapshot.clusterId())
                        && record.restore()
                                .filter(restore -> restore.first() <= Math.max(1, snapshot.revision()))
                                .isPresent())
                .findFirst();
    }

    /** A backup without SSH may have no record of the restore. The revision bump then shows the restore. */
    private boolean isFirstAfterRestore(Snapshot later, Backup previous, UnaryOperator<DataFingerprint> member) {
        var earlier = getSnapshot(previous);
        var record = findRestore(later).orElse(null);
        if (record != null) {
            // A replaced site may come from a restore too. If the runs knew nothing of each other, their IDs have the
            // times.
            return !findRestore(earlier).equals(Optional.of(record))
                    && findRestore(earlier).stream()
                            .allMatch(other -> !other.predecessors().contains(record.run())
                                    && (listRecords(later).contains(other)
                                            || other.run().compareTo(record.run()) < 0))
                    && listSnapshotsOf(later.clusterId(), previous).stream()
                            .noneMatch(it -> listRecords(it).contains(record)
                                    || it.revision()
                                            >= record.restore().orElseThrow().first());
        }
        return Stream.concat(Stream.of(previous), listOpen(previous).stream())
                        .flatMap(backup -> backup.findSnapshotContent().stream())
                        .anyMatch(source -> {
                            var data = member.apply(source.fingerprint());
                            return data.isRestoreAfter(source.fingerprint())
                                    && (data.sharesWriteWith(source.fingerprint())
                                            || later.sharesPeerUrlWith(source.members()));
                        })
                && listSnapshotsOf(later.clusterId(), previous).isEmpty();
    }

    /** Returns whether a restore has created the cluster of a backup on other hosts than those of a later snapshot. */
    private boolean isReplacedBy(Backup backup, Snapshot later, DataFingerprint data) {
        var other = getSnapshot(backup);
        if (other.clusterId().equals(later.clusterId()) || other.sharesPeerUrlWith(later.members())) {
            return false;
        }
        boolean isPredecessor = !listSnapshotsOf(later.clusterId(), backup).isEmpty();
        return findRestore(other).isPresent()
                ? isPredecessor || data.mayLackWritesOf(other.fingerprint())
                : other.fingerprint().isRestoreAfter(data)
                        && (isPredecessor || data.sharesWriteWith(other.fingerprint()));
    }

    /**
     * Returns the backups among which the operator must choose instead of a backup, or an empty list if it has no open
     * loss. The last usable backup before the first loss comes first, and the given backup comes last.
     */
    public List<Backup> listChoices(Backup newest) {
        var choices = new LinkedHashSet<Backup>();
        for (var lost : listOpen(newest).reversed()) {
            choices.add(chain.stream()
                    .filter(backup -> !backup.isNewerThan(lost.name()))
                    .filter(Backup::isUsable)
                    .findFirst()
                    .orElse(lost));
        }
        if (!choices.isEmpty()) {
            choices.add(newest);
        }
        return List.copyOf(choices);
    }

    /** Returns whether a run has restored the data from before a loss, and the restored cluster has no backup yet. */
    boolean isRestoredSince(Backup before, Backup after, List<Lineage> journals) {
        long logged = findLoss(after).logged().getOrDefault(before.name().baseName(), before.revision());
        return journals.stream()
                .flatMap(lineage -> lineage.records().stream())
                .filter(record -> record.replaces().contains(getSnapshot(after).clusterId())
                        && chain.stream()
                                .map(BackupLosses::getSnapshot)
                                .noneMatch(snapshot -> listRecords(snapshot).contains(record)
                                        || snapshot.clusterId().equals(record.cluster())))
                .flatMap(record -> record.restore().stream())
                .anyMatch(restore -> restore.snapshot() == before.revision()
                        || restore.snapshot() == logged
                        || (restore.snapshot() > before.revision() && before.revision() > after.revision()));
    }
}
