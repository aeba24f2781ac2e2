package dev.runbook.etcd.history.old;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.UnreachablePointException.Reason;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.archive.ListingAccess;
import dev.runbook.etcd.history.select.ArchivePoints;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LatestBackups;
import dev.runbook.etcd.history.select.LatestBackups.Choice;
import dev.runbook.etcd.history.select.LogRetention;
import dev.runbook.etcd.history.select.RecoverablePoints;
import dev.runbook.etcd.history.select.ReplayBases;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.store.MemoryStore;
import dev.runbook.etcd.history.store.SimulatedSite;
import dev.runbook.etcd.history.store.StorePruner;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the selection with the code that it has replaced. The classes of this package are that code. */
@Tag("slow")
class OracleTest {
    private static final int HISTORIES = Integer.getInteger("histories", 10_000);

    private final Map<String, Integer> counts = new TreeMap<>();
    private final Map<String, String> differences = new TreeMap<>();
    private int seed;

    /** Whether the new code reads and prunes the store itself. That takes threads, so it usually gets what the old code has read. */
    private boolean readsStore;

    private void count(String subject) {
        counts.merge(subject, 1, Integer::sum);
    }

    /** Compares two answers. A difference is accepted only with the name of a known exception. */
    private void compare(String subject, Object old, Object now, String exception) {
        if (String.valueOf(old).equals(String.valueOf(now))) {
            count("same: " + subject);
        } else if (!exception.isEmpty()) {
            if (!counts.containsKey("EXCEPTION in " + subject + ": " + exception)) {
                System.out.println("oracle example of " + exception + "\n  old " + old + "\n  new " + now);
            }
            count("EXCEPTION in " + subject + ": " + exception);
        } else {
            count("DIFFERENT: " + subject);
            if (differences.keySet().stream()
                            .filter(key -> key.startsWith(subject + " @"))
                            .count()
                    < 3) {
                differences.put(subject + " @" + seed, "\n  old " + old + "\n  new " + now + "\n");
            }
        }
    }

    private void compare(String subject, Object old, Object now) {
        compare(subject, old, now, "");
    }

    private static String answer(Callable<Object> question) throws Exception {
        try {
            return String.valueOf(question.call());
        } catch (IOException e) {
            return "refused " + e.getClass().getSimpleName() + ": " + e.getMessage();
        }
    }

    private static List<String> names(Stream<Backup> backups) {
        return backups.map(backup -> backup.name().baseName()).toList();
    }

    @Test
    void agreesWithOldCode(@TempDir Path directory) throws Exception {
        LocalBinaries.run(directory, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "key");
        var key = SshSigner.read(directory.resolve("key"), Optional.empty());
        // The store after each further event is one history.
        while (seed < HISTORIES) {
            var random = new Random(seed * 7919L);
            var signer = Optional.of(key).filter(_ -> seed % 500 == 0);
            var site = new SimulatedSite(random, signer);
            BackupCatalog.PARSED.clear();
            site.advance();
            site.advance();
            for (int event = 0; event < 10; event++, seed++) {
                site.advance();
                if (seed % 1000 == 0) {
                    System.out.println("progress " + seed + " " + Instant.now());
                }
                readsStore = seed % 47 == 0;
                compareStore(
                        site,
                        new StoreSource(
                                site.store,
                                signer.isPresent() ? Optional.of(key.toAllowedSigners()) : Optional.empty(),
                                site.store.now),
                        random);
                compareArchive(random);
            }
        }
        System.out.println("oracle CPU ms "
                + java.lang.management.ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000);
        counts.forEach((subject, count) -> System.out.println("oracle " + count + " " + subject));
        differences.forEach((subject, text) -> System.out.println("oracle " + subject + text));
        assertThat(differences.keySet()).isEmpty();
    }

    private record Operator(List<Lineage> journals, Optional<Integer> choice, boolean agrees)
            implements SideEvidence, dev.runbook.etcd.history.select.SideEvidence {
        @Override
        public List<Lineage> readJournalLineages() {
            return journals;
        }

        @Override
        public Optional<Integer> askForBackup(List<String> descriptions) {
            return choice.map(index -> index % descriptions.size());
        }

        @Override
        public Optional<Integer> askAfterLoss(List<String> descriptions) {
            return askForBackup(descriptions);
        }

        @Override
        public boolean confirm(List<String> lines) {
            return agrees;
        }
    }

