package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.LogRetention;
import dev.runbook.etcd.history.select.RecoverablePoints;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Deletes the backups and the pieces of the log that {@link BackupRetention} and {@link LogRetention} do not keep. The next
 * pruning completes an interrupted one.
 *
 * @param deletes whether to delete anything, instead of only reporting the decisions
 * @param includesVersions whether to delete the earlier versions of the pieces too
 */
public record StorePruner(
        StoreSource source,
        BackupRetention retention,
        Duration logRetention,
        boolean deletes,
        boolean includesVersions) {
    /**
     * A decision that has been carried out.
     *
     * @param hidden whether the deletion frees no space, because the store keeps earlier versions
     * @param refusals a message for each object that the retention settings of the store protect
     */
    public record BackupResult(BackupRetention.Decision decision, boolean hidden, List<String> refusals) {}

    /**
     * The numbers of pieces.
     *
     * @param bytes the size of the expired and the superseded pieces
     * @param retained the pieces among those that the store has refused to delete
     * @param hidden whether the pieces remain as earlier versions, so that no space is freed
     * @param canAuthenticate false if no piece was superseded, because the larger pieces are signed and cannot be verified
     */
    public record LogResult(
            int expired, int superseded, long bytes, int retained, boolean hidden, boolean canAuthenticate) {}

    /** Prunes one cluster, and returns whether the store has refused to delete any object. There is no result for a missing log. */
    public boolean prune(ClusterBackups cluster, Consumer<BackupResult> backups, Consumer<LogResult> logs)
            throws IOException {
        var log = source.readLog(cluster);
        boolean refused = false;
        var remaining = new ArrayList<>(cluster.backups());
        for (var decision : retention.decide(log.checkNewestPieces(source.store(), 0), logRetention)) {
            var backup = decision.backup();
            boolean hidden = !decision.kept()
                    && source.store().isVersioned(backup.objects().getFirst().name());
            var refusals = decision.kept() ? List.<String>of() : delete(cluster, backup, remaining);
            if (!decision.kept() && refusals.isEmpty()) {
                remaining.remove(backup);
                hidden = deletes ? hasEarlierVersions(backup).orElse(hidden) : hidden;
            }
            refused |= !refusals.isEmpty();
            backups.accept(new BackupResult(decision, hidden && refusals.isEmpty(), refusals));
        }
        for (var checks : cluster.removed()) {
            refused |= !delete(cluster, checks, cluster.backups()).isEmpty();
        }
        if (log.points().hasLog()) {
            var result = pruneLog(log, remaining);
            logs.accept(result);
            refused |= result.retained() > 0;
        }
        return refused;
    }

    /** Returns the refusals of the store. If the store protects the manifest, nothing is deleted. */
    private List<String> delete(ClusterBackups cluster, Backup backup, List<Backup> remaining)
            throws BackupStoreException {
        var refusals = new ArrayList<String>();
        var objects = BackupRetention.listObjectsToDelete(cluster, backup, remaining);
        for (var object : deletes ? objects : List.<String>of()) {
            findRefusal(() -> source.store().delete(object)).ifPresent(refusals::add);
            if (!refusals.isEmpty() && object.equals(objects.getFirst())) {
                break;
            }
        }
        return refusals;
    }

    @FunctionalInterface
    interface Deletion {
        void run() throws BackupStoreException;
    }

    /** Deletes, and returns the message if a lock or a retention rule of the store prevents that. */
    static Optional<String> findRefusal(Deletion deletion) throws BackupStoreException {
        try {
            deletion.run();
            return Optional.empty();
        } catch (BackupStoreException e) {
            if (e.kind() != BackupStoreException.FailureKind.RETAINED) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether a deleted backup remains as earlier versions, or empty if the store does not list them. */
    private Optional<Boolean> hasEarlierVersions(Backup backup) {
        var names = backup.objects().stream().map(StoredObject::name).toList();
        try {
            var versions = source.store()
                    .listEarlierVersions(backup.resolveObjectName(backup.name().prefix()));
            return Optional.of(versions.stream().anyMatch(version -> names.contains(version.name())));
        } catch (BackupStoreException e) {
            return Optional.empty();
        }
    }

    private LogResult pruneLog(StoredLog log, List<Backup> kept) throws IOException {
        var store = source.store();
        if (includesVersions) {
            log.addEarlierVersions(store);
        }
        // A check shows who wrote a piece, unless the backups do not show that either.
        boolean canAuthenticate = source.signers().isPresent()
                || log.points().cluster().listDated().stream()
                        .flatMap(backup -> backup.parts().stream())
                        .noneMatch(BackupPart::signed);
        // Without a kept backup, nothing expires. Each cluster in a directory would otherwise delete the log of the
        // others.
        var directory = log.points().cluster().backups().getFirst().directory();
        boolean isShared =
                BackupListing.of(store.list("")).listClustersIn(directory).size() > 1;
        var rules = new LogRetention(log.points(), isShared ? List.of() : kept, logRetention);
        var decision =
                rules.decide(log::isEarlierVersion, cover -> canAuthenticate && log.check(store, List.of(cover)));
        var pieces = Stream.concat(decision.expired().stream(), decision.superseded().stream())
                .toList();
        boolean hidden = !includesVersions
                && !pieces.isEmpty()
                && store.isVersioned(log.resolveName(pieces.getFirst().name()));
        int retained = 0;
        for (var piece : deletes ? pieces : List.<LogPiece>of()) {
            var name = log.resolveName(piece.name());
            var refusal = findRefusal(() -> {
                if (!log.isEarlierVersion(piece)) {
                    store.delete(name);
                }
                if (log.isMarkedAsDamaged(piece)) {
                    store.delete(log.resolveName(RecoverablePoints.nameDamage(piece)));
                }
                if (includesVersions && (decision.superseded().contains(piece) || rules.isOld(piece))) {
                    store.deleteEarlierVersions(List.of(name));
                }
            });
            retained += refusal.isPresent() ? 1 : 0;
        }
        for (var name : deletes ? log.points().findings().listSuperseded() : List.<String>of()) {
            var _ = findRefusal(() -> store.delete(log.resolveName(name)));
        }
        long bytes = pieces.stream().mapToLong(LogPiece::size).sum();
        return new LogResult(
                decision.expired().size(), decision.superseded().size(), bytes, retained, hidden, canAuthenticate);
    }
}
