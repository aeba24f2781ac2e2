package dev.runbook.cli.protect;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.ProtectionStatus;
import dev.runbook.etcd.history.protection.Setting;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which stores {@code protect} continues with a recovery file. */
class StoreCheckTest {
    private final SshSigner signer = createSigner();
    private final Path directory;
    private Instant now = Instant.parse("2026-06-01T00:00:00Z");

    StoreCheckTest(@TempDir Path root) throws IOException {
        directory = Files.createDirectory(root.resolve("prod"));
    }

    private static SshSigner createSigner() throws IOException {
        return SshSigner.parse(SshSigner.generateKey().reveal(), "the signing key", Optional.empty());
    }

    private BackupName backUp(String recipient, SshSigner key) throws IOException {
        now = now.plusSeconds(3600);
        var name = new BackupName("prod", now, 7, "");
        var snapshot = new BackupManifest.Snapshot(
                "a",
                "3.6.0",
                "c1",
                List.of(),
                7,
                Optional.empty(),
                new TreeMap<>(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        writePart(name, "db", snapshot, recipient, key);
        writePart(
                name.withoutRevision(), "a", new BackupManifest.Files("a", "kubeadm", new TreeMap<>()), recipient, key);
        return name;
    }

    private void writePart(
            BackupName name, String part, BackupManifest.BackupContent content, String recipient, SshSigner key)
            throws IOException {
        var stem = name.baseName() + "." + part;
        var object = stem + (part.equals("db") ? ".zst.age" : ".tar.zst.age");
        var json = BackupJsonCodec.write(new BackupManifest(
                1,
                name.baseName(),
                part,
                now,
                new BackupManifest.StoredObjectInfo(object, 1, "", 0, "", List.of(recipient)),
                content,
                new BackupManifest.CreatorInfo("", "", ""),
                Optional.empty()));
        Files.write(directory.resolve(object), new byte[1]);
        Files.write(directory.resolve(stem + ".json"), json);
        Files.writeString(directory.resolve(stem + ".json.sig"), key.sign(json, BackupManifest.NAMESPACE));
    }

    private void check() throws IOException, UsageException {
        try (var store = new FileSystemBackupStore(directory)) {
            var newest = ProtectionStatus.readCluster(new StoreSource(store, Optional.empty(), now))
                    .findNewestSnapshot()
                    .orElseThrow();
            new StoreCheck(store, ProtectionSettings.DEFAULTS.with(Setting.ENCRYPT_TO, List.of("recovery")), now)
                    .requireSameKeys(newest, signer.toAllowedSigners());
        }
    }

    @ParameterizedTest
    @CsvSource({"other, true, encrypted", "other, false, encrypted", "recovery, false, signed"})
    void refusesStoreWhoseBackupsAllHaveOtherKeys(String recipient, boolean hasSameSigner, String cause)
            throws IOException {
        backUp(recipient, hasSameSigner ? signer : createSigner());

        assertThatThrownBy(this::check).isInstanceOf(UsageException.class).hasMessageContaining("are " + cause);
    }

    @ParameterizedTest
    @CsvSource({"other, true", "other, false", "recovery, false"})
    void acceptsOwnStoreWhoseNewestBackupHasOtherKeys(String recipient, boolean hasSameSigner) throws IOException {
        backUp("recovery", signer);
        backUp(recipient, hasSameSigner ? signer : createSigner());

        assertThatCode(this::check).doesNotThrowAnyException();
    }

    @Test
    void acceptsOnlyBackupWithDamagedSignature() throws IOException {
        var name = backUp("recovery", signer);
        Files.writeString(directory.resolve(name.baseName() + ".db.json.sig"), "damaged");

        assertThatCode(this::check).doesNotThrowAnyException();
    }
}