    private void compareStore(SimulatedSite site, StoreSource source, Random random) throws Exception {
        var store = site.store;
        var oldClusters =
                BackupCatalog.read(store, source.signers(), source.now()).clusters();
        var cluster = readsStore
                ? source.readOwnCluster()
                : ClusterBackups.of(
                        "prod",
                        oldClusters.stream()
                                .flatMap(it -> Stream.concat(it.backups().stream(), it.removed().stream()))
                                .toList());
        if (oldClusters.isEmpty()) {
            compare("empty store", List.of(), cluster.backups());
            return;
        }
        var old = oldClusters.getFirst();
        if (readsStore) {
            compare(
                    "catalog",
                    old.backups().stream().map(OracleTest::describe).toList(),
                    cluster.backups().stream().map(OracleTest::describe).toList());
        }
        compare("reliable backups", names(old.streamReliableBackups()), names(cluster.streamReliable()));
        compare("open loss", old.findLossOfNewestBackup("/prod"), cluster.findOpenLoss("/prod"));
        cluster.findOpenLoss("").ifPresent(_ -> count("with an open loss"));
        cluster.backups().stream()
                .filter(backup -> !cluster.sides().isCurrent(backup))
                .findAny()
                .ifPresent(_ -> count("with another side"));

        var oldLog = StoredLog.read(store, old, source.signers(), source.now());
        boolean includesVersions = random.nextBoolean();
        if (includesVersions) {
            oldLog.addEarlierVersions(store);
        }
        oldLog.checkNewestPieces(store, StoredLog.CHECKED_BYTES);
        var points = convert(oldLog, cluster, source);
        if (readsStore) {
            var log = source.readLog(cluster);
            if (includesVersions) {
                log.addEarlierVersions(store);
            }
            compare(
                    "checked pieces",
                    points.listPeriods(),
                    log.checkNewestPieces(store, StoredLog.CHECKED_BYTES).listPeriods());
            compare("failures", oldLog.listWarnings(), log.listWarnings());
        }
        compare(
                "periods",
                oldLog.listPeriods().stream()
                        .map(it -> it.base().name() + " " + it.window() + it.lastIndex())
                        .toList(),
                points.listPeriods().stream()
                        .map(it -> it.base().name() + " " + it.window() + it.lastIndex())
                        .toList());
        compare("newest point", oldLog.findNewestPoint(), points.findNewestPoint());
        compare(
                "warnings",
                oldLog.listWarnings().stream()
                        .skip(oldLog.describeFailures().size())
                        .toList(),
                points.listWarnings());
        points.findGap().ifPresent(_ -> count("with a gap"));
        points.listPeriods().stream().findAny().ifPresent(_ -> count("with a period"));
        compare(
                "end of the log after each backup",
                old.backups().stream()
                        .map(backup -> oldLog.findLastPieceAfter(backup)
                                        .map(piece -> piece.toEndOfLog(oldLog.isLost(piece, backup)))
                                + " " + oldLog.describeWritesAfter(backup) + oldLog.findEndOfHistory(backup))
                        .toList(),
                cluster.backups().stream()
                        .map(backup -> points.findEndOfLogAfter(backup) + " " + points.describeWritesAfter(backup)
                                + points.findEndOfHistory(backup))
                        .toList());
        compareLatest(site, source, oldLog, points, random);
        comparePruning(store, source, old, cluster, random);
    }

    private static RecoverablePoints convert(StoredLog log, ClusterBackups cluster, StoreSource source) {
        return new RecoverablePoints(
                cluster,
                log.histories().values().stream()
                        .flatMap(List::stream)
                        .map(OracleTest::convert)
                        .toList(),
                log.unusable.keySet().stream().map(OracleTest::convert).collect(Collectors.toSet()),
                log.listRecords(),
                source.now());
    }

