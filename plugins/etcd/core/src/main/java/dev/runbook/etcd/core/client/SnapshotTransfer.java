package dev.runbook.etcd.core.client;

import dev.runbook.api.model.Sha256;
import dev.runbook.etcd.core.bbolt.MetaPage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Transfers a snapshot from a member. A small snapshot is read from the gRPC stream, and a large one is copied from the
 * database file.
 *
 * <p>To send a snapshot, a member opens a read transaction, writes the transaction's two meta pages, and copies the
 * rest from its database file (bbolt: tx.go, {@code WriteTo}). None of the transaction's pages is overwritten while it
 * is open. The file can therefore be copied directly while the member is blocked after its first message. This avoids
 * the member's TLS, hashing and garbage collection costs, and allows compression on the host.
 *
 * <p>The copy is valid only if the transaction stayed open. To check this, the client afterwards reads more from the
 * stream than the network buffers can hold. The member can send that data only if the transaction is still open.
 */
final class SnapshotTransfer {
    /** The snapshot size in bytes below which reading the gRPC stream is faster than copying the database file. */
    private static final int FILE_COPY_THRESHOLD = 16 << 20;

    /**
     * The maximum number of snapshot bytes that a member can send before the client reads them. This is twice the
     * HTTP/2 window, to allow for buffers.
     */
    private static final int MAX_BUFFERED_BYTES = 2 * GrpcChannelFactory.FLOW_CONTROL_WINDOW;

    /**
     * The maximum number of bbolt commits expected between the start of the snapshot and the first read of the database
     * file. A member commits ten times per second.
     */
    private static final int MAX_COMMIT_GAP = 1000;

    private static final int BLOCK = 1 << 17;

    private final SnapshotResponseIterator messages;
    private final OutputStream target;
    private final SnapshotProgressListener progress;
    private final SnapshotChecksumVerifier check = new SnapshotChecksumVerifier();

    SnapshotTransfer(SnapshotResponseIterator messages, OutputStream target, SnapshotProgressListener progress) {
        this.messages = messages;
        this.target = target;
        this.progress = progress;
    }

    SnapshotTransferResult transfer(DatabaseFile file) throws IOException, EtcdClientException {
        if (messages.hasNext()) {
            var first = messages.next();
            var start = first.getBlob().toByteArray();
            long size = start.length + first.getRemainingBytes();
            if (size < FILE_COPY_THRESHOLD || !tryCopyFromFile(file, start, size)) {
                messages.startPrefetching();
                writeChunk(start, start.length, size);
                while (messages.hasNext()) {
                    var bytes = messages.next().getBlob().toByteArray();
                    writeChunk(bytes, bytes.length, size);
                }
            }
        }
        return new SnapshotTransferResult(check.size(), check.verifyAndComputeHash());
    }

    private boolean tryCopyFromFile(DatabaseFile file, byte[] start, long size)
            throws IOException, EtcdClientException {
        var opened = file.open();
        if (opened.isEmpty()) {
            return false;
        }
        try (var copy = opened.get()) {
            if (!isMemberDatabaseFile(copy.readNBytes(start.length), start)) {
                return false;
            }
            writeChunk(start, start.length, size);
            copyDatabaseFile(copy, size);
        }
        verifyTransactionStillOpen();
        var trailer = check.computeTrailer();
        writeChunk(trailer, trailer.length, size);
        return true;
    }

    /** Returns whether the file is the member's current database and not, for example, that of an earlier cluster. */
    private static boolean isMemberDatabaseFile(byte[] file, byte[] start) {
        var now = MetaPage.findNewest(file);
        var sent = MetaPage.findNewest(start);
        if (now.isEmpty() || sent.isEmpty()) {
            return false;
        }
        long commits = now.get().transaction() - sent.get().transaction();
        return commits >= 0 && commits < MAX_COMMIT_GAP;
    }

    private void copyDatabaseFile(InputStream file, long size) throws IOException, EtcdClientException {
        var block = new byte[BLOCK];
        while (check.size() < size) {
            int count = file.read(block, 0, (int) Math.min(BLOCK, size - check.size()));
            if (count < 0) {
                throw SnapshotChecksumVerifier.newDownloadException("unexpected end of the database file after "
                        + check.size() + " of " + size + " bytes; try again");
            }
            writeChunk(block, count, size);
        }
    }

    private void verifyTransactionStillOpen() throws EtcdClientException {
        messages.startPrefetching();
        for (long seen = 0;
                seen < MAX_BUFFERED_BYTES;
                seen += messages.next().getBlob().size()) {
            if (!messages.hasNext()) {
                throw SnapshotChecksumVerifier.newDownloadException(
                        "the copy of the database file may be inconsistent, because the member ended the snapshot"
                                + " before the copy was complete; try again");
            }
        }
    }

    private void writeChunk(byte[] bytes, int count, long size) throws IOException {
        check.update(bytes, count);
        target.write(bytes, 0, count);
        progress.onProgress(check.size(), size + SnapshotChecksumVerifier.TRAILER);
    }

    /**
     * Verifies a snapshot while it is streamed. The last 32 bytes must be the SHA-256 of the preceding bytes (etcd:
     * server/etcdserver/api/v3rpc/maintenance.go).
     */
    private static final class SnapshotChecksumVerifier {
        static final int TRAILER = 32;

        private final MessageDigest digest = Sha256.newDigest();

        /** The last bytes of the snapshot received so far. They are not hashed yet because they may be the checksum. */
        private final byte[] held = new byte[TRAILER];

        private int heldBytes;
        private long size;

        void update(byte[] bytes, int count) {
            size += count;
            int ready = Math.max(0, heldBytes + count - TRAILER);
            int fromHeld = Math.min(ready, heldBytes);
            digest.update(held, 0, fromHeld);
            digest.update(bytes, 0, ready - fromHeld);
            System.arraycopy(held, fromHeld, held, 0, heldBytes - fromHeld);
            heldBytes -= fromHeld;
            int rest = count - (ready - fromHeld);
            System.arraycopy(bytes, count - rest, held, heldBytes, rest);
            heldBytes += rest;
        }

        /** Returns the number of snapshot bytes received so far. */
        long size() {
            return size;
        }

        /** Returns the checksum trailer that etcd would append to the snapshot bytes received so far. */
        byte[] computeTrailer() {
            var all = Sha256.copy(digest);
            all.update(held, 0, heldBytes);
            return all.digest();
        }

        /** Verifies the checksum trailer and returns the SHA-256 of the entire snapshot in hexadecimal. */
        String verifyAndComputeHash() throws EtcdClientException {
            if (size % 512 != TRAILER) {
                throw newDownloadException("the snapshot transfer was incomplete (" + size
                        + " bytes received, expected a whole number of pages plus a SHA-256 checksum); try again");
            }
            if (!MessageDigest.isEqual(Sha256.copy(digest).digest(), held)) {
                throw newDownloadException("SHA-256 checksum mismatch; try again");
            }
            return HexFormat.of().formatHex(digest.digest(held));
        }

        static EtcdClientException newDownloadException(String detail) {
            return new EtcdClientException(new EtcdClientException.SnapshotDownloadFailureReason(detail));
        }
    }
}
