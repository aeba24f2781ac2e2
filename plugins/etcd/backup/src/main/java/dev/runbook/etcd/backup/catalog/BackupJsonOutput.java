package dev.runbook.etcd.backup.catalog;

import dev.runbook.api.step.Doc;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.bundle.BackupCompletenessFinding;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The JSON output records that describe the backups in a backup store. */
public sealed interface BackupJsonOutput extends JsonOutputRecord.PluginJsonOutput {
    @Doc("A backup in a store.")
    record Backup(
            String cluster,
            @Doc("The name of the backup.") String backup,
            Instant taken,
            long revision,

            @Doc("The total size of all objects in the backup, in bytes.")
            long bytes,

            IntegrityStatus state,
            @Doc("The reason why the backup is incomplete.") Optional<String> problem,

            @Doc("The parts of the backup. The part `db` is the snapshot, and each other part contains the files of"
                    + " one host.")
            List<String> parts,

            @Doc("Whether the backup is dated in the future because a clock was ahead. Such a backup is never"
                    + " selected as `latest`.")
            boolean futureDated,

            @Doc(
                    "Whether the backup was deleted or overwritten, and exists only as earlier versions of its objects. Such a backup is never selected as `latest`.")
            boolean hidden)
            implements BackupJsonOutput {}

    @Doc("A period in which a backup and the shipped log can restore every revision.")
    record RecoverablePeriod(
            String cluster,
            @Doc("The backup with which the period begins.") String backup,
            long firstRevision,
            long lastRevision,
            Instant start,

            @Doc("The time before which the period has every acknowledged write.")
            Instant end)
            implements BackupJsonOutput {}

    @Doc("The result of pruning the shipped log of a cluster.")
    record LogPruned(
            String cluster,

            @Doc("The number of pieces that no remaining backup needs.")
            int expired,

            @Doc("The number of pieces that a verified larger piece replaces.")
            int superseded,

            long bytes,

            @Doc("Whether the pieces were deleted. Always false without --yes.")
            boolean deleted,

            @Doc("Whether the pieces were only hidden, because the bucket keeps earlier versions.")
            boolean hidden,

            @Doc("The number of those pieces that the store refused to delete.")
            int retained)
            implements BackupJsonOutput {}

    @Doc("A completely uploaded part of a backup, as described by its manifest.")
    record BackupPart(
            String backup,
            String part,
            @Doc("The name of the object in the store.") String object,
            long bytes,

            @Doc("The size in bytes after decryption and decompression.")
            long plainBytes,

            @Doc("The SHA-256 of the decrypted and decompressed data, in hexadecimal.")
            String plainSha256,

            boolean encrypted,
            boolean signed,

            @Doc("The host that the snapshot or files were taken from.")
            String host,

            @Doc("The number of Kubernetes objects in a snapshot, by resource. Empty if the objects could not be"
                    + " counted.")
            List<ObjectCount> objects)
            implements BackupJsonOutput {}

    @Doc("The number of objects of one Kubernetes resource in a backup.")
    record ObjectCount(
            @Doc("The resource name, such as deployments.") String resource, long objects) {}

    @Doc("The result of checking an entire backup.")
    record BackupCheck(
            String backup,
            BackupCheckResult.CheckLevel kind,
            Instant at,
            boolean passed,

            @Doc("The result of the check, in one sentence.")
            String result,

            @Doc("For a test restore, the time in seconds from the start of the download to the end of verification.")
            Optional<Double> recovery)
            implements BackupJsonOutput {}

    @Doc("Whether a replacement host can be built from the backed-up files of a host.")
    record BackupFinding(
            String backup,
            String host,
            BackupCompletenessFinding.FindingSeverity state,

            @Doc("The result of checking the host's backed-up files, in one sentence.")
            String message)
            implements BackupJsonOutput {}

