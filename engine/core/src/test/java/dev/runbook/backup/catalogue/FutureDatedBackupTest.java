package dev.runbook.backup.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupName;
import dev.runbook.backup.retention.Interval;
import dev.runbook.backup.retention.RetentionPolicy;
import dev.runbook.store.folder.FolderStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup that was made while a clock was 30 days ahead. */
class FutureDatedBackupTest {
    private static final Instant NOW = SampleBackups.NOW;
    private static final BackupName FUTURE = SampleBackups.name("2027-01-16T12:00:00Z");
    private static final BackupName REAL = SampleBackups.name("2026-12-18T12:00:00Z");
    private static final BackupLocation.Choice LATEST = new BackupLocation.Choice.Newest(false);

    @TempDir
    private Path directory;

    private FolderStore store = new FolderStore(Path.of("/"));

    @BeforeEach
    void createStore() throws Exception {
        store = new FolderStore(directory.resolve("prod"));
        add(FUTURE, FUTURE.taken().minus(Duration.ofDays(30)));
    }

    @Test
    void isNeitherLatestNorPartOfTheHistory() throws Exception {
        add(REAL, REAL.taken());
        var notes = new ArrayList<String>();

        var found = BackupFinder.find(store, LATEST, NOW);

        assertThat(found.backup().name()).isEqualTo(REAL);
        assertThat(BackupFinder.all(store, NOW, notes::add)).map(Backup::name).containsExactly(REAL);
        assertThat(notes).isEqualTo(found.notes()).singleElement().asString().startsWith(FUTURE.stem() + " is ignored");
    }

    @Test
    void doesNotDisplaceLaterBackupsOnceItsDateHasPassed() throws Exception {
        add(REAL, REAL.taken());
        var later = FUTURE.taken().plusSeconds(60);
        var lastOne = new RetentionPolicy(Map.of(Interval.LAST, 1), Optional.empty(), Optional.empty());

        assertThat(BackupFinder.find(store, LATEST, later).backup().name()).isEqualTo(REAL);
        assertThat(new Pruning(cluster(later)).decide(lastOne, later)).allMatch(Pruning.Decision::kept);

        add(new BackupName("prod", later, 300), later);
        assertThat(cluster(later).futureDated())
                .as("once a newer backup exists")
                .isEmpty();
    }

    @Test
    void toleratesSmallClockDifferencesAndAStoreWhoseClockIsBehind() throws Exception {
        assertThat(BackupFinder.find(store, LATEST, FUTURE.taken().minusSeconds(60))
                        .backup()
                        .name())
                .isEqualTo(FUTURE);
    }

    @Test
    void namesTheClockWhenEveryBackupIsDatedInTheFuture() {
        assertThatThrownBy(() -> BackupFinder.find(store, LATEST, NOW))
                .hasMessageContaining("The time on the controller is " + NOW);
    }

    @Test
    void ignoresChecksThatAreDatedInTheFuture() throws Exception {
        add(REAL, REAL.taken());
        BackupVerification.record(
                store,
                BackupFinder.find(store, LATEST, NOW).backup(),
                new BackupCheck(1, REAL.stem(), BackupCheck.Kind.VERIFIED, FUTURE.taken(), true, "", Optional.empty()));

        assertThat(cluster(NOW).checks()).isEmpty();
        assertThat(Catalogue.read(store, NOW).damaged())
                .singleElement()
                .asString()
                .contains("dated in the future");
    }

    private Cluster cluster(Instant now) throws IOException {
        return Catalogue.read(store, now).clusters().getFirst();
    }

    private void add(BackupName name, Instant stored) throws Exception {
        new SampleBackups(store, directory).add(name);
        for (var object : store.list(name.stem())) {
            Files.setLastModifiedTime(
                    directory.resolve("prod").resolve(object.name()), java.nio.file.attribute.FileTime.from(stored));
        }
    }
}
