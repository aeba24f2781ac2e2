package dev.runbook.backup.catalogue;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupName;
import dev.runbook.backup.catalogue.BackupObject.Role;
import dev.runbook.backup.retention.Retention;
import dev.runbook.backup.retention.RetentionPolicy;
import dev.runbook.backup.retention.StoredBackup;
import dev.runbook.store.Store;
import dev.runbook.store.StoreFailure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Removes what a policy does not keep. The manifest of the snapshot is deleted first, so that a backup that is half deleted is
 * incomplete, and the next pruning removes the rest.
 */
public final class Pruning {
    private final Cluster cluster;

    /** @param cluster as it was read right before */
    public Pruning(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * What happens to a backup.
     *
     * @param reason short, such as {@code last, daily}
     */
    public record Decision(Backup backup, boolean kept, String reason) {}

    /** Decides on each backup, newest first. */
    public List<Decision> decide(RetentionPolicy policy, Instant now) {
        // One that this version cannot read is none that it can judge.
        var judged = cluster.backups().stream()
                .filter(backup -> !backup.isUnreadable() && !backup.futureDated())
                .map(backup -> new StoredBackup(backup.name(), backup.size(), backup.condition()))
                .toList();
        Map<BackupName, Retention.Decision> decisions = new HashMap<>();
        Retention.decide(policy, judged, now)
                .forEach(decision -> decisions.put(decision.backup().name(), decision));
        var all = new ArrayList<Decision>();
        for (var backup : cluster.backups()) {
            var decision = decisions.get(backup.name());
            all.add(
                    decision == null
                            ? new Decision(
                                    backup,
                                    true,
                                    backup.futureDated() ? "dated in the future" : "a manifest cannot be read")
                            : new Decision(backup, decision.kept(), decision.reason()));
        }
        return all;
    }

    /** Checks of backups that were removed earlier, and that newer checks have replaced. */
    public List<Backup> leftovers() {
        return cluster.removed().stream()
                .filter(backup -> !hasLastPassedCheck(backup))
                .toList();
    }

    /**
     * Deletes a backup's objects, except for checks that tell when the cluster's backups were last verified or drilled.
     *
     * @return what the store retains, with its reason; where it retains the first object, all stay
     */
    public List<String> delete(Store store, Backup backup) throws StoreFailure {
        var retained = new ArrayList<String>();
        boolean keepsChecks = hasLastPassedCheck(backup);
        var objects = backup.objects().stream()
                .flatMap(object -> BackupObject.of(object).stream())
                .filter(object -> object.role() != Role.CHECK || !keepsChecks)
                .sorted(Comparator.comparing((BackupObject object) -> object.role() != Role.MANIFEST)
                        .thenComparing(object -> !object.part().equals(BackupObject.SNAPSHOT))
                        .thenComparing(object -> object.stored().name()))
                .toList();
        for (var object : objects) {
            try {
                store.delete(object.stored().name());
            } catch (StoreFailure e) {
                if (e.kind() != StoreFailure.Kind.RETAINED) {
                    throw e;
                }
                retained.add(String.valueOf(e.getMessage()));
                if (object.equals(objects.getFirst())) {
                    return retained;
                }
            }
        }
        return retained;
    }

    private boolean hasLastPassedCheck(Backup backup) {
        return Stream.of(BackupCheck.Kind.values())
                .flatMap(kind -> cluster.lastPassed(kind).stream())
                .anyMatch(backup.checks()::contains);
    }
}
