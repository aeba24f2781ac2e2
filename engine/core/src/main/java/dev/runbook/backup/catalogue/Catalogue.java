package dev.runbook.backup.catalogue;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupJson;
import dev.runbook.backup.BackupName;
import dev.runbook.backup.catalogue.BackupObject.Role;
import dev.runbook.store.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The backups of a store, by cluster. It costs one listing, and a read for each manifest and check.
 *
 * @param url of the store
 * @param clusters by name
 * @param damaged checks that are ignored because they are unreadable or dated in the future, with the reason
 */
public record Catalogue(String url, List<Cluster> clusters, List<String> damaged) {
    public Catalogue {
        clusters = List.copyOf(clusters);
        damaged = List.copyOf(damaged);
    }

    /** A backup of which only names are known. */
    record Listed(String folder, BackupName name) {
        /** The cluster's folder; with the cluster's name where the folder has another. */
        String cluster() {
            var own = name.cluster();
            return folder.equals(own) || folder.endsWith("/" + own)
                    ? folder
                    : folder + (folder.isEmpty() ? "" : "/") + own;
        }
    }

    public static Catalogue read(Store store, Instant now) throws IOException {
        var listed = list(store, "");
        var damaged = new ArrayList<String>();
        var byCluster = new TreeMap<String, List<Backup>>();
        for (var backup : read(store, listed, FutureDates.in(listed, now), now, damaged)) {
            byCluster
                    .computeIfAbsent(new Listed(backup.folder(), backup.name()).cluster(), _ -> new ArrayList<>())
                    .add(backup);
        }
        var clusters = new ArrayList<Cluster>();
        byCluster.forEach((name, backups) -> clusters.add(new Cluster(
                name,
                backups.stream().filter(backup -> !backup.parts().isEmpty()).toList(),
                backups.stream().filter(backup -> backup.parts().isEmpty()).toList())));
        return new Catalogue(store.url(), clusters, damaged);
    }

    /** Names alone, newest first. */
    static Map<Listed, List<BackupObject>> list(Store store, String prefix) throws IOException {
        return store.list(prefix).stream()
                .flatMap(object -> BackupObject.of(object).stream())
                .collect(groupingBy(
                        object -> new Listed(object.folder(), object.backup()),
                        () -> new TreeMap<>(Comparator.comparing(Listed::name, Backup.OLDEST_FIRST.reversed())
                                .thenComparing(Listed::folder)),
                        toList()));
    }

    /** Reads the manifests and checks of the listed backups, and adds the checks that are ignored to {@code damaged}. */
    static List<Backup> read(
            Store store,
            Map<Listed, List<BackupObject>> listed,
            Set<Listed> futureDated,
            Instant now,
            Collection<String> damaged)
            throws IOException {
        var texts = ObjectReads.all(
                store,
                listed.values().stream()
                        .flatMap(List::stream)
                        .filter(object -> object.role() == Role.MANIFEST || object.role() == Role.CHECK)
                        .map(object -> object.stored().name())
                        .toList());
        var backups = new ArrayList<Backup>();
        listed.forEach((backup, objects) -> backups.add(new Backup(
                backup.folder(),
                backup.name(),
                parts(objects, texts),
                checks(objects, texts, now, damaged),
                objects.stream().map(BackupObject::stored).toList(),
                futureDated.contains(backup))));
        return backups;
    }

    private static List<Part> parts(List<BackupObject> objects, Map<String, byte[]> texts) {
        return objects.stream()
                .filter(object -> object.role() != Role.CHECK)
                .map(BackupObject::part)
                .distinct()
                .sorted(Comparator.comparing((String part) -> !part.equals(BackupObject.SNAPSHOT))
                        .thenComparing(Comparator.naturalOrder()))
                .map(part -> part(part, objects, texts))
                .toList();
    }

    private static Part part(String name, List<BackupObject> objects, Map<String, byte[]> texts) {
        var roles = objects.stream()
                .filter(object -> object.part().equals(name))
                .collect(toMap(BackupObject::role, object -> object, (first, _) -> first));
        var manifest = Optional.ofNullable(roles.get(Role.MANIFEST))
                .flatMap(object -> Optional.ofNullable(texts.get(object.stored().name()))
                        .map(json -> Part.read(json, object.backup(), name)))
                .orElseGet(Part.Manifest.Missing::new);
        return new Part(
                name,
                Optional.ofNullable(roles.get(Role.DATA)).map(BackupObject::stored),
                manifest,
                roles.containsKey(Role.SIGNATURE));
    }

    private static List<BackupCheck> checks(
            List<BackupObject> objects, Map<String, byte[]> texts, Instant now, Collection<String> damaged) {
        var checks = new ArrayList<BackupCheck>();
        for (var object : objects) {
            var name = object.stored().name();
            if (object.role() == Role.CHECK && texts.containsKey(name)) {
                try {
                    var check = BackupJson.check(texts.get(name));
                    if (FutureDates.isAfter(check.at(), now)) {
                        damaged.add(name + ": " + Backup.FUTURE_DATED);
                    } else {
                        checks.add(check);
                    }
                } catch (BackupJson.Unreadable e) {
                    damaged.add(name + ": " + e.getMessage());
                }
            }
        }
        checks.sort(Comparator.comparing(BackupCheck::at));
        return checks;
    }
}
