package dev.runbook.etcd.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BadSnapshotTest {
    private static final int PAGE = 4096;

    @TempDir
    private Path directory;

    @Test
    void rejectsPathThatIsNotReadableFile() {
        assertThat(openAndGetError(directory)).isEqualTo("the path refers to a directory, not a snapshot file");
        assertThat(openAndGetError(directory.resolve("none"))).isEqualTo("the snapshot cannot be read: no such file");
        assertThat(openAndGetError(Path.of("/dev/null")))
                .isEqualTo("the path refers to a device, pipe or socket, not a snapshot file");
    }

    @Test
    void rejectsFileThatIsNotSnapshot() throws Exception {
        assertThat(openAndGetError(new byte[0])).isEqualTo("the snapshot is empty (0 bytes)");
        assertThat(openAndGetError("hello".getBytes(StandardCharsets.UTF_8)))
                .startsWith("the file is not an etcd snapshot because it is not a bbolt database: ");
        assertThat(openAndGetError(new byte[PAGE * 4]))
                .startsWith("the file is not an etcd snapshot because it is not a bbolt database: ");
        assertThat(openAndGetError("Snapshot saved at /dev/stdout\n".getBytes(StandardCharsets.UTF_8)))
                .startsWith("the file contains only the success message of etcdctl");
    }

    @Test
    void reportsFormatOfCompressedSnapshot() throws Exception {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(validSnapshot());
        }

        assertThat(openAndGetError(compressed.toByteArray()))
                .isEqualTo("the snapshot is compressed with gzip; decompress it first with `gunzip`");
        assertThat(openAndGetError(new byte[] {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd, 1, 2, 3}))
                .contains("zstd")
                .contains("unzstd");
        assertThat(openAndGetError("age-encryption.org/v1\n-> X25519".getBytes(StandardCharsets.US_ASCII)))
                .contains("encrypted with age", "age -d -i KEY");
    }

    @Test
    void reportsFileTruncatedDuringRead() throws Exception {
        Path path = Files.write(directory.resolve("shrinks.db"), validSnapshot());
        try (SnapshotFile opened = SnapshotFile.open(path);
                FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            file.truncate(4 * PAGE);

            assertThatThrownBy(opened::summarizeWithoutChecksum)
                    .isInstanceOf(InvalidSnapshotException.class)
                    .hasMessageContaining("the file was modified during the read or the disk failed");
        }
    }

    @Test
    void reportsSizeOfTruncatedSnapshot() throws Exception {
        assertThat(openAndGetError(Arrays.copyOf(validSnapshot(), PAGE * 13)))
                .isEqualTo(
                        "the snapshot is truncated to 53248 of at least 106496 bytes (50%); the meta page specifies 26"
                                + " pages of 4096 bytes");
        assertThat(openAndGetError(Arrays.copyOf(validSnapshot(), validSnapshot().length - 1)))
                .startsWith("the snapshot has an invalid size of ");
    }

    @Test
    void toleratesOneCorruptMetaPage() throws Exception {
        for (int page = 0; page < 2; page++) {
            byte[] bytes = validSnapshot();
            bytes[page * PAGE + 30] ^= 1;
            try (SnapshotFile opened = SnapshotFile.open(write(bytes))) {
                assertThat(opened.pageSize()).isEqualTo(PAGE);
            }
        }
    }

    @Test
    void rejectsTwoCorruptMetaPages() throws Exception {
        byte[] bytes = validSnapshot();
        bytes[30] ^= 1;
        bytes[PAGE + 30] ^= 1;

        assertThat(openAndGetError(bytes)).contains("two corrupt meta pages").contains("checksum mismatch at byte 72");
    }

    @Test
    void rejectsDatabaseOfAnotherApplication() throws Exception {
        byte[] bytes = validSnapshot();
        ByteBuffer file = BboltEdits.of(bytes);
        file.putShort(Math.toIntExact(BboltEdits.rootPage(file) * PAGE) + 10, (short) 0);

        assertThat(openAndGetError(bytes))
                .isEqualTo("the file is not an etcd snapshot because the bbolt database has no bucket 'key'");
    }

    @Test
    void reportsPageIdWhenPageIsCorrupt() throws Exception {
        byte[] bytes = validSnapshot();
        ByteBuffer file = BboltEdits.of(bytes);
        long root = BboltEdits.rootPage(file);
        file.putLong(Math.toIntExact(root * PAGE), 99);

        assertThat(openAndGetError(bytes))
                .isEqualTo("the snapshot is corrupt at page " + root + " (byte " + root * PAGE
                        + "): the bbolt page header contains the wrong page number 99");
    }

    private byte[] validSnapshot() throws Exception {
        return SampleSnapshots.bytes("etcd-3.4.23-mixed");
    }

    private Path write(byte[] bytes) throws Exception {
        return Files.write(directory.resolve("file"), bytes);
    }

    private String openAndGetError(byte[] bytes) throws Exception {
        return openAndGetError(write(bytes));
    }

    private static String openAndGetError(Path path) {
        InvalidSnapshotException[] thrown = new InvalidSnapshotException[1];
        assertThatExceptionOfType(InvalidSnapshotException.class)
                .isThrownBy(() -> SnapshotFile.open(path).close())
                .satisfies(bad -> thrown[0] = bad);
        return thrown[0].reason();
    }
}
