package dev.runbook.etcd.history.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector.LatestBackupSelector;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.BackupLosses;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LatestAfterLossException;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RecoverablePoints;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.select.SideEvidence;
import dev.runbook.etcd.history.select.UnknownLatestException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows a store through losses, restores and pruning. {@link BackupContinuityTest} has the evidence of real members. */
class BackupLossesTest {
    private static final long BUMP = 1_000_000;

    private final FileSystemBackupStore store;
    private final SampleBackups samples;
    private Instant time = SampleBackups.NOW.minus(Duration.ofDays(2));
    private boolean canList = true;
    private long loggedRevision;
    private boolean readsLog;

    BackupLossesTest(@TempDir Path directory) throws Exception {
        store = new FileSystemBackupStore(directory.resolve("prod"));
        samples = new SampleBackups(store, directory);
    }

    /** A cluster of one member, which still has the writes of the given revisions. */
    private record Cluster(String id, String host, long revision, List<Long> writes, List<ClusterRecord> records) {
        Cluster at(long later, Long... remaining) {
            return new Cluster(id, host, later, Arrays.asList(remaining), records);
        }

        Cluster restore(String newId, String newHost, long first) {
            var record = new ClusterRecord(
                    "run-" + newId,
                    newId,
                    newHost.equals(host) ? List.of(id) : List.of(),
                    List.of(),
                    List.of(),
                    Optional.of(new ClusterRecord.RestoredRevisions(revision, first)));
            return new Cluster(newId, newHost, first, writes, List.of(record));
        }

        Cluster withoutRecords() {
            return new Cluster(id, host, revision, writes, List.of());
        }
    }

    private static final Cluster GOOD = new Cluster("a", "cp1", 50, List.of(10L, 50L), List.of());
    private static final Cluster EMPTY = GOOD.at(1);

    private BackupName backUp(Cluster cluster, String... hosts) throws Exception {
        time = time.plusSeconds(3600);
        var urls = List.of("https://" + cluster.host + ":2380");
        var member = ObservedMember.ofStatus(
                cluster.host,
                cluster.id,
                "1",
                urls,
                Optional.of("1"),
                List.of(new ObservedMember.ListedMember("1", urls)),
                cluster.revision);
        var answer = CurrentCluster.decide(List.of(member), cluster.records, Optional.empty());
        var snapshot = new BackupManifest.Snapshot(
                cluster.host,
                "3.5.16",
                cluster.id,
                List.of(new BackupManifest.Member("1", cluster.host, urls)),
                cluster.revision,
                Optional.empty(),
                new TreeMap<>(),
                Optional.of(cluster.writes.stream()
                        .map(revision -> new SampledWrite(revision, 1, revision, 0))
                        .toList()),
                Optional.empty(),
                Optional.of(BackupSide.of(answer, answer.sides().getFirst())),
                Optional.of(cluster.revision),
                Optional.empty());
        var continuity = new StoreSource(store, Optional.empty(), SampleBackups.NOW)
                .readOwnCluster()
                .toContinuityOf(snapshot.side());
        var name = new BackupName("prod", time, cluster.revision, "");
        samples.publish(SampleBackups.manifest(
                name,
                samples.put(name.baseName() + ".db.zst", new byte[1], List.of()),
                canList
                        ? continuity.compare(
                                snapshot,
                                readsLog
                                        ? new StoreSource(store, Optional.empty(), SampleBackups.NOW)
                                                .readOwnLog()
                                                .points()::describeWritesAfter
                                        : _ -> new RecoverablePoints.LoggedWrites(loggedRevision, false),
                                _ -> snapshot.fingerprint())
                        : snapshot));
        for (var host : hosts) {
            samples.publish(samples.putFiles(name, host, "the CA", true));
        }
        return name;
    }

    private ClusterBackups readCluster() throws IOException {
        return new StoreSource(store, Optional.empty(), SampleBackups.NOW)
                .readCatalog()
                .clusters()
                .getFirst();
    }

