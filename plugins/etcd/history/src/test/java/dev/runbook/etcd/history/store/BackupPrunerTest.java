package dev.runbook.etcd.history.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that pruning never leaves a partially deleted backup that appears complete. */
class BackupPrunerTest {
    private static final Instant NOW = Instant.parse("2026-12-18T13:00:00Z");
    private static final BackupName DRILLED = SampleBackups.name("2026-12-10T12:00:00Z");
    private static final BackupName OLD = SampleBackups.name("2026-12-11T12:00:00Z");
    private static final BackupName NEW = SampleBackups.name("2026-12-18T12:00:00Z");
    private static final RetentionPolicy LAST_ONE =
            new RetentionPolicy(Map.of(RetentionInterval.LAST, 1), Optional.empty(), Optional.empty());

    @TempDir
    private Path directory;

    private FileSystemBackupStore store = new FileSystemBackupStore(Path.of("/"));
    private SampleBackups samples;

    @BeforeEach
    void makeStore() throws Exception {
        store = new FileSystemBackupStore(directory.resolve("prod"));
        samples = new SampleBackups(store, directory);
        samples.add(NEW);
    }

    @Test
    void completesInterruptedPruningOnNextRun() throws Exception {
        samples.add(OLD);
        int objects = store.list(OLD.baseName()).size();
        for (int done = 1; done < objects; done++) {
            int[] allowedDeletes = {1};
            var broken = new RefusingStore(
                    store, BackupStoreException.FailureKind.UNREACHABLE, _ -> allowedDeletes[0]-- <= 0);
            assertThatThrownBy(() -> prune(broken)).isInstanceOf(BackupStoreException.class);

            assertThat(store.list(OLD.baseName())).hasSize(objects - done);
            var backups = readCluster().backups();
            assertThat(backups).extracting(Backup::name).containsExactly(NEW, OLD);
            assertThat(backups.getLast().findProblem()).isPresent();
        }
        assertThat(prune(store)).isEmpty();
        assertThat(store.list(OLD.baseName())).isEmpty();
        assertThat(readCluster().findNewestComplete().map(Backup::name)).contains(NEW);
    }

    @Test
    void keepsOldBackupThatIsBeingCopiedIntoStore() throws Exception {
        var data = directory.resolve("prod").resolve(samples.putSnapshot(OLD).object());

        Files.setLastModifiedTime(data, FileTime.from(NOW.minusSeconds(60)));
        prune(store);
        assertThat(data).exists();

        Files.setLastModifiedTime(data, FileTime.from(NOW.minus(Duration.ofDays(2))));
        prune(store);
        assertThat(data).doesNotExist();
    }

    @Test
    void leavesBackupIntactWhenStoreRefusesDeletion() throws Exception {
        samples.add(OLD);
        var locked = new RefusingStore(
                store, BackupStoreException.FailureKind.RETAINED, name -> name.contains(OLD.baseName()));
        assertThat(prune(locked)).containsExactly("refused " + OLD.baseName() + ".db.json");
        assertThat(readCluster().backups().getLast().findProblem()).isEmpty();
    }

    /** The result of a drill must outlast its backup, because the verdict needs it until the next drill. */
    @Test
    void keepsLastRestoreDrillResultAfterBackupIsDeleted() throws Exception {
        samples.add(DRILLED);
        samples.add(OLD);
        recordPassedCheck(DRILLED, BackupCheckResult.CheckLevel.DRILLED, NOW.minus(Duration.ofDays(5)));
        recordPassedCheck(NEW, BackupCheckResult.CheckLevel.VERIFIED, NOW);

        prune(store);
        assertThat(readCluster().backups()).extracting(Backup::name).containsExactly(NEW, DRILLED);
        Pruning.delete(store, readCluster(), readCluster().backups().getLast());
        prune(store);
        assertThat(readCluster().backups()).extracting(Backup::name).containsExactly(NEW);
        assertThat(readCluster().findLastPassedCheck(BackupCheckResult.CheckLevel.DRILLED))
                .isPresent();

        recordPassedCheck(NEW, BackupCheckResult.CheckLevel.DRILLED, NOW.plusSeconds(1));
        prune(store);
        assertThat(readCluster().removed()).isEmpty();
    }

