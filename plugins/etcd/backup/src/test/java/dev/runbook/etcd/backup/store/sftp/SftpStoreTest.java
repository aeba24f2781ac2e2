package dev.runbook.etcd.backup.store.sftp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.engine.transport.ssh.SshConnector;
import dev.runbook.engine.transport.ssh.TestSshd;
import dev.runbook.etcd.backup.DefaultSftpDialer;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoreContractTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the store contract tests against a real OpenSSH server. */
@Tag("root")
@Tag("slow")
class SftpStoreTest extends StoreContractTest {
    @TempDir
    static Path directory;

    private static TestSshd sshd;

    @TempDir
    Path disk;

    @BeforeAll
    static void start() throws IOException {
        sshd = TestSshd.start(directory.resolve("sshd"));
        sshd.configure("Subsystem sftp internal-sftp");
    }

    @AfterAll
    static void stop() {
        sshd.close();
    }

    @Override
    protected BackupStore open() throws BackupStoreException {
        return open(sshd.connection().keys().getFirst());
    }

    private BackupStore open(Path key) throws BackupStoreException {
        var hosts = new DefaultSftpDialer(new SshConnector(sshd.settings()), "root");
        var port = sshd.connection().port();
        return SftpStore.open("sftp://127.0.0.1:" + port + disk + "/backups?key=" + key, hosts);
    }

    @Test
    void reconnectsAfterConnectionLoss() throws Exception {
        try (var store = open()) {
            write(store, "one", "1");
            sshd.configure("Subsystem sftp internal-sftp");
            dev.runbook.engine.transport.shell.TestWaits.waitUntil(() -> canList(store));
            write(store, "two", "2");
            assertThat(store.list("")).hasSize(2);
        }
    }

    @Test
    void leavesNoFileWhenStoredSizeIsWrong() throws Exception {
        var backups = disk.resolve("backups");
        try (var store = open();
                var upload = store.create("snapshot")) {
            upload.outputStream().write(new byte[10]);
            upload.outputStream().flush();
            try (var files = Files.list(backups)) {
                Files.write(files.findFirst().orElseThrow(), new byte[4]);
            }

            assertThatThrownBy(upload::publish)
                    .hasMessageEndingWith("the server stored 4 bytes, but 10 bytes were sent");
        }
        assertThat(backups).isEmptyDirectory();
    }

    @Test
    void failsUploadAndRemovesItsFileWhenServerStopsReading() throws Exception {
        var connection = sshd.connection();
        var location = SftpLocation.parse("sftp://127.0.0.1:" + connection.port() + disk + "/backups?key="
                + connection.keys().getFirst());
        var dialer = new DefaultSftpDialer(new SshConnector(sshd.settings()), "root");
        try (var store = new SftpStore(location, dialer, Duration.ofSeconds(1));
                var upload = store.create("snapshot")) {
            sshd.freezeSessions();

            assertThatThrownBy(() -> upload.outputStream().write(new byte[16 << 20]))
                    .hasMessageContaining("no progress for 1 s");
        } finally {
            sshd.killSessions();
        }
        assertThat(disk.resolve("backups")).isEmptyDirectory();
    }

    @Test
    void removesFileOfInterruptedUpload() throws Exception {
        try (var store = open()) {
            var upload = store.create("snapshot");
            Thread.currentThread().interrupt();
            upload.close();
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(disk.resolve("backups")).isEmptyDirectory();
    }

    @Test
    void blamesUnreadableFileButNotRefusedLoginOnObject() throws Exception {
        // Root may read every file, but not a directory.
        Files.createDirectories(disk.resolve("backups/piece"));
        var key = Files.writeString(disk.resolve("other"), "no key");

        try (var store = open();
                var refused = open(key)) {
            assertThat(findReadFailure(store)).isEqualTo(BackupStoreException.FailureKind.UNREADABLE);
            assertThat(findReadFailure(refused)).isNotEqualTo(BackupStoreException.FailureKind.UNREADABLE);
        }
    }

    @Test
    void reconnectsAfterOnlySftpServerHasExited() throws Exception {
        var pid = disk.resolve("pid");
        var script =
                Files.writeString(disk.resolve("server"), "echo $$ >" + pid + "; exec /usr/lib/openssh/sftp-server");
        sshd.configure("Subsystem sftp /bin/sh " + script);
        try (var store = open()) {
            write(store, "one", "1");
            ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                    .orElseThrow()
                    .destroyForcibly();
            // A request that is sent while the channel closes would wait for its timeout.
            var _ = canList(store);

            dev.runbook.engine.transport.shell.TestWaits.waitUntil(() -> canList(store));
        } finally {
            sshd.configure("Subsystem sftp internal-sftp");
        }
    }

    private static BackupStoreException.FailureKind findReadFailure(BackupStore store) {
        return catchThrowableOfType(BackupStoreException.class, () -> {
                    try (var content = store.read("piece")) {
                        content.readAllBytes();
                    }
                })
                .kind();
    }

    private static boolean canList(BackupStore store) {
        try {
            return store.list("").size() == 1;
        } catch (BackupStoreException lost) {
            return false;
        }
    }

    @Test
    void omitsInventorySettingsFromSftpConnectionHints() throws Exception {
        var key = directory.resolve("other");
        Files.writeString(key, "no key");
        try (var store = open(key)) {
            assertThatThrownBy(() -> store.list(""))
                    .isInstanceOfSatisfying(
                            BackupStoreException.class,
                            failure -> assertThat(failure.hint()).doesNotContain("ansible"));
        }
    }

    @Test
    void suggestsSshAgentWhenPrivateKeyIsEncrypted() throws Exception {
        var key = disk.resolve("locked");
        var keygen = new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "secret", "-f", key.toString());
        assertThat(keygen.start().waitFor()).isZero();

        assertThat(captureHint(key)).isEqualTo("load the key into ssh-agent with `ssh-add " + key + "`");
    }

    @Test
    void suggestsServerReconfigurationWhenKeyExchangeIsUnsupported() throws Exception {
        sshd.configure("KexAlgorithms sntrup761x25519-sha512@openssh.com");
        try {
            assertThat(captureHint(sshd.connection().keys().getFirst()))
                    .isEqualTo("enable curve25519-sha256 in the server's sshd_config");
        } finally {
            sshd.configure("Subsystem sftp internal-sftp");
        }
    }

    private String captureHint(Path key) {
        return catchThrowableOfType(BackupStoreException.class, () -> {
                    try (var store = open(key)) {
                        store.list("");
                    }
                })
                .hint();
    }
}