    private static dev.runbook.etcd.history.select.LogPiece convert(LogPiece old) {
        return new dev.runbook.etcd.history.select.LogPiece(
                new dev.runbook.etcd.history.select.LogPiece.History(
                        old.history().start(), ClusterId.parse(old.history().clusterId())),
                new dev.runbook.etcd.history.select.LogPiece.Position(
                        old.start().index(), old.start().fingerprint()),
                new dev.runbook.etcd.history.select.LogPiece.Position(
                        old.end().index(), old.end().fingerprint()),
                old.revision(),
                old.time(),
                old.size(),
                old.hash(),
                old.encrypted());
    }

    /** Takes the same steps as the new BackupFinder, without reading the store. */
    private Choice choose(StoreSource source, ClusterBackups cluster, Operator operator, Optional<Boolean> verified)
            throws IOException {
        if (readsStore) {
            var finder = new dev.runbook.etcd.history.store.BackupFinder(source, operator);
            return verified.isPresent()
                    ? finder.find(new BackupSelector.LatestBackupSelector(verified.get()))
                    : finder.findBases();
        }
        var listed = Stream.concat(cluster.backups().stream(), cluster.removed().stream())
                .map(Backup::name)
                .toList();
        var newest = cluster.backups().stream()
                .limit(1)
                .filter(backup -> verified.isPresent()
                        && LatestBackups.isSufficient(backup, verified.get(), listed, operator.journals()))
                .toList();
        var store = new LatestBackups.Store(
                source.store().url(), source.store().url(), source.signers().isPresent(), source.now());
        var latest = new LatestBackups(
                newest.isEmpty() ? cluster : ClusterBackups.of("prod", newest), store, operator.journals(), operator);
        return verified.isPresent() ? latest.chooseBackup(verified.get()) : latest.chooseBases();
    }

    private static String describe(Backup backup) {
        return backup.name() + " " + backup.findProblem() + backup.checks() + backup.futureDated()
                + backup.isUnreadable() + backup.objects().size()
                + backup.parts().size();
    }

    private void compareLatest(
            SimulatedSite site, StoreSource source, StoredLog oldLog, RecoverablePoints points, Random random)
            throws Exception {
        var cluster = points.cluster();
        var operator = new Operator(
                random.nextBoolean() ? site.listJournals() : List.of(),
                Optional.of(random.nextInt(2)).filter(_ -> random.nextBoolean()),
                random.nextBoolean());
        // Only the code that reads the store mentions hidden backups.
        var store = readsStore ? site.store : site.store.copyCurrent();
        var selector = new BackupSelector.LatestBackupSelector(random.nextInt(5) == 0);
        var oldLatest = answer(() -> {
            var found = BackupFinder.findBackup(store, selector, source.signers(), source.now(), operator);
            return found.backup().name().baseName() + " " + found.notes() + found.uncontinued();
        });
        var latest = answer(() -> {
            var found = choose(source, cluster, operator, Optional.of(selector.verified()));
            return found.backup().name().baseName() + " " + found.notes() + found.uncontinued();
        });
        var oldBases = new ArrayList<Backup>();
        var bases = new ArrayList<Backup>();
        var oldAnswer = answer(() -> {
            oldBases.addAll(
                    BackupFinder.listRestorableBackups(store, source.signers(), source.now(), operator, _ -> {}));
            return names(oldBases.stream());
        });
        var answer = answer(() -> {
            bases.addAll(choose(source, cluster, operator, Optional.empty()).backups());
            return names(bases.stream());
        });
        compare("latest", oldLatest, latest, explainLatest(oldLatest, latest, oldAnswer));
        compare(
                "bases",
                oldAnswer.replaceFirst(":.*", ""),
                answer.replaceFirst(":.*", ""),
                explainBases(cluster, oldAnswer, answer));
        if (!bases.isEmpty()) {
            compareReplay(bases, oldLog, points, operator, random);
        }
    }

    private static String explainLatest(String old, String now, String oldBases) {
        boolean isRefusedAsReplayWas = now.startsWith("refused") && now.equals(oldBases);
        boolean isChosenAsForReplay = !now.startsWith("refused")
                && oldBases.contains(now.replaceFirst(" .*", ""))
                && !oldBases.contains(old.replaceFirst(" .*", ""));
        return isRefusedAsReplayWas || isChosenAsForReplay ? "latest now agrees with the old choice for a replay" : "";
    }