    @Doc("The status of the backups of one cluster.")
    record BackupStatus(
            String cluster,
            @Doc("`protected`, `at-risk` or `unknown`.") String verdict,

            @Doc("The first reason why the cluster is not protected, such as `too-old`.")
            Optional<String> cause,

            @Doc("That reason as text.") Optional<String> reason,
            @Doc("What to do about that reason.") Optional<String> fix,

            @Doc(
                    "The time of the newest usable backup, if the shipped log continues that backup. `backups list` has the earlier periods.")
            Optional<Instant> recoverableFrom,

            @Doc("The time before which the store has every acknowledged write.")
            Optional<Instant> recoverableUntil,

            @Doc("The duration of the last successful drill, in milliseconds.")
            Optional<Long> drillMillis,

            long backups,
            @Doc("The total size of all backups, in bytes.") long bytes,
            @Doc("The name of the newest complete backup.") Optional<String> latest,
            Optional<Instant> latestTaken,

            @Doc("The time at which a backup was last verified.")
            Optional<Instant> lastVerified,

            @Doc("The time of the last test restore.") Optional<Instant> lastDrilled,

            @Doc("Whether the newest complete backup is older than --max-age, or no usable backup exists.")
            boolean tooOld,

            @Doc("Whether the cluster has lost data, and neither a restore nor `backups accept` has followed.")
            boolean dataLost,

            @Doc("The names of the backups that are ignored because they are dated in the future.")
            List<String> futureDated)
            implements BackupJsonOutput {}

    @Doc("The result of applying the retention policy to a backup.")
    record BackupPruned(
            String cluster,
            String backup,
            long bytes,

            @Doc("Whether the retention policy keeps the backup.")
            boolean kept,

            @Doc("The reason for the decision of the retention policy.")
            String reason,

            @Doc("Whether the backup was deleted and its space was freed. Always false without --yes.")
            boolean deleted,

            @Doc(
                    "Whether the backup was only hidden, because the bucket keeps earlier versions. Always false without --yes.")
            boolean hidden,

            @Doc("The objects that the store refused to delete, with the reason for each.")
            List<String> retained)
            implements BackupJsonOutput {}

    enum LeftoverKind {
        EARLIER_VERSIONS,
        UNFINISHED_UPLOAD
    }

    @Doc("The result of pruning for data that uses space in a store, but is not a current object.")
    record BackupLeftover(
            LeftoverKind kind,

            @Doc("The name of the backup, or of the object that was being uploaded.")
            String name,

            @Doc("The size in bytes, if the store reports it.")
            Optional<Long> bytes,

            @Doc("Whether the data stays in the store.") boolean kept,
            String reason,

            @Doc("Whether the data was deleted. Always false without --yes.")
            boolean deleted)
            implements BackupJsonOutput {}

    @Doc("A part of a backup was downloaded, and its sizes and hashes match its manifest.")
    record BackupFetched(String backup, String part, String file, long bytes, String sha256)
            implements BackupJsonOutput {}

    @Doc("A backup was copied to another store, or already existed in that store.")
    record BackupCopied(
            String backup,

            @Doc("The destination store.") String store,

            @Doc("The number of objects that were missing from the destination, or 0 if it already had the entire"
                    + " backup.")
            int objects,

            long bytes)
            implements BackupJsonOutput {}

    @Doc("The shipped log of a cluster was copied to another store.")
    record LogCopied(
            String cluster,
            @Doc("The destination store.") String store,

            @Doc("The number of pieces that were missing from the destination, and were copied.")
            int pieces,

            long bytes,

            @Doc("The number of pieces that could not be copied.")
            int failed)
            implements BackupJsonOutput {}

    @Doc("The plan and the outcome of `runbook undelete`.")
    record UndeleteResult(
            @Doc("The objects that the plan creates or changes, each in the form KIND.GROUP NAMESPACE/NAME.")
            List<String> objects,

            @Doc("Whether all Kubernetes objects were restored and are ready. False in a dry run.")
            boolean done,

            @Doc("The outcome for each Kubernetes object. Empty in a dry run or if there is nothing to restore.")
            List<UndeletedObject> results)
            implements BackupJsonOutput {}

    @Doc("The outcome of `runbook undelete` for one Kubernetes object.")
    record UndeletedObject(
            @Doc("The object, in the form KIND.GROUP NAMESPACE/NAME.")
            String object,

            @Doc("The outcome for the object: `restored`, `changed`, `deleted`, `not ready`, `skipped` or `failed`.")
            String outcome,

            @Doc("The reason for the outcome, followed by any notes.")
            String reason) {}
}
