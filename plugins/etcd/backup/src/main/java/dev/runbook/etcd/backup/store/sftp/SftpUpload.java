package dev.runbook.etcd.backup.store.sftp;

import dev.runbook.engine.formats.io.BulkOutputStream;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import net.schmizz.sshj.common.IOUtils;
import net.schmizz.sshj.sftp.FileAttributes;
import net.schmizz.sshj.sftp.OpenMode;
import net.schmizz.sshj.sftp.PacketType;
import net.schmizz.sshj.sftp.RemoteFile;
import net.schmizz.sshj.sftp.RenameFlags;
import net.schmizz.sshj.sftp.SFTPEngine;

/** An SFTP upload, which writes to a hidden file next to the target until the upload is complete. */
final class SftpUpload implements ObjectUpload {
    /** The size of each SFTP request in bytes, which must not exceed the limit that OpenSSH accepts. */
    static final int CHUNK = 32 << 10;

    /**
     * The maximum number of unacknowledged SFTP requests. This allows 2 MiB in flight, which gives 50 MB/s at a
     * round-trip time of 40 ms.
     */
    static final int IN_FLIGHT = 64;

    private final SftpConnection connection;
    private final String objectUrl;
    private String path;
    private final String partialPath;
    private final SftpFile file;
    private final OutputStream bytes;
    private long total;

    SftpUpload(SftpConnection connection, String objectUrl, String path) throws IOException {
        this.connection = connection;
        this.objectUrl = objectUrl;
        this.path = path;
        var nameStart = path.lastIndexOf('/') + 1;
        this.partialPath =
                path.substring(0, nameStart) + UnfinishedUpload.generatePartialFileName(path.substring(nameStart));
        this.file = SftpFile.create(connection.getOrOpenEngine(), partialPath);
        this.bytes = new BufferedOutputStream(
                new ChunkingOutputStream(file.new RemoteFileOutputStream(0, IN_FLIGHT)), CHUNK);
    }

    @Override
    public OutputStream outputStream() {
        return bytes;
    }

    /** Splits the written data into SFTP write requests that are small enough for the server to accept. */
    private final class ChunkingOutputStream extends BulkOutputStream {
        private final OutputStream requests;

        ChunkingOutputStream(OutputStream requests) {
            this.requests = requests;
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
            try {
                connection.transfer(watchdog -> {
                    for (var done = 0; done < length; done += CHUNK) {
                        requests.write(from, offset + done, Math.min(CHUNK, length - done));
                        watchdog.recordProgress();
                    }
                    return length;
                });
                total += length;
            } catch (IOException e) {
                throw SftpConnection.translateError("cannot write " + objectUrl, e);
            }
        }

        /** Waits until the SFTP server has acknowledged all pending write requests. */
        @Override
        public void flush() throws IOException {
            requests.flush();
        }
    }

    @Override
    public boolean tryRename(String fileName) {
        path = path.substring(0, path.lastIndexOf('/') + 1) + fileName;
        return true;
    }

    @Override
    public void publish() throws BackupStoreException {
        try {
            bytes.flush();
            file.sync();
            file.close();
            var engine = connection.getOrOpenEngine();
            // Check the size before the rename, so that a damaged file never becomes visible as an object.
            var stored = engine.stat(partialPath).getSize();
            if (stored != total) {
                throw BackupStoreException.forCorruptData(
                        objectUrl + ": the server stored " + stored + " bytes, but " + total + " bytes were sent",
                        "check the disk on the SFTP host, then try again");
            }
            // Check that the target does not exist, because some SFTP servers, unlike OpenSSH, overwrite it on rename.
            if (connection.statIfExists(path).isPresent()) {
                throw BackupStoreException.forExistingObject(objectUrl);
            }
            try {
                engine.rename(partialPath, path, EnumSet.noneOf(RenameFlags.class));
            } catch (IOException e) {
                throw connection.statIfExists(path).isPresent() ? BackupStoreException.forExistingObject(objectUrl) : e;
            }

        } catch (IOException e) {
            throw SftpConnection.translateError("cannot write " + objectUrl, e);
        }
    }

    @Override
    public void close() {
        // A cancelled upload removes its partial file too, and no request succeeds on an interrupted thread.
        boolean interrupted = Thread.interrupted();
        IOUtils.closeQuietly(file);
        try {
            if (connection.statIfExists(partialPath).isPresent()) {
                connection.getOrOpenEngine().remove(partialPath);
            }
        } catch (IOException e) {
            // The connection is lost. The partial upload remains as a hidden file, which is never listed.
            return;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A newly created remote file that supports fsync, unlike sshj's own file class. */
    private static final class SftpFile extends RemoteFile {
        /**
         * The timeout for fsync, in minutes. It is long because a slow disk may still have gigabytes of data to write.
         */
        private static final long SYNC_MINUTES = 5;

        private boolean closed;

        private SftpFile(SFTPEngine engine, String path, byte[] handle) {
            super(engine, path, handle);
        }

        /** Creates the remote file over SFTP, and fails if the path already exists. */
        static SftpFile create(SFTPEngine engine, String path) throws IOException {
            var open = engine.newRequest(PacketType.OPEN)
                    .putString(path)
                    .putUInt32(OpenMode.toMask(EnumSet.of(OpenMode.WRITE, OpenMode.CREAT, OpenMode.EXCL)))
                    .putFileAttributes(
                            new FileAttributes.Builder().withPermissions(0600).build());
            var response = engine.request(open).retrieve(engine.getTimeoutMs(), TimeUnit.MILLISECONDS);
            return new SftpFile(
                    engine, path, response.ensurePacketTypeIs(PacketType.HANDLE).readBytes());
        }

        /** Asks the server to flush the file to disk, if the server supports the fsync extension. */
        void sync() throws IOException {
            if (requester.supportsServerExtension("fsync", "openssh.com")) {
                var fsync = requester.newExtendedRequest("fsync@openssh.com").putBytes(handle);
                requester
                        .request(fsync)
                        .retrieve(SYNC_MINUTES, TimeUnit.MINUTES)
                        .ensureStatusPacketIsOK();
            }
        }

        /** Closes the remote file at most once, because the SFTP server may reuse its handle for another file. */
        @Override
        public void close() throws IOException {
            if (!closed) {
                closed = true;
                super.close();
            }
        }
    }
}
