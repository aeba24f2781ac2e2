package dev.runbook.etcd.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotUnpackerTest {
    @TempDir
    private Path directory;

    private Path snapshot;

    @BeforeEach
    void createFilesOfK0sBackup() throws IOException, InterruptedException {
        var sample = Path.of("../core/src/test/resources/etcd/etcd-3.4.23-mixed.db.gz")
                .toAbsolutePath();
        run("gunzip -c '" + sample + "' >etcd-snapshot.db; mkdir pki; seq 1000 >pki/ca.crt; : >k0s.yaml");
        snapshot = directory.resolve("etcd-snapshot.db");
    }

    private Path run(String script) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("sh", "-ec", script).directory(directory.toFile());
        builder.environment().put("JAR", System.getProperty("java.home") + "/bin/jar");
        assertThat(builder.start().waitFor()).as(script).isZero();
        return directory.resolve("packed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"$JAR\" -cMf packed etcd-snapshot.db",
                "\"$JAR\" -c0Mf packed etcd-snapshot.db k0s.yaml",
                "tar -czf packed pki etcd-snapshot.db k0s.yaml",
                "tar -cf packed etcd-snapshot.db pki",
                "gzip -c etcd-snapshot.db >packed"
            })
    void findsSnapshotInPackedFile(String script) throws IOException, InterruptedException, InvalidSnapshotException {
        var packed = run(script);

        SnapshotUnpacker.unpack(packed, AgeDecryptionKeys.NONE, directory.resolve("copy"));

        assertThat(directory.resolve("copy")).hasSameBinaryContentAs(snapshot);
        assertThat(SnapshotUnpacker.isPacked(packed)).isTrue();
        assertThat(SnapshotUnpacker.isPacked(snapshot)).isFalse();
        SnapshotUnpacker.openUnencrypted(packed).close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        tar -czf packed pki k0s.yaml                                 | contains 0 etcd databases
        cp etcd-snapshot.db other.db; tar -czf packed *.db           | contains 2 etcd databases
        tar -czf packed etcd-snapshot.db pki; truncate -s -4 packed  | is truncated
        "$JAR" -c0Mf packed *.db; LC_ALL=C sed -i s/peerURLs/peerURLz/ packed | CRC-32
        gzip -c pki/ca.crt >packed                                   | not an etcd snapshot
        """)
    void namesPackedFileThatHasNoUsableSnapshot(String script, String reason) throws IOException, InterruptedException {
        var packed = run(script);

        assertThatThrownBy(() -> SnapshotUnpacker.openUnencrypted(packed).close())
                .hasMessageContainingAll(packed.toString(), reason);
    }
}
