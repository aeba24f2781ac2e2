package dev.runbook.etcd.history.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests copying a backup with host files, a signature and a check result between two directories. */
class BackupCopierTest {
    private static final BackupName NAME = SampleBackups.name("2026-12-18T12:00:00Z");
    private static final int OBJECT_COUNT = 6;

    @TempDir
    private Path directory;

    private FileSystemBackupStore from = new FileSystemBackupStore(Path.of("/"));

    @BeforeEach
    void makeBackup() throws Exception {
        from = new FileSystemBackupStore(directory.resolve("one/prod"));
        Files.createDirectories(directory.resolve("one"));
        var samples = new SampleBackups(from, directory);
        samples.add(NAME);
        samples.publish(NAME.baseName() + ".db.json.sig", new byte[100]);
        BackupVerifier.saveCheckResult(
                from,
                backup(),
                new BackupCheckResult(
                        1,
                        NAME.baseName(),
                        BackupCheckResult.CheckLevel.DRILLED,
                        NAME.taken(),
                        true,
                        "restored",
                        Optional.of(Duration.ofSeconds(7)),
                        Optional.empty()));
    }

    private Backup backup() throws IOException {
        return new BackupFinder(new StoreSource(from, Optional.empty(), SampleBackups.NOW), SideEvidence.NONE)
                .find(new BackupSelector.BackupNameSelector(NAME, "db"))
                .backup();
    }

    private static StoreCopier.Result copy(BackupStore from, Backup backup, BackupStore to) throws IOException {
        return new StoreCopier(from, to, (_, _, _) -> {}).copy(backup);
    }

    /** A store that becomes unreachable after it has accepted a given number of objects. */
    private record FailingStore(BackupStore store, int objectLimit) implements BackupStore {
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
            if (store.list("").size() == objectLimit) {
                throw new BackupStoreException(BackupStoreException.FailureKind.UNREACHABLE, "lost", "");
            }
            return store.create(name);
        }

        @Override
        public void delete(String name) throws BackupStoreException {
            store.delete(name);
        }

        @Override
        public void close() {
            store.close();
        }
    }

    @Test
    void resumesBackupCopyAfterInterruptionAtAnyObject() throws Exception {
        for (int objectLimit = 0; objectLimit < OBJECT_COUNT; objectLimit++) {
            var to = new FileSystemBackupStore(Files.createDirectories(directory.resolve("two" + objectLimit)));
            var failingStore = new FailingStore(to, objectLimit);
            assertThatThrownBy(() -> copy(from, backup(), failingStore)).hasMessage("lost");
            assertThat(to.list("")).hasSize(objectLimit);
            assertThat(new StoreSource(to, Optional.empty(), SampleBackups.NOW)
                            .readCatalog().clusters().stream().flatMap(cluster -> cluster.backups().stream()))
                    .allMatch(backup -> backup.findProblem().isPresent() && !backup.hasCompleteSnapshot());

            assertThat(copy(from, backup(), to).objects()).isEqualTo(OBJECT_COUNT - objectLimit);
            assertThat(copy(from, backup(), to)).isEqualTo(new StoreCopier.Result(0, 0, List.of()));
            for (var object : from.list("")) {
                assertThat(directory.resolve("two" + objectLimit).resolve(object.name()))
                        .hasSameBinaryContentAs(directory.resolve("one/prod").resolve(object.name()));
            }
        }
    }

    @Test
    void refusesToOverwriteExistingObjectOrCopyCorruptBackup() throws Exception {
        var name = NAME.baseName() + ".db.zst.age";
        var to = new FileSystemBackupStore(Files.createDirectories(directory.resolve("two")));
        Files.writeString(directory.resolve("two").resolve(name), "of another backup");
        assertThatThrownBy(() -> copy(from, backup(), to))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("will not be overwritten");
        assertThat(directory.resolve("two").resolve(name)).hasContent("of another backup");

        Files.delete(directory.resolve("two").resolve(name));
        var object = directory.resolve("one/prod").resolve(name);
        var bytes = Files.readAllBytes(object);
        bytes[bytes.length / 2] ^= 1;
        Files.write(object, bytes);
        assertThatThrownBy(() -> copy(from, backup(), to))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("is corrupt");
        assertThat(directory.resolve("two").resolve(name)).doesNotExist();

        Files.delete(directory.resolve("one/prod").resolve(NAME.baseName() + ".cp1.json"));
        assertThatThrownBy(() -> copy(from, backup(), to)).hasMessageContaining("because it is incomplete");
    }

    @Test
    void copiesSnapshotWhoseHostFilesAreIncompleteAndAddsThemLater() throws Exception {
        var to = new FileSystemBackupStore(Files.createDirectories(directory.resolve("two")));
        var manifest = directory.resolve("one/prod").resolve(NAME.baseName() + ".cp1.json");
        var aside = Files.move(manifest, directory.resolve("aside"));

        assertThat(copy(from, backup().withCompleteParts(), to).objects()).isEqualTo(OBJECT_COUNT - 2);
        Files.move(aside, manifest);
        assertThat(copy(from, backup().withCompleteParts(), to).objects()).isEqualTo(2);
    }
}
