package dev.runbook.etcd.history.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests finding, fetching and verifying intact and corrupt backups of a real snapshot in a directory store. */
class BackupsInStoreTest {
    private static final BackupName OLD = SampleBackups.name("2026-12-17T12:00:00Z");
    private static final BackupName NEW = SampleBackups.name("2026-12-18T12:00:00Z");

    @TempDir
    private Path directory;

    private FileSystemBackupStore store = new FileSystemBackupStore(Path.of("/"));
    private SampleBackups samples;

    @BeforeEach
    void makeStore() throws Exception {
        store = new FileSystemBackupStore(directory.resolve("prod"));
        samples = new SampleBackups(store, directory);
    }

    @Test
    void fetchesSnapshotWithOriginalContent() throws Exception {
        samples.add(NEW);
        var target = directory.resolve("out.db");
        newFetcher(samples.identities())
                .fetchToFile(find(new BackupSelector.LatestBackupSelector(false)), "db", target);

        assertThat(target).hasBinaryContent(SampleSnapshots.bytes(SampleBackups.SNAPSHOT));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                .isEqualTo("rw-------");
        assertThatThrownBy(() -> newFetcher(samples.identities())
                        .fetchToFile(find(new BackupSelector.LatestBackupSelector(false)), "db", target))
                .hasMessageContaining("already exists");
        assertThatThrownBy(() -> newFetcher(AgeDecryptionKeys.NONE)
                        .fetchToFile(
                                find(new BackupSelector.LatestBackupSelector(false)),
                                "db",
                                directory.resolve("other.db")))
                .isInstanceOf(BackupCryptoException.class)
                .hasMessageContaining("no identity was provided");
        assertThat(directory)
                .isDirectoryNotContaining(file -> String.valueOf(file).contains("other"));
    }

    /** In S3, only the manifest of the snapshot is written late enough to have the revision in its name. */
    @Test
    void joinsObjectsThatWereNamedBeforeRevisionWasKnown() throws Exception {
        var planned = NEW.withoutRevision();
        samples.addFiles(planned);
        samples.publish(SampleBackups.manifest(NEW, samples.putSnapshot(planned), samples.snapshotContent(0)));
        samples.publish("prod-20261218T120000Z.db", "a snapshot that another tool wrote".getBytes(UTF_8));

        var backup = find(new BackupSelector.BackupNameSelector(planned, "db"));

        assertThat(backup).isEqualTo(find(new BackupSelector.LatestBackupSelector(false)));
        assertThat(backup.name()).isEqualTo(NEW);
        assertThat(backup.objects()).hasSize(4);
        assertThat(verify(backup).result()).contains("snapshot are intact", "the files of 1 host are intact");
    }

    @Test
    void keepsBackupsOfSameSecondApart() throws Exception {
        var one = BackupName.generateForNewBackup("/prod", NEW.taken());
        var other = BackupName.generateForNewBackup("/prod", NEW.taken());
        for (var planned : List.of(one, other)) {
            samples.publish(SampleBackups.manifest(
                    planned.withRevision(300), samples.putSnapshot(planned), samples.snapshotContent(0)));
        }

        for (var planned : List.of(one, other)) {
            var backup = find(new BackupSelector.BackupNameSelector(planned, "db"));
            assertThat(backup.name()).isEqualTo(planned.withRevision(300));
            assertThat(backup.objects()).hasSize(2);
        }
        assertThat(find(new BackupSelector.BackupNameSelector(NEW, "db")).hasCompleteSnapshot())
                .isTrue();
    }

    @Test
    void keepsObjectsWithoutRevisionWhenPruningInterruptedAttemptWithSameTime() throws Exception {
        var planned = NEW.withoutRevision();
        samples.addFiles(planned);
        samples.publish(SampleBackups.manifest(NEW, samples.putSnapshot(planned), samples.snapshotContent(0)));
        var complete = store.list("");
        samples.putSnapshot(NEW.withRevision(NEW.revision() + 1));
        assertThat(find(new BackupSelector.BackupNameSelector(planned, "db")).name())
                .isEqualTo(NEW);
        var cluster = new StoreSource(store, Optional.empty(), NEW.taken())
                .readCatalog()
                .clusters()
                .getFirst();

        Pruning.delete(store, cluster, cluster.backups().getFirst());

        assertThat(store.list("")).isEqualTo(complete);
    }