    private static String explainBases(ClusterBackups cluster, String old, String now) {
        if (old.contains("cannot be read")
                && cluster.backups().stream()
                        .anyMatch(backup -> !cluster.losses().listOpen(backup).isEmpty())) {
            return "an unreadable backup between the two choices after a loss needs no consent";
        }
        var newest = cluster.listDated().stream().filter(Backup::hasCompleteSnapshot);
        return newest.takeWhile(backup ->
                                backup.hasFailedCheck() || !cluster.sides().isCurrent(backup))
                        .anyMatch(Backup::hasFailedCheck)
                ? "the newest backup decides about a loss even if it has failed its check"
                : "";
    }

    /** Repeats the rules of the former ReplayFactCollector and ShippedLogReader. */
    private void compareReplay(
            List<Backup> all, StoredLog oldLog, RecoverablePoints points, Operator operator, Random random) {
        var near = all.get(random.nextInt(all.size()));
        var target = createTarget(
                random,
                near.revision() + random.nextInt(-1, 2) * random.nextInt(900),
                near.name().taken().plusSeconds(random.nextInt(-1, 2) * (long) random.nextInt(50_000)));
        var members = CurrentCluster.decide(
                List.of(),
                operator.journals().stream()
                        .flatMap(it -> it.records().stream())
                        .toList(),
                Optional.empty());
        var earlier = all.stream()
                .filter(backup -> switch (target) {
                    case RecoveryTarget.Revision(var revision) -> backup.revision() <= revision;
                    case RecoveryTarget.Time(var time) -> !backup.name().taken().isAfter(time);
                    case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> true;
                })
                .sorted(Comparator.comparing(backup -> members.isReplaced("", StoredLog.getClusterId(backup), "")))
                .toList();
        var old = earlier.isEmpty() ? List.of(all.getLast()) : earlier;
        var bases = ReplayBases.select(all, target, members);
        compare("order of the bases", names(old.stream()), names(bases.backups().stream()));
        var first = old.getFirst();
        compare(
                "stand-ins",
                names(old.stream()
                        .skip(1)
                        .filter(it -> StoredLog.getClusterId(it).equals(StoredLog.getClusterId(first))
                                && hasTarget(
                                        oldLog,
                                        it,
                                        new RecoveryTarget.Time(first.name().taken())))),
                names(bases.listStandIns(points).stream()));
        compare(
                "fallbacks",
                names(old.stream().skip(1).dropWhile(it -> !hasTarget(oldLog, it, target))),
                names(bases.skipFirst(Reason.OUTSIDE_WINDOW, points).stream().flatMap(it -> it.backups().stream())));
        var oldFiles = old.stream().filter(Backup::hasHostFiles).findFirst();
        compare(
                "host files",
                oldFiles.map(Backup::name),
                bases.findHostFiles().map(Backup::name),
                oldFiles.filter(Backup::hasFailedCheck).isPresent()
                        ? "earlier host files that have failed their check come last"
                        : "");
        compare(
                "pieces to read",
                oldLog.listChain(first, first.findIndex().orElse(0L)).stream()
                        .map(LogPiece::name)
                        .toList(),
                points.listChain(first, first.findIndex().orElse(0L)).stream()
                        .map(it -> it.name())
                        .toList());
    }

    private static RecoveryTarget createTarget(Random random, long revision, Instant time) {
        return List.of(
                        new RecoveryTarget.Latest(),
                        new RecoveryTarget.Revision(revision),
                        new RecoveryTarget.Time(time))
                .get(random.nextInt(3));
    }

    private static boolean hasTarget(StoredLog log, Backup base, RecoveryTarget target) {
        return log.findPeriod(base)
                .map(StoredLog.Period::window)
                .filter(window -> switch (target) {
                    case RecoveryTarget.Revision(var revision) ->
                        window.firstRevision() <= revision && revision <= window.lastRevision();
                    case RecoveryTarget.Time(var time) -> window.start().isBefore(time) && time.isBefore(window.end());
                    case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> false;
                })
                .isPresent();
    }

