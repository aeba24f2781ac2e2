package dev.runbook.etcd.history.shipping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.actions.BackUpFiles;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.actions.BackupWriter;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.backup.writer.DefaultBackupWriter;
import dev.runbook.etcd.history.store.StoreComparison;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the backups of a shipper follow the host files in the store. */
class ShippingTargetTest {
    private static final List<String> RECIPIENTS =
            List.of("age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p");
    private static final List<String> REQUIRED = List.of("/etc/pki", "/etc/pki/ca.crt", "/etc/pki/ca.key");

    @TempDir
    private Path directory;

    @Test
    void followsNewestHostFilesWithOwnSignature() throws Exception {
        Files.createDirectory(directory.resolve("prod"));
        for (var key : List.of("own", "other")) {
            LocalBinaries.run(directory, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key);
        }
        write(1, "cp1", "own", "etc/pki/ca.crt", "etc/pki/ca.key");
        write(2, "cp1", "own", "etc/pki/ca.crt", "etc/pki/other.crt", "etc/kms/plugin.yml");
        write(3, "cp2", "own", "etc/pki/ca.crt", "etc/pki/ca.key", "etc/kms/second.yml");
        write(4, "cp1", "other", "etc/shadow");
        var signer = SshSigner.read(directory.resolve("own"), Optional.empty());

        try (var store = new FileSystemBackupStore(directory.resolve("prod"))) {
            var earlier = new ShippingTarget(store, RECIPIENTS, Optional.of(signer)).listHostFiles(Instant.now());

            var known = createAction(5, "cp1", "own").withFilesOf(earlier, List.of());
            assertThat(known.paths()).containsExactly("/etc/pki", "/etc/pki/ca.crt");
            assertThat(known.optional()).containsExactly("/etc/pki/ca.key", "/etc/kms/plugin.yml");
            assertThat(createAction(5, "cp1", "own")
                            .withFilesOf(earlier, List.of("/etc/pki/ca.key"))
                            .paths())
                    .as("with an included path that no backup has yet")
                    .isEqualTo(REQUIRED);
            var added = createAction(5, "cp3", "own").withFilesOf(earlier, List.of());
            assertThat(added.paths()).isEqualTo(REQUIRED);
            assertThat(added.optional()).containsExactly("/etc/kms/second.yml");
        }
    }

    private BackUpFiles createAction(int day, String host, String key) {
        var url = directory.resolve("prod").toString();
        var name = BackupName.generateForNewBackup(url, Instant.parse("2024-01-0" + day + "T00:00:00Z"));
        var target = new BackupTarget(url, name.baseName(), host, RECIPIENTS, Optional.of(directory.resolve(key)));
        return new BackUpFiles("kubeadm", REQUIRED, List.of(), target, Duration.ofMinutes(1));
    }

    private void write(int day, String host, String key, String... files) throws Exception {
        new DefaultBackupWriter(
                        url -> new FileSystemBackupStore(Path.of(url)),
                        StoreComparison::read,
                        Clock.systemUTC(),
                        "test",
                        "0")
                .write(createAction(day, host, key), new EmptyFiles(host, "", List.of(files)));
    }

    private record EmptyFiles(String host, String run, List<String> names) implements BackupWriter.HostFileSource {
        @Override
        public void stream(OutputStream target) throws IOException {
            try (var tar = new TarArchiveOutputStream(target)) {
                for (var name : names) {
                    tar.putArchiveEntry(new TarArchiveEntry(name));
                    tar.closeArchiveEntry();
                }
            }
        }
    }
}
