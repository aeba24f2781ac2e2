package dev.runbook.etcd.history.old;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;

import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.BackupPart.ManifestState;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.catalog.BackupStoreObject.ObjectType;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoredObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backups in a store, grouped by cluster. Reading the catalog takes one listing, plus one read for each manifest
 * and check result.
 *
 * @param url the URL of the store
 * @param clusters the clusters, sorted by name
 * @param ignoredChecks the check results that are ignored because they are unreadable or dated in the future, each with
 *     the reason
 */
public record BackupCatalog(String url, List<ClusterBackupCatalog> clusters, List<String> ignoredChecks) {
    /** The allowed clock skew between machines. Five minutes is also the Kerberos default. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

    /** Saves the test from parsing the same manifests again and again. */
    static final Map<String, ManifestState> PARSED = new HashMap<>();

    public BackupCatalog {
        clusters = List.copyOf(clusters);
        ignoredChecks = List.copyOf(ignoredChecks);
    }

    /** A backup that is known only from the list of objects in the store. Its manifests have not been read yet. */
    record BackupListEntry(String directory, BackupName name) {
        /**
         * Returns the directory that identifies the backup's cluster. The cluster name is appended unless the path
         * already ends with it.
         */
        String cluster() {
            var clusterName = name.cluster();
            return directory.equals(clusterName) || directory.endsWith("/" + clusterName)
                    ? directory
                    : directory + (directory.isEmpty() ? "" : "/") + clusterName;
        }
    }

    /**
     * Reads the backups of a store.
     *
     * @param signers if present, a backup counts as complete only if these keys signed it and it is in the directory of
     *     its own cluster
     */
    public static BackupCatalog read(BackupStore store, Optional<AllowedSigners> signers, Instant now)
            throws IOException {
        return read(
                store,
                new ManifestAuthenticator(signers, Optional.of(store.url())),
                listObjectsByBackup(store, ""),
                now);
    }

    static BackupCatalog read(
            BackupStore store,
            ManifestAuthenticator authenticator,
            Map<BackupListEntry, List<BackupStoreObject>> listed,
            Instant now)
            throws IOException {
        var ignoredChecks = new ArrayList<String>();
        var byCluster = new TreeMap<String, List<Backup>>();
        for (var backup : read(store, authenticator, listed, findFutureDatedBackups(listed, now), now, ignoredChecks)) {
            byCluster
                    .computeIfAbsent(
                            new BackupListEntry(backup.directory(), backup.name()).cluster(), _ -> new ArrayList<>())
                    .add(backup);
        }
        var clusters = new ArrayList<ClusterBackupCatalog>();
        byCluster.forEach((name, backups) -> clusters.add(new ClusterBackupCatalog(
                name,
                backups.stream().filter(backup -> !backup.parts().isEmpty()).toList(),
                backups.stream().filter(backup -> backup.parts().isEmpty()).toList())));
        return new BackupCatalog(store.url(), clusters, ignoredChecks);
    }

    /** Lists the backups and their objects, newest first, without reading any object. */
    static Map<BackupListEntry, List<BackupStoreObject>> listObjectsByBackup(BackupStore store, String prefix)
            throws IOException {
        return groupByBackup(store.list(prefix));
    }

    static Map<BackupListEntry, List<BackupStoreObject>> groupByBackup(List<StoredObject> all) {
        var listed = new TreeMap<BackupListEntry, List<BackupStoreObject>>(
                Comparator.comparing(BackupListEntry::name, BackupName.OLDEST_FIRST.reversed())
                        .thenComparing(BackupListEntry::directory)
                        .thenComparing(entry -> entry.name().cluster()));
        for (var stored : all) {
            var object = BackupStoreObject.fromStoredObject(stored);
            if (object.isPresent()) {
                var backup = new BackupListEntry(
                        object.get().directory(), object.get().backup());
                listed.computeIfAbsent(backup, _ -> new ArrayList<>()).add(object.get());
            }
        }
        // Objects that were named before the revision was known belong to every backup with the same time. If only one
        // backup got them, a repeated attempt or a stray object could take them away from a complete backup.
        var joined = new ArrayList<BackupListEntry>();
        listed.forEach((backup, objects) -> {
            if (backup.name().hasRevision()) {
                var planned =
                        new BackupListEntry(backup.directory(), backup.name().withoutRevision());
                objects.addAll(listed.getOrDefault(planned, List.of()));
                joined.add(planned);
            }
        });
        joined.forEach(listed::remove);
        return listed;
    }