    private void comparePruning(
            MemoryStore store, StoreSource source, ClusterBackupCatalog old, ClusterBackups cluster, Random random)
            throws IOException {
        var interval = random.nextBoolean() ? RetentionInterval.LAST : RetentionInterval.DAILY;
        var policy = new RetentionPolicy(
                Map.of(interval, random.nextInt(1, 4)),
                Optional.empty(),
                Optional.of(3000L).filter(_ -> random.nextInt(4) == 0));
        var logRetention = Duration.ofHours(random.nextInt(1, 60));
        var named = old.listProtected().stream()
                .filter(_ -> random.nextInt(5) == 0)
                .map(BackupName::baseName)
                .toList();
        boolean includesVersions = readsStore && random.nextInt(3) == 0;

        var oldStore = store.copy();
        var oldLog = StoredLog.read(oldStore, old, source.signers(), source.now());
        var oldDecisions = new ArrayList<BackupPruner.PruneDecision>();
        new BackupPruner(old)
                .prune(oldStore, policy, named, true, source.now(), (decision, _) -> oldDecisions.add(decision));
        var oldKept = oldDecisions.stream()
                .filter(BackupPruner.PruneDecision::kept)
                .map(BackupPruner.PruneDecision::backup)
                .toList();
        new LogPruner(oldLog, oldKept, old.listProtected(), logRetention).prune(oldStore, true, includesVersions);

        var newStore = store.copy();
        var newSource = new StoreSource(newStore, source.signers(), source.now());
        var retention = new BackupRetention(policy, named, source.now());
        var decisions = new ArrayList<BackupRetention.Decision>();
        if (readsStore) {
            new StorePruner(newSource, retention, logRetention, true, includesVersions)
                    .prune(cluster, result -> decisions.add(result.decision()), _ -> {});
        } else {
            decisions.addAll(retention.decide(cluster));
            var kept = new ArrayList<>(cluster.backups());
            for (var decision : decisions) {
                if (!decision.kept()) {
                    BackupRetention.listObjectsToDelete(cluster, decision.backup(), kept)
                            .forEach(newStore::delete);
                    kept.remove(decision.backup());
                }
            }
            cluster.removed()
                    .forEach(checks -> BackupRetention.listObjectsToDelete(cluster, checks, cluster.backups())
                            .forEach(newStore::delete));
            var listed = StoredLog.read(store, old, source.signers(), source.now());
            var pieces = new LogRetention(convert(listed, cluster, source), kept, logRetention)
                    .decide(
                            _ -> false,
                            cover -> listed.check(
                                    store, List.of(LogPiece.parse(cover.name()).orElseThrow())));
            Stream.concat(pieces.expired().stream(), pieces.superseded().stream())
                    .forEach(piece -> newStore.delete(piece.name()));
        }
        if (includesVersions) {
            new LeftoverPruner(oldStore, true, source.now(), _ -> {}, _ -> {})
                    .pruneEarlierVersions(policy, named, source.signers(), List.of());
            new dev.runbook.etcd.history.store.LeftoverPruner(newSource, true, _ -> {}, _ -> {})
                    .pruneEarlierVersions(retention, List.of());
        }

        var exception = "";
        boolean keepsMore = true;
        for (int index = 0; index < decisions.size(); index++) {
            var before = oldDecisions.get(index);
            var after = decisions.get(index);
            if (before.kept() != after.kept()) {
                boolean isAboutKeys =
                        (before.kept() ? before.reason() : after.reason()).startsWith("last host files before");
                keepsMore &= after.kept();
                exception = isAboutKeys
                        ? "the host files that a restore uses are kept" + (keepsMore ? "" : ", instead of others")
                        : "";
                if (!isAboutKeys) {
                    break;
                }
            }
        }
        compare("objects after pruning", listAll(oldStore), listAll(newStore), exception);
        if (listAll(newStore).size() < listAll(store).size()) {
            count("with a deletion");
        }
        if (newStore.list("log/").size() < store.list("log/").size()) {
            count("with a deleted piece");
        }
    }

    private static List<String> listAll(MemoryStore store) {
        return Stream.concat(store.list("").stream(), store.listEarlierVersions("").stream())
                .map(StoredObject::name)
                .toList();
    }

