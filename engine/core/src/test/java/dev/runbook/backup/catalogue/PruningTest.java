package dev.runbook.backup.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupName;
import dev.runbook.backup.retention.Interval;
import dev.runbook.backup.retention.RetentionPolicy;
import dev.runbook.store.Store;
import dev.runbook.store.StoreFailure;
import dev.runbook.store.StoredObject;
import dev.runbook.store.Upload;
import dev.runbook.store.folder.FolderStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups are removed so that what is left is never taken for a backup. */
class PruningTest {
    private static final Instant NOW = Instant.parse("2026-12-18T13:00:00Z");
    private static final BackupName DRILLED = SampleBackups.name("2026-12-10T12:00:00Z");
    private static final BackupName OLD = SampleBackups.name("2026-12-11T12:00:00Z");
    private static final BackupName NEW = SampleBackups.name("2026-12-18T12:00:00Z");
    private static final RetentionPolicy LAST_ONE =
            new RetentionPolicy(Map.of(Interval.LAST, 1), Optional.empty(), Optional.empty());

    @TempDir
    private Path folder;

    private FolderStore store = new FolderStore(Path.of("/"));
    private SampleBackups samples;

    @BeforeEach
    void makeStore() throws Exception {
        store = new FolderStore(folder.resolve("prod"));
        samples = new SampleBackups(store, folder);
        samples.add(NEW);
    }

    @Test
    void anInterruptedPruningIsRepeated() throws Exception {
        samples.add(OLD);
        int objects = store.list(OLD.stem()).size();
        for (int done = 1; done < objects; done++) {
            int[] left = {1};
            var broken = new RefusingStore(store, StoreFailure.Kind.UNREACHABLE, _ -> left[0]-- <= 0);
            assertThatThrownBy(() -> prune(broken)).isInstanceOf(StoreFailure.class);

            assertThat(store.list(OLD.stem())).hasSize(objects - done);
            var backups = cluster().backups();
            assertThat(backups).extracting(Backup::name).containsExactly(NEW, OLD);
            assertThat(backups.getLast().problem()).isPresent();
        }
        assertThat(prune(store)).isEmpty();
        assertThat(store.list(OLD.stem())).isEmpty();
        assertThat(cluster().newestComplete().map(Backup::name)).contains(NEW);
    }

    @Test
    void whatTheStoreRetainsStaysWhole() throws Exception {
        samples.add(OLD);
        var locked = new RefusingStore(store, StoreFailure.Kind.RETAINED, name -> name.contains(OLD.stem()));
        assertThat(prune(locked)).containsExactly("refused " + OLD.stem() + ".db.json");
        assertThat(cluster().backups().getLast().problem()).isEmpty();
    }

    /** Otherwise a monthly drill would be unknown after a week of retention. */
    @Test
    void theLastDrillIsRememberedWithoutItsBackup() throws Exception {
        samples.add(DRILLED);
        samples.add(OLD);
        check(DRILLED, BackupCheck.Kind.DRILLED, NOW.minus(Duration.ofDays(5)));
        check(NEW, BackupCheck.Kind.VERIFIED, NOW);

        prune(store);
        assertThat(cluster().backups()).extracting(Backup::name).containsExactly(NEW);
        assertThat(cluster().lastPassed(BackupCheck.Kind.DRILLED)).isPresent();

        check(NEW, BackupCheck.Kind.DRILLED, NOW.plusSeconds(1));
        prune(store);
        assertThat(cluster().removed()).isEmpty();
    }

    private Cluster cluster() throws IOException {
        return Catalogue.read(store, SampleBackups.NOW).clusters().getFirst();
    }

    private void check(BackupName name, BackupCheck.Kind kind, Instant at) throws IOException {
        var backup = BackupFinder.find(store, new BackupLocation.Choice.Named(name, "db"), SampleBackups.NOW)
                .backup();
        BackupVerification.record(
                store, backup, new BackupCheck(1, name.stem(), kind, at, true, "restored", Optional.empty()));
    }

    /** Returns what the store retains. */
    private static List<String> prune(Store store) throws IOException {
        var cluster = Catalogue.read(store, SampleBackups.NOW).clusters().getFirst();
        var pruning = new Pruning(cluster);
        var retained = new java.util.ArrayList<String>();
        for (var decision : pruning.decide(LAST_ONE, NOW)) {
            if (!decision.kept()) {
                retained.addAll(pruning.delete(store, decision.backup()));
            }
        }
        for (var leftover : pruning.leftovers()) {
            retained.addAll(pruning.delete(store, leftover));
        }
        return retained;
    }

    /** A folder that refuses to delete some objects, which no folder of a test does by itself. */
    private record RefusingStore(Store store, StoreFailure.Kind kind, Predicate<String> refuses) implements Store {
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
            return store.create(name);
        }

        @Override
        public void delete(String name) throws StoreFailure {
            if (refuses.test(name)) {
                throw new StoreFailure(kind, "refused " + name, "wait");
            }
            store.delete(name);
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
