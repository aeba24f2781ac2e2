package dev.runbook.backup.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupName;
import dev.runbook.backup.catalogue.BackupCopy.Copied;
import dev.runbook.backup.catalogue.BackupLocation.Choice;
import dev.runbook.store.Store;
import dev.runbook.store.StoreFailure;
import dev.runbook.store.StoredObject;
import dev.runbook.store.Upload;
import dev.runbook.store.folder.FolderStore;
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

/** A backup with files of a host, a signature and a check, copied from folder to folder. */
class BackupCopyTest {
    private static final BackupName NAME = SampleBackups.name("2026-12-18T12:00:00Z");
    private static final int OBJECTS = 6;

    @TempDir
    private Path folder;

    private FolderStore from = new FolderStore(Path.of("/"));

    @BeforeEach
    void makeBackup() throws Exception {
        from = new FolderStore(folder.resolve("one/prod"));
        Files.createDirectories(folder.resolve("one"));
        var samples = new SampleBackups(from, folder);
        samples.add(NAME);
        samples.publish(NAME.stem() + ".db.json.sig", new byte[100]);
        BackupVerification.record(
                from,
                backup(),
                new BackupCheck(
                        1,
                        NAME.stem(),
                        BackupCheck.Kind.DRILLED,
                        NAME.taken(),
                        true,
                        "restored",
                        Optional.of(Duration.ofSeconds(7))));
    }

    private Backup backup() throws IOException {
        return BackupFinder.find(from, new Choice.Named(NAME, "db"), SampleBackups.NOW)
                .backup();
    }

    private static Copied copy(Store from, Backup backup, Store to) throws IOException {
        return BackupCopy.between(from, to, (_, _, _) -> {}).copy(backup);
    }

    /** A store that is lost once it has taken a number of objects. */
    private record Lost(Store store, int after) implements Store {
        @Override
        public String url() {
            return store.url();
        }

        @Override
        public List<StoredObject> list(String prefix) throws StoreFailure {
            return store.list(prefix);
        }

        @Override
        public InputStream read(String name) throws StoreFailure {
            return store.read(name);
        }

        @Override
        public Upload create(String name) throws StoreFailure {
            if (store.list("").size() == after) {
                throw new StoreFailure(StoreFailure.Kind.UNREACHABLE, "lost", "");
            }
            return store.create(name);
        }

        @Override
        public void delete(String name) throws StoreFailure {
            store.delete(name);
        }

        @Override
        public void close() {
            store.close();
        }
    }

    @Test
    void interruptedAnywhereItIsIncompleteAndCanBeRepeated() throws Exception {
        for (int after = 0; after < OBJECTS; after++) {
            var to = new FolderStore(Files.createDirectories(folder.resolve("two" + after)));
            var lost = new Lost(to, after);
            assertThatThrownBy(() -> copy(from, backup(), lost)).hasMessage("lost");
            assertThat(to.list("")).hasSize(after);
            assertThat(Catalogue.read(to, SampleBackups.NOW).clusters().stream()
                            .flatMap(cluster -> cluster.backups().stream()))
                    .allMatch(backup -> backup.problem().isPresent() && !backup.hasWholeSnapshot());

            assertThat(copy(from, backup(), to).objects()).isEqualTo(OBJECTS - after);
            assertThat(copy(from, backup(), to)).isEqualTo(new Copied(0, 0));
            for (var object : from.list("")) {
                assertThat(folder.resolve("two" + after).resolve(object.name()))
                        .hasSameBinaryContentAs(folder.resolve("one/prod").resolve(object.name()));
            }
        }
    }

    @Test
    void nothingIsReplacedAndNothingDamagedIsCopied() throws Exception {
        var name = NAME.stem() + ".db.zst.age";
        var to = new FolderStore(Files.createDirectories(folder.resolve("two")));
        Files.writeString(folder.resolve("two").resolve(name), "of another backup");
        assertThatThrownBy(() -> copy(from, backup(), to))
                .isInstanceOf(BackupFailure.class)
                .hasMessageContaining("nothing is replaced");
        assertThat(folder.resolve("two").resolve(name)).hasContent("of another backup");

        Files.delete(folder.resolve("two").resolve(name));
        var object = folder.resolve("one/prod").resolve(name);
        var bytes = Files.readAllBytes(object);
        bytes[bytes.length / 2] ^= 1;
        Files.write(object, bytes);
        assertThatThrownBy(() -> copy(from, backup(), to))
                .isInstanceOf(BackupFailure.class)
                .hasMessageContaining("is damaged");
        assertThat(folder.resolve("two").resolve(name)).doesNotExist();

        Files.delete(folder.resolve("one/prod").resolve(NAME.stem() + ".cp1.json"));
        assertThatThrownBy(() -> copy(from, backup(), to)).hasMessageContaining("only whole backups are copied");
    }
}
