package dev.runbook.etcd.history.select;

import static dev.runbook.etcd.history.store.SimulatedSite.Event.ACCEPTANCE;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.BACKUP;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.BACKUP_OF_OTHER_SIDE;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.DAMAGED_BACKUP;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.DAMAGED_LARGE_PIECE;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.DAMAGED_PIECE;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.FAILED_CHECK;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.INTERRUPTED_UPLOAD;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.LOSS;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.PASSED_CHECK;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.RESTORE;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.SHIPPING;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.SNAPSHOT;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.SPLIT;
import static dev.runbook.etcd.history.store.SimulatedSite.Event.WRONG_CLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.store.MemoryStore;
import dev.runbook.etcd.history.store.SimulatedSite;
import dev.runbook.etcd.history.store.SimulatedSite.Event;
import dev.runbook.etcd.history.store.StoreContents;
import dev.runbook.etcd.history.store.StoreCopier;
import dev.runbook.etcd.history.store.StorePruner;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * After any sequence of backups, losses, restores, copies and prunings, every point that the retention promises can still be
 * restored, with its keys. With the listed seeds, the removal of any rule of pruning fails the test. Pass
 * {@code -Dsequences=N} to try the first N seeds instead.
 */
class RetentionPromiseTest {

    private static final int EVENTS = 24;

    /** Each sequence draws its events from one list. The short lists bring together the events that a single rule is about. */
    private static final List<List<Event>> MIXES = List.of(
            List.copyOf(EnumSet.range(BACKUP, INTERRUPTED_UPLOAD)),
            List.of(
                    BACKUP,
                    SNAPSHOT,
                    SNAPSHOT,
                    PASSED_CHECK,
                    FAILED_CHECK,
                    INTERRUPTED_UPLOAD,
                    INTERRUPTED_UPLOAD,
                    DAMAGED_BACKUP,
                    WRONG_CLOCK),
            List.of(SHIPPING, SHIPPING, SHIPPING, SNAPSHOT, FAILED_CHECK, DAMAGED_BACKUP, DAMAGED_PIECE),
            List.of(
                    BACKUP,
                    SNAPSHOT,
                    SNAPSHOT,
                    SHIPPING,
                    LOSS,
                    RESTORE,
                    SPLIT,
                    BACKUP_OF_OTHER_SIDE,
                    FAILED_CHECK,
                    ACCEPTANCE));

    private static final List<List<Event>> RARE_MIXES = List.of(
            List.of(RESTORE, BACKUP, BACKUP_OF_OTHER_SIDE, BACKUP_OF_OTHER_SIDE, BACKUP_OF_OTHER_SIDE),
            List.of(SHIPPING, RESTORE, BACKUP, BACKUP, BACKUP, BACKUP),
            List.of(SHIPPING, SNAPSHOT, SNAPSHOT, SNAPSHOT, BACKUP, FAILED_CHECK, FAILED_CHECK, FAILED_CHECK),
            List.of(SHIPPING, DAMAGED_LARGE_PIECE));

    @Test
    void keepsEveryPromisedPointThroughCopiesAndPruning() throws IOException {
        run(MIXES, 0, 1, 3, 4, 5, 6, 7, 8, 9, 10, 14, 15, 20);
    }

    @Test
    void keepsEveryPromisedPointInRareSituations() throws IOException {
        run(RARE_MIXES, 1, 3, 32, 42);
    }

    @Test
    void keepsLastDrilledBackupWithItsLog() throws IOException {
        var site = new SimulatedSite(new Random(1));
        site.advance(List.of(SHIPPING));
        site.advance(List.of(ACCEPTANCE));
        site.advance(List.of(ACCEPTANCE));
        var drilled = SimulatedSite.open(site.store).readOwnCluster().backups().getFirst();
        BackupVerifier.saveCheckResult(
                site.store,
                drilled,
                new BackupCheckResult(
                        1,
                        drilled.name().baseName(),
                        CheckLevel.DRILLED,
                        site.store.now,
                        true,
                        "",
                        Optional.empty(),
                        Optional.empty()));
        for (int count = 0; count < 12; count++) {
            site.advance(List.of(BACKUP));
        }
        var before = Holdings.read(site.store, site);
        var source = SimulatedSite.open(site.store);
        var policy = new RetentionPolicy(Map.of(RetentionInterval.LAST, 2), Optional.empty(), Optional.empty());
        var expired = new ArrayList<Integer>();

        new StorePruner(
                        source,
                        new BackupRetention(policy, List.of(), source.now()),
                        Duration.ofSeconds(1),
                        true,
                        false)
                .prune(before.cluster(), _ -> {}, log -> expired.add(log.expired()));

        assertDrillCanBeRepeated(before, Holdings.read(site.store, site));
        assertThat(expired.getFirst()).as("the expired pieces after the drill").isPositive();
    }

