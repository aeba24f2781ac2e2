package dev.runbook.etcd.core.bbolt;

import dev.runbook.api.model.Sha256;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The SHA-256 of a file and the result of verifying its checksum trailer.
 *
 * @param sha256 the hash of the entire file, including the trailer, in lowercase hexadecimal, or empty if not computed
 */
public record SnapshotFileHash(Optional<String> sha256, SnapshotChecksumResult trailer) {
    public static final SnapshotFileHash NONE =
            new SnapshotFileHash(Optional.empty(), new SnapshotChecksumResult.NotChecked());
    static final int TRAILER = 32;
    private static final long CHUNK = 1 << 20;

    /**
     * Hashes a memory-mapped snapshot file.
     *
     * @param body the length of the database in bytes, excluding the checksum that etcd may append
     */
    static SnapshotFileHash of(MemorySegment file, long body) {
        var hex = HexFormat.of();
        MessageDigest digest = Sha256.newDigest();
        updateDigest(digest, file.asSlice(0, body));
        if (body == file.byteSize()) {
            return new SnapshotFileHash(
                    Optional.of(hex.formatHex(digest.digest())), new SnapshotChecksumResult.NoTrailer());
        }
        String computed = hex.formatHex(Sha256.copy(digest).digest());
        String stored = hex.formatHex(MappedMemoryReader.copyToByteArray(file.asSlice(body)));
        updateDigest(digest, file.asSlice(body));
        return new SnapshotFileHash(
                Optional.of(hex.formatHex(digest.digest())),
                stored.equals(computed)
                        ? new SnapshotChecksumResult.TrailerVerified(stored)
                        : new SnapshotChecksumResult.Mismatch(stored, computed));
    }

    /** Turns a small database into a snapshot, which ends with the SHA-256 of the database. */
    public static byte[] appendTrailer(byte[] database) {
        return ByteBuffer.allocate(database.length + TRAILER)
                .put(database)
                .put(Sha256.newDigest().digest(database))
                .array();
    }

    private static void updateDigest(MessageDigest digest, MemorySegment bytes) {
        for (long offset = 0; offset < bytes.byteSize(); offset += CHUNK) {
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while hashing a snapshot");
            }
            digest.update(bytes.asSlice(offset, Math.min(CHUNK, bytes.byteSize() - offset))
                    .asByteBuffer());
        }
    }
}