    private void compareArchive(Random random) {
        var oldLogs = new ArrayList<ArchivedLog>();
        var logs = new ArrayList<dev.runbook.etcd.history.select.ArchivedLog>();
        for (var host : List.of("a", "b", "c").subList(0, random.nextInt(1, 4))) {
            var listing = createListing(host, random);
            var old = HostArchive.parse(host, "/archive", listing);
            var now = ListingAccess.parse(host, "/archive", listing);
            compare("archive listing", old.status() + " " + old.logs(), now.status() + " " + now.logs());
            oldLogs.addAll(old.logs());
            logs.addAll(now.logs());
        }
        var records = random.nextBoolean()
                ? List.of(new ClusterRecord("run", "2", List.of("1"), List.of(), List.of(), Optional.empty()))
                : List.<ClusterRecord>of();
        var members = CurrentCluster.decide(List.of(), records, Optional.empty());
        var old = new ArchiveChoice(Timeline.group(oldLogs, members), new ArrayList<>());
        var notes = new ArrayList<String>();
        var now = new ArchivePoints(dev.runbook.etcd.history.select.Timeline.group(logs, members), notes::add);
        var target = createTarget(random, random.nextInt(900), Instant.ofEpochSecond(random.nextInt(1000)));
        var oldChoice = old.selectTimelines(target).stream()
                .map(timeline -> {
                    old.reportLaterHistories(timeline, target);
                    old.reportOtherHistories(timeline, target);
                    return timeline.describe()
                            + ArchiveChoice.listSnapshotsBefore(timeline, target)
                            + timeline.findIndexAfter(target);
                })
                .toList();
        var choice = now.select(target).stream()
                .map(timeline -> {
                    now.reportLaterHistories(timeline, target);
                    now.reportOtherHistories(timeline, target);
                    return timeline.describe()
                            + ArchivePoints.listSnapshotsBefore(timeline, target)
                            + timeline.findIndexAfter(target);
                })
                .toList();
        compare("archived snapshots", oldChoice + " " + old.failures(), choice + " " + notes);
        var windows = now.timelines().stream()
                .flatMap(timeline -> timeline
                        .findWindows(
                                _ -> {
                                    throw new IOException("unread");
                                },
                                _ -> {})
                        .stream())
                .toList();
        compare(
                "archived periods",
                old.all().stream()
                        .flatMap(timeline -> timeline
                                .findWindows(
                                        _ -> {
                                            throw new IOException("unread");
                                        },
                                        _ -> {})
                                .stream())
                        .toList(),
                windows);
        windows.stream().findAny().ifPresent(_ -> count("with an archived period"));
    }

    private static String createListing(String host, Random random) {
        var text = new StringBuilder(random.nextBoolean() ? "installed\nnow 2000\n" : "");
        text.append(
                List.of("status 1990 ok\n", "status 1990 floor: full\n", "", "loss 5 disk-full 1 9\nloss 6 damaged x\n")
                        .get(random.nextInt(4)));
        int time = random.nextInt(20);
        for (int number = 1, logs = random.nextInt(1, 4); number <= logs; number++) {
            var log = "log-" + number + "-" + time;
            int cluster = random.nextInt(1, 3);
            int index = random.nextInt(1, 200);
            for (int sequence = 0, segments = random.nextInt(1, 4); sequence < segments; sequence++) {
                var segment = "%016x-%016x.wal".formatted(sequence, index);
                var path = log + "/" + segment + (random.nextInt(8) == 0 ? ".open.zst" : ".zst");
                if (random.nextInt(10) > 0) {
                    text.append("file " + path + " 1 " + time + "\n");
                }
                if (random.nextInt(15) == 0) {
                    text.append("damaged " + path + "\n");
                }
                if (sequence == 0 || random.nextBoolean()) {
                    text.append(
                            "file %s/snapshot-%016x-%d-%d.db.zst 1 1\n".formatted(log, index, time, index * cluster));
                }
                for (int mark = 0; mark < 2; mark++) {
                    text.append("mark " + log + " " + time + " " + index + " " + index * cluster + " " + segment
                            + " db " + cluster + " " + (int) host.charAt(0) + "\n");
                    index += random.nextInt(1, 60);
                    time += random.nextInt(1, 90);
                }
            }
            if (random.nextInt(4) == 0) {
                text.append("file " + log + "/lost-" + time + " 0 0\n");
            }
        }
        return text.toString();
    }
}
