package dev.runbook.etcd.backup.catalog;

import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.crypto.FileFormat;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;

/**
 * Reads a snapshot that is compressed, encrypted or archived. k3s and RKE2 write a zip file with one entry, and k0s
 * writes a tar.gz file that also has certificates and manifests. The names of entries are never used as paths.
 */
public final class SnapshotUnpacker {

    /** The magic number that follows the 16-byte header of the first page (bbolt: internal/common/types.go). */
    private static final byte[] BBOLT_MAGIC = HexFormat.of().parseHex("edda0ced");

    private SnapshotUnpacker() {}

    public static boolean isPacked(Path file) {
        return EnumSet.of(FileFormat.AGE, FileFormat.ZSTD, FileFormat.GZIP, FileFormat.ZIP, FileFormat.TAR)
                .contains(FileFormat.detect(file));
    }

    /** Opens a snapshot that may be packed. The unpacked copy is unlinked as soon as it is open. */
    public static SnapshotFile openUnencrypted(Path file) throws IOException, InvalidSnapshotException {
        if (FileFormat.detect(file) == FileFormat.AGE || !isPacked(file)) {
            return SnapshotFile.open(file);
        }
        var directory = Files.createTempDirectory("runbook-snapshot");
        var copy = directory.resolve("db");
        try {
            unpack(file, AgeDecryptionKeys.NONE, copy);
            return SnapshotFile.open(copy);
        } catch (InvalidSnapshotException e) {
            throw new InvalidSnapshotException(file, e.reason());
        } finally {
            Files.deleteIfExists(copy);
            Files.delete(directory);
        }
    }

    /** Writes the snapshot to a file that does not exist. Fails unless an archive has exactly one database. */
    public static void unpack(Path file, AgeDecryptionKeys identities, Path target) throws IOException {
        try (var source = Files.newInputStream(file);
                var plain = new BufferedInputStream(
                        DecodingStreams.openEncodedOrPlain(file.toString(), source, identities))) {
            ArchiveInputStream<?> archive = switch (FileFormat.detect(plain)) {
                case ZIP -> new ZipArchiveInputStream(plain);
                case TAR -> new TarArchiveInputStream(plain);
                default -> null;
            };
            if (archive == null) {
                copy(plain, target);
                return;
            }
            int databases = 0;
            ArchiveEntry database = null;
            var checksum = new CRC32();
            for (ArchiveEntry header; (header = archive.getNextEntry()) != null; ) {
                var entry = new BufferedInputStream(archive);
                var start = FileFormat.peek(entry);
                if (start.length >= 20 && Arrays.equals(start, 16, 20, BBOLT_MAGIC, 0, 4) && ++databases == 1) {
                    database = header;
                    copy(new CheckedInputStream(entry, checksum), target);
                }
            }
            // The zip reader does not verify checksums, and may learn one only after it has passed the entry.
            if (database instanceof ZipEntry zipped && zipped.getCrc() != checksum.getValue()) {
                throw new IOException("the CRC-32 of the database does not match");
            }
            // Compression and encryption verify the data only at its end.
            plain.transferTo(OutputStream.nullOutputStream());
            if (databases != 1) {
                throw new BackupException(
                        "the archive " + file + " contains " + databases + " etcd databases instead of one",
                        databases == 0
                                ? "use the backup of a cluster that stores its data in etcd, not in SQLite"
                                : "extract the snapshot that you need, and specify that file");
            }
        } catch (BackupException | BackupCryptoException e) {
            throw e;
        } catch (IOException e) {
            throw new BackupException(
                    "cannot decompress " + file + " into " + target.getParent() + ": " + e.getMessage(),
                    "check that the file is complete, and that the temporary directory has free space");
        }
    }

    private static void copy(InputStream snapshot, Path target) throws IOException {
        // The decompressed size is unknown, so limit it to 90% of the free disk space to leave room for run journals.
        long limit = Files.getFileStore(target.resolveSibling(".")).getUsableSpace() / 10 * 9;
        Files.copy(
                DecodingStreams.limitSize(
                        snapshot,
                        limit,
                        () -> new IOException("the decompressed data exceeds " + ByteSizeFormatter.format(limit)
                                + " and would fill the disk")),
                target);
    }
}
