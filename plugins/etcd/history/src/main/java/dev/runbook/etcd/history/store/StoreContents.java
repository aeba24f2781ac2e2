package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.history.select.LogPiece;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;

/** The backups and the pieces of the logs that a copy consists of, in the order in which they are copied. */
public record StoreContents(List<Backup> backups, SequencedMap<StoredLog, List<LogPiece>> logs) {
    /** Selects a backup with everything that its restore needs. */
    public static StoreContents of(StoreSource source, Backup backup) throws IOException {
        var log = source.readLogOf(backup);
        var cluster = log.points().cluster();
        if (backup.isHidden()) {
            log.addEarlierVersions(source.store());
        }
        var backups = Stream.concat(
                        cluster.listNeededBy(backup).stream().map(Backup::withCompleteParts), Stream.of(backup))
                .toList();
        var pieces = Stream.concat(cluster.losses().listOpen(backup).stream(), Stream.of(backup))
                .flatMap(base -> log.points().listPiecesFrom(base).stream())
                .distinct()
                .toList();
        return new StoreContents(backups, new LinkedHashMap<>(Map.of(log, pieces)));
    }

    /** Selects the complete parts of all backups, newest first apart from {@link #listBeforeLoss}, and the whole logs. */
    public static StoreContents ofAll(StoreSource source) throws IOException {
        var catalog = source.readCatalog();
        var logs = new LinkedHashMap<StoredLog, List<LogPiece>>();
        for (var cluster : catalog.clusters()) {
            for (var directory :
                    cluster.backups().stream().map(Backup::directory).distinct().toList()) {
                var log = source.readLog(cluster, directory);
                logs.put(
                        log,
                        log.points().listHistories().stream()
                                .flatMap(List::stream)
                                .toList());
            }
        }
        var backups = catalog.clusters().stream()
                .flatMap(cluster -> cluster.backups().stream()
                        .flatMap(backup -> Stream.concat(
                                cluster.losses().listOpen(backup).reversed().stream(), Stream.of(backup))))
                .distinct();
        return new StoreContents(backups.map(Backup::withCompleteParts).toList(), logs);
    }

    /** Returns the backups that are copied before another one, because its copy would become {@code latest} without them. */
    public List<Backup> listBeforeLoss(Backup backup) {
        return logs.keySet().stream()
                .flatMap(log -> log.points().cluster().losses().listOpen(backup).stream())
                .toList();
    }
}
