package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LatestBackups;
import dev.runbook.etcd.history.select.LatestBackups.Choice;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the backups among which a location selects. For the newest backup, reads the other manifests only if necessary. */
public record BackupFinder(StoreSource source, SideEvidence evidence) {

    /** Finds the selected backup, or fails with a description of what the store contains instead. */
    public Choice find(BackupSelector selector) throws IOException {
        return switch (selector) {
            case BackupSelector.BackupNameSelector named -> findByName(named.name());
            case BackupSelector.LatestBackupSelector(var verified) -> findLatest(/* needsOne= */ true, verified);
        };
    }

    /** Finds the backups from which a replay or a search may begin. */
    public Choice findBases() throws IOException {
        return findLatest(/* needsOne= */ false, /* verified= */ false);
    }

    private Choice findLatest(boolean needsOne, boolean verified) throws IOException {
        var store = source.store();
        var hidden = new HiddenBackups(source);
        Choice choice;
        try {
            var journals = evidence.readJournalLineages();
            var description = new LatestBackups.Store(
                    store.url(), store.urlWithOptions(), source.signers().isPresent(), source.now());
            var latest = new LatestBackups(readCluster(needsOne, verified, journals), description, journals, evidence);
            choice = needsOne ? latest.chooseBackup(verified) : latest.chooseBases();
        } catch (IOException e) {
            throw hidden.explain(e);
        }
        var notes = new ArrayList<>(choice.notes());
        hidden.mention(Optional.of(choice.backup()), notes::add);
        return new Choice(choice.backups(), notes, choice.uncontinued());
    }

    private ClusterBackups readCluster(boolean needsOne, boolean verified, List<Lineage> journals) throws IOException {
        var listing = BackupListing.of(source.store().list(""));
        var clusters = listing.backups().keySet().stream()
                .map(BackupListing.Entry::cluster)
                .distinct()
                .sorted()
                .toList();
        if (clusters.size() > 1) {
            throw new BackupException(
                    source.store().url() + " contains backups of " + clusters.size() + " clusters: "
                            + clusters.stream().limit(10).collect(Collectors.joining(", ")),
                    "append the directory of one cluster to the store URL");
        }
        var catalog =
                new BackupCatalog(source, listing, needsOne ? 1 : 0, /* checksDirectory= */ true, new MetadataCache());
        if (catalog.streamBackups()
                .noneMatch(newest -> LatestBackups.isSufficient(newest, verified, listing.listNames(), journals))) {
            catalog = BackupCatalog.read(source, listing, /* checksDirectory= */ true);
        }
        return catalog.clusters().stream().findFirst().orElseGet(() -> ClusterBackups.of("", List.of()));
    }

    private Choice findByName(BackupName name) throws IOException {
        var current = source.store().list(name.prefix());
        var versions = new HiddenBackups(source);
        var failures = new ArrayList<String>();
        var found = selectByName(name, versions.find(name.prefix(), name::selects, failures::add).keySet().stream());
        var notes = new ArrayList<String>();
        if (found.isPresent() && (!isOverwritten(found.get(), current) || versions.isIntact(found.get()))) {
            notes.add("backup " + found.get().name().baseName()
                    + " was deleted or overwritten; using the earlier versions of its objects");
        } else {
            found = selectByName(
                    name,
                    BackupCatalog.read(source, BackupListing.of(current), /* checksDirectory= */ false)
                            .streamBackups());
        }
        var backup = found.orElseThrow(() -> new BackupException(
                HiddenBackups.appendNotes(
                        "backup " + name.baseName() + " not found in "
                                + source.store().url(),
                        failures),
                LatestBackups.LIST_HINT));
        if (backup.findProblem().isPresent()) {
            notes.addAll(failures);
        }
        if (backup.futureDated()) {
            notes.add("using backup " + backup.name().baseName() + " as requested, although " + Backup.FUTURE_DATED);
        }
        return new Choice(List.of(backup), notes, List.of());
    }

    private static boolean isOverwritten(Backup hidden, List<StoredObject> current) {
        return current.stream()
                .anyMatch(object -> hidden.findObject(object.name()).version().isPresent());
    }

    private static Optional<Backup> selectByName(BackupName name, Stream<Backup> backups) {
        return backups.filter(backup -> name.selects(backup.name()))
                .max(Comparator.comparing(Backup::hasCompleteSnapshot)
                        .thenComparing(Backup::name, BackupName.OLDEST_FIRST));
    }
}