    private static void run(List<List<Event>> mixes, long... defaults) throws IOException {
        var sequences = Long.getLong("sequences");
        for (long seed :
                sequences == null ? defaults : LongStream.range(0, sequences).toArray()) {
            var random = new Random(seed * 7919);
            var site = new SimulatedSite(random);
            try {
                for (int event = 1; event <= EVENTS; event++) {
                    site.advance(mixes.get(Math.floorMod(seed, mixes.size())));
                    if (random.nextInt(7) == 0 || event == EVENTS) {
                        var before = Holdings.read(site.store, site);
                        copyOneBackup(site, before, random);
                        prune(site, before, random);
                    } else if (random.nextInt(40) == 0) {
                        moveToCopy(site);
                    }
                }
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage() + "\n" + site.events, e);
            }
        }
    }

    /** What a store holds. The entries are those of the intact pieces, found without the rules under test. */
    private record Holdings(RecoverablePoints points, Map<LogPiece.History, RangeSet<Long>> entries) {
        static Holdings read(MemoryStore store, SimulatedSite site) throws IOException {
            var entries = new HashMap<LogPiece.History, RangeSet<Long>>();
            for (var object : store.list(LogPiece.DIRECTORY)) {
                LogPiece.parse(object.name())
                        .filter(piece -> !site.damagedPieces.contains(piece))
                        .ifPresent(piece -> entries.computeIfAbsent(piece.history(), _ -> TreeRangeSet.create())
                                .add(Range.openClosed(
                                        piece.start().index(), piece.end().index())));
            }
            return new Holdings(
                    SimulatedSite.open(store).readOwnLog().checkNewestPieces(store, Long.MAX_VALUE), entries);
        }

        ClusterBackups cluster() {
            return points.cluster();
        }

        RangeSet<Long> findEntries(LogPiece.History history, long afterIndex) {
            return entries.getOrDefault(history, TreeRangeSet.create()).subRangeSet(Range.greaterThan(afterIndex));
        }

        /** A replay also needs the entries that show that the log leads up to the backup. */
        void assertHasLogOf(Backup backup, Holdings before, String promise) {
            long first = backup.findIndex().orElse(0L) - 1000;
            for (var history : before.points.listHistoriesOf(backup)) {
                assertThat(findEntries(history, first))
                        .as("%s: %s", promise, backup.name())
                        .isEqualTo(before.findEntries(history, first));
            }
        }

        void assertHasKeysOf(Backup backup, Holdings before) {
            before.cluster()
                    .findHostFiles(backup)
                    .ifPresent(files -> assertThat(cluster().backups())
                            .as("the keys of %s are in %s", backup.name(), files.name())
                            .anyMatch(other -> other.name().equals(files.name())
                                    && other.hasHostFiles()
                                    && other.hasCompleteSnapshot()));
        }
    }

    private static void copyOneBackup(SimulatedSite site, Holdings before, Random random) throws IOException {
        var complete = before.cluster().listDated().stream()
                .filter(backup -> backup.findProblem().isEmpty())
                .toList();
        if (complete.isEmpty()) {
            return;
        }
        var backup = complete.get(random.nextInt(complete.size()));
        var target = new MemoryStore();
        target.now = site.store.now;
        if (copy(site, StoreContents.of(SimulatedSite.open(site.store), backup), target)) {
            var after = Holdings.read(target, site);
            after.assertHasKeysOf(backup, before);
            after.assertHasLogOf(backup, before, "the log in a copy");
            assertThat(after.cluster().backups())
                    .map(Backup::name)
                    .contains(backup.name())
                    .containsAll(before.cluster().losses().listOpen(backup).stream()
                            .map(Backup::name)
                            .toList());
        }
    }

    private static void moveToCopy(SimulatedSite site) throws IOException {
        var target = new MemoryStore();
        target.now = site.store.now;
        var before = Holdings.read(site.store, site);
        if (copy(site, StoreContents.ofAll(SimulatedSite.open(site.store)), target)) {
            var after = Holdings.read(target, site);
            before.cluster().backups().forEach(backup -> after.assertHasLogOf(backup, before, "the log in a copy"));
            site.store = target;
            site.events.add("copy");
            site.forget();
        }
    }

    /** Returns false if a backup is damaged, which makes the command fail. */
    private static boolean copy(SimulatedSite site, StoreContents contents, MemoryStore target) throws IOException {
        var copier = new StoreCopier(site.store, target, (_, _, _) -> {});
        try {
            for (var backup : contents.backups()) {
                copier.copy(backup);
            }
        } catch (BackupException | BackupStoreException damaged) {
            return false;
        }
        for (var log : contents.logs().entrySet()) {
            copier.copy(log.getKey(), log.getValue());
        }
        return true;
    }

    private static void prune(SimulatedSite site, Holdings before, Random random) throws IOException {
        int last = random.nextInt(1, 4);
        // A size limit of one byte leaves only what is kept whatever the policy.
        boolean isFull = random.nextInt(3) == 0;
        var policy = new RetentionPolicy(
                Map.of(RetentionInterval.LAST, last),
                Optional.empty(),
                Optional.of(1L).filter(_ -> isFull));
        var logRetention = Duration.ofHours(random.nextInt(1, 60));
        var source = SimulatedSite.open(site.store);
        site.events.add("prune " + policy + " " + logRetention);

        new StorePruner(source, new BackupRetention(policy, List.of(), source.now()), logRetention, true, false)
                .prune(before.cluster(), _ -> {}, _ -> {});

        site.forget();
        var after = Holdings.read(site.store, site);
        var remaining = after.cluster().backups().stream().collect(Collectors.toMap(Backup::name, Backup::objects));
        listPromises(before.cluster(), isFull ? 0 : last, source.now())
                .forEach((promise, backups) -> backups.forEach(backup -> assertThat(remaining.get(backup.name()))
                        .as("%s: %s", promise, backup.name())
                        .isEqualTo(backup.objects())));
        var kept = before.cluster().backups().stream()
                .filter(backup -> remaining.containsKey(backup.name()))
                .toList();
        kept.stream().filter(Backup::hasCompleteSnapshot).forEach(backup -> after.assertHasKeysOf(backup, before));
        for (var kind : CheckLevel.values()) {
            assertThat(after.cluster().findLastPassedCheck(kind))
                    .isEqualTo(before.cluster().findLastPassedCheck(kind));
        }
        assertLogIsKept(before, after, kept, logRetention);
        assertDrillCanBeRepeated(before, after);
    }

    private static void assertDrillCanBeRepeated(Holdings before, Holdings after) {
        for (var drill : before.cluster().findLastPassedCheck(CheckLevel.DRILLED).stream()
                .toList()) {
            for (var backup : before.cluster().listDated()) {
                if (backup.checks().contains(drill) && backup.isUsable()) {
                    assertThat(after.cluster().backups())
                            .as("the last drilled backup")
                            .map(Backup::objects)
                            .contains(backup.objects());
                    for (var piece : before.points().listPiecesFrom(backup)) {
                        var entries = Range.openClosed(
                                piece.start().index(), piece.end().index());
                        if (!piece.time().isAfter(drill.at())) {
                            assertThat(after.findEntries(piece.history(), 0).subRangeSet(entries))
                                    .as("the log of the last drill")
                                    .isEqualTo(before.findEntries(piece.history(), 0)
                                            .subRangeSet(entries));
                        }
                    }
                }
            }
        }
    }

    /** Returns the backups that the documentation promises to keep, by promise. */
    private static Map<String, List<Backup>> listPromises(ClusterBackups cluster, int last, Instant now) {
        var judged = cluster.listDated().stream()
                .filter(backup ->
                        !backup.isUnreadable() && !backup.name().taken().isAfter(now))
                .toList();
        var snapshots = judged.stream().filter(Backup::hasCompleteSnapshot).toList();
        var current = snapshots.stream().filter(cluster.sides()::isCurrent).toList();
        var beforeLoss = current.stream()
                .filter(backup -> cluster.losses().listOpen(backup).isEmpty())
                .toList();
        var good = beforeLoss.stream()
                .filter(backup -> backup.findProblem().isEmpty() && !backup.hasFailedCheck())
                .toList();
        var promises = new LinkedHashMap<String, List<Backup>>();
        promises.put("the last backups", take(last, snapshots.stream()));
        promises.put("the last current backups", take(Math.max(1, last), beforeLoss.stream()));
        promises.put("the last good backups", take(Math.max(1, last), good.stream()));
        promises.put(
                "the last verified backup",
                take(1, good.stream().filter(backup -> backup.lastCheck().isPresent())));
        promises.put(
                "the last backups after an open loss",
                take(
                        cluster.findOpenLoss("").isPresent() ? Math.max(1, last) : 0,
                        current.stream().filter(backup -> !beforeLoss.contains(backup))));
        for (var side : cluster.sides().groupUndecided()) {
            promises.put(
                    "the last backups of " + side,
                    take(Math.max(1, last), snapshots.stream().filter(backup -> side.contains(backup.name()))));
        }
        promises.put("the only copy of some writes", listOnlyCopies(cluster));
        promises.put(
                "what cannot be judged",
                cluster.backups().stream()
                        .filter(backup -> !judged.contains(backup))
                        .toList());
        var yesterday = now.minus(Duration.ofDays(1));
        promises.put(
                "an upload that may go on",
                judged.stream()
                        .filter(backup -> !backup.hasCompleteSnapshot())
                        .filter(backup -> backup.name().taken().isAfter(yesterday)
                                || good.stream()
                                        .noneMatch(other -> other.name()
                                                .taken()
                                                .isAfter(backup.name().taken()))
                                || backup.parts().stream()
                                        .flatMap(part -> part.data().stream())
                                        .anyMatch(data -> data.modified().isAfter(yesterday)))
                        .toList());
        for (var backup : cluster.listDated()) {
            backup.hostFileParts().stream()
                    .filter(part -> part.findProblem().isEmpty())
                    .forEach(part -> promises.putIfAbsent("the newest files of " + part.name(), List.of(backup)));
        }
        return promises;
    }

    /** Returns the backups before the losses that the newest manifest records, and the last backup of each other side. */
    private static List<Backup> listOnlyCopies(ClusterBackups cluster) {
        var lost = cluster.streamCurrent()
                .flatMap(backup -> backup.findSnapshotContent().stream())
                .limit(1)
                .flatMap(snapshot -> snapshot.loss().stream())
                .flatMap(loss -> Stream.concat(loss.open().stream(), loss.ended().stream()))
                .toList();
        var snapshots =
                cluster.listDated().stream().filter(Backup::hasCompleteSnapshot).toList();
        return snapshots.stream()
                .filter(backup -> lost.contains(backup.name().baseName())
                        || (!cluster.sides().isCurrent(backup)
                                && snapshots.stream()
                                        .noneMatch(newer -> newer.isNewerThan(backup.name())
                                                && cluster.sides().isSameSide(newer, backup))))
                .toList();
    }

    private static List<Backup> take(int count, Stream<Backup> newestFirst) {
        return newestFirst.limit(count).toList();
    }

    private static void assertLogIsKept(Holdings before, Holdings after, List<Backup> kept, Duration retention) {
        var newest = before.points().findNewestBase();
        for (var history : before.entries().keySet()) {
            if (newest.filter(base -> !history.start().isAfter(base.name().taken()))
                    .isEmpty()) {
                assertThat(after.findEntries(history, 0))
                        .as("the log whose backup is missing")
                        .isEqualTo(before.findEntries(history, 0));
            }
        }
        assertThat(after.points().findLastPiece().map(LogPiece::end))
                .as("the entry that a shipper continues")
                .isEqualTo(before.points().findLastPiece().map(LogPiece::end));
        listOnlyCopies(before.cluster())
                .forEach(backup -> after.assertHasLogOf(backup, before, "the log with lost writes"));
        var limit = newest.map(base -> base.name().taken().minus(retention)).orElse(Instant.MIN);
        for (var backup : kept) {
            // The log after a backup goes once a good later backup of its history, or the end of that history, has
            // passed the limit.
            boolean isExpired = kept.stream()
                            .anyMatch(later -> later.isNewerThan(backup.name())
                                    && !later.name().taken().isAfter(limit)
                                    && later.findIndex().isPresent()
                                    && later.determineIntegrityStatus() != IntegrityStatus.CHECK_FAILED)
                    || before.points().listPiecesOf(backup).stream()
                            .allMatch(piece -> piece.time().isBefore(limit));
            if (!isExpired && before.points().listHistoriesOf(backup).size() == 1) {
                after.assertHasLogOf(backup, before, "the log within the retention");
            }
        }
    }
}