    @Test
    void keepsFailedDrillAfterBackupIsDeleted() throws Exception {
        samples.add(OLD);
        var old = readCluster().backups().getLast();
        BackupVerifier.saveCheckResult(store, old, BackupCheckResult.ofFailedDrill(old.name(), NOW, "failed"));

        prune(store);
        prune(store);

        assertThat(readCluster().backups()).extracting(Backup::name).containsExactly(NEW);
        assertThat(readCluster().listChecks())
                .extracting(BackupCheckResult::result)
                .containsExactly("failed");
    }

    /** Copies of a cluster's directory and of its parent leave each backup twice in one store. */
    @Test
    void judgesTwoCopiesOfBackupAsOne() throws Exception {
        samples.add(DRILLED);
        samples.add(OLD);
        var twice = new MemoryStore();
        for (var object : store.list("")) {
            var content = Files.readAllBytes(directory.resolve("prod").resolve(object.name()));
            twice.overwrite(object.name(), content);
            twice.overwrite("prod/" + object.name(), content);
        }
        twice.delete("prod/" + OLD.baseName() + ".db.json");
        var lastTwo = new RetentionPolicy(Map.of(RetentionInterval.LAST, 2), Optional.empty(), Optional.empty());

        assertThat(Pruning.listKept(twice, lastTwo, NOW)).containsExactly(NEW, NEW, OLD, OLD);
    }

    private ClusterBackups readCluster() throws IOException {
        return new StoreSource(store, Optional.empty(), SampleBackups.NOW)
                .readCatalog()
                .clusters()
                .getFirst();
    }

    private void recordPassedCheck(BackupName name, BackupCheckResult.CheckLevel kind, Instant at) throws IOException {
        var backup = new BackupFinder(new StoreSource(store, Optional.empty(), SampleBackups.NOW), SideEvidence.NONE)
                .find(new BackupLocation.BackupSelector.BackupNameSelector(name, "db"))
                .backup();
        BackupVerifier.saveCheckResult(
                store,
                backup,
                new BackupCheckResult(
                        1, name.baseName(), kind, at, true, "restored", Optional.empty(), Optional.empty()));
    }

    /** Prunes the backup store, and returns a message for each object that the store refused to delete. */
    private static List<String> prune(BackupStore store) throws IOException {
        return Pruning.run(store, LAST_ONE, NOW.plusSeconds(2)).stream()
                .flatMap(result -> result.refusals().stream())
                .toList();
    }

    /** A store that refuses to delete selected objects. */
    private record RefusingStore(BackupStore store, BackupStoreException.FailureKind kind, Predicate<String> refuses)
            implements BackupStore {
        @Override
        public String url() {
            return store.url();
        }

        @Override
        public List<StoredObject> list(String prefix) throws BackupStoreException {
            return store.list(prefix);
        }

        @Override
        public InputStream read(String name) throws BackupStoreException {
            return store.read(name);
        }

        @Override
        public ObjectUpload create(String name) throws BackupStoreException {
            return store.create(name);
        }

        @Override
        public void delete(String name) throws BackupStoreException {
            if (refuses.test(name)) {
                throw new BackupStoreException(kind, "refused " + name, "wait");
            }
            store.delete(name);
        }

        @Override
        public void close() {
            store.close();
        }
    }

    /** Without a backup, nothing shows that the pieces are signed, so a forged large piece could replace the real ones. */
    @Test
    void keepsLogOfClusterWhoseBackupsAreAllDeleted() throws Exception {
        recordPassedCheck(NEW, BackupCheckResult.CheckLevel.VERIFIED, NOW);
        Pruning.delete(store, readCluster(), readCluster().backups().getFirst());
        var history = new LogPiece.History(NEW.taken(), new ClusterId(1));
        var hash = LogPiece.abbreviateHash(StreamDigest.of(new byte[1]));
        for (long last : List.of(2L, 4L)) {
            var piece = new LogPiece(
                    history, new LogPiece.Position(0, 0), new LogPiece.Position(last, 0), last, NOW, 1, hash, true);
            store.put(piece.name(), "\0signature".getBytes(StandardCharsets.US_ASCII));
        }

        prune(store);

        assertThat(readCluster().backups()).isEmpty();
        assertThat(store.list(LogPiece.DIRECTORY)).hasSize(2);
    }
}
