package dev.runbook.etcd.history.protection;

import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.formats.text.EnumNames;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.metrics.BackupMetrics;
import dev.runbook.etcd.history.metrics.ClusterBackupStatus;
import dev.runbook.etcd.history.store.BackupAccess;
import dev.runbook.etcd.history.store.BackupCatalog;
import dev.runbook.etcd.history.store.ClusterBackupCatalog;
import dev.runbook.etcd.history.store.StoredLog;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One reading of a cluster's backups, with the verdict and the figures that the metrics report. */
public record ProtectionStatus(ClusterBackupCatalog catalog, ProtectionVerdict verdict, ClusterBackupStatus figures) {
    /**
     * Reads the log of a cluster, and judges it.
     *
     * @param checkedBytes how much of the newest pieces to read back
     */
    public static ProtectionStatus read(
            BackupStore store,
            ClusterBackupCatalog cluster,
            Optional<AllowedSigners> signers,
            ProtectionSettings settings,
            long checkedBytes,
            Instant now)
            throws IOException {
        var log = StoredLog.read(store, cluster, signers, now);
        log.checkNewestPieces(store, checkedBytes);
        var summary = StoreSummary.of(cluster, log, store.urlWithOptions(), now);
        var latest = cluster.streamReliableBackups()
                .filter(backup -> backup.findProblem().isEmpty())
                .findFirst();
        return new ProtectionStatus(
                cluster,
                ProtectionVerdict.decide(summary, settings, now),
                new ClusterBackupStatus(
                        cluster.name(),
                        latest.map(backup -> new ClusterBackupStatus.LatestBackup(
                                backup.name().withRevision(backup.revision()), backup.size())),
                        summary.checks(),
                        cluster.listFutureDatedBackups().size(),
                        log.isEmpty() ? Optional.empty() : Optional.of(log.findNewestPoint()),
                        summary.loss().isPresent()));
    }

    /** Reads the directory of one cluster, which may have no backup yet. Reads back only the last few pieces of the log. */
    public static ProtectionStatus read(BackupAccess access, String url, ProtectionSettings settings, Instant now)
            throws IOException {
        try (var store = access.openStore(url)) {
            var signers = access.readAllowedSigners();
            return read(store, readCluster(store, signers, now), signers, settings, 256 << 10, now);
        }
    }

    /** Returns the backups in the directory of one cluster, which need not exist. */
    public static ClusterBackupCatalog readCluster(BackupStore store, Optional<AllowedSigners> signers, Instant now)
            throws IOException {
        List<ClusterBackupCatalog> clusters;
        try {
            clusters = BackupCatalog.read(store, signers, now).clusters();
        } catch (BackupStoreException e) {
            if (e.kind() != BackupStoreException.FailureKind.MISSING
                    || store.url().startsWith("s3://")) {
                throw e;
            }
            clusters = List.of();
        }
        if (clusters.size() > 1) {
            throw new BackupException(
                    store.url() + " has the backups of several clusters", "name the directory of one cluster");
        }
        return clusters.isEmpty()
                ? new ClusterBackupCatalog(BackupName.parseClusterName(store.url()), List.of(), List.of())
                : clusters.getFirst();
    }

    /** Renders the file for the textfile collector of Prometheus. */
    public static String renderMetrics(List<ProtectionStatus> statuses, Instant now) {
        var text = new StringBuilder(BackupMetrics.render(
                statuses.stream().map(ProtectionStatus::figures).toList()));
        text.append("""
                # HELP runbook_backup_protected Whether the cluster is protected. Otherwise, the label `cause` says why not.
                # TYPE runbook_backup_protected gauge
                """);
        for (var status : statuses) {
            var cause = status.verdict.risk().map(risk -> EnumNames.toKebabCase(risk.cause()));
            text.append("runbook_backup_protected{cluster=\"%s\",cause=\"%s\"} %d\n"
                    .formatted(status.formatLabel(), cause.orElse(""), cause.isEmpty() ? 1 : 0));
        }
        text.append("""
                # HELP runbook_backup_verdict_timestamp_seconds Unix timestamp at which the store was judged.
                # TYPE runbook_backup_verdict_timestamp_seconds gauge
                """);
        statuses.forEach(status -> text.append("runbook_backup_verdict_timestamp_seconds{cluster=\""
                + status.formatLabel() + "\"} " + now.getEpochSecond() + "\n"));
        return text.toString();
    }

    private String formatLabel() {
        return BackupMetrics.escapeLabelValue(catalog.name());
    }
}
