package dev.runbook.etcd.objects.search;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.crypto.EncodingStreams;
import dev.runbook.engine.formats.io.OwnerOnly;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Caches snapshot indexes on the machine that runs runbook. Each index file is encrypted for the same age recipients as
 * its snapshot, and can safely be deleted at any time.
 */
public record SnapshotIndexCache(Path directory, AgeDecryptionKeys identities) {
    private Path resolveIndexFile(TimestampedSnapshot snapshot) {
        return directory.resolve(Sha256.hashText(snapshot.identity()) + ".1");
    }

    /** Reads a cached index. Returns empty if the index is missing or corrupt and must be rebuilt. */
    Optional<List<ObjectIndexEntry>> read(TimestampedSnapshot snapshot) {
        var file = resolveIndexFile(snapshot);
        try (var encoded = Files.newInputStream(file);
                var plain = DecodingStreams.openEncodedOrPlain(file.toString(), encoded, identities)) {
            var bytes = ByteBuffer.wrap(plain.readAllBytes());
            var entries = new ArrayList<ObjectIndexEntry>();
            for (int remaining = bytes.getInt(); remaining > 0; remaining--) {
                entries.add(new ObjectIndexEntry(
                        readString(bytes), bytes.getLong(), bytes.getInt(), bytes.getInt(), readString(bytes)));
            }
            return Optional.of(entries);
        } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException missingOrDamaged) {
            return Optional.empty();
        }
    }

    private static String readString(ByteBuffer bytes) {
        var text = new byte[Objects.checkIndex(bytes.getInt(), bytes.remaining() + 1)];
        bytes.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    void write(TimestampedSnapshot snapshot, List<ObjectIndexEntry> entries) throws IOException {
        Files.createDirectories(directory, OwnerOnly.DIRECTORY);
        var tempFile = Files.createTempFile(directory, "index", ".part");
        try {
            try (var file = Files.newOutputStream(tempFile);
                    var out = new DataOutputStream(new BufferedOutputStream(
                            EncodingStreams.open(file, AgeRecipients.of(snapshot.recipients()))))) {
                out.writeInt(entries.size());
                for (var entry : entries) {
                    write(out, entry.key());
                    out.writeLong(entry.revision());
                    out.writeInt(entry.checksum());
                    out.writeInt(entry.bytes());
                    write(out, entry.labels());
                }
            }
            Files.move(tempFile, resolveIndexFile(snapshot), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(tempFile);
        }
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
