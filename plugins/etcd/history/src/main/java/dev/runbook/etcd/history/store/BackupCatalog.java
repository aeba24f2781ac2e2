package dev.runbook.etcd.history.store;

import dev.runbook.engine.crypto.BackupCryptoException;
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
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.history.select.ClusterBackups;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The backups in a listing, grouped by cluster. Reading them takes one request for each manifest and check result. */
public final class BackupCatalog {
    private final StoreSource source;
    private final boolean checksDirectory;
    private final Map<StoredObject, byte[]> contents = new ConcurrentHashMap<>();
    private final Map<StoredObject, IOException> failures;
    private final Map<String, ClusterBackups> clusters = new TreeMap<>();
    private final List<String> ignoredChecks = new ArrayList<>();

    /**
     * Reads every backup in a listing.
     *
     * @param checksDirectory whether a signed backup must be in the directory of its own cluster. Anyone can copy a backup to
     *     the directory of another cluster. A user who selects a backup by its name has named the cluster too.
     */
    static BackupCatalog read(StoreSource source, BackupListing listing, boolean checksDirectory) throws IOException {
        return new BackupCatalog(source, listing, Integer.MAX_VALUE, checksDirectory, new MetadataCache());
    }

    /** Reads only the given number of the newest backups. */
    BackupCatalog(StoreSource source, BackupListing listing, int limit, boolean checksDirectory, MetadataCache cache)
            throws IOException {
        this.source = source;
        this.checksDirectory = checksDirectory;
        var entries = listing.backups().keySet().stream().limit(limit).toList();
        var metadata = entries.stream()
                .flatMap(entry -> listing.getObjects(entry).stream())
                .filter(object -> object.role() != ObjectType.DATA)
                .filter(object -> object.role() != ObjectType.SIGNATURE
                        || source.signers().isPresent())
                .map(BackupStoreObject::stored)
                .distinct()
                .toList();
        // Damage need not change the listing, and the manifests of the newest backup decide what can be restored.
        var reusable = new HashSet<>(metadata);
        entries.stream()
                .limit(1)
                .flatMap(newest -> listing.getObjects(newest).stream())
                .filter(object -> object.role() != ObjectType.CHECK)
                .forEach(object -> reusable.remove(object.stored()));
        cache.retainOnly(reusable);
        failures = ObjectRequests.run(metadata, object -> contents.put(object, cache.read(source.store(), object)));
        var futureDated = listing.findFutureDated(source.now());
        var byCluster = new HashMap<String, List<Backup>>();
        for (var entry : entries) {
            var objects = listing.getObjects(entry);
            byCluster
                    .computeIfAbsent(entry.cluster(), _ -> new ArrayList<>())
                    .add(new Backup(
                            entry.directory(),
                            entry.name(),
                            buildParts(objects),
                            parseCheckResults(objects),
                            objects.stream().map(BackupStoreObject::stored).toList(),
                            futureDated.contains(entry),
                            findReadFailure(objects)));
        }
        byCluster.forEach((name, backups) -> clusters.put(name, ClusterBackups.of(name, backups)));
    }

    /** Returns the clusters, sorted by name. */
    public List<ClusterBackups> clusters() {
        return List.copyOf(clusters.values());
    }

    Optional<ClusterBackups> findCluster(String name) {
        return Optional.ofNullable(clusters.get(name));
    }

    Stream<Backup> streamBackups() {
        return clusters.values().stream().flatMap(cluster -> cluster.backups().stream());
    }

    /** Returns the check results that are ignored because they are unreadable or dated in the future, each with the reason. */
    public List<String> ignoredChecks() {
        return List.copyOf(ignoredChecks);
    }

    /** An object that was deleted after the listing is no failure. */
    private Optional<BackupStoreException> findReadFailure(List<BackupStoreObject> objects) {
        return objects.stream()
                .flatMap(object -> Stream.ofNullable(failures.get(object.stored())))
                .filter(failure -> BackupStoreException.hasKind(failure, FailureKind.UNREADABLE))
                .map(BackupStoreException.class::cast)
                .findFirst();
    }

    /** Returns the parts that are in the store, and the missing parts that the manifests list. */
    private List<BackupPart> buildParts(List<BackupStoreObject> objects) {
        var parts = new TreeMap<String, BackupPart>(
                Comparator.comparing((String part) -> !part.equals(BackupStoreObject.SNAPSHOT))
                        .thenComparing(Comparator.naturalOrder()));
        objects.stream()
                .filter(object -> object.role() != ObjectType.CHECK)
                .collect(Collectors.groupingBy(BackupStoreObject::part))
                .forEach((name, own) -> parts.put(name, buildPart(name, own)));
        for (var part : List.copyOf(parts.values())) {
            for (var name : part.parsedManifest().flatMap(BackupManifest::parts).orElse(List.of())) {
                parts.putIfAbsent(name, buildPart(name, List.of()));
            }
        }
        return List.copyOf(parts.values());
    }

    private BackupPart buildPart(String name, List<BackupStoreObject> objects) {
        var roles = objects.stream()
                .collect(Collectors.toMap(BackupStoreObject::role, object -> object, (first, _) -> first));
        var signature = Optional.ofNullable(roles.get(ObjectType.SIGNATURE));
        // A part whose manifest or signature was not delivered would otherwise look incomplete or unsigned.
        var manifest = findReadFailure(objects)
                .<ManifestState>map(
                        failure -> new ManifestState.UnreadableManifest(failure.getMessage() + "; " + failure.hint()))
                .orElseGet(() -> parseManifest(roles.get(ObjectType.MANIFEST), signature));
        var data = Optional.ofNullable(roles.get(ObjectType.DATA)).map(BackupStoreObject::stored);
        return new BackupPart(name, data, manifest, signature.isPresent());
    }

    private ManifestState parseManifest(@Nullable BackupStoreObject manifest, Optional<BackupStoreObject> signature) {
        var json = manifest == null ? null : contents.get(manifest.stored());
        if (manifest == null || json == null) {
            return new ManifestState.MissingManifest();
        }
        if (source.signers().isPresent()) {
            var text = signature
                    .flatMap(object -> Optional.ofNullable(contents.get(object.stored())))
                    .map(bytes -> new String(bytes, StandardCharsets.UTF_8));
            try {
                BackupFetcher.verifySignature(
                        source.signers().get(), manifest.stored().name(), json, text, manifest.backup());
            } catch (BackupCryptoException e) {
                return new ManifestState.UntrustedManifest(
                        String.valueOf(e.getMessage()),
                        text.isPresent() && e.kind() == BackupCryptoException.FailureKind.UNTRUSTED);
            }
            var cluster = manifest.backup().cluster();
            var directory = BackupName.parseClusterName(
                    manifest.directory().isEmpty() ? source.store().url() : manifest.directory());
            if (checksDirectory && !directory.equals(cluster)) {
                return new ManifestState.UntrustedManifest(
                        "the backup belongs to cluster " + cluster + ", but is in the directory " + directory,
                        /* hasOtherSigner= */ false);
            }
        }
        return BackupPart.parseManifest(json, manifest.backup(), manifest.part());
    }

    private List<BackupCheckResult> parseCheckResults(List<BackupStoreObject> objects) {
        var checks = new ArrayList<BackupCheckResult>();
        for (var object : objects) {
            var name = object.stored().name();
            var json = contents.get(object.stored());
            if (object.role() == ObjectType.CHECK && json != null && !name.endsWith(BackupStoreObject.ACCEPTANCE)) {
                try {
                    var check = BackupJsonCodec.parseCheckResult(json);
                    if (BackupListing.isClearlyLater(check.at(), source.now())) {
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
}
