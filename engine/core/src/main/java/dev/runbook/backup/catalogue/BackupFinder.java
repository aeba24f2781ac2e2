package dev.runbook.backup.catalogue;

import static java.util.stream.Collectors.joining;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.catalogue.BackupLocation.Choice;
import dev.runbook.store.Store;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the backup that a location means. Of the newest ones it reads no more than it needs. */
public final class BackupFinder {
    private static final String LIST = "`runbook backups list STORE` shows what it holds";

    private BackupFinder() {}

    /**
     * A backup, with notes for the operator.
     *
     * @param notes one sentence each, such as why a newer backup is not used
     */
    public record Found(Backup backup, List<String> notes) {}

    /**
     * Finds a backup, or says what is there instead.
     *
     * @param store of the location's URL
     */
    public static Found find(Store store, Choice choice, Instant now) throws IOException {
        return switch (choice) {
            case Choice.Named named -> {
                var backup = named(store, named, now);
                yield new Found(
                        backup,
                        backup.futureDated()
                                ? List.of(backup.name().stem() + " is used as requested, but " + Backup.FUTURE_DATED)
                                : List.of());
            }
            case Choice.Newest(var verified) -> newest(store, verified, now);
        };
    }

    private static Backup named(Store store, Choice.Named wanted, Instant now) throws IOException {
        var listed = Catalogue.list(store, wanted.name().stem() + ".");
        return Catalogue.read(store, listed, FutureDates.in(listed, now), now, new ArrayList<>()).stream()
                .filter(backup -> !backup.parts().isEmpty())
                .findFirst()
                .orElseThrow(() -> new BackupFailure(
                        store.url() + " holds no backup " + wanted.name().stem(), LIST));
    }

    private static Found newest(Store store, boolean verified, Instant now) throws IOException {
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
        var futureDated = FutureDates.in(listed, now);
        for (var each : listed.entrySet()) {
            var backup = Catalogue.read(store, Map.ofEntries(each), futureDated, now, new ArrayList<>())
                    .getFirst();
            if (backup.parts().isEmpty()) {
                continue;
            }
            if (backup.futureDated()) {
                passedOver.add(ignored(backup));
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
        if (futureDated.size() == listed.size()) {
            throw onlyFutureDated(store, now);
        }
        throw new BackupFailure(
                store.url() + " holds no " + (verified ? "verified" : "complete") + " backup; the newest, "
                        + passedOver.getFirst(),
                verified ? "`runbook backups verify STORE` verifies the newest one" : LIST);
    }

    /** Returns the note that reports a future-dated backup. */
    public static String ignored(Backup futureDated) {
        return futureDated.name().stem() + " is ignored: " + Backup.FUTURE_DATED;
    }

    private static BackupFailure onlyFutureDated(Store store, Instant now) {
        return new BackupFailure(
                "every backup in " + store.url() + " is dated in the future. The time on the controller is "
                        + now.truncatedTo(ChronoUnit.SECONDS),
                "correct the clock if it is wrong, or select a backup by the name that `runbook backups list STORE`"
                        + " shows");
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

    /**
     * Returns the backups of one cluster that have a complete snapshot, newest first. The list is not empty.
     *
     * @param notes receives one sentence for each backup that is left out because it is dated in the future
     */
    public static List<Backup> all(Store store, Instant now, Consumer<String> notes) throws IOException {
        var clusters = Catalogue.read(store, now).clusters();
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
        complete.stream().filter(Backup::futureDated).map(BackupFinder::ignored).forEach(notes);
        if (complete.stream().allMatch(Backup::futureDated)) {
            throw onlyFutureDated(store, now);
        }
        return complete.stream().filter(backup -> !backup.futureDated()).toList();
    }
}
