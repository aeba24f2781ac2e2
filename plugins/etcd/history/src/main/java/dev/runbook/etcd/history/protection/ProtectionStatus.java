package dev.runbook.etcd.history.protection;

import dev.runbook.engine.formats.text.EnumNames;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.BackupPart.ManifestState;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.metrics.BackupMetrics;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RecoverablePoints;
import dev.runbook.etcd.history.select.ServiceFindings;
import dev.runbook.etcd.history.store.BackupAccess;
import dev.runbook.etcd.history.store.MetadataCache;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** One reading of a cluster's backups, with the verdict. */
public record ProtectionStatus(RecoverablePoints points, ProtectionVerdict verdict) {
    private static final long LAST_PIECES_BYTES = 256 << 10;

    /**
     * Reads the log of a cluster, and judges it.
     *
     * @param checkedBytes how much of the newest pieces to read back
     */
    public static ProtectionStatus read(
            StoreSource source, ClusterBackups cluster, ProtectionSettings settings, long checkedBytes)
            throws IOException {
        return of(source, source.readLog(cluster).checkNewestPieces(source.store(), checkedBytes), settings);
    }

    private static ProtectionStatus of(StoreSource source, RecoverablePoints points, ProtectionSettings settings) {
        var summary = StoreSummary.of(points, source.store().urlWithOptions(), source.now());
        return new ProtectionStatus(points, ProtectionVerdict.decide(summary, settings, source.now()));
    }

    /** Reads the directory of one cluster, which may have no backup yet. Reads back only the last few pieces of the log. */
    public static ProtectionStatus read(BackupAccess access, String url, ProtectionSettings settings, Instant now)
            throws IOException {
        try (var source = access.openSource(url, now)) {
            return read(source, new MetadataCache(), settings);
        }
    }

    /** Like {@link #read(BackupAccess, String, ProtectionSettings, Instant)}, for the service, which does so every minute. */
    public static ProtectionStatus read(StoreSource source, MetadataCache cache, ProtectionSettings settings)
            throws IOException {
        return read(source, readCluster(source, cache), settings, LAST_PIECES_BYTES);
    }

    /**
     * Judges the store after recording what the service knows: the damage that this reading finds, and its own findings.
     *
     * @param states returns whether each finding is open. The store keeps the state of a finding that is absent.
     * @param onFailure receives a failure to write, which must not prevent the pruning of a full store
     */
    public static ProtectionStatus recordAndRead(
            StoreSource source,
            MetadataCache cache,
            ProtectionSettings settings,
            Function<ProtectionStatus, Map<ServiceFindings.Kind, Boolean>> states,
            Consumer<IOException> onFailure)
            throws IOException {
        var log = source.readLog(readCluster(source, cache));
        var found = of(source, log.checkNewestPieces(source.store(), LAST_PIECES_BYTES), settings);
        var checked = log.points();
        try {
            log.markDamagedPieces(source.store());
            for (var state : states.apply(found).entrySet()) {
                // Without a backup, no reading lists the directory of the log.
                if (!checked.cluster().backups().isEmpty()
                        && checked.findings().isOpen(state.getKey()) != state.getValue()) {
                    log.putMarker(source.store(), checked.findings().nameChange(state.getKey()));
                }
            }
        } catch (IOException e) {
            onFailure.accept(e);
        }
        return log.points().equals(checked) ? found : of(source, log.points(), settings);
    }

    /** Returns the backups in the directory of one cluster, which need not exist. */
    public static ClusterBackups readCluster(StoreSource source) throws IOException {
        return readCluster(source, new MetadataCache());
    }

    private static ClusterBackups readCluster(StoreSource source, MetadataCache cache) throws IOException {
        var store = source.store();
        List<ClusterBackups> clusters;
        try {
            clusters = source.readCatalog(cache).clusters();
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
                ? ClusterBackups.of(BackupName.parseClusterName(store.url()), List.of())
                : clusters.getFirst();
    }

    /** Returns whether the service with these settings may take backups, prune and record findings. */
    public boolean allowsDuties(boolean isShipping, Instant now) {
        // The recoverable period omits log that follows an untrusted backup, so look at the last piece instead.
        boolean hasOtherShipper = hasNewestBackupOfOtherKeys()
                && !ProtectionVerdict.isOlder(
                        points.findLastPiece().map(LogPiece::time), StoreSummary.MAX_SHIPPING_PAUSE, now);
        return !belongsToOtherKeys()
                && (isShipping || !(hasOtherShipper || verdict.store().mayBelongToOtherService(now)));
    }

    /**
     * Returns whether the newest backup has other keys, and no backup has those of the settings. A new backup would become
     * {@code latest}, which the recovery file of the store could then not restore.
     */
    public boolean belongsToOtherKeys() {
        return hasNewestBackupOfOtherKeys()
                && points.cluster().backups().stream()
                        .allMatch(backup -> Collections.disjoint(
                                StoreSummary.listRecipients(backup),
                                verdict.settings().list(Setting.ENCRYPT_TO)));
    }

    private boolean hasNewestBackupOfOtherKeys() {
        return switch (verdict.store()
                .newest()
                .flatMap(Backup::snapshot)
                .map(BackupPart::manifest)
                .orElse(null)) {
            case ManifestState.UntrustedManifest untrusted -> untrusted.hasOtherSigner();
            case ManifestState.ParsedManifest(var manifest) ->
                !manifest.stored().recipients().isEmpty()
                        && Collections.disjoint(
                                manifest.stored().recipients(),
                                verdict.settings().list(Setting.ENCRYPT_TO));
            case null, default -> false;
        };
    }

    /** Renders the file for the textfile collector of Prometheus. */
    public static String renderMetrics(List<ProtectionStatus> statuses, Instant now) {
        var text = new StringBuilder(BackupMetrics.render(
                statuses.stream().map(ProtectionStatus::points).toList()));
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
        return BackupMetrics.escapeLabelValue(points.cluster().name());
    }
}
