package dev.runbook.browse;

import dev.runbook.facts.FileFacts;
import dev.runbook.seal.Identities;
import dev.runbook.seal.Recipients;
import dev.runbook.seal.SealedInput;
import dev.runbook.seal.SealedOutput;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Indexes on this machine, one a snapshot, encrypted as that is. Any of them may be deleted at any time. */
public record IndexFiles(Path folder, Identities identities) {
    private Path fileOf(DatedSnapshot snapshot) {
        return folder.resolve(FileFacts.sha256(snapshot.identity()) + ".1");
    }

    /** Empty where it has to be made anew. */
    Optional<List<IndexEntry>> read(DatedSnapshot snapshot) {
        var file = fileOf(snapshot);
        try (var sealed = Files.newInputStream(file);
                var plain = SealedInput.openAny(file.toString(), sealed, identities)) {
            var bytes = ByteBuffer.wrap(plain.readAllBytes());
            var entries = new ArrayList<IndexEntry>();
            for (int left = bytes.getInt(); left > 0; left--) {
                entries.add(new IndexEntry(text(bytes), bytes.getLong(), bytes.getInt(), bytes.getInt(), text(bytes)));
            }
            return Optional.of(entries);
        } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException missingOrDamaged) {
            return Optional.empty();
        }
    }

    private static String text(ByteBuffer bytes) {
        var text = new byte[Objects.checkIndex(bytes.getInt(), bytes.remaining() + 1)];
        bytes.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    void write(DatedSnapshot snapshot, List<IndexEntry> entries) throws IOException {
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        var part = Files.createTempFile(folder, "index", ".part");
        try {
            try (var file = Files.newOutputStream(part);
                    var out = new DataOutputStream(
                            new BufferedOutputStream(SealedOutput.to(file, Recipients.of(snapshot.recipients()))))) {
                out.writeInt(entries.size());
                for (var entry : entries) {
                    write(out, entry.key());
                    out.writeLong(entry.revision());
                    out.writeInt(entry.checksum());
                    out.writeInt(entry.bytes());
                    write(out, entry.labels());
                }
            }
            Files.move(part, fileOf(snapshot), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
