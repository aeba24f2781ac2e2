package dev.runbook.etcd.history.old;

import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupManifest.Snapshot;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.core.copies.DataFingerprint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Tracks the backups that no later backup continues, as after a start of etcd with empty directories. Each new backup
 * compares its member with the previous backup and with those that are already tracked, and records the result in its
 * manifest. The record therefore outlives the pruning of the backups in between.
 */
public final class BackupContinuity {
    private final List<Backup> all;

    /** The backups that have a readable manifest. */
    private final List<Backup> backups;

    /** The backups from which the tracked backups are taken over. */
    private final List<Backup> chain;

    /** The backup that a new backup must continue. */
    private final Optional<Backup> previous;

    private final BackupLosses losses;

    /** Takes the backups of one cluster, newest first, and follows the current side. */
    public BackupContinuity(List<Backup> all) {
        this(all, Optional.empty());
    }

    /** Follows the side of a new backup. One side lacks the writes of another, but has not lost them. */
    public BackupContinuity(List<Backup> all, Optional<BackupSide> side) {
        this.all = List.copyOf(all);
        this.backups = all.stream()
                .filter(backup ->
                        !backup.futureDated() && backup.findSnapshotContent().isPresent())
                .toList();
        var sides = new BackupSides(
                all, side.map(it -> new Lineage(it.records())).stream().toList());
        var other = side.filter(it -> it.standing() != BackupSide.Standing.CURRENT);
        Predicate<Backup> isOwn =
                backup -> other.isPresent() ? sides.isOf(backup, other.get()) : sides.isCurrent(backup);
        this.chain = backups.stream().filter(isOwn.or(sides::isCurrent)).toList();
        this.previous = backups.stream().filter(isOwn).findFirst();
        this.losses = new BackupLosses(this.all, chain);
    }

    BackupLosses losses() {
        return losses;
    }

    /**
     * Returns a new snapshot with the result of its comparison with the earlier backups.
     *
     * @param logged returns the writes in the shipped log after a backup
     * @param query returns the evidence from the member that is comparable with an earlier backup
     */
    public Snapshot compare(
            Snapshot snapshot, Function<Backup, StoredLog.LoggedWrites> logged, UnaryOperator<DataFingerprint> query) {
        // Each query makes the member hash its database.
        var answers = new HashMap<DataFingerprint, DataFingerprint>();
        UnaryOperator<DataFingerprint> member = earlier -> answers.computeIfAbsent(earlier, query);
        var loss = previous.map(backup -> losses.assess(snapshot, backup, logged, member))
                .orElse(BackupManifest.Loss.NONE);
        var uncontinued = Stream.concat(loss.open().stream(), compareWithMember(snapshot.members(), member).stream());
        return snapshot.withComparison(uncontinued.distinct().toList(), loss);
    }

    static Optional<List<BackupName>> readRecord(Backup backup) {
        return backup.findSnapshotContent()
                .flatMap(Snapshot::lacksWritesOf)
                .map(names -> names.stream()
                        .flatMap(name -> BackupName.parse(name).stream())
                        .toList());
    }

    private static DataFingerprint toFingerprint(Backup backup) {
        return backup.findSnapshotContent().orElseThrow().fingerprint();
    }

    /** Returns the backups whose writes the newest backup may lack. Backups without a record are compared now. */
    private List<BackupName> listUncontinued() {
        var names = new ArrayList<BackupName>();
        for (int index = 0; index < chain.size(); index++) {
            var recorded = readRecord(chain.get(index));
            if (recorded.isPresent()) {
                names.addAll(recorded.get());
                break;
            }
            if (index + 1 < chain.size()
                    && isLost(chain.get(index + 1), toFingerprint(chain.get(index)), listMembers(chain.get(index)))) {
                names.add(chain.get(index + 1).name());
            }
        }
        return names;
    }

    /** Returns the complete backups whose writes the next one may lack, whatever that one has recorded. */
    Set<BackupName> listLostByComparison() {
        var complete = chain.stream().filter(Backup::hasCompleteSnapshot).toList();
        var names = new HashSet<BackupName>();
        for (int index = 1; index < complete.size(); index++) {
            var later = complete.get(index - 1);
            if (isLost(complete.get(index), toFingerprint(later), listMembers(later))) {
                names.add(complete.get(index).name());
            }
        }
        return names;
    }

    private static List<BackupManifest.Member> listMembers(Backup backup) {
        return backup.findSnapshotContent().orElseThrow().members();
    }

    /** Another cluster that uses the store by mistake may have a revision that looks like the bump of a restore. */
    private static boolean isLost(Backup backup, DataFingerprint later, List<BackupManifest.Member> members) {
        var earlier = toFingerprint(backup);
        var peerUrls = listMembers(backup).stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        boolean isRelated = later.sharesWriteWith(earlier)
                || members.stream().anyMatch(member -> !Collections.disjoint(member.peerUrls(), peerUrls));
        return isRelated ? hasLost(later, earlier) : later.mayLackWritesOf(earlier);
    }

    /** Returns whether a later copy may lack writes of an earlier copy, without a restore that explains the loss. */
    public static boolean hasLost(DataFingerprint later, DataFingerprint earlier) {
        return later.mayLackWritesOf(earlier) && !later.isRestoreAfter(earlier);
    }

    /**
     * Returns the backups whose writes a new backup may lack. A restore does not release a backup that is already tracked, because the
     * restore may have used a backup from after the loss.
     *
     * @param members the current member list
     * @param member returns the evidence from the member that is comparable with an earlier backup
     */
    List<String> compareWithMember(
            List<BackupManifest.Member> members, Function<DataFingerprint, DataFingerprint> member) {
        var tracked = listUncontinued();
        return all.stream()
                .filter(backup -> {
                    // Without its manifest, nothing can show that the member has the writes of a tracked backup.
                    if (!backups.contains(backup)) {
                        return tracked.contains(backup.name())
                                && backup.snapshot().isPresent();
                    }
                    var earlier = toFingerprint(backup);
                    return tracked.contains(backup.name())
                            ? !member.apply(earlier).hasLastWriteOf(earlier)
                            : previous.equals(Optional.of(backup)) && isLost(backup, member.apply(earlier), members);
                })
                .map(backup -> backup.name().baseName())
                .toList();
    }

    /**
     * Returns the backups that pruning must keep. If a tracked backup is damaged, or was never copied to this store, the
     * last usable backup before it is kept too.
     */
    public Set<BackupName> listProtected() {
        var kept = new HashSet<>(losses.listLastBeforeLosses());
        for (var name : listUncontinued()) {
            var earlier = backups.stream()
                    .filter(backup ->
                            backup.hasCompleteSnapshot() && BackupName.OLDEST_FIRST.compare(backup.name(), name) <= 0)
                    .toList();
            Stream.of(earlier.stream(), earlier.stream().filter(backup -> !backup.hasFailedCheck()))
                    .forEach(candidates ->
                            candidates.findFirst().map(Backup::name).ifPresent(kept::add));
        }
        return kept;
    }
}
