package dev.runbook.etcd.history.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector.LatestBackupSelector;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.history.select.BackupContinuity;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.BackupSides;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member a was recovered alone as cluster "new", and b and c have returned as cluster "old". */
class BackupSidesTest {
    private static final ClusterRecord RESTORE = new ClusterRecord(
            "restore",
            "new",
            List.of("old"),
            List.of(exclude("b"), exclude("c")),
            List.of(),
            Optional.of(new ClusterRecord.RestoredRevisions(5, 1_000_005)));
    private static final ClusterRecord CHOICE = new ClusterRecord(
            "choice", "old", List.of("new"), List.of(exclude("a")), List.of("restore"), Optional.empty());
    private static final List<ObservedMember> BEFORE = observe("old", "abc", "abc");
    private static final List<ObservedMember> OLD = observe("old", "bc", "abc");
    private static final List<ObservedMember> NEW = observe("new", "a", "a");
    private static final List<ObservedMember> BOTH =
            Stream.concat(NEW.stream(), OLD.stream()).toList();

    private final FileSystemBackupStore store;
    private final SampleBackups samples;
    private long revision = 10;

    BackupSidesTest(@TempDir Path directory) throws Exception {
        store = new FileSystemBackupStore(directory.resolve("prod"));
        samples = new SampleBackups(store, directory);
    }

    private static List<String> peerUrls(String name) {
        return List.of("https://" + name + ":2380");
    }

    private static ClusterRecord.ExcludedMember exclude(String name) {
        return new ClusterRecord.ExcludedMember(name, peerUrls(name), Optional.of(name));
    }

    private static List<ObservedMember> observe(String cluster, String names, String listed) {
        var list = listed.chars()
                .mapToObj(Character::toString)
                .map(name -> new ObservedMember.ListedMember(name, peerUrls(name)))
                .toList();
        return names.chars()
                .mapToObj(Character::toString)
                .map(name ->
                        ObservedMember.ofStatus(name, cluster, name, peerUrls(name), Optional.of(cluster), list, 9))
                .toList();
    }

    private static BackupSide describeSide(String member, List<ObservedMember> seen, ClusterRecord... records) {
        var answer = CurrentCluster.decide(seen, List.of(records), Optional.empty());
        return BackupSide.of(answer, answer.findSideOf(member).orElseThrow());
    }

    /** Adds a backup whose revision is higher than all earlier ones, so that it wins a tie in time. */
    private String add(int hour, String member, List<ObservedMember> seen, ClusterRecord... records) throws Exception {
        var side = describeSide(member, seen, records);
        var name = new BackupName("prod", SampleBackups.NOW.minus(Duration.ofHours(24 - hour)), ++revision, "");
        var content = new BackupManifest.Snapshot(
                member,
                "3.5.16",
                side.findSide().clusterId(),
                List.of(),
                revision,
                Optional.empty(),
                new TreeMap<>(),
                Optional.empty(),
                Optional.of(List.of()),
                Optional.of(side),
                Optional.empty(),
                Optional.empty());
        samples.publish(SampleBackups.manifest(
                name, samples.put(name.baseName() + ".db.zst", new byte[1], List.of()), content));
        return name.baseName();
    }

    /** Resolves {@code latest} in both ways, which must agree. */
    private String findLatest(SideEvidence evidence) throws IOException {
        var found = new BackupFinder(new StoreSource(store, Optional.empty(), SampleBackups.NOW), evidence)
                .find(new LatestBackupSelector(false))
                .backup();
        assertThat(new BackupFinder(new StoreSource(store, Optional.empty(), SampleBackups.NOW), evidence)
                        .findBases()
                        .backups())
                .first()
                .isEqualTo(found);
        return found.name().baseName();
    }

    private static SideEvidence withJournal(ClusterRecord... records) {
        return new SideEvidence() {
            @Override
            public List<Lineage> readJournalLineages() {
                return List.of(new Lineage(List.of(records)));
            }
        };
    }

    private ClusterBackups readCluster() throws IOException {
        return new StoreSource(store, Optional.empty(), SampleBackups.NOW)
                .readCatalog()
                .clusters()
                .getFirst();
    }

    private List<String> listKept(int last) throws IOException {
        var policy = new RetentionPolicy(Map.of(RetentionInterval.LAST, last), Optional.empty(), Optional.empty());
        return new BackupRetention(policy, List.of(), SampleBackups.NOW)
                .decide(readCluster()).stream()
                        .filter(BackupRetention.Decision::kept)
                        .map(it -> it.backup().name().baseName())
                        .toList();
    }

    @Test
    void selectsCurrentSideAlsoAfterOperatorHasChosenOlderSide() throws Exception {
        var restored = add(1, "a", BOTH, RESTORE);
        var returned = add(1, "b", BOTH, RESTORE);
        assertThat(findLatest(SideEvidence.NONE)).isEqualTo(restored);
        add(2, "a", NEW, RESTORE);
        assertThat(findLatest(withJournal(RESTORE, CHOICE))).isEqualTo(returned);
    }

