package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ShippedLog;
import dev.runbook.etcd.core.wal.RaftEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Provides access to the backups that fetched files belong to. A {@link RemoteFileResolver} that reads backup stores also
 * implements this interface. The defaults describe ordinary local files.
 */
public interface BackupResolver {
    /** Returns the backups of a resolver. There are none if the resolver does not read backup stores. */
    static BackupResolver of(RemoteFileResolver remote) {
        return remote instanceof BackupResolver backups ? backups : new BackupResolver() {};
    }

    /** Returns the path of the uncompressed content of a fetched file, which may be a separate copy. */
    default Path resolveUncompressedPath(Path local) {
        return local;
    }

    /** Returns the backup store location of a downloaded file, if hosts can download the same bytes from there. */
    default Optional<BackupStoreFile> findBackupStoreLocation(Path local) {
        return Optional.empty();
    }

    /**
     * Returns whether etcd snapshots are downloaded to the controller. If they are not, a backup stays in the backup
     * store, and the precautionary snapshot that precedes a restore stays on the host that saved it.
     */
    default boolean shouldDownloadSnapshotsToController() {
        return true;
    }

    /** Returns the backup location or compressed file that a temporary copy came from, or the path of any other file. */
    default String describeOrigin(Path local) {
        return local.toString();
    }

    /** Returns the facts about a snapshot that is not downloaded, as recorded in its backup manifest. */
    default Optional<SnapshotFacts> readFactsFromManifest(Path local) {
        return Optional.empty();
    }

    /**
     * Returns each host's tar archive from the backup that contains a downloaded snapshot. Returns an empty map if the
     * file is not part of a backup.
     */
    default SortedMap<String, byte[]> readHostArchives(Path local) throws IOException {
        return new TreeMap<>();
    }

    /**
     * Returns the newest earlier backup that has host files, if a downloaded backup contains only a snapshot. For the
     * result of a replay, returns the backup whose host files it has.
     *
     * @return the path that stands for that backup, or empty if the given file has host files or is not from a store
     */
    default Optional<Path> findEarlierHostFiles(Path local) throws IOException {
        return Optional.empty();
    }

    /**
     * Returns the names of the backups in a store that contain a snapshot, oldest first.
     *
     * @throws IOException if the store cannot be read
     */
    default List<String> listBackups(String store) throws IOException {
        throw new IOException("this command has no access to backup stores");
    }

    /** Verifies the signature of the host files in a backup. The path is the backup's snapshot or a host's archive. */
    default SignatureStatus verifyBackupSignature(Path local) {
        return new SignatureStatus.UnverifiedSignature();
    }

    /** A backup in a store, which is downloaded to {@code local} when that path is first read. */
    record StoredSnapshot(Path local, Instant taken, long revision, String clusterId, boolean hasHostFiles) {}

    /** Returns the log after a backup that has been listed or read, or empty if its store has no shipped log. */
    default Optional<ShippedLog> findShippedLog(Path local, RecoveryTarget target) throws IOException {
        return Optional.empty();
    }

    /** Returns the location that selects a backup by its name, if the user has selected that backup as the newest one. */
    default Optional<String> findNameOfLatest(Path local) {
        return Optional.empty();
    }

    /**
     * The last entry of a shipped log, with a revision and a time that it has reached.
     *
     * @param fingerprint see {@link RaftEntry#computeFingerprint}
     * @param lost whether the store shows that the cluster lacks the entry, even if it has passed the revision since
     */
    record EndOfLog(String clusterId, long index, long fingerprint, long revision, Instant time, boolean lost) {
        public EndOfLog asLost() {
            return new EndOfLog(clusterId, index, fingerprint, revision, time, true);
        }
    }

    /** Returns how far the names in the store show its log to go, or empty if the log has no entry after the backup. */
    default Optional<EndOfLog> findEndOfLogAfter(Path local) throws IOException {
        return Optional.empty();
    }

    /** Returns whether a replay must ignore the logs on the hosts, because it is to test the store. */
    default boolean shouldUseOnlyShippedLog() {
        return false;
    }

    /** Lets the result of a replay stand for a backup, whose host files and signature it then has. */
    default void recordReplay(Path result, Path backup) {}

    /** Returns whether a path stands for a whole backup store, as opposed to one backup or file. */
    default boolean isStore(Path local) {
        return false;
    }

    /** Returns the backups of the store that a path stands for, newest first. Fails if there are none. */
    default List<StoredSnapshot> listSnapshots(Path store) throws IOException {
        throw new IOException("this command has no access to backup stores");
    }

    /** Returns the cluster records in the controller's journals, and in the stores that the inputs of the run name. */
    default List<Lineage> readLineages() {
        return List.of();
    }
}