    /** The manifest is signed with the real ssh-keygen binary. */
    @Test
    void trustsOnlySignedAndUnmodifiedManifest() throws Exception {
        samples.add(NEW);
        var key = directory.resolve("key");
        runCommand("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString());
        var signers = Optional.of(AllowedSigners.read(directory.resolve("key.pub")));
        var fetch = new BackupFetcher(store, samples.identities(), signers, (_, _, _) -> {});
        var backup = find(new BackupSelector.LatestBackupSelector(false));
        assertThatThrownBy(() -> fetch.fetchManifest(backup, "db")).hasMessageEndingWith(".db.json is not signed");

        var manifest = directory.resolve("prod").resolve(NEW.baseName() + ".db.json");
        runCommand("ssh-keygen", "-q", "-Y", "sign", "-f", key.toString(), "-n", "runbook-backup", manifest.toString());
        var signed = find(new BackupSelector.LatestBackupSelector(false));
        fetch.fetchManifest(signed, "db");

        Files.writeString(manifest, Files.readString(manifest).replace("3.5.16", "3.5.17"));
        assertThatThrownBy(() -> fetch.fetchManifest(signed, "db"))
                .isInstanceOf(BackupCryptoException.class)
                .hasMessageContaining("was modified");
    }

    @Test
    void findsLatestVerifiedBackup() throws Exception {
        samples.add(OLD);
        samples.add(NEW);
        var check = verify(find(new BackupSelector.BackupNameSelector(OLD, "db")));
        assertThat(check.result())
                .isEqualTo("all pages of the snapshot are intact at revision 272; KV hash 4067902620 matches the value"
                        + " reported by the member; the files of 1 host are intact; the origin of the backup was"
                        + " not verified because there is no signature for db, cp1");
        assertThat(check.passed()).isTrue();

        assertThat(find(new BackupSelector.LatestBackupSelector(false)).name()).isEqualTo(NEW);
        var found = new BackupFinder(new StoreSource(store, Optional.empty(), SampleBackups.NOW), SideEvidence.NONE)
                .find(new BackupSelector.LatestBackupSelector(true));
        assertThat(found.backup().name()).isEqualTo(OLD);
        assertThat(found.notes())
                .containsExactly("skipped the newer backup " + NEW.baseName() + ": the backup has never been verified");
    }

    @Test
    void excludesBackupFromLatestSelectionAfterItFailsVerification() throws Exception {
        samples.add(OLD);
        samples.add(NEW);
        var object = directory.resolve("prod").resolve(NEW.baseName() + ".cp1.tar.zst.age");
        var bytes = Files.readAllBytes(object);
        bytes[bytes.length - 20] ^= 1;
        Files.write(object, bytes);

        assertThat(verify(find(new BackupSelector.LatestBackupSelector(false))).passed())
                .isFalse();
        assertThat(find(new BackupSelector.LatestBackupSelector(false)).name()).isEqualTo(OLD);
        assertThat(new StoreSource(store, Optional.empty(), SampleBackups.NOW)
                        .readCatalog()
                        .clusters()
                        .getFirst()
                        .backups())
                .extracting(Backup::determineIntegrityStatus)
                .containsExactly(IntegrityStatus.CHECK_FAILED, IntegrityStatus.COMPLETE);
    }

    @Test
    void reportsHashKvMismatch() throws Exception {
        samples.publish(SampleBackups.manifest(NEW, samples.putSnapshot(NEW), samples.snapshotContent(1)));
        assertThat(verify(find(new BackupSelector.LatestBackupSelector(false))).result())
                .contains("the member reported 4067902621");
    }

    /** An incomplete backup must not hide the other backups. */
    @Test
    void reportsWhyEachBackupIsIncomplete() throws Exception {
        samples.add(OLD);
        samples.putSnapshot(NEW);
        var renamed = SampleBackups.name("2026-12-18T13:00:00Z");
        samples.putSnapshot(renamed);
        samples.publish(
                renamed.baseName() + ".db.json",
                Files.readAllBytes(directory.resolve("prod").resolve(OLD.baseName() + ".db.json")));
        var newer = SampleBackups.name("2026-12-18T14:00:00Z");
        samples.publish(newer.baseName() + ".db.json", "{\"format\": 2}".getBytes(UTF_8));
        var filesOnly = SampleBackups.name("2026-12-18T15:00:00Z");
        samples.addFiles(filesOnly);
        samples.publish("README", new byte[0]);

        assertThat(new StoreSource(store, Optional.empty(), SampleBackups.NOW)
                        .readCatalog()
                        .clusters()
                        .getFirst()
                        .backups())
                .extracting(backup -> backup.findProblem().orElse("complete"))
                .containsExactly(
                        "the backup has no snapshot",
                        "db: the manifest cannot be read: format 2 requires a newer version of runbook; this version"
                                + " supports formats up to 1",
                        "db: the manifest cannot be read: the file describes a different backup part, " + OLD.baseName()
                                + ".db",
                        "db: the manifest is missing because the upload is still in progress or was interrupted",
                        "complete");
        assertThat(find(new BackupSelector.LatestBackupSelector(false)).name()).isEqualTo(OLD);
    }

    private Backup find(BackupSelector choice) throws IOException {
        return new BackupFinder(new StoreSource(store, Optional.empty(), SampleBackups.NOW), SideEvidence.NONE)
                .find(choice)
                .backup();
    }

    private BackupFetcher newFetcher(AgeDecryptionKeys identities) {
        return new BackupFetcher(store, identities, Optional.empty(), (_, _, _) -> {});
    }

    private BackupCheckResult verify(Backup backup) throws IOException {
        var scratch = Files.createDirectories(directory.resolve("scratch"));
        var check = new BackupVerifier(newFetcher(samples.identities()), Clock.fixed(SampleBackups.NOW, ZoneOffset.UTC))
                .verify(backup, scratch);
        BackupVerifier.saveCheckResult(store, backup, check);
        assertThat(scratch).isEmptyDirectory();
        return check;
    }

    private static void runCommand(String... command) throws Exception {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor())
                .as(command[0])
                .isZero();
    }
}
