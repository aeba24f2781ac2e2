package dev.runbook.cli.protect;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.ProtectionStatus;
import dev.runbook.etcd.history.protection.Setting;
import dev.runbook.etcd.history.protection.StoreSummary;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.LogRetention;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Refuses a store in which the service would mix two clusters, strand earlier backups or delete them unasked. */
record StoreCheck(BackupStore store, ProtectionSettings settings, Instant now) {
    static final String BACKUPS_EXPIRE = "backups-expire";

    void requireSameCluster(CurrentCluster answer, AllowedSigners signers) throws IOException, UsageException {
        var catalog = ProtectionStatus.readCluster(new StoreSource(store, Optional.empty(), now));
        var newest = catalog.findNewestSnapshot();
        if (newest.isEmpty()) {
            return;
        }
        var id = newest.get().findSnapshotContent().orElseThrow().clusterId();
        var current = answer.current().orElseThrow();
        if (!current.clusterId().equals(id)
                && !answer.lineage().isReplaced(id)
                && !isRestoredSince(answer, newest.get(), catalog.backups())) {
            throw new UsageException(store.url() + " has the backups of cluster " + id
                    + ", and no record shows that a restore has made " + current.describe()
                    + " from them; choose another directory with --to, and omit --identity");
        }
        requireSameKeys(newest.get(), signers);
    }

    void requireSameKeys(Backup newest, AllowedSigners signers) throws IOException, UsageException {
        var recoveryKey = settings.get(Setting.ENCRYPT_TO);
        var backups = ProtectionStatus.readCluster(new StoreSource(store, Optional.of(signers), now))
                .backups();
        // These keys have been used for this store, so the service replaces a newest backup that is damaged or has
        // other keys.
        if (backups.stream()
                .anyMatch(backup -> StoreSummary.listRecipients(backup).contains(recoveryKey))) {
            return;
        }
        var recipients = StoreSummary.listRecipients(newest);
        if (!recipients.isEmpty() && !recipients.contains(recoveryKey)) {
            throw new UsageException(
                    "the backups in " + store.url()
                            + " are encrypted to another key; pass their recovery file or age key with --identity, or choose another directory with --to");
        }
        if (backups.stream()
                .filter(backup -> backup.name().equals(newest.name()))
                .flatMap(backup -> backup.parts().stream())
                .anyMatch(part -> part.signed() && part.isUntrusted())) {
            throw new UsageException(
                    "the backups in " + store.url()
                            + " are signed with another key; pass their recovery file with --identity, or that key with -e sign_with=FILE");
        }
    }

    void requireNoExpiry(AllowedSigners signers) throws IOException, UsageException {
        var source = new StoreSource(store, Optional.of(signers), now);
        var cluster = ProtectionStatus.readCluster(source);
        var points = source.readLog(cluster).checkNewestPieces(store, 0);
        var expired = new BackupRetention(settings.toRetentionPolicy(), List.of(), now)
                .decide(points, settings.getDuration(Setting.KEEP_LOG)).stream()
                        .filter(decision -> !decision.kept())
                        .map(decision -> decision.backup().name().baseName())
                        .toList();
        if (!expired.isEmpty()) {
            throw refuseExpiry("these backups: " + String.join(", ", expired), "keep_daily or keep_weekly");
        }

        if (new LogRetention(points, cluster.backups(), settings.getDuration(Setting.KEEP_LOG)).shortensPeriods()) {
            throw refuseExpiry(
                    "the pieces of the log that are older than " + settings.get(Setting.KEEP_LOG), "keep_log");
        }
    }

    private static UsageException refuseExpiry(String objects, String setting) {
        return new UsageException(Problem.onCommandLine(
                BACKUPS_EXPIRE,
                "the service would delete " + objects,
                "to keep them, raise " + setting + " with -e, or choose another directory. To delete them, run "
                        + SuggestedCommand.repeatWith("allow=" + BACKUPS_EXPIRE).inBackticks()));
    }

    /**
     * A restore on empty hosts has seen no cluster to replace. It counts if it has followed the last backup, which excludes a
     * copy of a cluster that is still being backed up.
     */
    private static boolean isRestoredSince(CurrentCluster answer, Backup newest, List<Backup> backups) {
        return answer.lineage().records().stream()
                .filter(record -> record.replaces().isEmpty()
                        && RunIdentityGenerator.isPlannedSince(
                                record.run(), newest.name().taken()))
                .flatMap(record -> record.restore().stream())
                .anyMatch(restore -> backups.stream().anyMatch(backup -> backup.revision() <= restore.snapshot()));
    }
}
