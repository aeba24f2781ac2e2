package dev.runbook.etcd.history.store;

import static dev.runbook.etcd.history.store.SampleBackups.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a store that cannot deliver some objects, for example because they are in an archive storage class. */
class UnreadableBackupTest {
    private static final BackupName OLD = SampleBackups.name("2026-12-10T12:00:00Z");
    private static final BackupName MIDDLE = SampleBackups.name("2026-12-11T12:00:00Z");
    private static final BackupName NEW = SampleBackups.name("2026-12-12T12:00:00Z");
    private static final BackupLocation.BackupSelector LATEST =
            new BackupLocation.BackupSelector.LatestBackupSelector(false);

    @TempDir
    private Path directory;

    @Test
    void keepsOldUnreadableBackupAndUsesTheOthers() throws Exception {
        var store = createStore(OLD);
        var cluster = new StoreSource(store, Optional.empty(), NOW)
                .readCatalog()
                .clusters()
                .getFirst();

        assertThat(cluster.backups().getLast().findProblem().orElseThrow())
                .contains("InvalidObjectState", "restore it");
        assertThat(new BackupRetention(
                                new RetentionPolicy(
                                        Map.of(RetentionInterval.LAST, 1), Optional.empty(), Optional.empty()),
                                List.of(),
                                NOW)
                        .decide(cluster))
                .map(BackupRetention.Decision::kept)
                .containsExactly(true, false, true);
        assertThat(new BackupFinder(new StoreSource(store, Optional.empty(), NOW), SideEvidence.NONE)
                        .findBases()
                        .backups())
                .map(Backup::name)
                .containsExactly(NEW, MIDDLE);
    }

    @Test
    void asksBeforeLatestSkipsUnreadableBackup() throws Exception {
        var store = createStore(NEW);

        assertThatThrownBy(() ->
                        new BackupFinder(new StoreSource(store, Optional.empty(), NOW), SideEvidence.NONE).find(LATEST))
                .isInstanceOfSatisfying(
                        BackupException.class,
                        refusal -> assertThat(refusal.hint()).contains(MIDDLE.baseName()));
        assertThatThrownBy(() -> new BackupFinder(new StoreSource(store, Optional.empty(), NOW), SideEvidence.NONE)
                        .findBases()
                        .backups())
                .hasMessageContaining(NEW.baseName() + " cannot be read");
        var agreeing = new SideEvidence() {
            @Override
            public boolean confirm(List<String> lines) {
                return true;
            }
        };
        assertThat(new BackupFinder(new StoreSource(store, Optional.empty(), NOW), agreeing)
                        .find(LATEST)
                        .backup()
                        .name())
                .isEqualTo(MIDDLE);
    }

    @Test
    void doesNotReportUnreadableBackupAsDamaged() throws Exception {
        var store = createStore(NEW);
        var backup = new StoreSource(store, Optional.empty(), NOW)
                .readCatalog()
                .clusters()
                .getFirst()
                .backups()
                .getFirst();
        var fetcher = new BackupFetcher(store, AgeDecryptionKeys.NONE, Optional.empty(), (_, _, _) -> {});

        assertThatThrownBy(() -> new BackupVerifier(fetcher, Clock.systemUTC()).verify(backup, directory))
                .isInstanceOf(BackupStoreException.class);
    }

    private BackupStore createStore(BackupName archived) throws Exception {
        var store = new FileSystemBackupStore(directory.resolve("prod"));
        var samples = new SampleBackups(store, directory);
        for (var name : List.of(OLD, MIDDLE, NEW)) {
            samples.add(name);
        }
        return new ArchivingStore(store, archived.baseName());
    }

    private record ArchivingStore(BackupStore store, String archived) implements BackupStore {
        @Override
        public InputStream read(String name) throws BackupStoreException {
            if (name.startsWith(archived)) {
                throw new BackupStoreException(
                        BackupStoreException.FailureKind.UNREADABLE, "InvalidObjectState", "restore it");
            }
            return store.read(name);
        }

        @Override
        public String url() {
            return store.url();
        }

        @Override
        public List<StoredObject> list(String prefix) throws BackupStoreException {
            return store.list(prefix);
        }

        @Override
        public ObjectUpload create(String name) throws BackupStoreException {
            return store.create(name);
        }

        @Override
        public void delete(String name) throws BackupStoreException {
            store.delete(name);
        }

        @Override
        public void close() {}
    }
}
