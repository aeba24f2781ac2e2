package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.history.select.RecoverablePoints;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The objects of each backup, newest backup first, as their names show them. */
record BackupListing(SequencedMap<Entry, List<BackupStoreObject>> backups) {
    record Entry(String directory, BackupName name) {
        /** Returns the directory that identifies the backup's cluster. The cluster name is appended unless the path already ends with it. */
        String cluster() {
            var clusterName = name.cluster();
            return directory.equals(clusterName) || directory.endsWith("/" + clusterName)
                    ? directory
                    : directory + (directory.isEmpty() ? "" : "/") + clusterName;
        }
    }

    static BackupListing of(List<StoredObject> all) {
        var listed = new TreeMap<Entry, List<BackupStoreObject>>(
                Comparator.comparing(Entry::name, BackupName.OLDEST_FIRST.reversed())
                        .thenComparing(Entry::directory)
                        .thenComparing(entry -> entry.name().cluster()));
        all.stream()
                .flatMap(stored -> BackupStoreObject.fromStoredObject(stored).stream())
                .forEach(object -> listed.computeIfAbsent(
                                new Entry(object.directory(), object.backup()), _ -> new ArrayList<>())
                        .add(object));
        // Objects that were named before the revision was known belong to every backup with the same time. If only one
        // backup got them, a repeated attempt or a stray object could take them away from a complete backup.
        var joined = new ArrayList<Entry>();
        listed.forEach((backup, objects) -> {
            if (backup.name().hasRevision()) {
                var planned = new Entry(backup.directory(), backup.name().withoutRevision());
                objects.addAll(listed.getOrDefault(planned, List.of()));
                joined.add(planned);
            }
        });
        joined.forEach(listed::remove);
        return new BackupListing(listed);
    }

    List<BackupName> listNames() {
        return backups.keySet().stream().map(Entry::name).toList();
    }

    /** Returns the names of the clusters that have backups in a directory. The check results of deleted backups do not count. */
    SortedSet<String> listClustersIn(String directory) {
        return backups.values().stream()
                .flatMap(List::stream)
                .filter(object ->
                        object.directory().equals(directory) && object.role() != BackupStoreObject.ObjectType.CHECK)
                .map(object -> object.backup().cluster())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the directories in which the cluster of a backup has more than check results. */
    SortedSet<String> listDirectoriesOf(Entry backup) {
        return backups.entrySet().stream()
                .filter(other -> other.getKey().cluster().equals(backup.cluster()))
                .flatMap(other -> other.getValue().stream())
                .filter(object -> object.role() != BackupStoreObject.ObjectType.CHECK)
                .map(BackupStoreObject::directory)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    List<BackupStoreObject> getObjects(Entry backup) {
        return backups.getOrDefault(backup, List.of());
    }

    /**
     * Returns the backups that appear to be the newest of their cluster only because their timestamp is wrong. If such
     * a backup were not detected, it would be selected instead of backups that are actually newer.
     */
    Set<Entry> findFutureDated(Instant now) {
        return backups.keySet().stream().collect(Collectors.groupingBy(Entry::cluster)).values().stream()
                .flatMap(cluster -> cluster.stream()
                        .takeWhile(backup -> isClearlyLater(backup.name().taken(), now)
                                || hasInconsistentTimestamp(backup, cluster)))
                .collect(Collectors.toSet());
    }

    static boolean isClearlyLater(Instant time, Instant reference) {
        return time.isAfter(reference.plus(RecoverablePoints.CLOCK_TOLERANCE));
    }

    /**
     * Returns whether a backup was created on a machine whose clock was ahead. The timestamp of such a backup is later
     * than its upload time. A slow clock on the storage server has the same effect, so the error must be confirmed by a
     * second backup. The second backup must have a later upload time, the same or a higher revision, and an earlier
     * timestamp.
     */
    private boolean hasInconsistentTimestamp(Entry backup, List<Entry> cluster) {
        var name = backup.name();
        var stored = findFirstUploadTime(backup);
        return isClearlyLater(name.taken(), stored)
                && cluster.stream()
                        .anyMatch(other ->
                                isClearlyLater(name.taken(), other.name().taken())
                                        && other.name().revision() >= name.revision()
                                        && findFirstUploadTime(other).isAfter(stored));
    }

    private Instant findFirstUploadTime(Entry backup) {
        return Collections.min(getObjects(backup).stream()
                .map(object -> object.stored().modified())
                .toList());
    }
}