    /**
     * Reads the manifests and check results of the listed backups. Unusable results are reported in
     * {@code ignoredChecks}.
     */
    static List<Backup> read(
            BackupStore store,
            ManifestAuthenticator authenticator,
            Map<BackupListEntry, List<BackupStoreObject>> listed,
            Set<BackupListEntry> futureDated,
            Instant now,
            Collection<String> ignoredChecks)
            throws IOException {
        var failures = new ConcurrentHashMap<String, BackupStoreException>();
        var jsonByName = readMetadataObjects(
                store,
                failures,
                listed.values().stream()
                        .flatMap(List::stream)
                        .filter(object -> object.role() == ObjectType.MANIFEST
                                || object.role() == ObjectType.CHECK
                                || (object.role() == ObjectType.SIGNATURE
                                        && authenticator.signers().isPresent()))
                        .map(BackupStoreObject::stored)
                        .toList());
        var backups = new ArrayList<Backup>();
        listed.forEach((backup, objects) -> backups.add(new Backup(
                backup.directory(),
                backup.name(),
                buildBackupParts(objects, jsonByName, authenticator).stream()
                        .map(part -> markUnreadable(part, objects, failures))
                        .toList(),
                parseCheckResults(objects, jsonByName, now, ignoredChecks),
                objects.stream().map(BackupStoreObject::stored).toList(),
                futureDated.contains(backup),
                findFailure(objects.stream(), failures))));
        return backups;
    }

    /** A part whose manifest or signature was not delivered would otherwise look incomplete or unsigned. */
    private static BackupPart markUnreadable(
            BackupPart part, List<BackupStoreObject> objects, Map<String, BackupStoreException> failures) {
        return findFailure(
                        objects.stream()
                                .filter(object -> object.role() != ObjectType.CHECK
                                        && object.part().equals(part.name())),
                        failures)
                .map(failure -> new BackupPart(
                        part.name(),
                        part.data(),
                        new ManifestState.UnreadableManifest(failure.getMessage() + "; " + failure.hint()),
                        part.signed()))
                .orElse(part);
    }

    private static Optional<BackupStoreException> findFailure(
            Stream<BackupStoreObject> objects, Map<String, BackupStoreException> failures) {
        return objects.flatMap(
                        object -> Stream.ofNullable(failures.get(object.stored().name())))
                .findFirst();
    }

    /** Returns the parts that are in the store, and the missing parts that the manifests list. */
    private static List<BackupPart> buildBackupParts(
            List<BackupStoreObject> objects, Map<String, byte[]> jsonByName, ManifestAuthenticator authenticator) {
        var parts = new TreeMap<String, BackupPart>(
                Comparator.comparing((String part) -> !part.equals(BackupStoreObject.SNAPSHOT))
                        .thenComparing(Comparator.naturalOrder()));
        for (var object : objects) {
            if (object.role() != ObjectType.CHECK) {
                parts.computeIfAbsent(object.part(), name -> buildBackupPart(name, objects, jsonByName, authenticator));
            }
        }
        var listed = parts.values().stream()
                .flatMap(part -> part.parsedManifest().flatMap(BackupManifest::parts).stream())
                .flatMap(List::stream)
                .toList();
        listed.forEach(name -> parts.putIfAbsent(
                name, new BackupPart(name, Optional.empty(), new ManifestState.MissingManifest(), false)));
        return List.copyOf(parts.values());
    }

    private static BackupPart buildBackupPart(
            String name,
            List<BackupStoreObject> objects,
            Map<String, byte[]> jsonByName,
            ManifestAuthenticator authenticator) {
        var roles = objects.stream()
                .filter(object -> object.part().equals(name))
                .collect(toMap(BackupStoreObject::role, object -> object, (first, _) -> first));
        var signature = Optional.ofNullable(roles.get(ObjectType.SIGNATURE))
                .flatMap(object ->
                        Optional.ofNullable(jsonByName.get(object.stored().name())));
        var manifest = Optional.ofNullable(roles.get(ObjectType.MANIFEST))
                .flatMap(object -> Optional.ofNullable(
                                jsonByName.get(object.stored().name()))
                        .map(json -> authenticator
                                .findRejectionReason(object, json, signature)
                                .<ManifestState>map(ManifestState.UntrustedManifest::new)
                                .orElseGet(() -> PARSED.computeIfAbsent(
                                        object.stored().name() + Arrays.hashCode(json),
                                        _ -> BackupPart.parseManifest(json, object.backup(), name)))))
                .orElseGet(ManifestState.MissingManifest::new);
        return new BackupPart(
                name,
                Optional.ofNullable(roles.get(ObjectType.DATA)).map(BackupStoreObject::stored),
                manifest,
                roles.containsKey(ObjectType.SIGNATURE));
    }

