package dev.runbook.etcd.history.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the handling of a backup that was taken while a clock was 30 days ahead. */
class FutureDatedBackupTest {
    private static final Instant NOW = SampleBackups.NOW;
    private static final BackupName FUTURE = SampleBackups.name("2027-01-16T12:00:00Z");
    private static final BackupName REAL = SampleBackups.name("2026-12-18T12:00:00Z");
    private static final BackupLocation.BackupSelector LATEST =
            new BackupLocation.BackupSelector.LatestBackupSelector(false);

    @TempDir
    private Path directory;

    private FileSystemBackupStore store = new FileSystemBackupStore(Path.of("/"));

    @BeforeEach
    void createStore() throws Exception {
        store = new FileSystemBackupStore(directory.resolve("prod"));
        add(FUTURE, FUTURE.taken().minus(Duration.ofDays(30)));
    }

    @Test
    void ignoresFutureDatedBackupWhenSelectingLatestOrListingRestorableBackups() throws Exception {
        add(REAL, REAL.taken());
        var bases = new BackupFinder(new StoreSource(store, Optional.empty(), NOW), SideEvidence.NONE).findBases();

        var found = new BackupFinder(new StoreSource(store, Optional.empty(), NOW), SideEvidence.NONE).find(LATEST);

        assertThat(found.backup().name()).isEqualTo(REAL);
        assertThat(bases.backups()).map(Backup::name).containsExactly(REAL);
        assertThat(bases.notes())
                .isEqualTo(found.notes())
                .singleElement()
                .asString()
                .startsWith("ignoring " + FUTURE.baseName());
    }

    @Test
    void ignoresBackupWithWrongTimestampWhenSelectingLatest() throws Exception {
        add(REAL, REAL.taken());
        var later = FUTURE.taken().plusSeconds(60);
        var lastOne = new RetentionPolicy(Map.of(RetentionInterval.LAST, 1), Optional.empty(), Optional.empty());

        assertThat(new BackupFinder(new StoreSource(store, Optional.empty(), later), SideEvidence.NONE)
                        .find(LATEST)
                        .backup()
                        .name())
                .isEqualTo(REAL);
        assertThat(new BackupRetention(lastOne, List.of(), later).decide(readCluster(later)))
                .allMatch(BackupRetention.Decision::kept);

        add(new BackupName("prod", later, 300, ""), later);
        assertThat(readCluster(later).listFutureDated())
                .as("once a newer backup exists")
                .isEmpty();
    }

    @Test
    void toleratesBackupTimestampSlightlyInTheFuture() throws Exception {
        assertThat(new BackupFinder(
                                new StoreSource(
                                        store, Optional.empty(), FUTURE.taken().minusSeconds(60)),
                                SideEvidence.NONE)
                        .find(LATEST)
                        .backup()
                        .name())
                .isEqualTo(FUTURE);
    }

    @Test
    void includesControllerTimeInErrorWhenAllBackupTimestampsAreInTheFuture() {
        assertThatThrownBy(() ->
                        new BackupFinder(new StoreSource(store, Optional.empty(), NOW), SideEvidence.NONE).find(LATEST))
                .hasMessageContaining("The current time on the controller is " + NOW);
    }

    @Test
    void ignoresCheckResultsDatedInTheFuture() throws Exception {
        add(REAL, REAL.taken());
        BackupVerifier.saveCheckResult(
                store,
                new BackupFinder(new StoreSource(store, Optional.empty(), NOW), SideEvidence.NONE)
                        .find(LATEST)
                        .backup(),
                new BackupCheckResult(
                        1,
                        REAL.baseName(),
                        BackupCheckResult.CheckLevel.VERIFIED,
                        FUTURE.taken(),
                        true,
                        "",
                        Optional.empty(),
                        Optional.empty()));

        assertThat(readCluster(NOW).streamChecks(BackupCheckResult.CheckLevel.VERIFIED))
                .isEmpty();
        assertThat(new StoreSource(store, Optional.empty(), NOW).readCatalog().ignoredChecks())
                .singleElement()
                .asString()
                .contains("timestamp is in the future");
    }

    private ClusterBackups readCluster(Instant now) throws IOException {
        return new StoreSource(store, Optional.empty(), now)
                .readCatalog()
                .clusters()
                .getFirst();
    }

    private void add(BackupName name, Instant stored) throws Exception {
        new SampleBackups(store, directory).add(name);
        for (var object : store.list(name.baseName())) {
            Files.setLastModifiedTime(
                    directory.resolve("prod").resolve(object.name()), java.nio.file.attribute.FileTime.from(stored));
        }
    }
}
