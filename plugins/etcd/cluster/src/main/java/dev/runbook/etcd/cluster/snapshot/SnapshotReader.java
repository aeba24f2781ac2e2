package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.etcd.core.copies.SampledWrite;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads local snapshot files. While a plan is being built, repeated reads of a path return the same result. */
public interface SnapshotReader {
    /** Returns the facts about a snapshot file, or the reason why the file cannot be restored. */
    SnapshotReadResult read(Path path);

    /**
     * Predicts the HashKV and revision of every member that is restored from a file. {@code bump} is the number of
     * revisions to add with {@code --mark-compacted}.
     */
    ExpectedRevisionAndHash predictRevisionAndHash(Path path, OptionalLong bump);

    /**
     * Returns the backups whose snapshots are not downloaded to the controller. Only their backup manifests are
     * downloaded, which saves time on slow networks.
     */
    List<Path> remoteOnlyBackups();

    /** Returns the host that already has a valid snapshot, because an earlier run has created it there. */
    default Optional<SnapshotOnHost> findOnHost(Path path) {
        return Optional.empty();
    }

    /** Samples the writes in a valid snapshot. Returns empty if the snapshot was not downloaded. */
    default Optional<List<SampledWrite>> sampleWrites(Path path) {
        return Optional.empty();
    }

    /** Returns the valid snapshots that have been read so far. */
    List<SnapshotFacts> listSnapshots();

    /** Returns the size in bytes of the largest valid snapshot read so far, or 0 if there is none. */
    default long largestSnapshotSize() {
        return listSnapshots().stream().mapToLong(SnapshotFacts::size).max().orElse(0);
    }

    /**
     * Returns the backup store location of a valid snapshot, if hosts can download the snapshot from there. Returns
     * empty if the file exists only on the runbook controller.
     */
    Optional<BackupStoreFile> findStoredFile(Path path);

    /**
     * Returns the creation time of the newest object in a valid snapshot, which approximates when the snapshot was
     * taken. Returns empty if no object has a creation time.
     */
    Optional<Instant> findNewestObjectTime(Path path);

    /**
     * Describes each encryption key that is needed to decrypt the snapshot but is missing from the configuration.
     *
     * @param configuration the text of an EncryptionConfiguration, or empty if there is none
     */
    List<String> findMissingEncryptionKeys(Path path, Optional<SensitiveString> configuration, String keyPrefix);

    SpaceUsageSummary analyzeSpaceUsage(Path path);

    /** Returns the offset of the byte that enables authentication in a downloaded snapshot, or empty if it is disabled. */
    OptionalLong findAuthFlagOffset(Path path);

    /**
     * A breakdown of the space usage in an etcd database.
     *
     * @param liveBytes the size of the keys and values that remain after a compaction
     * @param largest printable lines that list the resource types and namespaces that use the most space
     * @param heaviest the single resource type and namespace that uses the most space, counting only current objects
     */
    record SpaceUsageSummary(long liveBytes, List<String> largest, Optional<ResourceSpaceUsage> heaviest) {}

    /**
     * The number of Kubernetes objects of one resource type in one namespace.
     *
     * @param namespace the namespace, or an empty string for a cluster-scoped resource
     * @param prefix the key prefix that selects exactly these objects, or an empty string if there is no such prefix
     */
    record ResourceSpaceUsage(String resource, String namespace, String prefix, long objects) {}

    sealed interface SnapshotReadResult {
        record ValidSnapshot(SnapshotFacts facts) implements SnapshotReadResult {}

        /** The result for a snapshot file that is missing, is corrupt, or is not an etcd snapshot. */
        record UnusableSnapshot(Problem problem) implements SnapshotReadResult {}
    }

    /**
     * The revision and HashKV that members are expected to report after a restore. The hash is an unsigned 32-bit
     * value, or empty if the snapshot was not downloaded.
     */
    record ExpectedRevisionAndHash(long revision, OptionalLong hash) {}
}
