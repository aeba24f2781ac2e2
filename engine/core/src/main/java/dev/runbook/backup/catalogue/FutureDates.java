package dev.runbook.backup.catalogue;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the backups whose date comes from a clock that was ahead. Such a backup would hide all backups that are made after it. */
final class FutureDates {
    /** The usual tolerance for clock differences between machines, as in Kerberos. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

    private FutureDates() {}

    static boolean isAfter(Instant time, Instant reference) {
        return time.isAfter(reference.plus(CLOCK_TOLERANCE));
    }

    /**
     * Returns the backups that sort before the real newest backup of their cluster only because of their date.
     *
     * @param listing newest name first
     */
    static Set<Catalogue.Listed> in(Map<Catalogue.Listed, List<BackupObject>> listing, Instant now) {
        var byCluster = listing.keySet().stream().collect(Collectors.groupingBy(Catalogue.Listed::cluster));
        return byCluster.values().stream()
                .flatMap(cluster -> cluster.stream()
                        .takeWhile(backup ->
                                isAfter(backup.name().taken(), now) || wasOvertaken(backup, cluster, listing)))
                .collect(Collectors.toSet());
    }

    /**
     * Recognizes a wrong date after that date has passed: the store received the backup before its date, and later received a backup
     * with an earlier date and at least the same revision. The first condition alone also holds if the clock of the store is behind.
     */
    private static boolean wasOvertaken(
            Catalogue.Listed backup,
            List<Catalogue.Listed> cluster,
            Map<Catalogue.Listed, List<BackupObject>> listing) {
        var name = backup.name();
        var stored = storedAt(listing.getOrDefault(backup, List.of()));
        return isAfter(name.taken(), stored)
                && cluster.stream()
                        .anyMatch(other -> isAfter(name.taken(), other.name().taken())
                                && other.name().revision() >= name.revision()
                                && storedAt(listing.getOrDefault(other, List.of()))
                                        .isAfter(stored));
    }

    private static Instant storedAt(List<BackupObject> objects) {
        return objects.stream()
                .map(object -> object.stored().modified())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }
}
