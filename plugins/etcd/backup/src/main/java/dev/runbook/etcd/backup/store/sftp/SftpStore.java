package dev.runbook.etcd.backup.store.sftp;

import dev.runbook.engine.formats.io.BulkInputStream;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.ObjectNameValidator;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import net.schmizz.sshj.sftp.FileAttributes;
import net.schmizz.sshj.sftp.RemoteFile;
import net.schmizz.sshj.sftp.RemoteResourceFilter;

/**
 * A store that keeps objects as files in a directory on another host. The directory is created with the first object,
 * but its parent must exist.
 */
public final class SftpStore implements BackupStore {
    /** The time in which the server must accept more data. sshj waits equally long for each response. */
    private static final Duration STALL_LIMIT = Duration.ofSeconds(30);

    private final SftpLocation location;
    private final SftpConnection connection;

    SftpStore(SftpLocation location, SftpDialer dialer, Duration stallLimit) {
        this.location = location;
        this.connection = new SftpConnection(location, dialer, stallLimit);
    }

    /** Opens the store at {@code sftp://user@host:port/directory}. The connection is opened on first use. */
    public static SftpStore open(String url, SftpDialer dialer) throws BackupStoreException {
        return new SftpStore(SftpLocation.parse(url), dialer, STALL_LIMIT);
    }

    @Override
    public String url() {
        return location.url();
    }

    @Override
    public String urlWithOptions() {
        return url() + location.query();
    }

    @Override
    public List<StoredObject> list(String prefix) throws BackupStoreException {
        return listFiles(ObjectNameValidator.validateNamePrefix(prefix)).stream()
                .filter(file -> ObjectNameValidator.isValidObjectName(file.name()))
                .toList();
    }

    @Override
    public List<UnfinishedUpload> listUnfinishedUploads() throws BackupStoreException {
        return listFiles("").stream()
                .flatMap(file -> UnfinishedUpload.fromPartialFile(file).stream())
                .toList();
    }

    @Override
    public void abortUpload(UnfinishedUpload upload) throws BackupStoreException {
        deleteFile(upload.id());
    }

    private List<StoredObject> listFiles(String prefix) throws BackupStoreException {
        try {
            var found = new ArrayList<StoredObject>();
            var directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
            if (!isDirectoryMissing()
                    && connection.statIfExists(toRemotePath(directory)).isPresent()) {
                collectObjects(directory, found);
            }
            found.removeIf(object -> !object.name().startsWith(prefix));
            found.sort(Comparator.comparing(StoredObject::name));
            return found;
        } catch (IOException e) {
            throw SftpConnection.translateError("cannot list " + url(), e);
        }
    }

    /**
     * Recursively lists the files in a subdirectory of the store. The directory name is empty or ends with a slash.
     */
    private void collectObjects(String directory, List<StoredObject> found) throws IOException {
        try (var listing = connection.getOrOpenEngine().openDir(toRemotePath(directory))) {
            for (var entry : listing.scan((RemoteResourceFilter)
                    entry -> entry.isRegularFile() || ObjectNameValidator.isValidObjectName(entry.getName()))) {
                var name = directory + entry.getName();
                if (entry.isDirectory()) {
                    collectObjects(name + "/", found);
                } else if (entry.isRegularFile()) {
                    var attributes = entry.getAttributes();
                    found.add(
                            new StoredObject(name, attributes.getSize(), Instant.ofEpochSecond(attributes.getMtime())));
                }
            }
        }
    }

    @Override
    public InputStream read(String name) throws BackupStoreException {
        var path = toRemotePath(ObjectNameValidator.validateObjectName(name));
        // A refused login is no fault of this object.
        var engine = connection.getOrOpenEngine();
        try {
            return new BufferedInputStream(new SftpReader(engine.open(path), formatObjectUrl(name)), SftpUpload.CHUNK);
        } catch (IOException e) {
            throw SftpConnection.translateError("cannot read " + formatObjectUrl(name), e)
                    .toUnreadable();
        }
    }

    @Override
    public ObjectUpload create(String name) throws BackupStoreException {
        var path = toRemotePath(ObjectNameValidator.validateObjectName(name));
        try {
            if (isDirectoryMissing()) {
                createDirectory(location.directory());
            }
            for (var slash = name.indexOf('/'); slash > 0; slash = name.indexOf('/', slash + 1)) {
                createDirectory(toRemotePath(name.substring(0, slash)));
            }
            if (connection.statIfExists(path).isPresent()) {
                throw BackupStoreException.forExistingObject(formatObjectUrl(name));
            }
            return new SftpUpload(connection, formatObjectUrl(name), path);
        } catch (IOException e) {
            throw SftpConnection.translateError("cannot write " + formatObjectUrl(name), e);
        }
    }

    @Override
    public void delete(String name) throws BackupStoreException {
        deleteFile(ObjectNameValidator.validateObjectName(name));
    }

    private void deleteFile(String name) throws BackupStoreException {
        try {
            connection.getOrOpenEngine().remove(toRemotePath(name));
        } catch (IOException e) {
            if (!SftpConnection.isFileNotFoundError(e)) {
                throw SftpConnection.translateError("cannot delete " + formatObjectUrl(name), e);
            }
        }
    }

    @Override
    public void close() {
        connection.close();
    }

    /**
     * Returns whether the store's directory is missing. Fails if its parent is missing too, because the backup disk may
     * be unmounted on the SFTP host.
     */
    private boolean isDirectoryMissing() throws IOException {
        if (connection.statIfExists(location.directory()).isPresent()) {
            return false;
        }
        var parent = location.directory()
                .substring(0, Math.max(1, location.directory().lastIndexOf('/')));
        if (connection.statIfExists(parent).isEmpty()) {
            throw new BackupStoreException(
                    FailureKind.MISSING,
                    "parent directory " + parent + " of store " + url() + " does not exist on " + location.host(),
                    "mount the disk on that host, or create the directory with `mkdir -p " + parent + "`");
        }
        return true;
    }

    private void createDirectory(String path) throws IOException {
        if (connection.statIfExists(path).isPresent()) {
            return;
        }
        try {
            connection
                    .getOrOpenEngine()
                    .makeDir(
                            path,
                            new FileAttributes.Builder().withPermissions(0700).build());
        } catch (IOException e) {
            // Another upload may have created the directory in the meantime.
            if (connection.statIfExists(path).isEmpty()) {
                throw e;
            }
        }
    }

    private String toRemotePath(String name) {
        return location.directory() + "/" + name;
    }

    private String formatObjectUrl(String name) {
        return url() + "/" + name;
    }

    /** Reads an object over SFTP with many read requests in flight. */
    private static final class SftpReader extends BulkInputStream {
        private final RemoteFile file;
        private final String objectUrl;
        private final InputStream readAhead;
        private final long size;
        private long position;

        SftpReader(RemoteFile file, String objectUrl) throws IOException {
            this.file = file;
            this.objectUrl = objectUrl;
            this.size = file.length();
            this.readAhead = file.new ReadAheadRemoteFileInputStream(SftpUpload.IN_FLIGHT);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                var read = readAhead.read(bytes, offset, Math.min(length, SftpUpload.CHUNK));
                if (read >= 0) {
                    position += read;
                    return read;
                }
            } catch (IOException e) {
                throw SftpConnection.translateError("cannot read " + objectUrl, e)
                        .toUnreadable();
            }
            if (position < size) {
                throw BackupStoreException.forCorruptData(
                        "unexpected end of file in " + objectUrl + " after " + position + " of " + size + " bytes",
                        "check the disk on the SFTP host, then try again");
            }
            return -1;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
