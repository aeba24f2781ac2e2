package dev.runbook.etcd.history.archive;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The state of the archiver on a host that has an archive.
 *
 * @param installed whether the unit file of the timer exists. A revert removes that file and keeps the archive.
 * @param sinceLastRun the time since a run last ended, by the clock of the host, or empty if none has ended
 * @param failure why that run did not archive everything
 * @param losses the losses within the days that the archive is to keep
 * @param keptDirectories the directories with history that the member has lost, which the archiver never deletes
 */
public record ArchiverStatus(
        String host,
        boolean installed,
        Optional<Duration> sinceLastRun,
        Optional<Failure> failure,
        List<ArchiveLoss> losses,
        List<String> keptDirectories) {
    public ArchiverStatus {
        losses = List.copyOf(losses);
        keptDirectories = List.copyOf(keptDirectories);
    }

    /** The reason for a failed or paused run. The message comes from the host. */
    public record Failure(FailureKind kind, String message) {}

    public enum FailureKind {
        /** The file system has less free space, or fewer free inodes, than the archiver must leave. */
        BELOW_FLOOR,
        SIZE_LIMIT,
        /** The member responds, but its snapshot has a corrupt page. The log is still archived. */
        CORRUPT_DATABASE,
        OTHER
    }
}
