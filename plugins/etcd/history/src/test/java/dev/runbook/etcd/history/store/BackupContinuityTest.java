package dev.runbook.etcd.history.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.backup.writer.BackupEndpointSelector;
import dev.runbook.etcd.backup.writer.DefaultBackupWriter;
import dev.runbook.etcd.backup.writer.EtcdEndpointSnapshotSource;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.history.select.BackupSides;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.select.SideEvidence;
import dev.runbook.etcd.history.select.UnknownLatestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backs up real members whose data is lost, and checks which backups are flagged and kept. */
@Tag("slow")
class BackupContinuityTest {
    private static final RetentionPolicy LAST_ONE =
            new RetentionPolicy(Map.of(RetentionInterval.LAST, 1), Optional.empty(), Optional.of(1L));

    private final Path directory;
    private final FileSystemBackupStore store;
    private final String peerUrl = LocalEtcd.newPeerUrl();
    private final List<LocalEtcd> started = new ArrayList<>();
    private Instant time = Instant.now().minus(Duration.ofDays(1));

    BackupContinuityTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.store = new FileSystemBackupStore(directory.resolve("prod"));
    }

    @AfterEach
    void stopMembers() {
        started.forEach(LocalEtcd::close);
    }

    /** Replaces the member by one that has the same IDs and no data. */
    private LocalEtcd startEmpty() throws Exception {
        stopMembers();
        started.add(LocalEtcd.start(
                directory,
                "data" + started.size(),
                peerUrl,
                "token",
                "--heartbeat-interval=10",
                "--election-timeout=100"));
        return started.getLast().awaitReady();
    }

    @Test
    void namesBackupAfterRevisionOfItsFile() throws Exception {
        var member = startEmpty();
        var selector = new BackupEndpointSelector(new JetcdMemberDialer(), Optional.empty());
        var chosen = selector.selectMembersForBackup(
                        List.of(new EtcdConnectionConfig("127.0.0.1", member.clientPort, Optional.empty())),
                        new BackupSides(List.of(), List.of()))
                .getFirst();
        var planned = BackupName.generateForNewBackup(store.url(), time);
        var target = new BackupTarget(store.url(), planned.baseName(), "db", List.of(), Optional.empty());
        put(member, "abc", "written after the plan");

        var manifest = new DefaultBackupWriter(_ -> store, StoreComparison::read, Clock.systemUTC(), "test", "0")
                .writeSnapshot(
                        target, new EtcdEndpointSnapshotSource(selector, chosen, Duration.ofMinutes(5), (_, _) -> {}));

        assertThat(manifest.stored().object()).endsWith("Z-r4-" + planned.writer() + ".db.zst");
        for (var location :
                List.of(target.location(), target.withStem(manifest.backup()).location())) {
            var found = new BackupFinder(new StoreSource(store, Optional.empty(), Instant.now()), SideEvidence.NONE)
                    .find(BackupLocation.parse(location).choice())
                    .backup();
            assertThat(found.name()).isEqualTo(planned.withRevision(4));
            assertThat(found.findProblem()).isEmpty();
        }
    }

    private static void put(LocalEtcd member, String keys, String value) throws Exception {
        for (int index = 0; index < keys.length(); index++) {
            member.etcdctl("put", "/" + keys.charAt(index), value);
        }
    }

    private BackupManifest backUp(LocalEtcd member) throws Exception {
        time = time.plusSeconds(3600);
        var selector = new BackupEndpointSelector(new JetcdMemberDialer(), Optional.empty());
        var chosen = selector.selectMembersForBackup(
                        List.of(new EtcdConnectionConfig("127.0.0.1", member.clientPort, Optional.empty())),
                        new BackupSides(List.of(), List.of()))
                .getFirst();
        var name = BackupName.generateForNewBackup("/prod", time).baseName();
        return new DefaultBackupWriter(_ -> store, StoreComparison::read, Clock.systemUTC(), "test", "0")
                .writeSnapshot(
                        new BackupTarget(store.url(), name, "db", List.of(), Optional.empty()),
                        new EtcdEndpointSnapshotSource(selector, chosen, Duration.ofMinutes(5), (_, _) -> {}));
    }

    /** Prunes the store with the strictest policy, and returns the remaining backups, newest first. */
    private List<String> prune() throws IOException {
        return Pruning.listKept(store, LAST_ONE, Instant.now()).stream()
                .map(BackupName::baseName)
                .toList();
    }

    /**
     * The first case is the state of milvus-io/milvus#36094. In the others, clients write past the old revision. In the last
     * case, the compaction leaves no evidence.
     */
    @ParameterizedTest
    @CsvSource({"'', false, true", "abcde, false, true", "abcde, true, true", "zzzzz, true, false"})
    void keepsAndMentionsLastBackupBeforeLossOfData(String laterKeys, boolean compacts, boolean isCertain)
            throws Exception {
        var first = startEmpty();
        put(first, "a", "old");
        backUp(first);
        put(first, "bc", "old");
        var good = backUp(first).backup();
        var second = startEmpty();
        put(second, laterKeys, "new");
        if (compacts) {
            second.etcdctl("compact", "6");
        }

        for (int round = 0; round < 2; round++) {
            var later = backUp(second);

            var loss = LossReport.of(store.url(), later).map(LossReport::describe);
            assertThat((isCertain ? loss : DefaultBackupWriter.findWarning(later)).orElseThrow())
                    .contains(good);
            assertThat(prune()).containsExactly(later.backup(), good);
        }
        var latest = new BackupLocation.BackupSelector.LatestBackupSelector(false);
        if (isCertain) {
            assertThatThrownBy(() -> new BackupFinder(
                                    new StoreSource(store, Optional.empty(), Instant.now()), SideEvidence.NONE)
                            .find(latest))
                    .isInstanceOf(UnknownLatestException.class)
                    .hasMessageContaining(good);
            return;
        }
        assertThat(new BackupFinder(new StoreSource(store, Optional.empty(), Instant.now()), SideEvidence.NONE)
                        .find(latest)
                        .notes())
                .singleElement()
                .asString()
                .contains(good);
        var notes = new BackupFinder(new StoreSource(store, Optional.empty(), Instant.now()), SideEvidence.NONE)
                .findBases()
                .notes();
        assertThat(notes).singleElement().asString().contains(good);
    }

    @Test
    void keepsLostBackupIfOnlyItsOldestWriteRemains() throws Exception {
        var first = startEmpty();
        put(first, "abcdefgh", "old");
        var good = backUp(first).backup();
        var rolledBack = startEmpty();
        put(rolledBack, "a", "old");
        put(rolledBack, "zzzzzzzzz", "new");
        rolledBack.etcdctl("compact", "11");
        assertThat(List.of(backUp(rolledBack).backup(), good)).isEqualTo(prune());
    }

    @Test
    void tellsUnrelatedClusterFromRestore() throws Exception {
        var first = startEmpty();
        put(first, "a", "old");
        var manifest = backUp(first);
        var continuity = new StoreSource(store, Optional.empty(), Instant.now())
                .readOwnCluster()
                .continuity();
        var bumped = DataFingerprint.ofRevision("other", 2 * DataFingerprint.RESTORE_BUMP);
        assertThat(continuity.compareWithMember(((BackupManifest.Snapshot) manifest.content()).members(), _ -> bumped))
                .isEmpty();
        assertThat(continuity.compareWithMember(List.of(), _ -> bumped)).containsExactly(manifest.backup());
    }

    @Test
    void keepsLostBackupAfterCompactionHasErasedTheEvidence() throws Exception {
        var first = startEmpty();
        put(first, "abc", "old");
        var good = backUp(first).backup();
        var rolledBack = startEmpty();
        put(rolledBack, "a", "old");
        backUp(rolledBack);

        put(rolledBack, "zzzzz", "new");
        rolledBack.etcdctl("compact", "7");

        assertThat(List.of(backUp(rolledBack).backup(), good)).isEqualTo(prune());
    }

    @Test
    void keepsBackupBeforeLostBackupWhoseManifestIsDamaged() throws Exception {
        var first = startEmpty();
        put(first, "a", "old");
        var older = backUp(first).backup();
        put(first, "bc", "old");
        var lost = backUp(first).backup();
        var empty = startEmpty();
        backUp(empty);
        try (var files = Files.walk(directory.resolve("prod"))) {
            var manifest = files.filter(file -> file.toString().matches(".*" + lost + ".*json"))
                    .findFirst();
            Files.writeString(manifest.orElseThrow(), "{");
        }

        var later = backUp(empty);

        assertThat(LossReport.of(store.url(), later).orElseThrow().earlier()).containsExactly(lost);
        assertThat(prune()).containsExactly(later.backup(), lost, older);
    }

    @Test
    void prunesBackupThatClusterContinuesAfterCompaction() throws Exception {
        var member = startEmpty();
        put(member, "abzz", "old");
        backUp(member);
        put(member, "zz", "new");
        member.etcdctl("del", "/b");
        member.etcdctl("compact", "8");

        var later = backUp(member);

        assertThat(DefaultBackupWriter.findWarning(later)).isEmpty();
        assertThat(prune()).containsExactly(later.backup());
    }
}