    @Test
    void selectsBackupFromBeforeRestoreIfNoneIsNewer() throws Exception {
        var before = add(1, "b", OLD);
        assertThat(findLatest(withJournal(RESTORE))).isEqualTo(before);
    }

    @Test
    void ignoresObsoleteSideWhoseWriterCouldNotReadTheRecord() throws Exception {
        var restored = add(1, "a", NEW, RESTORE);
        add(2, "b", OLD);
        assertThat(findLatest(SideEvidence.NONE)).isEqualTo(restored);
        assertThat(readCluster().findNewestComplete().orElseThrow().name().baseName())
                .isEqualTo(restored);
    }

    @Test
    void failsIfOnlyObsoleteSideHasBackups() throws Exception {
        var returned = add(1, "b", OLD, RESTORE);
        assertThatThrownBy(() -> findLatest(SideEvidence.NONE))
                .hasMessageContainingAll("no complete backup of the current", returned);
        assertThat(readCluster().findNewestComplete()).isEmpty();
    }

    @Test
    void asksOrNamesBothSidesWhileAnswerIsUnknown() throws Exception {
        add(0, "a", BEFORE);
        var restored = add(1, "a", BOTH);
        var returned = add(1, "b", BOTH);
        assertThatThrownBy(() -> findLatest(SideEvidence.NONE)).hasMessageContainingAll(restored, returned);
        assertThat(findLatest(new SideEvidence() {
                    @Override
                    public Optional<Integer> askForBackup(List<String> descriptions) {
                        return Optional.of(descriptions.getFirst().contains(restored) ? 0 : 1);
                    }
                }))
                .isEqualTo(restored);
        assertThat(findLatest(withJournal(RESTORE))).isEqualTo(restored);
        assertThat(listKept(1)).contains(restored, returned);
    }

    @Test
    void appliesPolicyToEachSideWhileAnswerIsUnknown() throws Exception {
        var expired = add(1, "a", BOTH);
        var first = add(2, "a", BOTH);
        var second = add(3, "a", BOTH);
        add(4, "b", BOTH);
        var third = add(5, "b", BOTH);
        var fourth = add(6, "b", BOTH);
        assertThat(listKept(2)).contains(first, second, third, fourth).doesNotContain(expired);
    }

    @Test
    void remembersSideWhoseHostIsDown() throws Exception {
        add(1, "a", NEW);
        var sides = new BackupSides(readCluster().backups(), List.of());
        assertThat(sides.listAbsentMembers(CurrentCluster.decide(OLD, List.of(), Optional.empty())))
                .containsExactly(NEW.getFirst().withoutLeader());
        assertThat(sides.listAbsentMembers(CurrentCluster.decide(BEFORE, List.of(), Optional.empty())))
                .isEmpty();
    }

    @Test
    void keepsLastBackupOfEachSideWithoutDisplacingCurrentSide() throws Exception {
        add(0, "a", BEFORE);
        var first = add(1, "a", NEW, RESTORE);
        var second = add(2, "a", NEW, RESTORE);
        add(3, "b", OLD, RESTORE);
        var older = add(4, "b", OLD, RESTORE);
        var returned = add(5, "b", OLD, RESTORE);
        assertThat(listKept(2)).containsExactly(returned, older, second, first);
        var later = add(6, "a", NEW, RESTORE);
        assertThat(listKept(1)).containsExactly(later, returned);
    }

    @Test
    void comparesNewBackupOnlyWithItsOwnSide() throws Exception {
        var restored = add(1, "a", BOTH, RESTORE);
        var returned = add(2, "b", BOTH, RESTORE);
        var emptied = DataFingerprint.ofRevision("", 1);
        for (var side : Map.of("a", restored, "b", returned).entrySet()) {
            var continuity = new BackupContinuity(
                    readCluster().backups(), Optional.of(describeSide(side.getKey(), BOTH, RESTORE)));
            assertThat(continuity.compareWithMember(List.of(), _ -> emptied)).containsExactly(side.getValue());
        }
    }

    @Test
    void ignoresRecordsOfAnotherClusterWithEqualHostNames() {
        var excluded = Stream.of("b", "c")
                .map(name -> new ClusterRecord.ExcludedMember(name, List.of(), Optional.empty()))
                .toList();
        var foreign = new Lineage(
                List.of(new ClusterRecord("run", "other", List.of(), excluded, List.of(), Optional.empty())));
        assertThat(CurrentCluster.decide(OLD, List.of(), Optional.empty())
                        .selectRecords(List.of(foreign, new Lineage(List.of(RESTORE)))))
                .containsExactly(RESTORE);
    }
}