    private List<Backup> listOpenLosses() throws IOException {
        return readCluster().losses().listOpen(readCluster().backups().getFirst());
    }

    private void accept() throws IOException {
        for (var backup : listOpenLosses()) {
            store.put(backup.resolveAcceptanceName(), new byte[0]);
        }
    }

    /** Resolves {@code latest} in both ways, which must agree. */
    private BackupName findLatest(SideEvidence evidence) throws IOException {
        var found = new BackupFinder(new StoreSource(store, Optional.empty(), SampleBackups.NOW), evidence)
                .find(new LatestBackupSelector(false));
        assertThat(new BackupFinder(new StoreSource(store, Optional.empty(), SampleBackups.NOW), evidence)
                        .findBases()
                        .backups())
                .first()
                .isEqualTo(found.backup());
        return found.backup().name();
    }

    private void assertIsLatest(BackupName name) throws IOException {
        assertThat(listOpenLosses()).isEmpty();
        assertThat(findLatest(SideEvidence.NONE)).isEqualTo(name);
    }

    /** Keeps the last backup, and returns the remaining backups, newest first. */
    private List<BackupName> prune(String... named) throws IOException {
        var policy = new RetentionPolicy(Map.of(RetentionInterval.LAST, 1), Optional.empty(), Optional.empty());
        return Pruning.listKept(store, policy, SampleBackups.NOW, named);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsLossOpenAfterPruningAndCompactionUntilItIsAccepted(boolean comparesFirstBackup) throws Exception {
        var good = backUp(GOOD);
        canList = comparesFirstBackup;
        for (var cluster : List.of(EMPTY, GOOD.at(70, 60L), GOOD.at(90, 60L, 90L))) {
            var later = backUp(cluster);
            canList = true;

            assertThat(prune()).containsExactly(later, good);
            assertThatThrownBy(() -> findLatest(SideEvidence.NONE))
                    .isInstanceOf(UnknownLatestException.class)
                    .hasMessageContainingAll(good.baseName(), later.baseName());
            assertThat(readCluster().streamReliable().map(Backup::name)).containsExactly(good);
        }

        accept();
        assertIsLatest(readCluster().backups().getFirst().name());
        var next = backUp(GOOD.at(95, 60L, 90L));
        assertIsLatest(next);
        assertThat(prune()).containsExactly(next, good);

        backUp(EMPTY);
        assertThat(listOpenLosses()).extracting(Backup::name).containsExactly(next);
    }

    @Test
    void keepsLossOpenIfOnlyAnOlderBackupRemains() throws Exception {
        var older = backUp(GOOD);
        backUp(GOOD);
        backUp(EMPTY);
        Pruning.delete(store, readCluster(), readCluster().backups().get(1));

        assertThatThrownBy(() -> findLatest(SideEvidence.NONE)).hasMessageContaining(older.baseName());
        assertThat(prune()).contains(older);
        var later = backUp(EMPTY);
        assertThat(listOpenLosses()).extracting(Backup::name).containsExactly(older);
        accept();
        assertIsLatest(later);
    }

    @Test
    void keepsAcceptanceOfDeletedBackupUntilNextBackup() throws Exception {
        backUp(GOOD);
        var last = backUp(GOOD);
        var empty = backUp(EMPTY);
        accept();
        var policy = new RetentionPolicy(Map.of(RetentionInterval.LAST, 5), Optional.empty(), Optional.empty());

        assertThat(Pruning.listKept(store, policy, SampleBackups.NOW, last.baseName()))
                .doesNotContain(last);
        assertIsLatest(empty);
        assertIsLatest(backUp(EMPTY));
        prune();
        assertThat(readCluster().removed()).isEmpty();
    }

    @Test
    void noticesLaterBackupOfSuccessor() throws Exception {
        backUp(GOOD);
        var restored = GOOD.restore("b", "new1", BUMP + 50);
        backUp(restored);
        backUp(GOOD);
        var replaced = readCluster().backups().getFirst();

        assertThat(BackupLosses.hasLaterBackupOfSuccessor(
                        replaced, readCluster().backups()))
                .isFalse();
        backUp(restored);
        assertThat(BackupLosses.hasLaterBackupOfSuccessor(
                        replaced, readCluster().backups()))
                .isTrue();
    }

    @Test
    void selectsTheAnswerOrTheRestoredBackup() throws Exception {
        var good = backUp(GOOD);
        backUp(EMPTY);
        var later = backUp(EMPTY);
        for (var choice : Map.of(0, good, 1, later).entrySet()) {
            assertThat(findLatest(new SideEvidence() {
                        @Override
                        public Optional<Integer> askAfterLoss(List<String> descriptions) {
                            return Optional.of(choice.getKey());
                        }
                    }))
                    .isEqualTo(choice.getValue());
        }
        assertThat(findLatest(withJournal(GOOD.restore("b", "cp1", BUMP + 50)))).isEqualTo(good);
    }

    private static SideEvidence withJournal(Cluster restored) {
        return new SideEvidence() {
            @Override
            public List<Lineage> readJournalLineages() {
                return List.of(new Lineage(restored.records));
            }
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void endsLossWithRestoreButKeepsEarlierBackupUntilItIsNamed(boolean hasRecords) throws Exception {
        var good = backUp(GOOD);
        backUp(EMPTY);
        var restored = GOOD.restore("b", "cp1", BUMP + 50);
        for (int round = 0; round < 2; round++) {
            var later = backUp(hasRecords ? restored : restored.withoutRecords());
            assertIsLatest(later);
            assertThat(prune()).containsExactly(later, good);
        }
        assertThat(prune(good.baseName())).hasSize(1).doesNotContain(good);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, BUMP + 50})
    void treatsRestoreToEarlierPointAsNoLoss(long firstRevision) throws Exception {
        backUp(GOOD);
        var restored = GOOD.at(10, 10L).restore("b", "cp1", firstRevision);
        assertIsLatest(backUp(restored));
        assertIsLatest(backUp(restored.at(firstRevision + 1, 10L)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void findsLossOfRestoredClusterWhoseHostsStillHaveTheRecord(String emptyId) throws Exception {
        backUp(GOOD);
        var restored = GOOD.restore("b", "cp1", BUMP + 50);
        var last = backUp(restored);
        backUp(new Cluster(emptyId, "cp1", 1, List.of(), restored.records));
        assertThatThrownBy(() -> findLatest(SideEvidence.NONE)).hasMessageContaining(last.baseName());
    }

    @Test
    void findsLossOfWritesThatOnlyTheShippedLogHas() throws Exception {
        backUp(GOOD);
        loggedRevision = 55;
        var good = backUp(GOOD.at(55, 10L, 50L, 55L));
        assertIsLatest(good);
        loggedRevision = 60;
        backUp(GOOD.at(55, 10L, 50L, 55L));
        loggedRevision = 0;
        var later = backUp(GOOD.at(70, 10L, 50L, 55L, 70L));

        assertThat(prune()).containsExactly(later, good);
        assertThat(readCluster()
                        .findOpenLoss("/prod")
                        .orElseThrow()
                        .listChoices()
                        .getFirst())
                .contains("-e snapshot=/prod/" + good.baseName() + " -e until=60");
        assertThat(findLatest(withJournal(GOOD.at(60).restore("b", "cp1", BUMP + 60))))
                .isEqualTo(good);
    }

    @Test
    void showsLogFromBeforeLossToRestoreOfLatest() throws Exception {
        var good = backUp(GOOD);
        var lost = ship(good, 60);
        loggedRevision = 60;
        ship(backUp(EMPTY), 2);

        assertThatThrownBy(() -> findLatest(SideEvidence.NONE))
                .isInstanceOfSatisfying(
                        UnknownLatestException.class, e -> assertThat(e.hint()).contains("`-e until=60`"));
        var refusal = catchThrowableOfType(LatestAfterLossException.class, () -> findLatest(SideEvidence.NONE));
        var arguments = List.of("apply", "restore", "-e", "snapshot=prod/latest", "-y");
        assertThat(new SuggestedCommand.Invocation(List.of(), List.of(), List.of(), Map.of(), arguments)
                        .run(() -> refusal.formatHintForInput("prod/latest")))
                .contains("`runbook apply restore -y -e snapshot=" + store.url() + "/" + good.baseName()
                        + " -e until=60`");
        var log = new StoreSource(store, Optional.empty(), SampleBackups.NOW).readOwnLog();
        assertThat(log.points().findEndOfLogAfter(readCluster().backups().getLast()))
                .contains(lost.toEndOfLog(true));
    }

    @Test
    void findsLossOfLoggedWritesAfterClusterHasPassedTheirRevision() throws Exception {
        var piece = ship(backUp(GOOD), 60);
        var before = new StoreSource(store, Optional.empty(), SampleBackups.NOW).readOwnLog();
        var good = readCluster().backups().getFirst();
        assertThat(before.points().findEndOfLogAfter(good)).contains(piece.toEndOfLog(false));
        before.putMarker(store, RecoverablePoints.nameDivergence(piece.history()));

        var log = new StoreSource(store, Optional.empty(), SampleBackups.NOW).readOwnLog();
        assertThat(log.points().findEndOfLogAfter(good)).contains(piece.toEndOfLog(true));
        readsLog = true;
        backUp(GOOD.at(70, 10L, 50L, 70L));
        assertThat(listOpenLosses()).extracting(Backup::name).containsExactly(good.name());
    }

    @Test
    void findsDivergenceThatShipperRecordsAfterAnotherBackup() throws Exception {
        var good = backUp(GOOD);
        var piece = ship(good, 60);
        readsLog = true;
        var overtaken = GOOD.at(70, 10L, 50L, 70L);
        backUp(overtaken);
        assertThat(listOpenLosses()).isEmpty();

        new StoreSource(store, Optional.empty(), SampleBackups.NOW)
                .readOwnLog()
                .putMarker(store, RecoverablePoints.nameDivergence(piece.history()));
        backUp(overtaken);
        assertThat(listOpenLosses()).extracting(Backup::name).containsExactly(good);
        assertThat(readCluster().findOpenLoss("").orElseThrow().logged()).containsEntry(good.baseName(), 60L);

        accept();
        for (int backup = 0; backup < 2; backup++) {
            backUp(overtaken);
            assertThat(listOpenLosses()).isEmpty();
        }
    }

    /** A copy of a later backup without the earlier ones would become {@code latest}. */
    @Test
    void copiesBackupsBeforeTwoOpenLossesOldestFirst() throws Exception {
        var first = backUp(GOOD.at(90, 10L, 50L, 90L));
        var second = backUp(GOOD);
        var last = backUp(EMPTY);
        var source = new StoreSource(store, Optional.empty(), SampleBackups.NOW);

        for (var contents : List.of(
                StoreContents.ofAll(source),
                StoreContents.of(source, readCluster().backups().getFirst()))) {
            assertThat(contents.backups()).extracting(Backup::name).containsExactly(first, second, last);
        }
    }

    @Test
    void copiesBothLogsOfClusterInTwoDirectories(@TempDir Path parent) throws Exception {
        var root = new FileSystemBackupStore(parent);
        var pieces = new ArrayList<LogPiece>();
        for (var directory : List.of("", "prod/")) {
            var earlier = store.list("");
            pieces.addFirst(ship(backUp(GOOD), 60));
            for (var object : store.list("")) {
                if (!earlier.contains(object)) {
                    try (var content = store.read(object.name())) {
                        root.put(directory + object.name(), content.readAllBytes());
                    }
                }
            }
        }
        var source = new StoreSource(root, Optional.empty(), SampleBackups.NOW);
        var older = source.readCatalog().clusters().getFirst().backups().getLast();

        assertThat(StoreContents.ofAll(source).logs().values())
                .containsExactly(List.of(pieces.getFirst()), List.of(pieces.getLast()));
        assertThat(StoreContents.of(source, older).logs().values()).containsExactly(List.of(pieces.getLast()));
    }

    @Test
    void keepsLogInDirectoryOfTwoClusters() throws Exception {
        var own = backUp(GOOD);
        var pieces = List.of(ship(own, 60), ship(own, 70));
        var other = new BackupName("another", own.taken().plusSeconds(3600), 1, "");
        var content = readCluster().backups().getFirst().findSnapshotContent().orElseThrow();
        samples.publish(SampleBackups.manifest(
                other, samples.put(other.baseName() + ".db.zst", new byte[1], List.of()), content));

        assertThat(prune()).containsExactly(other);
        assertThat(store.list(LogPiece.DIRECTORY)).hasSameSizeAs(pieces);
    }

    /** Begins a history with a backup. */
    private LogPiece ship(BackupName base, long revision) throws IOException {
        var piece = new LogPiece(
                new LogPiece.History(base.taken(), ClusterId.parse(GOOD.id)),
                new LogPiece.Position(base.revision(), 0),
                new LogPiece.Position(revision, 0),
                revision,
                base.taken().plusSeconds(5),
                1,
                LogPiece.abbreviateHash(new StreamDigest()),
                true);
        store.put(piece.name(), new byte[1]);
        return piece;
    }

    @Test
    void keepsBackupButReportsNoLossIfCompactionHasErasedTheEvidence() throws Exception {
        var earlier = backUp(GOOD);
        var later = backUp(GOOD.at(90, 90L));
        assertIsLatest(later);
        assertThat(prune()).containsExactly(later, earlier);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsSuccessorAsLatestWhileBothSitesAreBackedUp(boolean hasRecords) throws Exception {
        backUp(GOOD);
        var restored = GOOD.restore("b", "new1", BUMP + 50);
        for (int round = 0; round < 3; round++) {
            var successor = backUp(hasRecords ? restored : restored.withoutRecords());
            assertIsLatest(successor);
            prune();
            var replaced = backUp(GOOD.at(60 + round, 10L, 50L));

            assertThat(listOpenLosses()).extracting(Backup::name).containsExactly(successor);
            assertThat(findLatest(SideEvidence.NONE)).isEqualTo(successor);
            assertThat(prune()).containsExactly(replaced, successor);
        }
    }

    @Test
    void makesReplacedSiteCurrentOnceItIsAccepted() throws Exception {
        backUp(GOOD);
        var restored = GOOD.restore("b", "new1", BUMP + 50);
        var successor = backUp(restored);
        backUp(GOOD);
        accept();
        var accepted = backUp(GOOD.at(60, 10L, 50L, 60L));
        assertIsLatest(accepted);
        assertThat(prune()).containsExactly(accepted, successor);

        backUp(restored);
        assertThat(listOpenLosses()).extracting(Backup::name).containsExactly(accepted);
    }

    @Test
    void keepsNewestFilesOfEachHostUntilTheyAreNamed() throws Exception {
        backUp(GOOD, "cp1", "cp2");
        var both = backUp(GOOD, "cp1", "cp2");
        var one = backUp(GOOD, "cp1");
        backUp(GOOD);
        var newest = backUp(GOOD);
        assertThat(prune()).containsExactly(newest, one, both);
        assertThat(prune(both.baseName())).containsExactly(newest, one);
    }

    @Test
    void keepsHostFilesFromBeforeLoss() throws Exception {
        var keys = backUp(GOOD, "cp1");
        var good = backUp(GOOD);
        backUp(EMPTY, "cp1");
        accept();
        var later = backUp(EMPTY, "cp1");
        assertThat(prune()).containsExactly(later, good, keys);
    }
}
