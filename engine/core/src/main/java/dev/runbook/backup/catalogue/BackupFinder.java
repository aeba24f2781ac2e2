package dev.runbook.backup.catalogue;

import static java.util.stream.Collectors.joining;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.catalogue.BackupLocation.Choice;
import dev.runbook.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the backup that a location means. Of the newest ones it reads no more than it needs. */
public final class BackupFinder {
    private static final String LIST = "`runbook backups list STORE` shows what it holds";

    private BackupFinder() {}

    /**
     * A backup, and why newer ones were passed over.
     *
     * @param passedOver a sentence each, newest first
     */
    public record Found(Backup backup, List<String> passedOver) {}

    /**
     * Finds a backup, or says what is there instead.
     *
     * @param store of the location's URL
     */
    public static Found find(Store store, Choice choice) throws IOException {
        return switch (choice) {
            case Choice.Named named -> new Found(named(store, named), List.of());
            case Choice.Newest(var verified) -> newest(store, verified);
        };
    }

    private static Backup named(Store store, Choice.Named wanted) throws IOException {
        var listed = Catalogue.list(store, wanted.name().stem() + ".");
        return Catalogue.read(store, listed, new ArrayList<>()).stream()
                .filter(backup -> !backup.parts().isEmpty())
                .findFirst()
                .orElseThrow(() -> new BackupFailure(
                        store.url() + " holds no backup " + wanted.name().stem(), LIST));
    }

    private static Found newest(Store store, boolean verified) throws IOException {
        var listed = Catalogue.list(store, "");
        var clusters = listed.keySet().stream()
                .map(Catalogue.Listed::cluster)
                .distinct()
                .sorted()
                .toList();
        if (clusters.size() > 1) {
            throw new BackupFailure(
                    store.url() + " holds backups of " + clusters.size() + " clusters: "
                            + clusters.stream().limit(10).collect(joining(", ")),
                    "add the folder of the one that is meant");
        }
        var passedOver = new ArrayList<String>();
        for (var each : listed.entrySet()) {
            var backup = Catalogue.read(store, Map.ofEntries(each), new ArrayList<>())
                    .getFirst();
            if (backup.parts().isEmpty()) {
                continue;
            }
            var objection = objection(backup, verified);
            if (objection.isEmpty()) {
                return new Found(backup, passedOver);
            }
            passedOver.add(backup.name().stem() + " is newer, and not used: " + objection.get());
        }
        if (passedOver.isEmpty()) {
            throw new BackupFailure(store.url() + " holds no backup", "check the store's URL and its last folder");
        }
        throw new BackupFailure(
                store.url() + " holds no " + (verified ? "verified" : "complete") + " backup; the newest, "
                        + passedOver.getFirst(),
                verified ? "`runbook backups verify STORE` verifies the newest one" : LIST);
    }

    /** Only the snapshot must be complete: files of a host that is down would otherwise cost the newest data. */
    private static Optional<String> objection(Backup backup, boolean verified) {
        var problem = backup.snapshot().map(Part::problem).orElseGet(() -> Optional.of("it has no snapshot"));
        if (problem.isPresent()) {
            return problem;
        }
        var check = backup.lastCheck();
        if (check.filter(last -> !last.passed()).isPresent()) {
            return check.map(BackupCheck::result).map(result -> "its last check failed: " + result);
        }
        return verified && check.isEmpty() ? Optional.of("it was never verified") : Optional.empty();
    }

    /** All backups of one cluster that have a complete snapshot, the newest first; at least one. */
    public static List<Backup> all(Store store) throws IOException {
        var clusters = Catalogue.read(store).clusters();
        if (clusters.size() > 1) {
            throw new BackupFailure(
                    store.url() + " holds backups of " + clusters.size() + " clusters",
                    "add the folder of one to the URL: "
                            + String.join(
                                    ", ", clusters.stream().map(Cluster::name).toList()));
        }
        var complete = clusters.stream()
                .flatMap(cluster -> cluster.backups().stream())
                .filter(Backup::hasWholeSnapshot)
                .toList();
        if (complete.isEmpty()) {
            throw new BackupFailure(
                    store.url() + " holds no backup with a complete snapshot",
                    "`runbook backups list STORE` shows why");
        }
        return complete;
    }
}
