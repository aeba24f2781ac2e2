package dev.runbook.etcd.backup.store.sftp;

import com.google.common.base.Throwables;
import dev.runbook.engine.transport.shell.TaskWatchdog;
import dev.runbook.engine.transport.shell.TaskWatchdog.TaskStoppedException;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.common.IOUtils;
import net.schmizz.sshj.sftp.FileAttributes;
import net.schmizz.sshj.sftp.Response.StatusCode;
import net.schmizz.sshj.sftp.SFTPEngine;
import net.schmizz.sshj.sftp.SFTPException;
import org.jspecify.annotations.Nullable;

/** The connection of an SFTP store. The connection is opened on first use and reopened after it is lost. */
final class SftpConnection implements AutoCloseable {
    /** sshj reports a failure without a response as UNKNOWN. A proxy may send the other codes. */
    private static final Set<StatusCode> NO_ANSWER =
            Set.of(StatusCode.UNKNOWN, StatusCode.NO_CONNECTION, StatusCode.CONNECITON_LOST);

    private final SftpLocation location;
    private final SftpDialer dialer;
    private final Duration stallLimit;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable SSHClient client;
    private @Nullable SFTPEngine engine;

    SftpConnection(SftpLocation location, SftpDialer dialer, Duration stallLimit) {
        this.stallLimit = stallLimit;
        this.location = location;
        this.dialer = dialer;
    }

    SFTPEngine getOrOpenEngine() throws BackupStoreException {
        lock.lock();
        try {
            // The SSH connection outlasts an SFTP server that has exited.
            if (engine != null
                    && client != null
                    && client.isConnected()
                    && engine.getSubsystem().isOpen()) {
                return engine;
            }
            close();
            var connected = dialer.dial(location);
            client = connected;
            engine = new SFTPEngine(connected).init();
            return engine;
        } catch (BackupStoreException e) {
            throw e;
        } catch (IOException e) {
            throw new BackupStoreException(
                    FailureKind.OTHER,
                    "SFTP is not available on " + location.host() + ": " + e.getMessage(),
                    "add \"Subsystem sftp internal-sftp\" to sshd_config on the SFTP host");
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs a part of a transfer. A socket has no timeout for writing, so a watchdog notices a server that stops reading.
     * The connection to such a server is dropped, because every further request would wait again.
     */
    <T> T transfer(TaskWatchdog.Task<T, IOException> task) throws IOException {
        try {
            return TaskWatchdog.runUntilStalled(stallLimit, task);
        } catch (IOException e) {
            if (e instanceof TaskStoppedException || Throwables.getRootCause(e) instanceof TimeoutException) {
                drop();
                throw new IOException(e.getMessage(), e);
            }
            throw e;
        }
    }

    private void drop() {
        lock.lock();
        try {
            if (client != null) {
                IOUtils.closeQuietly(client.getSocket());
            }
            close();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the attributes of a path, or empty if the path does not exist. */
    Optional<FileAttributes> statIfExists(String path) throws IOException {
        try {
            return Optional.of(getOrOpenEngine().stat(path));
        } catch (IOException e) {
            if (isFileNotFoundError(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            IOUtils.closeQuietly(engine, client);
            engine = null;
            client = null;
        } finally {
            lock.unlock();
        }
    }

    static BackupStoreException translateError(String operation, IOException cause) {
        return switch (cause) {
            case BackupStoreException known -> known;
            case SFTPException _
            when isFileNotFoundError(cause) ->
                BackupStoreException.forMissingObject(operation + ": no such file or directory");
            case SFTPException error
            when error.getStatusCode() == StatusCode.PERMISSION_DENIED ->
                BackupStoreException.forAccessDenied(
                        operation + ": permission denied",
                        "check the owner and permissions of the directory on the SFTP host");
            case SFTPException error
            when !NO_ANSWER.contains(error.getStatusCode()) ->
                new BackupStoreException(
                        FailureKind.OTHER,
                        operation + ": " + cause.getMessage(),
                        "check the free disk space and the sshd log on the SFTP host");
            default ->
                BackupStoreException.forUnreachableStore(
                        operation + " because the connection was lost: " + cause.getMessage(),
                        "check the SFTP host, then try again");
        };
    }

    static boolean isFileNotFoundError(IOException cause) {
        return cause instanceof SFTPException error
                && (error.getStatusCode() == StatusCode.NO_SUCH_FILE
                        || error.getStatusCode() == StatusCode.NO_SUCH_PATH);
    }
}
