package dev.runbook.etcd.history.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups in which an attacker with write access to the store has added or replaced parts. */
class TamperedBackupTest {
    private static final BackupName NAME = SampleBackups.name("2026-12-18T12:00:00Z");

    @TempDir
    private Path directory;

    private FileSystemBackupStore store = new FileSystemBackupStore(Path.of("/"));
    private SampleBackups samples;

    @BeforeEach
    void createStore() throws Exception {
        store = new FileSystemBackupStore(directory.resolve("prod"));
        samples = new SampleBackups(store, directory);
    }

    @Test
    void acceptsHostsWithSameCaCertificate() throws Exception {
        samples.add(NAME);
        samples.publish(samples.putFiles(NAME, "cp2", "the CA", true));

        assertThat(newFetcher().fetchHostFiles(backup())).containsOnlyKeys("cp1", "cp2");
    }

    @Test
    void rejectsPlaintextHostArchiveInEncryptedBackup() throws Exception {
        samples.add(NAME);
        samples.publish(samples.putFiles(NAME, "added", "the CA", false));

        assertRejected("part added is not encrypted, but other parts are");
    }

    @Test
    void rejectsPlaintextPartWhoseManifestClaimsEncryption() throws Exception {
        samples.add(NAME);
        var manifest = samples.putFiles(NAME, "added", "the CA", false);
        publishEdited(manifest, "\"recipients\":[]", "\"recipients\":[\"age1\"]");

        assertRejected("part added is not encrypted, but its manifest lists it as encrypted");
    }

    @Test
    void rejectsPlaintextSnapshotWhenHostFilesAreEncrypted() throws Exception {
        samples.addFiles(NAME);
        var stored = samples.put(NAME.baseName() + ".db.zst", SampleSnapshots.bytes(SampleBackups.SNAPSHOT), List.of());
        samples.publish(SampleBackups.manifest(NAME, stored, samples.snapshotContent(0)));

        assertThatThrownBy(() -> newFetcher().fetchSnapshotIntoMemory(backup()))
                .hasMessageContaining("part db is not encrypted");
    }

    @Test
    void rejectsHostsWithDifferentCaCertificates() throws Exception {
        samples.add(NAME);
        samples.publish(samples.putFiles(NAME, "added", "another CA", true));

        assertRejected("the CA /etc/kubernetes/pki/ca.crt differs between the archives of added and cp1");
    }

    @Test
    void rejectsArchiveWithFilesThatItsManifestDoesNotList() throws Exception {
        samples.add(NAME);
        publishEdited(samples.putFiles(NAME, "added", "the CA", true), "ca.crt", "other.crt");

        assertRejected("the files in backup part added do not match its manifest");
    }

    @Test
    void stopsDecompressingAtSizeDeclaredInManifest() throws Exception {
        var stored = samples.put(NAME.baseName() + ".db.zst", new byte[1_000_000], List.of());
        publishEdited(SampleBackups.manifest(NAME, stored, samples.snapshotContent(0)), ":1000000,", ":1000,");

        assertThatThrownBy(() -> newFetcher().fetchToFile(backup(), "db", directory.resolve("out.db")))
                .hasMessageContaining("the decompressed data exceeds the 1000 bytes specified in the backup manifest");
    }

    @Test
    void rejectsBackupPartsThatAreTooLargeForMemory() throws Exception {
        var huge = "\"plainSize\":" + (1L << 50) + ",\"ignored\":";
        publishEdited(
                SampleBackups.manifest(NAME, samples.putSnapshot(NAME), samples.snapshotContent(0)),
                "\"plainSize\":",
                huge);
        publishEdited(samples.putFiles(NAME, "cp1", "the CA", true), "\"plainSize\":", huge);

        assertThatThrownBy(() -> newFetcher().fetchSnapshotIntoMemory(backup()))
                .hasMessageContaining("does not fit in memory");
        assertThatThrownBy(() -> newFetcher().fetchHostFiles(backup())).hasMessageContaining("exceeds 128 MiB");
    }

    private void publishEdited(BackupManifest manifest, String text, String replacement) throws IOException {
        var json = new String(BackupJsonCodec.write(manifest), StandardCharsets.UTF_8).replaceAll("\\s", "");
        assertThat(json).contains(text);
        samples.publish(
                NAME.baseName() + "." + manifest.part() + ".json",
                json.replace(text, replacement).getBytes(StandardCharsets.UTF_8));
    }

    private void assertRejected(String reason) throws IOException {
        var check = new BackupVerifier(newFetcher(), Clock.fixed(SampleBackups.NOW, ZoneOffset.UTC))
                .verify(backup(), directory);
        assertThat(check.passed()).as(check.result()).isFalse();
        assertThat(check.result()).contains(reason);
        assertThatThrownBy(() -> newFetcher().fetchHostFiles(backup())).hasMessageContaining(reason);
    }

    private Backup backup() throws IOException {
        return new BackupFinder(new StoreSource(store, Optional.empty(), SampleBackups.NOW), SideEvidence.NONE)
                .find(new BackupLocation.BackupSelector.BackupNameSelector(NAME, "db"))
                .backup();
    }

    private BackupFetcher newFetcher() {
        return new BackupFetcher(store, samples.identities(), Optional.empty(), (_, _, _) -> {});
    }
}
