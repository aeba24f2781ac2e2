package dev.runbook.etcd.history.archive;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a host has of the continuous backup before a run. A revert removes the timer, and keeps the archive.
 *
 * @param limits the limits of the settings file, or those with which the archive was last written if they keep more
 * @param ageInDays the age of the oldest snapshot, rounded down, or 0 without a snapshot
 */
record InstalledArchive(boolean hasTimer, Optional<ArchiveLimits> limits, int ageInDays, int sizeMb) {
    private static final Pattern ASSIGNMENT =
            Pattern.compile("^(?<name>\\w+)=['\"]?(?<value>\\d{1,9})['\"]?(\\s+#.*)?\\s*$", Pattern.MULTILINE);

    /** Returns the tools that the archiver needs and the host lacks, from the result of {@link InstalledArchiveQuery}. */
    static List<String> listMissingTools(String text) {
        return text.lines()
                .filter(line -> line.startsWith("missing="))
                .map(line -> line.substring("missing=".length()))
                .toList();
    }

    /** Parses the result of {@link InstalledArchiveQuery}. As in a shell, the last assignment counts. */
    static InstalledArchive parse(String text) {
        var values = new HashMap<String, Integer>();
        for (var line = ASSIGNMENT.matcher(text); line.find(); ) {
            values.put(line.group("name"), Integer.valueOf(line.group("value")));
        }
        var days = findHighest(values, "days");
        var maxSize = findHighest(values, "max_size_mb");
        var minFree = values.getOrDefault("min_free_percent", values.get("last_min_free_percent"));
        return new InstalledArchive(
                values.containsKey("timer"),
                days == null || maxSize == null || minFree == null
                        ? Optional.empty()
                        : Optional.of(new ArchiveLimits(days, maxSize, minFree)),
                values.getOrDefault("age", 0),
                values.getOrDefault("size_mb", 0));
    }

    private static @Nullable Integer findHighest(Map<String, Integer> values, String name) {
        return Stream.of(name, "last_" + name)
                .filter(values::containsKey)
                .map(values::get)
                .max(Integer::compare)
                .orElse(null);
    }

    /** Returns whether other limits delete history that the installed limits would keep, now or later. */
    boolean losesHistoryWith(ArchiveLimits other) {
        if (limits.isPresent()) {
            return other.days() < limits.get().days()
                    || other.maxSizeMb() < limits.get().maxSizeMb();
        }
        return other.days() <= ageInDays || other.maxSizeMb() < sizeMb;
    }
}