    private static List<BackupCheckResult> parseCheckResults(
            List<BackupStoreObject> objects,
            Map<String, byte[]> jsonByName,
            Instant now,
            Collection<String> ignoredChecks) {
        var checks = new ArrayList<BackupCheckResult>();
        for (var object : objects) {
            var name = object.stored().name();
            if (object.role() == ObjectType.CHECK
                    && jsonByName.containsKey(name)
                    && !name.endsWith(BackupStoreObject.ACCEPTANCE)) {
                try {
                    var check = BackupJsonCodec.parseCheckResult(jsonByName.get(name));
                    if (isLaterBeyondClockSkewTolerance(check.at(), now)) {
                        ignoredChecks.add(name + ": " + Backup.FUTURE_DATED);
                    } else if (!check.backup().equals(object.backup().baseName())) {
                        ignoredChecks.add(name + ": the file describes a different backup, " + check.backup());
                    } else {
                        checks.add(check);
                    }
                } catch (BackupJsonCodec.UnreadableJsonException e) {
                    ignoredChecks.add(name + ": " + e.getMessage());
                }
            }
        }
        checks.sort(Comparator.comparing(BackupCheckResult::at));
        return checks;
    }

    private static boolean isLaterBeyondClockSkewTolerance(Instant time, Instant reference) {
        return time.isAfter(reference.plus(CLOCK_TOLERANCE));
    }

    /**
     * Returns the backups that appear to be the newest of their cluster only because their timestamp is wrong. If such
     * a backup were not detected, it would be selected instead of backups that are actually newer.
     *
     * @param listing the backups, sorted by the timestamp in their names, newest first
     */
    static Set<BackupListEntry> findFutureDatedBackups(
            Map<BackupListEntry, List<BackupStoreObject>> listing, Instant now) {
        var byCluster = listing.keySet().stream().collect(groupingBy(BackupListEntry::cluster));
        return byCluster.values().stream()
                .flatMap(cluster -> cluster.stream()
                        .takeWhile(backup ->
                                isLaterBeyondClockSkewTolerance(backup.name().taken(), now)
                                        || hasInconsistentTimestamp(backup, cluster, listing)))
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether a backup was created on a machine whose clock was ahead. The timestamp of such a backup is later
     * than its upload time. A slow clock on the storage server has the same effect, so the error must be confirmed by a
     * second backup. The second backup must have a later upload time, the same or a higher revision, and an earlier
     * timestamp.
     */
    private static boolean hasInconsistentTimestamp(
            BackupListEntry backup,
            List<BackupListEntry> cluster,
            Map<BackupListEntry, List<BackupStoreObject>> listing) {
        var name = backup.name();
        var stored = findFirstUploadTime(listing.getOrDefault(backup, List.of()));
        return isLaterBeyondClockSkewTolerance(name.taken(), stored)
                && cluster.stream()
                        .anyMatch(other -> isLaterBeyondClockSkewTolerance(
                                        name.taken(), other.name().taken())
                                && other.name().revision() >= name.revision()
                                && findFirstUploadTime(listing.getOrDefault(other, List.of()))
                                        .isAfter(stored));
    }

    private static Instant findFirstUploadTime(List<BackupStoreObject> objects) {
        return objects.stream()
                .map(object -> object.stored().modified())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Reads objects from the backup store, omitting any object that was deleted after the store was listed. An
     * object that the store cannot deliver is added to {@code failures} instead.
     */
    private static Map<String, byte[]> readMetadataObjects(
            BackupStore store, Map<String, BackupStoreException> failures, Collection<StoredObject> objects)
            throws IOException {
        // Unlike the original, this copy uses no threads, which would take most of the time of the test.
        var found = new LinkedHashMap<String, byte[]>();
        for (var object : objects) {
            readObjectIfExists(store, object, failures).ifPresent(bytes -> found.put(object.name(), bytes));
        }
        return found;
    }

    private static Optional<byte[]> readObjectIfExists(
            BackupStore store, StoredObject object, Map<String, BackupStoreException> failures) throws IOException {
        try {
            return Optional.of(BackupFetcher.readMetadataObject(store, object));
        } catch (BackupStoreException e) {
            if (e.kind() == FailureKind.UNREADABLE) {
                failures.put(object.name(), e);
            } else if (e.kind() != FailureKind.MISSING) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
