package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.etcd.cluster.lineage.Lineage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes the backups that fetched files belong to. A {@link RemoteFileResolver} that reads backup stores also
 * implements this interface. The defaults describe ordinary local files.
 */
public interface BackupResolver {
    /**
     * What is known about a file that has been fetched.
     *
     * @param content the path of the uncompressed content, which may be a separate copy
     * @param origin the location of the backup or the compressed file that a temporary copy came from, or else the path
     * @param stored present if hosts can download the same bytes from a store
     * @param manifestFacts present if the snapshot is not downloaded, and is known only from its manifest
     */
    record FetchedFile(
            Path content, String origin, Optional<BackupStoreFile> stored, Optional<SnapshotFacts> manifestFacts) {
        public static FetchedFile of(Path content, String origin) {
            return new FetchedFile(content, origin, Optional.empty(), Optional.empty());
        }
    }

    /** Returns the backups of a resolver. There are none if the resolver does not read backup stores. */
    static BackupResolver of(RemoteFileResolver remote) {
        return remote instanceof BackupResolver backups ? backups : new BackupResolver() {};
    }

    default FetchedFile describe(Path local) {
        return FetchedFile.of(local, local.toString());
    }

    /**
     * Returns whether etcd snapshots are downloaded to the controller. If they are not, a backup stays in the backup
     * store, and the precautionary snapshot that precedes a restore stays on the host that saved it.
     */
    default boolean shouldDownloadSnapshotsToController() {
        return true;
    }

    /** Returns each host's files, as a tar archive, from the backup of a snapshot. The map is empty for any other file. */
    default SortedMap<String, byte[]> readHostFiles(Path local) throws IOException {
        return new TreeMap<>();
    }

    /** Verifies the signature of the host files in a backup. The path is the backup's snapshot or a host's tar archive. */
    default SignatureStatus verifyBackupSignature(Path local) {
        return new SignatureStatus.UnverifiedSignature();
    }

    /** Returns the cluster records in the controller's journals, and in the stores that the inputs of the run name. */
    default List<Lineage> readLineages() {
        return List.of();
    }
}
